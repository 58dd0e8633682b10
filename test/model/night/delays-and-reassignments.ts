import { type Random, randomFrom } from '../../support/random';
import { type Behavior, HOUR_MS, MINUTE_MS, type Night, type NightEvent, PEOPLE, SECOND_MS } from './night';

const PHONE_BEHAVIORS: readonly Behavior[] = ['works', 'rejects', 'refuses', 'hangs', 'silent'];

/** Gives some people of a random night delayed contact methods, and adds reassignments. */
export function addDelaysAndReassignments(night: Night): Night {
  const random = randomFrom(night.seed ^ 0xde1a);
  const delays = random.integer(0, 2) === 0 ? {} : randomDelays(night.contacts, random);
  const phones = Object.keys(delays).filter(isPhone);
  const extended = { ...night, delays, contacts: [...night.contacts, ...phones] };
  // In a night with a flapping alert, all contact methods work and no one reacts.
  if (night.seed % 8 === 0) return extended;
  const atRandom = (): number => random.integer(1, (night.endMs - HOUR_MS) / MINUTE_MS) * MINUTE_MS + 3 * SECOND_MS;
  const troubled = phones.filter(() => random.integer(0, 2) === 0);
  const troubles = troubled.map((contact): NightEvent => {
    return { atMs: atRandom(), kind: 'contact', contact, is: random.pick(PHONE_BEHAVIORS) };
  });
  // People reassign soon after an alert has fired, or after they have acknowledged it.
  const causes = night.events.filter(({ kind }) => kind === 'fires' || kind === 'acknowledges');
  const reassignments = causes
    .filter(() => random.integer(0, 3) === 0)
    .map(({ atMs }): NightEvent => {
      const laterMs = random.pick([0, 1, 4, 11]) * MINUTE_MS + 17 * SECOND_MS;
      return { atMs: atMs + laterMs, kind: 'reassigns', to: random.pick(PEOPLE), alerts: [] };
    });
  const usual = phones.length === 0 ? night.events : night.events.map(withNamedAlerts);
  return { ...extended, events: [...usual, ...troubles, ...reassignments].sort((a, b) => a.atMs - b.atMs) };
}

/** Returns whether the integration with this key is a phone, which gets no updates. */
export function isPhone(contact: string): boolean {
  return contact.includes('/twilio/');
}

/** Returns `after` by contact method. Each person keeps an immediate one that isn't email. */
function randomDelays(contacts: readonly string[], random: Random): Record<string, number> {
  const delays: Record<string, number> = {};
  for (const person of PEOPLE) {
    const [first, second] = contacts.filter((key) => key.startsWith(`${person}/`) && !key.includes('/email/'));
    if (first === undefined || random.integer(0, 3) === 0) continue;
    delays[`${person}/twilio/0`] = random.pick([2, 3, 7]) * MINUTE_MS;
    if (second !== undefined && random.integer(0, 1) === 0) delays[second] = MINUTE_MS;
  }
  return delays;
}

/** A phone's last message doesn't show which alerts a request without names would mean, because it gets no updates. */
function withNamedAlerts(event: NightEvent): NightEvent {
  return event.kind === 'acknowledges' ? { ...event, isUnnamed: false } : event;
}
