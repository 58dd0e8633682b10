import type { HttpResponse } from '@tocsin/http/client/http-result';
import type { DeliveryOutcome } from '../../notifications/delivery';
import { httpOutcome, RETRY_429 } from '../sending/http-outcome';

/** The outcome of a response with status 2xx: connectors report errors of Teams only in the body.
 *  Source: Microsoft, rate limiting for connectors. */
export function msteamsResponseOutcome(response: HttpResponse, nowMs: number): DeliveryOutcome {
  const [, status] = /Microsoft Teams endpoint returned HTTP error (\d{3})/.exec(response.body) ?? [];
  if (status === undefined) return { kind: 'delivered' };
  return httpOutcome({ ...response, status: Number(status) }, nowMs, RETRY_429);
}
