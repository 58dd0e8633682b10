import { fingerprint } from '@tocsin/labels/fingerprint';
import type { Random } from '../support/random';
import { GRACE_MS } from './connection';
import { type FaultRates, NO_FAULTS } from './world';

/** Start of all simulations: midnight, because time intervals count minutes of the day. */
export const START_MS = Date.UTC(2026, 0, 1);

/** Duration of the actions, and of the quiet period before the checks. */
export const BUSY_MS = 90_000;
export const QUIET_MS = 100_000;

/** A `group_interval` that leaves room for early flushes, which wait for two minutes. */
const SLOW_INTERVAL_MS = 200_000;

/** Returns how long it takes until receivers know of the last change, ms. With slow routes, all alerts time out meanwhile. */
export function getQuietMs({ routes }: Scenario): number {
  const isSlow = routes.some(({ groupIntervalMs }) => groupIntervalMs === SLOW_INTERVAL_MS);
  return isSlow ? 4 * SLOW_INTERVAL_MS : QUIET_MS;
}

export type Behavior = 'ok' | 'down' | 'rejecting' | 'hanging' | 'swallowing';

export interface IntegrationSpec {
  readonly sendResolved: boolean;
  readonly onMuted: 'close' | 'ignore' | null;
}

export interface RouteSpecification {
  /** The route matches the alerts of this team, or all alerts if it is null. */
  readonly team: string | null;
  readonly receiver: string;
  readonly groupBy: readonly string[];
  readonly groupWaitMs: number;
  readonly groupIntervalMs: number;
  readonly repeatIntervalMs: number;
  readonly onMuted: 'close' | 'ignore';
  /** Minutes since the start. `mute`: muted inside, `active`: muted outside. */
  readonly window: { readonly kind: 'mute' | 'active'; readonly from: number; readonly to: number } | null;
  readonly continues: boolean;
}

/** A user action or a fault. `atMs` is counted from the start. */
export type Action = { readonly atMs: number } & (
  | { readonly kind: 'fire'; readonly alerts: readonly number[]; readonly forMs: number; readonly isOld: boolean }
  | { readonly kind: 'resolve'; readonly alerts: readonly number[] }
  /** The sender repeats those of the alerts that it has resolved, as Prometheus does. */
  | { readonly kind: 'resend'; readonly alerts: readonly number[] }
  | { readonly kind: 'silence'; readonly name: string; readonly value: string; readonly forMs: number }
  | { readonly kind: 'unsilence' }
  | { readonly kind: 'receiver'; readonly integration: number; readonly behavior: Behavior }
  | { readonly kind: 'outage'; readonly forMs: number }
  /** See `RejectionBurst`. */
  | { readonly kind: 'rejection'; readonly forMs: number; readonly kinds: number; readonly share: number }
  | { readonly kind: 'empty' }
  | { readonly kind: 'damage'; readonly record: number }
  | { readonly kind: 'kill'; readonly notifier: number }
  | { readonly kind: 'roll'; readonly notifier: number }
);

/** How far clocks of notifiers differ at most. */
export const MAX_SKEW_MS = 900;

/** A trace, generated from a seed. */
export interface Scenario {
  readonly seed: number;
  /** There are no faults, so all notifications are known exactly. */
  readonly isExact: boolean;
  /**
   * The shared state is unavailable or rejects commands for longer than the grace period, or loses its data. Processes
   * do not crash: data known only to them would be lost.
   */
  readonly isOutage: boolean;
  /** The clock that all notifiers share is wrong for some time. Null if it never is. */
  readonly jump: ClockJump | null;
  readonly faults: FaultRates;
  /** Clock error of each notifier, ms. */
  readonly skewsMs: readonly number[];
  readonly receivers: Readonly<Record<string, readonly IntegrationSpec[]>>;
  /** The first is the root. */
  readonly routes: readonly RouteSpecification[];
  readonly inhibits: boolean;
  readonly actions: readonly Action[];
}

export interface ClockJump {
  /** After the start of the trace. */
  readonly atMs: number;
  readonly forMs: number;
  /** How far the clock is ahead meanwhile, ms. Negative: behind. */
  readonly byMs: number;
}

