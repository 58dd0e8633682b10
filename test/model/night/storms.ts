import { type Random, randomFrom } from '../../support/random';
import { NO_FAULTS } from '../world';
import { MINUTE_MS, type Night, type NightEvent, PEOPLE, SECOND_MS } from './night';

/** The contact methods of a person, each with its delay in minutes. */
const CONTACTS: readonly Readonly<Record<string, number>>[] = [
  { twilio: 0 },
  { twilio: 0 },
  { twilio: 0, ntfy: 0 },
  { ntfy: 0, twilio: 3 },
];

/** Returns a night in which 8 to 12 groups fire within minutes. Everyone has a phone, and most people answer it. */
export function randomStorm(seed: number): Night {
  const random = randomFrom(seed);
  const methods = PEOPLE.flatMap((person) =>
    Object.entries(random.pick(CONTACTS)).map(([kind, after]) => [`${person}/${kind}/0`, after * MINUTE_MS] as const),
  );
  const contacts = methods.map(([contact]) => contact);
  const afters = random.pick([
    [0, 10, 20],
    [0, 5, 10],
    [0, 1, 10],
  ]);
  const steps = ['primary', 'bob', 'carol'].map((name, at) => ({ afterMs: afters[at]! * MINUTE_MS, names: [name] }));
  const alerts = Array.from({ length: random.integer(8, 12) }, (_, index) => `app${index + 1}`);
  const spreadMs = random.pick([0, 40, 300]) * SECOND_MS;
  const events = [
    ...alerts.map((alert): NightEvent => ({ atMs: MINUTE_MS + random.integer(0, spreadMs), kind: 'fires', alert })),
    ...Array.from({ length: random.integer(2, 8) }, (_, index) => {
      const atMs = random.integer(1, 15) * MINUTE_MS + 7 * SECOND_MS * (index + 1);
      return randomEvents(atMs, random.pick(alerts), random.pick(contacts), random);
    }).flat(),
  ];
  const rate = random.pick([0, 0, 0, 1]);
  const endMs = 45 * MINUTE_MS;
  return {
    seed,
    endMs,
    groupIntervalMs: random.pick([1, 5, 5]) * MINUTE_MS,
    route: 'another group_by',
    contacts,
    delays: Object.fromEntries(methods.filter(([, afterMs]) => afterMs > 0)),
    keys: Object.fromEntries(PEOPLE.map((person) => [person, random.pick([null, 1, 1, 2] as const)])),
    schedules: { primary: [{ person: 'alice', fromMs: 0, toMs: 2 * endMs }] },
    policies: [{ steps, repeat: 0 }],
    faults: { ...NO_FAULTS, crash: rate, pause: rate, error: rate },
    events: events.sort((a, b) => a.atMs - b.atMs),
  };
}

function randomEvents(atMs: number, alert: string, contact: string, random: Random): NightEvent[] {
  const laterMs = atMs + random.pick([50, 130, 400]) * SECOND_MS;
  return random.pick<NightEvent[]>([
    [{ atMs, kind: 'resolves', alert }],
    [
      { atMs, kind: 'resolves', alert },
      { atMs: laterMs, kind: 'fires', alert },
    ],
    [{ atMs, kind: 'fires', alert: `late${atMs / SECOND_MS}` }],
    [{ atMs, kind: 'silence', alert, forMs: random.pick([4, 45]) * MINUTE_MS }],
    [{ atMs, kind: 'acknowledges', alerts: [alert], forMs: null }],
    [
      { atMs, kind: 'contact', contact, is: random.pick(['refuses', 'rejects', 'hangs', 'silent'] as const) },
      { atMs: laterMs, kind: 'contact', contact, is: 'works' },
    ],
    [{ atMs, kind: 'crash', notifier: random.integer(0, 1) }],
  ]);
}

/** Returns a night in which each alert of a group is soon replaced by another one, like pods that keep crashing. */
export function withChurn(night: Night): Night {
  const random = randomFrom(night.seed ^ 0xc4a2);
  const [everyMs, lastsMs] = [random.integer(3, 5) * MINUTE_MS, random.integer(6, 9) * MINUTE_MS];
  const endMs = 70 * MINUTE_MS;
  const events: NightEvent[] = [];
  for (let atMs = MINUTE_MS; atMs < endMs - lastsMs; atMs += everyMs) {
    const alert = `pod${atMs / MINUTE_MS}`;
    events.push({ atMs, kind: 'fires', alert }, { atMs: atMs + lastsMs, kind: 'resolves', alert });
  }
  return { ...night, endMs, events: events.sort((a, b) => a.atMs - b.atMs) };
}
