import { atMostOne, type Checks, firstSet, hasEither, isSet, ownOrGlobal } from '../../settings/checks';
import {
  file,
  flag,
  httpConfigField,
  secretText,
  subsections,
  text,
  textMap,
  textOr,
  url,
  type ValuesOf,
} from '../../settings/field.schema';
import { type ConfigOf, integrationSettings } from '../../settings/integration-settings.schema';
import { withTrailingSlash } from '../../settings/url.schema';
import { templateSyntaxError } from '../../templates/template-errors';

const responderFields = { id: text, name: text, username: text, type: text };

/** One of `responders`. */
export type OpsgenieResponder = ValuesOf<typeof responderFields>;

/** Source: Alertmanager configuration, `opsgenie_config`. */
export const opsgenie = integrationSettings({
  sendResolved: true,
  incidents: 'acknowledged',
  mayBeNull: true,
  fields: {
    httpConfig: httpConfigField,
    apiKey: secretText,
    apiKeyFile: file,
    apiUrl: url,
    message: textOr('{{ template "opsgenie.default.message" . }}'),
    description: textOr('{{ template "opsgenie.default.description" . }}'),
    source: textOr('{{ template "opsgenie.default.source" . }}'),
    details: textMap,
    entity: text,
    responders: subsections(responderFields),
    actions: text,
    tags: text,
    note: text,
    priority: text,
    updateAlerts: flag,
  },
  checks: (own) => [atMostOne(own, 'apiKey'), ...own.responders.flatMap(responderChecks)],
  inherit: (own, global) => ({
    apiUrl: withTrailingSlash(firstSet(own.apiUrl, global.opsgenie_api_url)),
    ...ownOrGlobal(own, 'apiKey', global, 'opsgenie_api_key'),
  }),
  checksWithGlobal: (config) => [
    ...(config.templateLanguage === 'go' ? config.responders.flatMap(typeSyntaxChecks) : []),
    [!isSet(config.apiUrl), 'no global OpsGenie URL set'],
    [!hasEither(config, 'apiKey'), 'no global OpsGenie API Key set either inline or in a file'],
  ],
});

export type OpsgenieConfig = ConfigOf<typeof opsgenie>;

const TYPES = 'team|teams|user|escalation|schedule';

function responderChecks({ id, name, username, type }: OpsgenieResponder): Checks {
  const shown = (type: string): string => shownResponder({ id, name, username, type });
  const isKnown = type.includes('{{') || TYPES.split('|').includes(type.toLowerCase());
  return [
    [!isSet(id + username + name), `${shown(type)} has to have at least one of id, username or name specified`],
    [!isKnown, `${shown(type.toLowerCase())} type does not match valid options ^(${TYPES})$`],
  ];
}

function typeSyntaxChecks(responder: OpsgenieResponder): Checks {
  const error = templateSyntaxError(responder.type);
  return [[error !== null, `${shownResponder(responder)} type contains invalid template syntax: ${error}`]];
}

function shownResponder({ id, name, username, type }: OpsgenieResponder): string {
  return `opsGenieConfig responder {${[id, name, username, type].join(' ')}}`;
}
