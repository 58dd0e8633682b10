import { countIf } from '@tocsin/common/collections';
import { decodeDocument } from '@tocsin/config/decode';
import type { YamlDocument } from '@tocsin/config/yaml-document';
import { type Contact, onCallFile } from '../on-call/people.schema';
import { integrationKey } from '../receivers/integration';
import type { LintFinding } from './notifier-config';
import type { ConfigFile } from './notifier-config.schema';

/** What the on-call file says about people, beyond the receivers that their contacts become. */
interface PeopleSettings extends Pick<ConfigFile, 'contactDelays' | 'peopleWithoutHandoffMessage'> {
  readonly lint: readonly LintFinding[];
}

const USED_IMMEDIATELY =
  'this contact is used immediately, because only email comes before it and email does not count as reaching someone: ' +
  'remove "after", or add a contact without it that is not email';

/** Reads the people's `handoff_message` and their contacts' `after`, and warns about delays that have no effect. */
export function readPeopleSettings(onCall: YamlDocument | null): PeopleSettings {
  const contactDelays = new Map<string, number>();
  const peopleWithoutHandoffMessage: string[] = [];
  const lint: LintFinding[] = [];
  const settings = { contactDelays, peopleWithoutHandoffMessage, lint };
  const decoded = onCall && decodeDocument(onCall, onCallFile);
  if (onCall === null || !decoded?.ok) return settings;
  for (const [name, { contacts, handoff_message }] of Object.entries(decoded.value.people)) {
    if (!handoff_message) peopleWithoutHandoffMessage.push(name);
    for (const [at, contact] of contacts.entries()) {
      const { kind, afterMs } = contact;
      if (afterMs === 0) continue;
      const index = countIf(contacts.slice(0, at), (other) => other.kind === kind);
      contactDelays.set(integrationKey(name, kind, index), afterMs);
      if (!hasOnlyEmailBefore(contact, contacts)) continue;
      const finding = onCall.finding(['people', name, 'contacts', at, 'after'], USED_IMMEDIATELY);
      lint.push({ ...finding, code: 'contact-not-delayed' });
    }
  }
  return settings;
}

function hasOnlyEmailBefore({ afterMs }: Contact, contacts: readonly Contact[]): boolean {
  return contacts.every((other) => other.afterMs >= afterMs || other.kind === 'email');
}
