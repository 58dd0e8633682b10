import type { Clock } from '@tocsin/common/time/clock';
import type { Secret } from '@tocsin/config/secret';
import type { HttpClient } from '@tocsin/http/client/http-client';
import { DEFAULT_HTTP_CONFIG, type HttpConfig } from '@tocsin/http/client/http-config';
import type { IntegrationConfig } from '../../receivers/integration-kinds';
import type { SlackConfig } from '../../receivers/integrations/slack/slack.schema';
import { isSet } from '../../receivers/settings/checks';
import { integrationKey } from '../../receivers/integration';
import type { ActiveOnCall, OnCallConfig } from '../active-on-call';
import type { ButtonSettings } from '../people.schema';
import type { ButtonChat } from './chat-buttons.schema';

/** A Slack app or a Telegram bot to which Tocsin connects, so that the chat service doesn't need to reach Tocsin. */
export interface ChatEndpoint {
  readonly chat: ButtonChat;
  /** The base URL of the service's API. */
  readonly apiUrl: string;
  readonly token: Secret;
  /** The file that contains the token, or '' if `token` is set. */
  readonly tokenFile: string;
  readonly httpConfig: HttpConfig;
}

/** One attempt to receive button presses from an endpoint. It lasts until the connection ends or `signal` aborts. */
export interface ChatSession {
  readonly http: HttpClient;
  readonly clock: Clock;
  readonly signal: AbortSignal;
  /** Whether other notifiers share this one's state, and may therefore take presses in its place. */
  readonly isClustered: boolean;
  /** Reports why presses don't arrive. Pass null once they do. */
  readonly report: (error: string | null) => void;
  /** Performs the press in a payload, if it has one. Resolves with the reply that is left to send. Never rejects. */
  readonly press: (payload: unknown) => Promise<object | null>;
}

/**
 * Lists the Slack app and each Telegram bot that `buttons` asks Tocsin to connect to. The first integration that uses
 * an endpoint provides its address and proxy. The key changes with an endpoint's settings, and contains its token.
 */
export function listChatEndpoints({ config, integrations }: ActiveOnCall): Map<string, ChatEndpoint> {
  const endpoints = new Map<string, ChatEndpoint>();
  const accounts = new Set<string>();
  for (const receiver of config.receivers) {
    for (const settings of receiver.integrations) {
      const endpoint = toEndpoint(settings, config.buttons);
      if (endpoint === null) continue;
      const account = `${endpoint.chat} ${endpoint.token.reveal()} ${endpoint.tokenFile}`;
      const integration = integrations.byKey(integrationKey(receiver.name, settings.kind, settings.index));
      // A shadow must never connect, because it would take presses away from the notifiers that can act on them.
      if (integration === undefined || integration.isShadow || accounts.has(account)) continue;
      accounts.add(account);
      endpoints.set(`${account} ${integration.hashSettings?.()}`, endpoint);
    }
  }
  return endpoints;
}

/** Returns the endpoint that reports presses in an integration's messages, or null if Tocsin doesn't connect to one. */
function toEndpoint({ kind, config }: IntegrationConfig, { slack, telegram }: ButtonSettings): ChatEndpoint | null {
  if (kind === 'slack' && slack !== undefined) {
    const { app_level_token: token, app_level_token_file: tokenFile } = slack;
    if (!isSet(token) && !isSet(tokenFile)) return null;
    return { chat: kind, apiUrl: getSlackApiUrl(config), token, tokenFile, httpConfig: getTransport(config) };
  }
  if (kind === 'telegram' && telegram?.polling) {
    const { apiUrl, botToken: token, botTokenFile: tokenFile, httpConfig } = config;
    return { chat: kind, apiUrl, token, tokenFile, httpConfig };
  }
  return null;
}

/** Returns the settings for replies to presses in Slack, which are those of the first Slack integration. */
export function getSlackReplyConfig({ receivers }: OnCallConfig): HttpConfig {
  const first = receivers.flatMap(({ integrations }) => integrations).find((one) => one.kind === 'slack');
  return first === undefined ? DEFAULT_HTTP_CONFIG : getTransport(first.config);
}

/** Returns an integration's proxy and TLS settings, without its credentials, which are for posting messages. */
function getTransport({ httpConfig: { proxy, tls } }: SlackConfig): HttpConfig {
  return { ...DEFAULT_HTTP_CONFIG, proxy, tls };
}

/** Returns the URL of Slack's Web API. An incoming webhook is on another host, so `app_url` stands in for it. */
function getSlackApiUrl({ apiUrl, appUrl }: SlackConfig): string {
  const postMessage = apiUrl.reveal().endsWith('/chat.postMessage') ? apiUrl.reveal() : appUrl;
  return postMessage.replace(/[^/]*$/, '');
}
