import { omitEmpty } from '@tocsin/go/encoding/json';
import { joinUrl } from '@tocsin/go/net/url';
import type { HttpResponse, HttpResult } from '@tocsin/http/client/http-result';
import { redact } from '@tocsin/http/client/redact';
import type { DeliveryOutcome } from '../../notifications/delivery-outcome';
import { httpOutcome, parseJsonObject, stringMember } from '../sending/http-outcome';
import { sendJson } from '../sending/http.sender';
import { readSetting } from '../sending/secret-file.loader';
import { type HttpAttempt, rejected, type Sender } from '../sending/sender';
import { type FieldRules, renderField, truncateBytes } from '../templates/field-rules';
import type { Rendering } from '../templates/rendering';
import type { WechatConfig } from './wechat.schema';

/** Sends messages with the API of WeChat Work. */
export class WechatSender implements Sender<HttpAttempt> {
  private readonly tokens = new WechatTokens();

  constructor(private readonly config: WechatConfig) {}

  async send(attempt: HttpAttempt): Promise<DeliveryOutcome> {
    const { config } = this;
    const setting = await readSetting(config.apiSecret, config.apiSecretFile, 'api_secret_file');
    if (!setting.ok) return setting.outcome;
    const make = (rendering: Rendering): { client: WechatClient; body: object } => ({
      client: {
        secret: rendering.secret(setting.text, 'API secret'),
        corpId: rendering.required(config.corpId, 'corp_id'),
      },
      body: wechatMessage(config, rendering),
    });
    const rendered = attempt.render(make);
    if (!rendered.ok) return rejected(rendered.error);
    const { client, body } = rendered.message;
    const access = await this.tokenFor(attempt, client);
    if (!access.ok) return access.outcome;
    const { token } = access;
    const url = joinUrl(config.apiUrl, 'message/send', { access_token: token });
    return sendJson(attempt, url, body, {
      secrets: [token, client.secret],
      retryCodes: WECHAT_RETRY_CODES,
      successOutcome: (response) => {
        const { outcome, isTokenExpired } = parseMessageResponse(response);
        if (isTokenExpired) this.tokens.delete(client, token);
        return outcome;
      },
    });
  }

  /** Requests a token if none is cached. */
  private async tokenFor(attempt: HttpAttempt, client: WechatClient): Promise<TokenResult> {
    const { secret, corpId } = client;
    const nowMs = attempt.nowMs();
    const cached = this.tokens.get(client, nowMs);
    if (cached !== null) return { ok: true, token: cached };
    const url = joinUrl(this.config.apiUrl, 'gettoken', { corpid: corpId, corpsecret: secret });
    const result = await attempt.request('GET', url, { isReadOnly: true, secrets: [secret] });
    const access = parseTokenResponse(result, nowMs, corpId);
    if (access.ok) this.tokens.set(client, access.token, nowMs);
    return access.ok ? access : withoutSecret(access, secret);
  }
}

/** The HTTP client does not redact successful responses. */
function withoutSecret(failure: Extract<TokenResult, { ok: false }>, secret: string): TokenResult {
  const { outcome } = failure;
  return outcome.kind === 'delivered'
    ? failure
    : { ok: false, outcome: { ...outcome, message: redact(outcome.message, [secret]) } };
}

/** Bytes. Source: limit of WeChat. It truncates longer texts and rejects longer Markdown. */
const CONTENT: FieldRules = { max: 2048, cut: truncateBytes };

/** The request body. Source: Alertmanager, `wechat`. */
export function wechatMessage(config: WechatConfig, rendering: Rendering): object {
  const content = renderField(rendering, config.message, CONTENT, 'body');
  // A fallback message is plain text.
  const messageType = rendering.fallback === null ? config.messageType : 'text';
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

/** All status codes except 2xx are retried. Source: Alertmanager, `wechat`. */
export const WECHAT_RETRY_CODES: ReadonlySet<number> = new Set(Array.from({ length: 400 }, (_, index) => 100 + index));

/** Error codes for expired or invalid tokens. Source: WeChat, global error codes. */
const EXPIRED_TOKEN: ReadonlySet<number> = new Set([40_014, 42_001]);

/** WeChat is busy, or got too many requests. Source: WeChat, global error codes. */
const BUSY: ReadonlySet<unknown> = new Set([-1, 45_009, 45_011, 45_033]);

export type TokenResult =
  { readonly ok: true; readonly token: string } | { readonly ok: false; readonly outcome: DeliveryOutcome };

export interface WechatResponse {
  readonly outcome: DeliveryOutcome;
  readonly isTokenExpired: boolean;
}

export function parseTokenResponse(result: HttpResult, nowMs: number, corpId: string): TokenResult {
  const outcome = httpOutcome(result, nowMs, WECHAT_RETRY_CODES);
  if (outcome.kind !== 'delivered' || result.kind === 'error') return { ok: false, outcome };
  const json = parseJsonObject(result.body);
  const token = stringMember(json ?? {}, 'access_token');
  if (token !== '') return { ok: true, token };
  if (json === null || BUSY.has(json['errcode'])) {
    return {
      ok: false,
      outcome: { kind: 'retryable', reason: 'other', message: 'no token in the response from WeChat' },
    };
  }
  const message = `invalid APISecret for CorpID: ${corpId}: ${stringMember(json, 'errmsg')}`;
  return { ok: false, outcome: { kind: 'rejected', reason: 'other', message } };
}

/** Parses a response with status 2xx to a message. */
export function parseMessageResponse({ body }: HttpResponse): WechatResponse {
  const json = parseJsonObject(body);
  const code = json?.['errcode'] ?? (json === null ? -1 : 0);
  if (code === 0) return { outcome: { kind: 'delivered' }, isTokenExpired: false };
  const isTokenExpired = typeof code === 'number' && EXPIRED_TOKEN.has(code);
  const kind = isTokenExpired || BUSY.has(code) ? 'retryable' : 'rejected';
  const message = json === null ? `no JSON in the response from WeChat: ${body}` : stringMember(json, 'errmsg');
  return {
    outcome: { kind, reason: 'other', message: message || `error response from WeChat: ${String(code)}` },
    isTokenExpired,
  };
}

/** The credentials for a token. An integration can have several, because they can be templates. */
export interface WechatClient {
  readonly secret: string;
  readonly corpId: string;
}

const TOKEN_LIFETIME_MS = 2 * 3_600_000;

const MAX_TOKENS = 32;

interface CachedToken {
  readonly token: string;
  readonly receivedMs: number;
}

/** A cache of access tokens. */
export class WechatTokens {
  private readonly tokens = new Map<string, CachedToken>();

  /** Null: none, or expired. */
  get(client: WechatClient, nowMs: number): string | null {
    const cached = this.tokens.get(keyOf(client));
    return cached !== undefined && nowMs - cached.receivedMs <= TOKEN_LIFETIME_MS ? cached.token : null;
  }

  set(client: WechatClient, token: string, receivedMs: number): void {
    const key = keyOf(client);
    // Moves the key to the end: the oldest token is first.
    this.tokens.delete(key);
    this.tokens.set(key, { token, receivedMs });
    const [oldest] = this.tokens.keys();
    if (this.tokens.size > MAX_TOKENS && oldest !== undefined) this.tokens.delete(oldest);
  }

  /** Does nothing if the client has a newer token. */
  delete(client: WechatClient, token: string): void {
    const key = keyOf(client);
    if (this.tokens.get(key)?.token === token) this.tokens.delete(key);
  }
}

function keyOf({ secret, corpId }: WechatClient): string {
  return JSON.stringify([corpId, secret]);
}
