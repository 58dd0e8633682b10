import { userOf } from '@tocsin/http/server/basic-auth.client';
import { nameText } from '../on-call/names-and-notes';

/** Who changes something: the name that the client gives, and the user name of the request. Several people may share a user.
 *  Undefined: unknown, because Alertmanager's clients send neither. */
export function requesterOf(
  { headers }: { readonly headers: { readonly authorization?: string | undefined } },
  givenName: unknown,
): string | undefined {
  const name = typeof givenName === 'string' ? nameText(givenName) : '';
  const user = nameText(userOf(headers.authorization) ?? '');
  if (user === '' || user === name) return name || undefined;
  return name === '' ? user : `${name} (user ${user})`;
}
