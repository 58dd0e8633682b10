import type { HttpResponse } from '@tocsin/http/client/http-result';
import type { DeliveryOutcome } from '../../notifications/delivery';
import { refusalIn } from '../sending/refusal';
import { parseJsonObject } from '../sending/response-json';

/** The outcome of a response with status 2xx. It may come from a proxy, such as a login page. */
export function rocketchatResponseOutcome({ body, truncated }: HttpResponse): DeliveryOutcome {
  // Only the response to an accepted message can be this long: it contains the message.
  if (truncated || parseJsonObject(body)?.['success'] === true) return { kind: 'delivered' };
  const error = refusalIn(body);
  if (error !== null)
    return { kind: 'rejected', reason: 'clientError', message: `error response from Rocketchat: ${error}` };
  return { kind: 'retryable', reason: 'other', message: 'the response does not contain "success": true' };
}
