import type { HttpResponse, HttpResult } from '@tocsin/http/client/http-result';
import type { DeliveryOutcome } from '../../notifications/delivery';
import { httpOutcome } from '../sending/http-outcome';
import { parseJsonObject, stringMember } from '../sending/response-json';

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
