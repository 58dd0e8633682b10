import { type Random, randomFrom } from '../../support/random';
import { randomFlapping } from '../flapping';
import { ALERTS, MINUTE_MS, type Night, type NightEvent, PEOPLE, SECOND_MS } from './night';

/**
 * Adds a Redis outage or downtime to the escalation of every third night, with things that happen during it. Also lets
 * people use links, and send their requests to one notifier during an outage. In half of the longer outages, Redis flaps.
 */
export function addGapsAndLinks(night: Night): Night {
  const random = randomFrom(night.seed ^ 0x6a95);
  const rhythms = randomFrom(night.seed ^ 0xf1a9);
  // Gaps must not overlap, and notifiers in outage mode don't crash.
  const hasTrouble = night.events.some(({ kind }) => ['outage', 'trap', 'jump'].includes(kind));
  const gap = !hasTrouble && random.integer(0, 2) === 0 ? randomGap(night, random) : [];
  const events = [...night.events, ...gap].map((event): NightEvent => {
    const via = random.integer(0, 1);
    if (event.kind === 'outage' && event.forMs >= MINUTE_MS && rhythms.integer(0, 1) === 0) {
      return { ...event, flapping: randomFlapping(rhythms) };
    }
    if (event.kind === 'override' || event.kind === 'unacknowledges') return { ...event, via };
    if (event.kind !== 'acknowledges' && event.kind !== 'reassigns') return event;
    if (random.integer(0, 2) > 0) return { ...event, via };
    return { atMs: event.atMs, kind: 'presses', key: event.kind === 'acknowledges' ? 1 : 2, via };
  });
  return { ...night, events: events.sort((a, b) => a.atMs - b.atMs) };
}

function randomGap({ events, route }: Night, random: Random): NightEvent[] {
  const { atMs: firedMs, alert } = random.pick(events.flatMap((event) => (event.kind === 'fires' ? [event] : [])));
  const fromMs = firedMs + random.pick([1, 3, 8]) * MINUTE_MS + 11 * SECOND_MS;
  const forMs = random.pick([2, 2, 6]) * MINUTE_MS;
  const alerts = route === undefined ? random.pick([ALERTS, [alert]]) : [alert];
  const acknowledge = (atMs: number): NightEvent => ({ atMs, kind: 'acknowledges', alerts, forMs: null });
  const reassign = (atMs: number): NightEvent => ({ atMs, kind: 'reassigns', to: random.pick(PEOPLE), alerts: [] });
  const shift = { schedule: 'primary', person: random.pick(PEOPLE), insteadOf: null, inMs: 0, lastsMs: 20 * MINUTE_MS };
  const before = random.pick([[], [acknowledge(fromMs - 5 * SECOND_MS)], [reassign(fromMs - 5 * SECOND_MS)]]);
  const during = Array.from({ length: random.integer(1, 3) }, (_, index) => {
    const atMs = fromMs + (23 + 31 * index) * SECOND_MS;
    return random.pick<NightEvent[]>([
      [acknowledge(atMs)],
      [reassign(atMs)],
      [{ atMs, kind: 'unacknowledges' }],
      [{ atMs, kind: 'override', ...shift }],
      [
        { atMs, kind: 'resolves', alert },
        { atMs: atMs + 19 * SECOND_MS, kind: 'fires', alert },
      ],
    ]);
  });
  const kind = random.pick(['outage', 'outage', 'downtime'] as const);
  return [...before, { atMs: fromMs, kind, forMs }, ...during.flat()];
}
