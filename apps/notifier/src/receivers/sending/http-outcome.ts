import { isRecord, parseJson } from '@tocsin/common/json';
import { hasEntries } from '@tocsin/common/records';
import { joinNonEmpty } from '@tocsin/common/text';
import type { ValueMap } from '@tocsin/go/maps';
import {
  type HttpResponse,
  type HttpResult,
  isRateLimited,
  isSuccess,
  retryAfter,
  statusText,
} from '@tocsin/http/client/http-result';
import type { DeliveryOutcome } from '../delivery';
import type { FailureReason } from '../../storage/notifications/failure-reason';
import { DELIVERED, rejected } from './sender';

/**
 * Classifies an HTTP result as delivered, retryable, or rejected. As in Alertmanager, 2xx is a success, 5xx and
 * `retryCodes` are retried, and any other status is final.
 *
 * Unlike Alertmanager, Tocsin also retries a 429 or another temporary error if the response says when to try again.
 */
export function toDeliveryOutcome(
  result: HttpResult,
  nowMs: number,
  retryCodes: ReadonlySet<number> = NO_CODES,
  describeError: DescribeError = () => '',
): DeliveryOutcome {
  if (result.kind === 'error') {
    const { code, message, isSent } = result;
    // The egress policy blocks the host, so a retry would fail in the same way.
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

/**
 * Classifies a result like `toDeliveryOutcome`, but counts a 2xx status as delivered even if reading the body failed,
 * because a retry would notify twice. Source: Alertmanager, `Retrier.Check`.
 */
export const toOutcomeByStatus: typeof toDeliveryOutcome = (result, ...rest) => {
  if (result.kind === 'error' && result.status !== undefined && isSuccess(result.status)) return DELIVERED;
  return toDeliveryOutcome(result, ...rest);
};

/** Extracts the error message from a response. If it returns '', the whole response body is shown. */
export type DescribeError = (response: HttpResponse) => string;

/** The 4xx statuses that are temporary: Request Timeout, Locked, and Too Early. */
const TEMPORARY: ReadonlySet<number> = new Set([408, 423, 425]);

const NO_CODES: ReadonlySet<number> = new Set();

/** `retryCodes` of most receivers: Too Many Requests. */
export const RETRY_429: ReadonlySet<number> = new Set([429]);

/** `retryCodes` of receivers for which Alertmanager retries every error. */
export const RETRY_ALL: ReadonlySet<number> = new Set(Array.from({ length: 400 }, (_, index) => 100 + index));

/** The higher response size limit (`maxBodyBytes`) for services that echo the whole message in their response. */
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

/** Parses a response body as a JSON object. Null if it is anything else. */
export function parseJsonObject(text: string): ValueMap | null {
  const value = parseJson(text);
  return isRecord(value) ? value : null;
}

/** Returns the named property of a JSON object if it is a string, and '' otherwise. */
export function getStringProperty(object: ValueMap, name: string): string {
  const value = object[name];
  return typeof value === 'string' ? value : '';
}

/**
 * Builds an error message from a JSON response body, by joining the properties in `names` and the `errors` list.
 * Returns '' if the body has none of these properties.
 */
export function joinErrorProperties(body: string, names: readonly string[], listSeparator: string): string {
  const json = parseJsonObject(body) ?? {};
  const parts = [...names.map((name) => getStringProperty(json, name)), stringList(json, 'errors').join(listSeparator)];
  return joinNonEmpty(parts, ': ');
}

/** Returns the strings in the named property of a JSON object, or an empty array if the property isn't an array. */
export function stringList(object: ValueMap, name: string): string[] {
  const value = object[name];
  return Array.isArray(value) ? value.filter((item) => typeof item === 'string') : [];
}

/** Matches the error codes that Slack's incoming webhooks return instead of `ok`, such as `channel_is_archived`. */
const ERROR_CODE =
  /^(?:(?:no|invalid|missing|too_many)_\w+|\w+_(?:archived|denied|disabled|error|expired|failed|inactive|limited|not_found|prohibited|revoked|too_long))$/i;

/**
 * Returns whether the response body is a JSON object whose property `member`, such as `ok`, is true. A body that was
 * truncated at the size limit can't be parsed, but counts as a confirmation, because a response is only that long if it
 * echoes an accepted message.
 */
export function isConfirmedBy(member: string, { body, truncated }: HttpResponse): boolean {
  return truncated ? body.trimStart().startsWith('{') : parseJsonObject(body)?.[member] === true;
}

/**
 * Returns the error that the body of a 2xx response reports, in the formats of common chats. Null if it reports none,
 * which doesn't prove that the message was accepted.
 */
export function findErrorInBody(body: string): string | null {
  const text = body.trim();
  const json = parseJsonObject(text);
  if (json === null) return ERROR_CODE.test(text) ? text : null;
  return isErrorResponse(json) ? errorText(json) || text : null;
}

function isErrorResponse(json: ValueMap): boolean {
  const isAccepted = json['ok'] ?? json['success'] ?? null;
  if (isAccepted !== null) return [false, 0, 'false', 'False'].some((no) => no === isAccepted);
  const state = json['result'] ?? json['status'];
  if (typeof state === 'string') return /^(?:error|fail(?:ed|ure)?)$/i.test(state);
  const codes = [json['status'], json['errcode'], json['code']];
  // Successful responses use the code 0, 1, or 200, depending on the chat service.
  if (codes.some((code) => typeof code === 'number' && (code < 0 || code >= 400))) return true;
  return isSet(json['error']) || isSet(json['errors']);
}

/**
 * Returns whether the value of a response's `error` property is a real error. Some services also send the property on
 * success, as null, false, or an empty value.
 */
function isSet(error: unknown): boolean {
  return typeof error === 'object' && error !== null ? hasEntries(error) : Boolean(error);
}

function errorText(json: ValueMap): string {
  const inner = isRecord(json['error']) ? json['error'] : {};
  const texts = ['error', 'message', 'msg', 'errmsg', 'description'].map((name) => getStringProperty(json, name));
  return (
    [getStringProperty(inner, 'message'), ...texts, ...stringList(json, 'errors')].find((text) => text !== '') ?? ''
  );
}