export interface KnownAlert {
  readonly name: string;
  readonly labels: Readonly<Record<string, string>>;
  readonly fingerprint: string;
}

/** All alerts. */
export const ALERTS: readonly KnownAlert[] = [
  ['A', 'x', 'critical'],
  ['A', 'x', 'warning'],
  ['B', 'x', 'warning'],
  ['A', 'y', 'critical'],
  ['B', 'y', 'warning'],
  ['C', 'y', 'warning'],
].map(([alertname = '', team = '', severity = '']) => {
  const labels = { alertname, severity, team };
  return { name: `${alertname}${team}${severity === 'critical' ? '!' : ''}`, labels, fingerprint: fingerprint(labels) };
});

/** Generates a trace. `isExact`: without faults. */
export function generateScenario(seed: number, isExact: boolean, random: Random): Scenario {
  const scenario = generateWithoutJump(seed, isExact, random);
  const { isOutage, routes, skewsMs } = scenario;
  if (isExact || isOutage || seed % 8 !== 5) return scenario;
  const jump = {
    atMs: 1_000 * random.integer(1, 60),
    forMs: random.integer(500, 8_000),
    byMs: random.pick([-300_000, -20_000, 20_000, 300_000, 86_400_000]),
  };
  // No one knows what is right for time intervals while the clock is wrong.
  return { ...scenario, jump, skewsMs: skewsMs.map(() => 0), routes: routes.map((one) => ({ ...one, window: null })) };
}

function generateWithoutJump(seed: number, isExact: boolean, random: Random): Scenario {
  const isTrue = (percent: number) => random.integer(1, 100) <= percent;
  const isSlow = isExact && isTrue(20);
  const integration = (): IntegrationSpec => ({
    sendResolved: isTrue(80),
    onMuted: random.pick(['close', 'ignore', null, null] as const),
  });
  const route = (team: string | null, receiver: string): RouteSpecification => ({
    team,
    receiver,
    groupBy: random.pick([[], ['alertname'], ['team'], ['alertname', 'team', 'severity']]),
    groupWaitMs: random.pick([1_000, 2_000, 5_000]),
    groupIntervalMs: isSlow ? SLOW_INTERVAL_MS : random.pick([4_000, 6_000, 10_000, 25_000]),
    repeatIntervalMs: random.pick([15_000, 30_000, 300_000]),
    onMuted: random.pick(['close', 'ignore']),
    window: isTrue(80) ? null : { kind: random.pick(['mute', 'active']), from: random.integer(0, 1), to: 2 },
    continues: isTrue(30),
  });
  const routes = [route(null, 'root')];
  if (isTrue(60)) routes.push(route('y', 'team'));
  if (isTrue(30)) routes.push(route(random.pick(['x', 'y']), 'root'));
  // If integrations have different settings, their order can decide when an alert leaves its group.
  const first = integration();
  const notifiers = random.integer(1, 3);
  const scale = isExact ? 0 : random.pick([0, 1, 3, 8]);
  const isOutage = !isExact && isTrue(30);
  // Notifications of notifiers in outage mode are ordered only by time, so clocks must not differ.
  const skewMs = isExact || isOutage ? 0 : random.pick([0, 0, 100, MAX_SKEW_MS]);
  return {
    seed,
    isExact,
    isOutage,
    jump: null,
    faults: isExact
      ? NO_FAULTS
      : {
          crash: isOutage ? 0 : scale,
          pause: scale,
          error: random.pick([0, scale]),
          rejection: random.pick([0, scale]),
          delay: random.pick([0, 5, 20]),
        },
    skewsMs: Array.from({ length: notifiers }, () => random.integer(-skewMs, skewMs)),
    receivers: {
      root: isTrue(60) ? [first] : [first, isExact ? first : integration()],
      team: [integration()],
    },
    routes,
    inhibits: isTrue(50),
    actions: generateActions(isExact ? CALM_KINDS : isOutage ? OUTAGE_KINDS : FAULT_KINDS, notifiers, random),
  };
}

