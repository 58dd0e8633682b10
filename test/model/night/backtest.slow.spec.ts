import { UTC } from '@tocsin/go/time/zone';
import { anIntegration } from '@tocsin/notifier/app/testing/a-config';
import type { NotifierConfig } from '@tocsin/notifier/config/notifier-config';
import { BacktestRun } from '@tocsin/notifier/insights/backtest/backtest.task';
import { listSidePages } from '@tocsin/notifier/insights/backtest/comparison';
import { buildRecording, type Recording } from '@tocsin/notifier/insights/backtest/recording';
import { mapSides } from '@tocsin/notifier/insights/backtest/side';
import type { Receiver } from '@tocsin/notifier/receivers/receiver.schema';
import { describe, expect, it } from 'vitest';
import { type Random, randomFrom } from '../../support/random';
import { LIMIT_MS, listSeeds } from '../many-traces';
import { NO_FAULTS } from '../world';
import { addDelaysAndReassignments, isPhone } from './delays-and-reassignments';
import {
  CALL_INTERVAL_MS,
  MINUTE_MS,
  type Night,
  type NightEvent,
  OWN,
  PEOPLE,
  randomNight,
  ROUTES,
  SECOND_MS,
  START_MS,
} from './night';
import { toPhoneTraits } from './night-cluster';
import { addRandomOverrides } from './overrides';
import { type PlayedNight, playNight } from './play-night';
import { describeNight } from './story';

/** A page, with its time in ms since the start of the night. */
interface TimedPage {
  readonly person: string;
  readonly atMs: number;
}

const FAULTS: readonly NightEvent['kind'][] = ['contact', 'reload', 'edit', 'outage', 'jump', 'crash', 'trap'];

const BATCH_MS = 5 * MINUTE_MS;

/** In this night, an alert resolves while its call waits for the phone's rate limit, which starts the pause early. */
const WAITING_CALL_SEED = 62_417_789;

/** In this night, two alerts of a new group arrive in the same millisecond, and only one is older than `group_wait`. */
const SIMULTANEOUS_ALERTS_SEED = 1_006_195_431;

/** In this night, a request to unacknowledge finds nothing, but would end an acknowledgement under the other route. */
const IDLE_UNACKNOWLEDGE_SEED = 56_311_143;

/** Returns a random night in which everything works and the configuration stays as it is. */
function calmNight(seed: number): Night {
  const night = addDelaysAndReassignments(addRandomOverrides(randomNight(seed)));
  const random = randomFrom(seed);
  const calm = night.events.filter(({ kind }) => !FAULTS.includes(kind));
  const timed = seed % 2 === 1 ? batchAlerts(calm) : calm;
  const all = timed.flatMap((event) => [event, ...listSequels(event, random)]).sort((a, b) => a.atMs - b.atMs);
  const events = all.map((event): NightEvent => {
    // Events can coincide with each other, but not with a flush or a resend, because a real notifier has a race there.
    const atMs = event.atMs + 7 * (all.findIndex((other) => other.atMs === event.atMs) + 1);
    // A request that names no alerts means other alerts under another configuration, which no recording can know.
    return event.kind === 'acknowledges' ? { ...event, atMs, isUnnamed: false } : { ...event, atMs };
  });
  // For the same reason, a call that waits for its phone's rate limit must not become due together with a flush.
  const callIntervalMs = CALL_INTERVAL_MS + 1_013;
  const kept = events.filter((event) => !isOverrideBeforePause(event, events));
  return { ...night, faults: NO_FAULTS, events: kept, callIntervalMs };
}

/**
 * Returns whether an escalation may pause just after an override. A backtest knows all overrides in advance, so it lacks
 * the flushes that the real notifier had scheduled without them, and can notice the pause at another time (ADR 46).
 */
function isOverrideBeforePause({ kind, atMs }: NightEvent, events: readonly NightEvent[]): boolean {
  // An alert whose sender is cut off ends within a minute. Flushes are scheduled up to one `group_interval` ahead.
  const nearby = events.filter((other) => other.atMs > atMs - MINUTE_MS && other.atMs <= atMs + 5 * MINUTE_MS);
  return kind === 'override' && nearby.some((other) => other.kind === 'resolves' || other.kind === 'silence');
}

/** Makes alerts fire in the same millisecond, and resolve in another one, as those of one rule do. */
function batchAlerts(events: readonly NightEvent[]): NightEvent[] {
  const eventsByKey = new Map<string | NightEvent, NightEvent>();
  for (const event of events) {
    if (event.kind === 'fires' || event.kind === 'resolves') {
      const atMs = event.atMs - (event.atMs % BATCH_MS) + (event.kind === 'fires' ? MINUTE_MS : BATCH_MS / 2);
      eventsByKey.set(`${atMs} ${event.alert}`, { ...event, atMs });
    } else {
      eventsByKey.set(event, event);
    }
  }
  return [...eventsByKey.values()];
}

