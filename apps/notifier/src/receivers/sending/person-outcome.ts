import { type HttpResult, isSuccess } from '@tocsin/http/client/http-result';
import { findErrorInBody } from './http-outcome';
import { type Attempt, rejected, type Undelivered } from './sender';

/**
 * Returns a failure if a service responded with a 2xx status, but its body says that the person will get nothing.
 * `findError` reads the body, and returns null if it reports no such error.
 *
 * Returns null for any other result, and for every ordinary receiver. Alertmanager counts these responses as delivered,
 * but it doesn't decide from them whether to page a backup.
 */
export function checkAcceptedForPerson(
  { notification }: Pick<Attempt, 'notification'>,
  result: HttpResult,
  findError: (body: string) => string | null = findErrorInBody,
): Undelivered | null {
  if (!notification.isForPerson || result.kind !== 'response' || !isSuccess(result.status)) return null;
  const error = findError(result.body);
  return error === null ? null : rejected(`not delivered despite status ${result.status}: ${error}`);
}
