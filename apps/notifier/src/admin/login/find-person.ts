import { toComparableLogin } from '@tocsin/http/server/access/access-config';
import type { PeopleConfig } from '../../on-call/actions/chat-buttons.schema';
import { parseAddresses } from '../../receivers/integrations/email/email-addresses';

/**
 * Indexes the people of the on-call file by their logins, in the form of `toComparableLogin`: their names and email
 * addresses. An address that several people share belongs to none of them.
 */
export function indexPeopleByLogin({ people, receivers }: PeopleConfig): ReadonlyMap<string, string | null> {
  const peopleByLogin = new Map<string, string | null>();
  for (const { name, integrations } of receivers.filter((receiver) => people.includes(receiver.name))) {
    const lists = integrations.flatMap(({ kind, config }) => (kind === 'email' ? [parseAddresses(config.to)] : []));
    for (const { address } of lists.flatMap((list) => (list.ok ? list.addresses : []))) {
      const login = toComparableLogin(address);
      const isShared = peopleByLogin.has(login) && peopleByLogin.get(login) !== name;
      peopleByLogin.set(login, isShared ? null : name);
    }
  }
  for (const name of people) peopleByLogin.set(toComparableLogin(name), name);
  return peopleByLogin;
}
