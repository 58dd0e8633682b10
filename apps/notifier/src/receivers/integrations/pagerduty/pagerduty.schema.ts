import { isSet, atMostOne, firstSet } from '../../settings/checks';
import {
  anyMap,
  file,
  httpConfigField,
  secretText,
  subsections,
  text,
  textOr,
  timeoutMs,
  url,
} from '../../settings/field.schema';
import { type ConfigOf, integrationSettings } from '../../settings/integration-settings.schema';

/** The entries that `details` has unless the configuration overrides them. */
const DEFAULT_DETAILS = {
  firing: '{{ .Alerts.Firing | toJson }}',
  resolved: '{{ .Alerts.Resolved | toJson }}',
  num_firing: '{{ .Alerts.Firing | len }}',
  num_resolved: '{{ .Alerts.Resolved | len }}',
};

/** Source: Alertmanager configuration, `pagerduty_config`. */
export const pagerduty = integrationSettings({
  sendResolved: true,
  incidents: 'acknowledged',
  fields: {
    httpConfig: httpConfigField,
    /** The integration key for the Events API v1. */
    serviceKey: secretText,
    serviceKeyFile: file,
    /** The integration key for the Events API v2. */
    routingKey: secretText,
    routingKeyFile: file,
    url,
    client: textOr('{{ template "pagerduty.default.client" . }}'),
    clientUrl: textOr('{{ template "pagerduty.default.clientURL" . }}'),
    description: textOr('{{ template "pagerduty.default.description" .}}'),
    details: anyMap,
    images: subsections({
      src: text,
      alt: text,
      href: text,
    }),
    links: subsections({
      href: text,
      text,
    }),
    source: text,
    severity: text,
    class: text,
    component: text,
    group: text,
    /** The timeout of one delivery attempt. If it is 0, `delivery.timeout` applies. */
    timeoutMs,
  },
  checks: (own) => [
    [
      ![own.routingKey, own.serviceKey, own.routingKeyFile, own.serviceKeyFile].some(isSet),
      'missing service or routing key in PagerDuty config',
    ],
    atMostOne(own, 'routingKey'),
    atMostOne(own, 'serviceKey'),
  ],
  inherit: (own, global) => ({
    url: firstSet(own.url, global.pagerduty_url),
    details: { ...DEFAULT_DETAILS, ...own.details },
    source: firstSet(own.source, own.client),
  }),
  checksWithGlobal: ({ url }) => [[!isSet(url), 'no global PagerDuty URL set']],
});

export type PagerdutyConfig = ConfigOf<typeof pagerduty>;
