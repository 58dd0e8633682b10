import type { HttpConfig } from '@tocsin/http/client/http-config';
import { exactlyOne, isSet } from '../settings/checks';
import { file, httpConfigField, secretUrl, text } from '../settings/field.schema';
import { type ConfigOf, integrationSettings } from '../settings/integration-settings.schema';

/** Source: Alertmanager configuration, `msteamsv2_config`. */
export const msteamsv2 = integrationSettings({
  name: 'msteamsv2',
  sendResolved: true,
  fields: {
    httpConfig: httpConfigField,
    webhookUrl: secretUrl('webhook_url'),
    webhookUrlFile: file('webhook_url_file'),
    title: text('title', '{{ template "msteamsv2.default.title" . }}'),
    text: text('text', '{{ template "msteamsv2.default.text" . }}'),
  },
  checks: (own) => [exactlyOne(own, 'webhookUrl')],
  inherit: ({ httpConfig }, global) => ({ httpConfig: inheritProxy(global.http_config, httpConfig) }),
});

export type Msteamsv2Config = ConfigOf<typeof msteamsv2>;

/** Unlike other kinds, `http_config` inherits the proxy URL of the global one. Source: Alertmanager. */
function inheritProxy(global: HttpConfig, own: HttpConfig | null): HttpConfig {
  if (own === null) return global;
  // A proxy URL is not allowed with `proxy_from_environment`: the shown configuration would be invalid.
  if (isSet(own.proxy.url) || own.proxy.fromEnvironment) return own;
  return { ...own, proxy: { ...own.proxy, url: global.proxy.url } };
}
