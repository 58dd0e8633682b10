import type { HttpResponse } from '@tocsin/http/client/http-result';
import type { DeliveryOutcome } from '../../notifications/delivery';
import { httpOutcome } from '../sending/http-outcome';

/** An error response. */
export interface SnsError {
  /** `AuthorizationError`, `Throttling`, … */
  readonly code: string;
  readonly message: string;
  readonly status: number;
  readonly headers: HttpResponse['headers'];
}

/** Codes for too many requests. Their status is 400. */
const THROTTLED = /throttl|toomanyrequests|requestlimitexceeded|slowdown/i;

/** Source: Alertmanager, `sns`: the status code decides. */
export function snsErrorOutcome({ code, message, status, headers }: SnsError, nowMs: number): DeliveryOutcome {
  const response = { kind: 'response', status, headers, body: message, truncated: false } as const;
  if (!THROTTLED.test(code)) return httpOutcome(response, nowMs);
  const outcome = httpOutcome(response, nowMs, new Set([status]));
  return outcome.kind === 'delivered' ? outcome : { ...outcome, reason: 'rateLimited' };
}
