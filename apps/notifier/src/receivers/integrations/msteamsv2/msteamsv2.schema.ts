import type { HttpConfig } from '@tocsin/http/client/http-config';
import { exactlyOne, isSet } from '../../settings/checks';
import { file, httpConfigField, secretUrl, textOrMessage } from '../../settings/field.schema';
import { type ConfigOf, integrationSettings } from '../../settings/integration-settings.schema';

/** Source: Alertmanager configuration, `msteamsv2_config`. */
export const msteamsv2 = integrationSettings({
  sendResolved: true,
  contentSettings: ['title', 'text'],
  fields: {
    httpConfig: httpConfigField,
    webhookUrl: secretUrl,
    webhookUrlFile: file,
    title: textOrMessage('msteamsv2.default.title', 'title'),
    text: textOrMessage('msteamsv2.default.text', 'chat'),
  },
  checks: (own) => [exactlyOne(own, 'webhookUrl')],
  inherit: ({ httpConfig }, global) => ({ httpConfig: inheritProxy(global.http_config, httpConfig) }),
});

export type Msteamsv2Config = ConfigOf<typeof msteamsv2>;

/**
 * Returns the integration's `http_config`. Unlike in other kinds of integration, an `http_config` without a proxy
 * inherits the proxy URL from `global.http_config`. Source: Alertmanager.
 */
function inheritProxy(global: HttpConfig, own: HttpConfig | null): HttpConfig {
  if (own === null) return global;
  // Don't add a proxy URL to `proxy_from_environment`. The combination isn't allowed, so the status API would show an
  // invalid configuration.
  if (isSet(own.proxy.url) || own.proxy.fromEnvironment) return own;
  return { ...own, proxy: { ...own.proxy, url: global.proxy.url } };
}
