import { atMostOne, exactlyOne, hasEither } from '../settings/checks';
import { count, file, httpConfigField, secretText, textMap, timeoutMs, url } from '../settings/field.schema';
import { type ConfigOf, integrationSettings } from '../settings/integration-settings.schema';

/** Source: Alertmanager configuration, `incidentio_config`. */
export const incidentio = integrationSettings({
  name: 'incidentio',
  sendResolved: true,
  incidents: 'updated',
  resolvesFiles: false,
  // An entry's own `http_config` must contain an authorization.
  showsGlobalHttp: false,
  fields: {
    httpConfig: httpConfigField,
    url: url('url'),
    urlFile: file('url_file'),
    alertSourceToken: secretText('alert_source_token'),
    alertSourceTokenFile: file('alert_source_token_file'),
    /** Maximum number of alerts in a message; 0: all. */
    maxAlerts: count('max_alerts'),
    /** Of an attempt, ms; 0: that of `delivery`. */
    timeoutMs: timeoutMs('timeout'),
    /** Templates. */
    metadata: textMap('metadata'),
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
        // Not required without an own `http_config`.
        httpConfig !== null && !hasAuthorization && !hasToken,
        'at least one of alert_source_token, alert_source_token_file or http_config.authorization must be configured',
      ],
    ];
  },
});

export type IncidentioConfig = ConfigOf<typeof incidentio>;