type Kind = Action['kind'] | 'long outage' | 'long rejection';

const CALM_KINDS: readonly Kind[] = [
  'fire',
  'fire',
  'fire',
  'fire',
  'resolve',
  'resolve',
  'resolve',
  'resend',
  'resend',
  'silence',
  'unsilence',
];
const RECEIVER_KINDS: readonly Kind[] = ['receiver', 'receiver', 'receiver', 'receiver'];
const FAULT_KINDS: readonly Kind[] = [...CALM_KINDS, ...RECEIVER_KINDS, 'outage', 'rejection', 'kill', 'roll'];
const OUTAGE_KINDS: readonly Kind[] = [
  ...CALM_KINDS,
  ...RECEIVER_KINDS,
  'long outage',
  'long rejection',
  'long rejection',
  'empty',
  'damage',
];

function generateActions(kinds: readonly Kind[], notifiers: number, random: Random): Action[] {
  const actions: Action[] = [];
  const count = random.integer(4, 30);
  // Every start and end has its own millisecond within the second, so that the order is always defined.
  let ownMs = 1;
  const own = (): number => (ownMs += 2);
  const second = (from: number, to: number): number => 1_000 * random.integer(from, to);
  for (let index = 0; index < count; index++) {
    const atMs = second(0, BUSY_MS / 1_000 - 1) + own();
    actions.push({ atMs, ...generateAction(kinds, notifiers, random, () => own() - atMs + second(0, 40)) });
  }
  return actions.sort((a, b) => a.atMs - b.atMs);
}

type Distribute<T> = T extends unknown ? Omit<T, 'atMs'> : never;

function generateAction(
  kinds: readonly Kind[],
  notifiers: number,
  random: Random,
  offsetMs: () => number,
): Distribute<Action> {
  const some = (): number[] => {
    const from = random.integer(0, ALERTS.length - 1);
    return Array.from({ length: random.pick([1, 1, 2, 3]) }, (_, index) => (from + index) % ALERTS.length);
  };
  // At its own millisecond, and in the future.
  const forMs = (): number => {
    const ms = offsetMs();
    return ms + 1_000 * Math.ceil(Math.max(0, 3_000 - ms) / 1_000);
  };
  const kind = random.pick(kinds);
  switch (kind) {
    case 'fire':
      return {
        kind,
        alerts: some(),
        forMs: forMs() + random.pick([0, 0, 60_000, 400_000]),
        isOld: random.pick([true, false, false]),
      };
    case 'resolve':
    case 'resend':
      return { kind, alerts: some() };
    case 'silence': {
      const [name, value] = random.pick([
        ['team', 'x'],
        ['team', 'y'],
        ['alertname', 'A'],
        ['alertname', 'B'],
      ] as const);
      return { kind, name, value, forMs: forMs() };
    }
    case 'unsilence':
      return { kind };
    case 'receiver': {
      const behavior = random.pick(['ok', 'ok', 'down', 'rejecting', 'hanging', 'swallowing'] as const);
      return { kind, integration: random.integer(0, 2), behavior };
    }
    case 'outage':
      return { kind, forMs: random.integer(500, GRACE_MS - 1_000) };
    case 'long outage':
      return { kind: 'outage', forMs: random.integer(500, 4 * GRACE_MS) };
    case 'rejection':
      // Notifiers notice its end up to four seconds later.
      return rejection(random.integer(1, GRACE_MS - 5_000), random);
    case 'long rejection':
      return rejection(random.pick([random.integer(1, 2_000), random.integer(500, 4 * GRACE_MS)]), random);
    case 'empty':
      return { kind };
    case 'damage':
      return { kind, record: random.integer(0, 99) };
    case 'kill':
    case 'roll':
      return { kind, notifier: random.integer(0, notifiers - 1) };
  }
}

function rejection(forMs: number, random: Random): Distribute<Extract<Action, { kind: 'rejection' }>> {
  return { kind: 'rejection', forMs, kinds: random.pick([10, 30, 60, 100]), share: random.pick([100, 100, 50, 10]) };
}
