import type { HttpResponse } from '@tocsin/http/client/http-result';
import { retryAfter } from '@tocsin/http/client/retry-after';
import type { DeliveryOutcome } from '../../notifications/delivery';
import { refusalIn } from '../sending/refusal';
import { parseJsonObject, stringMember } from '../sending/response-json';
import type { PostedMessage } from './slack-message';

export interface SlackResponse {
  readonly outcome: DeliveryOutcome;
  /** Null: not in the response. */
  readonly posted: PostedMessage | null;
}

/** Parses a response with status 2xx. */
export function parseSlackResponse(response: HttpResponse, nowMs: number): SlackResponse {
  const text = response.body.trim();
  const error = refusalIn(text);
  if (error !== null) return { outcome: refused(error, retryAfter({ ...response, status: 429 }, nowMs)), posted: null };
  const json = parseJsonObject(text) ?? {};
  const posted = { ts: stringMember(json, 'ts'), channel: stringMember(json, 'channel') };
  return { outcome: { kind: 'delivered' }, posted: posted.ts === '' || posted.channel === '' ? null : posted };
}

/** Errors that can disappear without a change of the message. Source: Slack, `chat.postMessage`. */
const TEMPORARY =
  /^(?:(?:rate_?|frequency )limited.*|(?:fatal|internal|rollup)_error|service_unavailable|request_timeout)$/;

function refused(error: string, retryAfterMs: number | null): DeliveryOutcome {
  const message = `error response from Slack: ${error}`;
  if (!TEMPORARY.test(error)) return { kind: 'rejected', reason: 'clientError', message };
  const reason = /limited/.test(error) ? 'rateLimited' : 'serverError';
  return { kind: 'retryable', reason, message, ...(retryAfterMs !== null && { retryAfterMs }) };
}
