import type { HttpResult } from '@tocsin/http/client/http-result';
import type { DeliveryOutcome } from '../../notifications/delivery';
import { httpOutcome } from '../sending/http-outcome';
import { refusalIn } from '../sending/refusal';
import { parseJsonObject, stringMember } from '../sending/response-json';

/** All status codes except 2xx are retried. Source: Alertmanager, `telegram`. */
const RETRY_CODES: ReadonlySet<number> = new Set(Array.from({ length: 400 }, (_, index) => 100 + index));

export function telegramOutcome(result: HttpResult, nowMs: number): DeliveryOutcome {
  const describeError = (): string => descriptionOf(result);
  const outcome = httpOutcome(result, nowMs, RETRY_CODES, describeError);
  if (result.kind === 'error' || outcome.kind !== 'delivered') return outcome;
  // Only the response to an accepted message can be this long: it contains the message.
  if (result.truncated || parseJsonObject(result.body)?.['ok'] === true) return outcome;
  const error = refusalIn(result.body) ?? 'it does not contain "ok": true';
  return { kind: 'retryable', reason: 'other', message: `error response from Telegram: ${error}` };
}

/** Null: Telegram did not reject the markup. */
export function markupError(result: HttpResult): string | null {
  const description = descriptionOf(result);
  const isRejected = result.kind === 'response' && result.status === 400 && /can't parse entities/i.test(description);
  return isRejected ? `Telegram rejected the markup: ${description}` : null;
}

function descriptionOf(result: HttpResult): string {
  return result.kind === 'response' ? stringMember(parseJsonObject(result.body) ?? {}, 'description') : '';
}
