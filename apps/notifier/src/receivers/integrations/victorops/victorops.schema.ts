import { atMostOne, firstSet, hasEither, isSet, ownOrGlobal } from '../../settings/checks';
import { file, httpConfigField, secretText, text, textMap, textOr, url } from '../../settings/field.schema';
import { type ConfigOf, integrationSettings } from '../../settings/integration-settings.schema';
import { withTrailingSlash } from '../../settings/url.schema';

const fixedFields = [
  'routing_key',
  'message_type',
  'state_message',
  'entity_display_name',
  'monitoring_tool',
  'entity_id',
  'entity_state',
];

/** Source: Alertmanager configuration, `victorops_config`. */
export const victorops = integrationSettings({
  sendResolved: true,
  incidents: 'acknowledged',
  fields: {
    httpConfig: httpConfigField,
    apiKey: secretText,
    apiKeyFile: file,
    apiUrl: url,
    routingKey: text,
    messageType: textOr('CRITICAL'),
    stateMessage: textOr('{{ template "victorops.default.state_message" . }}'),
    entityDisplayName: textOr('{{ template "victorops.default.entity_display_name" . }}'),
    monitoringTool: textOr('{{ template "victorops.default.monitoring_tool" . }}'),
    customFields: textMap,
  },
  checks: (own) => [
    [!isSet(own.routingKey), 'missing Routing key in VictorOps config'],
    atMostOne(own, 'apiKey'),
    ...fixedFields.map((name): [boolean, string] => [
      Object.hasOwn(own.customFields, name),
      `victorOps config contains custom field ${name} which cannot be used as it conflicts with the fixed/static fields`,
    ]),
  ],
  inherit: (own, global) => ({
    apiUrl: withTrailingSlash(firstSet(own.apiUrl, global.victorops_api_url)),
    ...ownOrGlobal(own, 'apiKey', global, 'victorops_api_key'),
  }),
  checksWithGlobal: (config) => [
    [!isSet(config.apiUrl), 'no global VictorOps URL set'],
    [!hasEither(config, 'apiKey'), 'no global VictorOps API Key set'],
  ],
});

export type VictoropsConfig = ConfigOf<typeof victorops>;
