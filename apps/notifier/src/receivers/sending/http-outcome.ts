import { type HttpResponse, type HttpResult, statusText } from '@tocsin/http/client/http-result';
import { isRateLimited, retryAfter } from '@tocsin/http/client/retry-after';
import type { DeliveryOutcome, FailureReason } from '../../notifications/delivery';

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
    if (code === 'refused') return { kind: 'rejected', reason: 'other', message };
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

function isSuccess(status: number): boolean {
  return status >= 200 && status <= 299;
}

const DELIVERED: DeliveryOutcome = { kind: 'delivered' };

/** Returns the error message in a response; '' if there is none, then the whole response is shown. */
export type DescribeError = (response: HttpResponse) => string;

/** Request Timeout, Locked, Too Early. */
const TEMPORARY: ReadonlySet<number> = new Set([408, 423, 425]);

const NO_CODES: ReadonlySet<number> = new Set();

/** `retryCodes` of most receivers: Too Many Requests. */
export const RETRY_429: ReadonlySet<number> = new Set([429]);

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
