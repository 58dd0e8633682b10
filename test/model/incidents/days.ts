// Draws three random days of one alert group whose pages go to an incident service. Times are ms since `START_MS`.
import { type Random, randomFrom } from '../../support/random';
import { ALERTS, HOUR_MS, MINUTE_MS, SECOND_MS, type Span } from '../night/night';
import { type FaultRates, NO_FAULTS } from '../world';
import { type Behavior, FAILURES, SERVICES, type ServiceKind } from './incident-service';

export const DAY_MS = 24 * HOUR_MS;
export const DAYS_PER_RUN = 3;

/** The alert that inhibits `INHIBITED`. It notifies no one itself. */
export const INHIBITOR = 'outage';
export const INHIBITED: readonly string[] = ALERTS.slice(0, 2);

/** What the configuration files say. */
export interface Settings {
  readonly service: ServiceKind;
  readonly sendResolved: boolean;
  readonly onMuted: 'ignore' | 'close';
  readonly groupWaitMs: number;
  readonly groupIntervalMs: number;
  readonly repeatIntervalMs: number;
  /** The periods of each day in which a time interval mutes the route. */
  readonly muted: readonly Span[];
  /** When an escalation policy pages a second team's service, after it has paged a person. Null without a policy. */
  readonly stepAfterMs: number | null;
}

/** Something that a sender, a person, or a machine does. */
export type Action =
  /** With `isCutOff`, the sender falls silent, so that the alert times out. */
  | { readonly kind: 'fires' | 'resolves'; readonly alert: string; readonly isCutOff?: boolean }
  | { readonly kind: 'silence'; readonly alert: string; readonly forMs: number }
  /** `forMs` is null if the acknowledgement lasts until the alerts resolve. */
  | { readonly kind: 'acknowledges'; readonly alerts: readonly string[]; readonly forMs: number | null }
  | { readonly kind: 'unacknowledges' }
  | { readonly kind: 'service'; readonly behavior: Behavior; readonly forMs: number }
  | { readonly kind: 'downtime' | 'Redis outage'; readonly forMs: number };

export type TimedAction = Action & { readonly atMs: number };

export interface Days {
  readonly seed: number;
  readonly settings: Settings;
  /** The faults at every await of a notifier. */
  readonly faults: FaultRates;
  /** In the order of their times. */
  readonly actions: readonly TimedAction[];
}

const MUTED: readonly Span[] = [
  { fromMs: 20 * MINUTE_MS, toMs: 27 * MINUTE_MS },
  { fromMs: 50 * MINUTE_MS, toMs: 80 * MINUTE_MS },
];

/** Returns the days of a seed. Nothing fails in those of an even seed. */
export function drawDays(seed: number): Days {
  const random = randomFrom(seed);
  const settings: Settings = {
    service: random.pick(SERVICES),
    sendResolved: random.pick([true, true, false]),
    onMuted: random.pick(['ignore', 'ignore', 'close'] as const),
    groupWaitMs: random.pick([0, 30, 30, 180]) * SECOND_MS,
    groupIntervalMs: random.pick([1, 5, 5]) * MINUTE_MS,
    repeatIntervalMs: random.pick([1, 4, 4]) * HOUR_MS,
    muted: random.pick([[], [], MUTED]),
    stepAfterMs: random.pick([null, 0, 130 * SECOND_MS, 7 * MINUTE_MS]),
  };
  const hasFaults = seed % 2 === 1;
  const rate = hasFaults ? random.pick([0, 0, 2]) : 0;
  const actions = Array.from({ length: DAYS_PER_RUN }, (_, day) => drawDay(day * DAY_MS, hasFaults, random)).flat();
  return { seed, settings, faults: { ...NO_FAULTS, crash: rate, pause: rate, error: rate }, actions };
}

/** Returns a few busy hours, after which every alert has resolved for long enough that its group is deleted. */
function drawDay(startMs: number, hasFaults: boolean, random: Random): TimedAction[] {
  const actions: TimedAction[] = [];
  let atMs = startMs + drawLengthMs(random);
  const add = (action: Action): void => {
    actions.push({ ...action, atMs });
    atMs += SECOND_MS;
  };
  for (const alert of ALERTS.slice(random.integer(0, 2))) add({ kind: 'fires', alert });
  for (let left = random.integer(4, 20); left > 0; left--) {
    atMs += drawLengthMs(random);
    const fault = hasFaults && random.integer(1, 3) === 1 ? drawFault(random) : null;
    if (fault !== null) add(fault);
    drawActions(random).forEach(add);
    if (fault === null) continue;
    // A failed request matters most if it is outdated before its retry succeeds.
    atMs += random.integer(fault.forMs / 2, fault.forMs);
    add(random.pick<Action>([{ kind: 'fires', alert: random.pick(ALERTS) }, { kind: 'unacknowledges' }]));
  }
  atMs += drawLengthMs(random);
  // The usual order of work is to acknowledge, silence, and repair.
  if (random.pick([true, false])) add({ kind: 'acknowledges', alerts: ALERTS, forMs: null });
  if (random.pick([true, false])) for (const alert of ALERTS) add({ kind: 'silence', alert, forMs: HOUR_MS });
  for (const alert of [...ALERTS, INHIBITOR]) add({ kind: 'resolves', alert });
  return actions;
}

/** Returns a time that is shorter than a flush interval, about as long, or long enough for all steps. */
function drawLengthMs(random: Random): number {
  const [fromSeconds, toSeconds] = random.pick([
    [2, 60],
    [60, 400],
    [400, 1_500],
  ] as const);
  return random.integer(fromSeconds * SECOND_MS, toSeconds * SECOND_MS);
}

function drawActions(random: Random): readonly Action[] {
  const alert = random.pick(ALERTS);
  const fires: Action = { kind: 'fires', alert };
  const forMs = random.pick([null, null, drawLengthMs(random)]);
  return random.pick<readonly Action[]>([
    [fires],
    [fires],
    [fires, { kind: 'resolves', alert: random.pick(ALERTS) }],
    [{ kind: 'resolves', alert, isCutOff: random.integer(1, 4) === 1 }],
    ALERTS.map((one) => ({ kind: 'resolves', alert: one })),
    [{ kind: random.pick(['fires', 'resolves'] as const), alert: INHIBITOR }],
    [{ kind: 'silence', alert, forMs: drawLengthMs(random) }],
    [{ kind: 'acknowledges', alerts: ALERTS, forMs }],
    [{ kind: 'acknowledges', alerts: ALERTS, forMs: null }],
    [{ kind: 'acknowledges', alerts: ALERTS.filter((one) => one !== alert), forMs }],
    [{ kind: 'unacknowledges' }],
  ]);
}

function drawFault(random: Random): Action & { readonly forMs: number } {
  const kind = random.pick(['service', 'service', 'service', 'downtime', 'Redis outage'] as const);
  // Retries and polls during a fault take most of a run's time, so faults are short.
  if (kind === 'Redis outage') return { kind, forMs: random.integer(5, 90) * SECOND_MS };
  const forMs = random.integer(5, 420) * SECOND_MS;
  return kind === 'service' ? { kind, behavior: random.pick(FAILURES), forMs } : { kind, forMs };
}
