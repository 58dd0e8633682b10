import { getOrAdd } from '@tocsin/common/collections';
import { omitEmpty } from '@tocsin/go/encoding/json';
import { joinUrl } from '@tocsin/go/net/url';
import type { HttpResponse } from '@tocsin/http/client/http-result';
import { redact } from '@tocsin/http/client/redact';
import type { DeliveryOutcome } from '../../delivery';
import { toDeliveryOutcome, parseJsonObject, RETRY_ALL, getStringProperty } from '../../sending/http-outcome';
import { sendJson } from '../../sending/http.sender';
import { loadSetting } from '../../sending/secret-file.loader';
import { DELIVERED, type HttpAttempt, NotSent, rejected, retryable } from '../../sending/sender';
import { type FieldRules, fitField, layOutWithTitle, truncateBytes } from '../../templates/field-rules';
import { BOT_MARKDOWN, disableTags, PLAIN } from '../../templates/markup';
import type { Rendering } from '../../templates/rendering';
import type { WechatConfig } from './wechat.schema';

/** Sends messages with the API of WeChat Work. */
export async function send(config: WechatConfig, attempt: HttpAttempt): Promise<DeliveryOutcome> {
  const secret = await loadSetting(config, 'apiSecret');
  const { client, body } = attempt.render((rendering) => ({
    client: { secret: rendering.secret(secret, 'API secret'), corpId: rendering.required(config.corpId, 'corp_id') },
    body: buildWechatMessage(config, rendering),
  }));
  const tokens = getOrAdd(tokensByIntegration, config, () => new Map<string, CachedToken>());
  const key = JSON.stringify(client);
  const nowMs = attempt.nowMs();
  let cached = tokens.get(key);
  if (cached === undefined || nowMs - cached.receivedMs > TOKEN_LIFETIME_MS) {
    if (tokens.size >= MAX_TOKENS) tokens.clear();
    cached = { token: await requestToken(config, attempt, client), receivedMs: nowMs };
    tokens.set(key, cached);
  }
  const { token } = cached;
  return sendJson(attempt, joinUrl(config.apiUrl, 'message/send', { access_token: token }), body, {
    secrets: [token, client.secret],
    retryCodes: RETRY_ALL,
    successOutcome: (response) => messageOutcome(response, () => (cached.receivedMs = -Infinity)),
  });
}

/**
 * The credentials with which an access token is fetched. The settings can be templates, so one integration can have
 * several sets of credentials.
 */
interface WechatClient {
  readonly secret: string;
  readonly corpId: string;
}

interface CachedToken {
  readonly token: string;
  /** When the token was fetched. It is set to -Infinity when WeChat rejects the token, which forces a refresh. */
  receivedMs: number;
}

const tokensByIntegration = new WeakMap<WechatConfig, Map<string, CachedToken>>();
const TOKEN_LIFETIME_MS = 2 * 3_600_000;
const MAX_TOKENS = 32;

/** Fetches an access token. Throws `NotSent` if WeChat doesn't return one. */
async function requestToken(config: WechatConfig, attempt: HttpAttempt, { secret, corpId }: WechatClient) {
  const url = joinUrl(config.apiUrl, 'gettoken', { corpid: corpId, corpsecret: secret });
  const result = await attempt.request('GET', url, { isReadOnly: true, secrets: [secret] });
  const outcome = toDeliveryOutcome(result, attempt.nowMs(), RETRY_ALL);
  if (outcome.kind !== 'delivered') throw new NotSent({ ...outcome, message: redact(outcome.message, [secret]) });
  const json = result.kind === 'response' ? parseJsonObject(result.body) : null;
  const token = getStringProperty(json ?? {}, 'access_token');
  if (token !== '') return token;
  if (json === null || BUSY.has(json['errcode'])) throw new NotSent(retryable('no token in the response from WeChat'));
  // The HTTP client does not redact successful responses.
  const message = redact(`invalid APISecret for CorpID: ${corpId}: ${getStringProperty(json, 'errmsg')}`, [secret]);
  throw new NotSent(rejected(message));
}

/** WeChat's message limit in bytes. It truncates longer text and rejects longer Markdown. */
const CONTENT: FieldRules = { max: 2048, cut: truncateBytes };

/** Builds the request body. Source: Alertmanager, `wechat`. */
export function buildWechatMessage(config: WechatConfig, rendering: Rendering): object {
  const { content, messageType } = renderContent(config, rendering);
  const isMarkdown = messageType === 'markdown';
  return {
    text: { content: isMarkdown ? '' : content },
    touser: omitEmpty(rendering.required(config.toUser, 'to_user')),
    toparty: omitEmpty(rendering.required(config.toParty, 'to_party')),
    totag: omitEmpty(rendering.required(config.toTag, 'to_tag')),
    agentid: omitEmpty(rendering.required(config.agentId, 'agent_id')),
    safe: '0',
    msgtype: messageType,
    markdown: { content: isMarkdown ? content : '' },
  };
}

/** Error codes for expired or invalid tokens. Source: WeChat, global error codes. */
const EXPIRED_TOKEN: ReadonlySet<unknown> = new Set([40_014, 42_001]);

/** The error codes that mean that WeChat is busy or rate limiting. Source: WeChat, global error codes. */
const BUSY: ReadonlySet<unknown> = new Set([-1, 45_009, 45_011, 45_033]);

/** Classifies a 2xx response by its `errcode`. Calls `onTokenExpired` if WeChat no longer accepts the token. */
function messageOutcome({ body }: HttpResponse, onTokenExpired: () => void): DeliveryOutcome {
  const json = parseJsonObject(body);
  const code = json?.['errcode'] ?? (json === null ? -1 : 0);
  if (code === 0) return DELIVERED;
  const isTokenExpired = EXPIRED_TOKEN.has(code);
  if (isTokenExpired) onTokenExpired();
  const kind = isTokenExpired || BUSY.has(code) ? 'retryable' : 'rejected';
  const message = json === null ? `no JSON in the response from WeChat: ${body}` : getStringProperty(json, 'errmsg');
  return { kind, reason: 'other', message: message || `error response from WeChat: ${String(code)}` };
}

/** Renders the text, and returns it with its type. Built-in text is never sent as Markdown. */
function renderContent({ message, messageType }: WechatConfig, rendering: Rendering) {
  // Even a text message can contain links in HTML.
  const markup = messageType === 'markdown' ? BOT_MARKDOWN : { ...PLAIN, escape: disableTags };
  const rules = { ...CONTENT, markup };
  const laidOut = layOutWithTitle(rendering, message, rules);
  if (laidOut !== undefined) return { content: laidOut, messageType };
  const chosen = rendering.choose(message, 'body', rules);
  return { content: fitField(chosen, rules), messageType: chosen.origin === 'built-in' ? 'text' : messageType };
}
