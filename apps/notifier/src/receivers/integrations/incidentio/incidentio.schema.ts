import { atMostOne, exactlyOne, hasEither } from '../../settings/checks';
import { count, file, httpConfigField, secretText, textMap, timeoutMs, url } from '../../settings/field.schema';
import { type ConfigOf, integrationSettings } from '../../settings/integration-settings.schema';

/** Source: Alertmanager configuration, `incidentio_config`. */
export const incidentio = integrationSettings({
  sendResolved: true,
  incidents: 'updated',
  resolvesFiles: false,
  // Don't show the inherited `http_config` in the status API. The output would be an invalid configuration, because an
  // integration's own `http_config` must come with credentials.
  showsGlobalHttp: false,
  fields: {
    httpConfig: httpConfigField,
    url,
    urlFile: file,
    alertSourceToken: secretText,
    alertSourceTokenFile: file,
    /** The maximum number of alerts in a message, or 0 for no limit. */
    maxAlerts: count,
    /** The timeout of one delivery attempt. If it is 0, `delivery.timeout` applies. */
    timeoutMs,
    /** Each value is a template. */
    metadata: textMap,
  },
  checks: ({ httpConfig, ...own }) => {
    const hasToken = hasEither(own, 'alertSourceToken');
    const hasAuthorization = httpConfig !== null && httpConfig.authorization !== null;
    return [
      exactlyOne(own, 'url'),
      atMostOne(own, 'alertSourceToken'),
      [
        hasAuthorization && hasToken,
        'cannot specify alert_source_token or alert_source_token_file when using http_config.authorization',
      ],
      [
        // An entry that inherits the global `http_config` doesn't need a token.
        httpConfig !== null && !hasAuthorization && !hasToken,
        'at least one of alert_source_token, alert_source_token_file or http_config.authorization must be configured',
      ],
    ];
  },
});

export type IncidentioConfig = ConfigOf<typeof incidentio>;
