import { hasEntries, mapValues } from '@tocsin/common/records';
import { mapOrEmpty, secret } from '@tocsin/config/decode';
import { HIDDEN, type Secret } from '@tocsin/config/secret';
import type { HttpConfig } from '@tocsin/http/client/http-config';
import { atMostOne, firstSet, hasEither, isSet } from '../../settings/checks';
import {
  type Field,
  file,
  flag,
  httpConfigField,
  secretText,
  subsections,
  text,
  textMap,
  textOr,
  textOrMessage,
  url,
} from '../../settings/field.schema';
import { type ConfigOf, integrationSettings } from '../../settings/integration-settings.schema';
import { ntfyServerOr } from '../../settings/url.schema';

/** Source: ntfy, `topicRegex`. */
const TOPIC = /^[-\w]{1,64}$/;

/** The maximum number of action buttons on one notification. Source: ntfy, `actionsMax`. */
export const MAX_ACTIONS = 3;

/** The headers of an HTTP action. They are secret, because they often hold credentials for the action's server. */
const secretHeaders: Field<Readonly<Record<string, Secret>>> = {
  decoder: mapOrEmpty(secret),
  show: (headers) => (hasEntries(headers) ? mapValues(headers, String) : undefined),
};

/** The buttons of a notification. Source: ntfy, `parseActions`. */
const actions = subsections(
  {
    action: text,
    label: text,
    url: text,
    /** Remove the notification after a successful action. */
    clear: flag,
    /** The HTTP method. If it is empty, ntfy uses POST. */
    method: text,
    headers: secretHeaders,
    body: text,
    extras: textMap,
  },
  ({ action, label, url: address, method, body }) => [
    [!['view', 'http', 'broadcast'].includes(action), 'action must be view, http or broadcast'],
    [!isSet(label), 'missing label of an action'],
    [['view', 'http'].includes(action) && !isSet(address), `missing url of the action ${action}`],
    [/^(?:get|head)$/i.test(method) && isSet(body), `a request with method ${method} cannot have a body`],
  ],
);

/** The section `ntfy_configs`, which Alertmanager does not have. */
export const ntfy = integrationSettings({
  sendResolved: true,
  isTocsinOnly: true,
  // Source: ntfy, the defaults of `visitor-request-limit-burst` and `visitor-request-limit-replenish`.
  defaultLimits: { rate: { perSecond: 1 / 5, burst: 60 } },
  fields: {
    httpConfig: httpConfigField,
    apiUrl: { ...url, decoder: ntfyServerOr('') },
    /** The topic is a secret, because anyone who knows it can read its messages, unless the server restricts access. */
    topic: secretText,
    token: secretText,
    tokenFile: file,
    title: textOrMessage('ntfy.default.title', 'title'),
    message: textOrMessage('ntfy.default.message', 'push'),
    priority: textOrMessage('ntfy.default.priority', 'priority'),
    /** A template that renders a comma-separated list. */
    tags: textOr('{{ template "ntfy.default.tags" . }}'),
    click: textOr('{{ template "ntfy.default.click" . }}'),
    icon: text,
    markdown: flag,
    actions,
  },
  advice: { url: 'use "api_url" for the server, and "topic" for the topic' },
  checks: (own) => [
    [!isSet(own.topic), 'missing topic in ntfy_configs'],
    [isSet(own.topic) && !isTopic(own.topic.reveal()), 'a topic has up to 64 letters, digits, - and _'],
    atMostOne(own, 'token'),
    [own.actions.length > MAX_ACTIONS, `ntfy shows at most ${MAX_ACTIONS} actions`],
  ],
  inherit(own, global) {
    const apiUrl = firstSet(own.apiUrl, global.ntfy_api_url);
    const hasCredentials = hasEither(own, 'token') || authenticates(own.httpConfig);
    // The global token is only for the global server.
    const inheritsToken = !hasCredentials && apiUrl === global.ntfy_api_url;
    return {
      apiUrl,
      token: inheritsToken ? global.ntfy_token : own.token,
      tokenFile: inheritsToken ? global.ntfy_token_file : own.tokenFile,
    };
  },
  checksWithGlobal: (config) => [
    [!isSet(config.apiUrl), 'no global ntfy URL set'],
    [
      hasEither(config, 'token') && authenticates(config.httpConfig),
      'at most one of token & the credentials of http_config must be configured',
    ],
  ],
  finish(config) {
    const { token, tokenFile, httpConfig } = config;
    if (!isSet(token) && !isSet(tokenFile)) return config;
    const authorization = { type: 'Bearer', credentials: token, credentialsFile: tokenFile };
    return { ...config, httpConfig: { ...httpConfig, authorization } };
  },
});

export type NtfyConfig = ConfigOf<typeof ntfy>;

function isTopic(topic: string): boolean {
  return topic.includes('{{') || topic === HIDDEN || TOPIC.test(topic);
}

function authenticates(http: HttpConfig | null): boolean {
  return http !== null && (http.basicAuth ?? http.authorization ?? http.oauth2) !== null;
}
