import { isRecord, parseJson } from '@tocsin/common/json';
import {
  type HttpResponse,
  type HttpResult,
  isRateLimited,
  isSuccess,
  retryAfter,
  statusText,
} from '@tocsin/http/client/http-result';
import type { DeliveryOutcome, FailureReason } from '../../notifications/delivery';
import { DELIVERED, rejected } from './sender';

/** The outcome of a request. A status of 5xx or in `retryCodes` is retried, any other than 2xx is final. Source: Alertmanager.
 *  Tocsin only: a 429 or another temporary error that says when to try again is retried then. */
export function httpOutcome(
  result: HttpResult,
  nowMs: number,
  retryCodes: ReadonlySet<number> = NO_CODES,
  describeError: DescribeError = () => '',
): DeliveryOutcome {
  if (result.kind === 'error') {
    const { code, message, isSent } = result;
    // The host is not allowed: a retry would have the same result.
    if (code === 'refused') return rejected(message);
    return { kind: 'retryable', reason: errorReasons[code], message, ...(isSent && { mayBeDelivered: true }) };
  }
  const { status } = result;
  if (isSuccess(status)) return DELIVERED;
  const answer = describeError(result) || result.body.trim();
  const message = `unexpected status code ${statusText(result)}${answer === '' ? '' : `: ${answer}`}`;
  const failure = { reason: statusReason(status), message };
  const retryAfterMs = retryAfter(result, nowMs);
  const saysWhen = retryAfterMs !== null && (isRateLimited(result) || TEMPORARY.has(status));
  const isRetryable = status >= 500 || retryCodes.has(status) || saysWhen;
  if (!isRetryable) return { kind: 'rejected', ...failure };
  return { kind: 'retryable', ...failure, ...(retryAfterMs !== null && { retryAfterMs }) };
}

/** For receivers whose response body does not matter: a success counts even if the rest of the response was lost. A retry would
 *  notify twice. Source: Alertmanager, `Retrier.Check`. */
export const statusOutcome: typeof httpOutcome = (result, ...rest) => {
  if (result.kind === 'error' && result.status !== undefined && isSuccess(result.status)) return DELIVERED;
  return httpOutcome(result, ...rest);
};

/** Returns the error message in a response; '' if there is none, then the whole response is shown. */
export type DescribeError = (response: HttpResponse) => string;

/** Request Timeout, Locked, Too Early. */
const TEMPORARY: ReadonlySet<number> = new Set([408, 423, 425]);

const NO_CODES: ReadonlySet<number> = new Set();

/** `retryCodes` of most receivers: Too Many Requests. */
export const RETRY_429: ReadonlySet<number> = new Set([429]);

/** `retryCodes` of receivers for which Alertmanager retries every error. */
export const RETRY_ALL: ReadonlySet<number> = new Set(Array.from({ length: 400 }, (_, index) => 100 + index));

/** `maxBodyBytes` for responses that repeat the message. */
export const LONG_RESPONSE_BYTES = 1024 * 1024;

const errorReasons = {
  timeout: 'contextDeadlineExceeded',
  aborted: 'contextCanceled',
  network: 'other',
  tls: 'other',
  credentials: 'other',
} as const satisfies Record<string, FailureReason>;

/** Source: Alertmanager, label `reason` of `alertmanager_notifications_failed_total`. */
function statusReason(status: number): FailureReason {
  if (status === 401 || status === 403) return 'authError';
  if (status === 429) return 'rateLimited';
  if (status >= 500) return 'serverError';
  return status >= 400 ? 'clientError' : 'other';
}

type JsonObject = Readonly<Record<string, unknown>>;

/** The JSON object in a response; null if it contains anything else. */
export function parseJsonObject(text: string): JsonObject | null {
  const value = parseJson(text);
  return isRecord(value) ? value : null;
}

/** A member that is a string; '' if there is none. */
export function stringMember(object: JsonObject, name: string): string {
  const value = object[name];
  return typeof value === 'string' ? value : '';
}

/** The error in a JSON response: these members and the list `errors`, as far as it has them. '' if it has none. */
export function errorMembers(body: string, names: readonly string[], listSeparator: string): string {
  const json = parseJsonObject(body) ?? {};
  const parts = [...names.map((name) => stringMember(json, name)), stringList(json, 'errors').join(listSeparator)];
  return parts.filter((part) => part !== '').join(': ');
}

/** The strings in a member that is a list; empty if there is none. */
export function stringList(object: JsonObject, name: string): string[] {
  const value = object[name];
  return Array.isArray(value) ? value.filter((item) => typeof item === 'string') : [];
}

/** What incoming webhooks of Slack answer instead of `ok`, such as `channel_is_archived`. */
const ERROR_CODE =
  /^(?:(?:no|invalid|missing|too_many)_\w+|\w+_(?:archived|denied|disabled|error|expired|failed|inactive|limited|not_found|prohibited|revoked|too_long))$/i;

/** Returns whether a response is a JSON object in which `member` is true. An object that exceeds the size limit also counts, because
 *  a response is only that long if it echoes an accepted message. */
export function isConfirmedBy(member: string, { body, truncated }: HttpResponse): boolean {
  return truncated ? body.trimStart().startsWith('{') : parseJsonObject(body)?.[member] === true;
}

/** Returns the error that the body of a 2xx response reports, in the formats of common chats. Null if it reports none, which doesn't
 *  prove that the message was accepted. */
export function refusalIn(body: string): string | null {
  const text = body.trim();
  const json = parseJsonObject(text);
  if (json === null) return ERROR_CODE.test(text) ? text : null;
  return isRefusal(json) ? errorText(json) || text : null;
}

function isRefusal(json: JsonObject): boolean {
  const isAccepted = json['ok'] ?? json['success'] ?? null;
  if (isAccepted !== null) return [false, 0, 'false', 'False'].some((no) => no === isAccepted);
  const state = json['result'] ?? json['status'];
  if (typeof state === 'string') return /^(?:error|fail(?:ed|ure)?)$/i.test(state);
  const codes = [json['status'], json['errcode'], json['code']];
  // Most chats write 0 for success, some 1 or 200.
  if (codes.some((code) => typeof code === 'number' && (code < 0 || code >= 400))) return true;
  return isSet(json['error']) || isSet(json['errors']);
}

/** Some answers always have an `error`, which is null, false or empty if there is none. */
function isSet(error: unknown): boolean {
  return typeof error === 'object' && error !== null ? Object.keys(error).length > 0 : Boolean(error);
}

function errorText(json: JsonObject): string {
  const inner = isRecord(json['error']) ? json['error'] : {};
  const texts = ['error', 'message', 'msg', 'errmsg', 'description'].map((name) => stringMember(json, name));
  return [stringMember(inner, 'message'), ...texts, ...stringList(json, 'errors')].find((text) => text !== '') ?? '';
}