/** Returns what is too rare by chance: a sender that comes back soon, and an override just after a silence. */
function listSequels(event: NightEvent, random: Random): NightEvent[] {
  const laterMs = event.atMs + random.pick([41, 101, 201, 401]) * SECOND_MS;
  if (event.kind === 'resolves' && event.isCutOff) return [{ kind: 'fires', alert: event.alert, atMs: laterMs }];
  if (event.kind !== 'silence') return [];
  const shift = { schedule: 'primary', person: 'bob', insteadOf: null, inMs: 0, lastsMs: 20 * MINUTE_MS };
  return [{ kind: 'override', atMs: laterMs + event.forMs, ...shift }];
}

/**
 * Limits each request to unacknowledge to the alerts that it really affected. Under another configuration, other alerts
 * can be acknowledged at that moment, and no recording can know what the person would have done about them.
 */
function nameUnacknowledgedAlerts(night: Night, { responses }: Recording): Night {
  const events = night.events.map((event) => {
    if (event.kind !== 'unacknowledges') return event;
    const recorded = responses.filter(({ atMs }) => atMs === START_MS + event.atMs).flatMap(({ firings }) => firings);
    return { ...event, fingerprints: new Set(recorded.map(({ fingerprint }) => fingerprint)) };
  });
  return { ...night, events };
}

/** Returns the same night with another policy, route, and `group_interval`. */
function changeConfig(night: Night): Night {
  const random = randomFrom(night.seed);
  const edit: NightEvent = { atMs: 0, kind: 'edit', route: random.pick(ROUTES) };
  const groupIntervalMs = random.pick([1, 5]) * MINUTE_MS;
  return { ...night, groupIntervalMs, policies: night.policies.toReversed(), events: [edit, ...night.events] };
}

/** Returns the configuration with which the night ended. Its notifiers got their integrations separately. */
function toFullConfig({ night, config }: PlayedNight): NotifierConfig {
  const receivers = [OWN, ...PEOPLE].map((name) => {
    const own = night.contacts.filter((key) => key.startsWith(`${name}/`));
    const integrations = own.map((key) => {
      const settings = { ...anIntegration(isPhone(key) ? toPhoneTraits(night) : {}), sendAcknowledgements: true };
      return { kind: key.split('/')[1], index: 0, afterMs: night.delays?.[key], config: settings };
    });
    return { name, labels: {}, templateLanguage: 'go', integrations } as unknown as Receiver;
  });
  return { ...config, receivers };
}

/** Returns the pages that the contact methods without a delay got, each once. */
function listRealPages({ night, sent }: PlayedNight): TimedPage[] {
  const loud = sent.filter(({ isPage, person, contact }) => isPage && person !== OWN && !night.delays?.[contact]);
  const byPage = Map.groupBy(loud, ({ person, sequence, firing }) => `${person} ${sequence} ${firing.join()}`);
  return [...byPage.values()].flatMap((deliveries) => deliveries.slice(0, 1));
}

/** Expects the same people to be paged equally often, and within a second of the real times. */
function expectSamePages(simulated: readonly TimedPage[], played: PlayedNight, side: string): void {
  const sort = (pages: readonly TimedPage[]) =>
    pages.toSorted((a, b) => a.person.localeCompare(b.person) || a.atMs - b.atMs);
  const real = sort(listRealPages(played)).map(({ person, atMs }) => ({ person, atMs }));
  const rounded = sort(simulated).map((page, index) => {
    const realMs = real[index]?.atMs ?? Infinity;
    return Math.abs(page.atMs - realMs) <= SECOND_MS ? { ...page, atMs: realMs } : page;
  });
  const story = [`the ${side} side of TOCSIN_SEED=${played.night.seed}`, ...describeNight(played)].join('\n');
  expect.soft(rounded, story).toEqual(real);
}

describe('a backtest of a random night', () => {
  it('reproduces its pages, and predicts those of another configuration', { timeout: LIMIT_MS }, async () => {
    for (const seed of [
      ...listSeeds({ long: 200, all: 30 }),
      WAITING_CALL_SEED,
      SIMULTANEOUS_ALERTS_SEED,
      IDLE_UNACKNOWLEDGE_SEED,
    ]) {
      const night = calmNight(seed);
      const before = await playNight(night);
      const recording = buildRecording(before.history);
      const played = { before, after: await playNight(changeConfig(nameUnacknowledgedAlerts(night, recording))) };
      const sides = mapSides(played, (one) => ({ config: toFullConfig(one), firings: recording.firings }));
      const period = { fromMs: START_MS, toMs: START_MS + night.endMs };
      const input = { period, zone: UTC, recording, sides, onProgress: () => {} };
      const result = await new BacktestRun(input).run();

      const simulated = mapSides(result.sides, (side) => {
        return listSidePages(side, period).map(({ receiver, atMs }) => ({ person: receiver, atMs: atMs - START_MS }));
      });
      expectSamePages(simulated.before, played.before, 'before');
      expectSamePages(simulated.after, played.after, 'after');
      expect.soft([result.recordedPages.length, result.unreproducedPages]).toEqual([simulated.before.length, []]);
    }
  });
});
