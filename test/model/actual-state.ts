import { ALERTS, type KnownAlert, type RouteSpecification, type Scenario, START_MS } from './scenario';

/** An alert as reported by its sender. */
export interface Report {
  readonly startsAtMs: number;
  readonly endsAtMs: number;
  /** Steps of the world at which the sender first sent it, and at which it was accepted (null: not yet). */
  readonly begunStep: number;
  ackedStep: number | null;
  /** It ends because it is no longer repeated, not because its sender said so. */
  readonly isTimeout: boolean;
}

export interface ActualSilence {
  readonly id: string;
  readonly name: string;
  readonly value: string;
  readonly startsAtMs: number;
  endsAtMs: number;
  ackedStep: number | null;
  /** Step at which a user started to expire it. */
  endBegunStep: number;
}

export interface Suppressor {
  readonly kind: 'inhibition' | 'window' | 'silence';
  /** Silences, or the index of the source alert. */
  readonly by: readonly (ActualSilence | number)[];
  readonly endMs: number;
}

/** The actual alerts and silences, as senders and users reported them. */
export class ActualState {
  /** Reports by index in `ALERTS`, oldest first. */
  readonly reports: Report[][] = ALERTS.map(() => []);
  readonly silences: ActualSilence[] = [];

  constructor(private readonly scenario: Scenario) {}

  /** The latest report; undefined: none. */
  last(alert: number): Report | undefined {
    return this.reports[alert]?.at(-1);
  }

  fires(alert: number, nowMs: number): boolean {
    return (this.last(alert)?.endsAtMs ?? 0) > nowMs;
  }

  /** Whether an alert is suppressed on a route. Reports count even if they were not accepted yet. */
  isSuppressed(alert: KnownAlert, route: RouteSpecification, nowMs: number): boolean {
    const isSilenced = this.silences.some(
      ({ name, value, startsAtMs, endsAtMs }) =>
        alert.labels[name] === value && startsAtMs <= nowMs && nowMs < endsAtMs,
    );
    const isInhibited = ALERTS.some(
      (source, index) => this.scenario.inhibits && inhibits(source, alert) && this.fires(index, nowMs),
    );
    return isSilenced || isInhibited || isMutedByTime(route, nowMs);
  }

  /** Why an alert is suppressed on a route, and when that ends if nothing changes, or null if it is not. */
  suppressorOf(alert: KnownAlert, route: RouteSpecification, nowMs: number): Suppressor | null {
    const source = ALERTS.findIndex(
      (other, index) => this.scenario.inhibits && inhibits(other, alert) && this.fires(index, nowMs),
    );
    if (source >= 0) return { kind: 'inhibition', by: [source], endMs: this.last(source)?.endsAtMs ?? 0 };
    if (isMutedByTime(route, nowMs)) return { kind: 'window', by: [], endMs: windowEndMs(route, nowMs) };
    const silences = this.silences.filter(
      ({ name, value, startsAtMs, endsAtMs }) =>
        alert.labels[name] === value && startsAtMs <= nowMs && nowMs < endsAtMs,
    );
    if (silences.length === 0) return null;
    return { kind: 'silence', by: silences, endMs: Math.max(...silences.map(({ endsAtMs }) => endsAtMs)) };
  }

  /** Whether an alert is suppressed for a process that reads the state after step `readStep` and acts before step `actStep`:
   *  the silence or source was accepted before `readStep`, and was not being expired before `actStep`. */
  isCertainlySuppressed(
    alert: KnownAlert,
    route: RouteSpecification,
    nowMs: number,
    readStep: number,
    actStep: number,
  ): boolean {
    const isSilenced = this.silences.some(
      ({ name, value, startsAtMs, endsAtMs, ackedStep, endBegunStep }) =>
        alert.labels[name] === value &&
        ackedStep !== null &&
        ackedStep <= readStep &&
        endBegunStep > actStep &&
        startsAtMs <= nowMs &&
        nowMs < endsAtMs,
    );
    const isInhibited = ALERTS.some((source, index) => {
      if (!this.scenario.inhibits || !inhibits(source, alert)) return false;
      const reports = (this.reports[index] ?? []).filter(({ begunStep }) => begunStep <= actStep);
      const last = reports.at(-1);
      return last !== undefined && last.ackedStep !== null && last.ackedStep <= readStep && last.endsAtMs > nowMs;
    });
    return isSilenced || isInhibited || isMutedByTime(route, nowMs);
  }

  /** Whether anything in the trace can suppress this alert. */
  canBeSuppressed(alert: KnownAlert, route: RouteSpecification): boolean {
    const { inhibits: isRule } = this.scenario;
    if (route.window !== null || (isRule && alert.labels['severity'] === 'warning')) return true;
    return this.silences.some(({ name, value }) => alert.labels[name] === value);
  }
}

/** The inhibition rule: critical alerts inhibit warnings of their team. */
function inhibits(source: KnownAlert, target: KnownAlert): boolean {
  return (
    source.labels['severity'] === 'critical' &&
    target.labels['severity'] === 'warning' &&
    source.labels['team'] === target.labels['team']
  );
}

function isMutedByTime({ window }: Pick<RouteSpecification, 'window'>, nowMs: number): boolean {
  if (window === null) return false;
  const minute = Math.floor((nowMs - START_MS) / 60_000);
  const isInside = minute >= window.from && minute < window.to;
  return window.kind === 'mute' ? isInside : !isInside;
}

/** The end of the current mute; Infinity: it does not end today. */
function windowEndMs({ window }: RouteSpecification, nowMs: number): number {
  const limits = window === null ? [] : [window.from, window.to].map((minute) => START_MS + minute * 60_000);
  const isEnd = (limitMs: number) => limitMs > nowMs && !isMutedByTime({ window }, limitMs);
  return limits.find(isEnd) ?? Infinity;
}

/** Returns the routes that an alert matches. */
export function listMatchingRoutes(
  { routes }: Pick<Scenario, 'routes'>,
  alert: KnownAlert,
): readonly RouteSpecification[] {
  const [root, ...children] = routes;
  const taken: RouteSpecification[] = [];
  for (const child of children) {
    if (child.team !== alert.labels['team']) continue;
    taken.push(child);
    if (!child.continues) break;
  }
  return taken.length > 0 || root === undefined ? taken : [root];
}

/** Returns the key of an alert's group on a route, which consists of the group's labels. */
export function getGroupKey(route: RouteSpecification, alert: KnownAlert): string {
  return JSON.stringify(Object.fromEntries([...route.groupBy].sort().map((name) => [name, alert.labels[name]])));
}
