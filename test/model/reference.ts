import { integrationGroups, type IntegrationGroup } from './checks';
import { type Action, ALERTS, type RouteSpecification, type Scenario, START_MS } from './scenario';
import { type ActualSilence, ActualState, getGroupKey, listMatchingRoutes } from './actual-state';

/** An early flush is not worth it if the regular one is as near as that. */
const NEAR_MS = 10_000;

/** Wait between the end of a suppression and its early flush. */
const WAIT_MS = 120_000;

/** An expected notification. */
export interface Expected {
  readonly atMs: number;
  readonly reason: string;
  readonly firing: readonly string[];
  readonly resolved: readonly string[];
}

/** The last notification of an integration about a group. */
interface LastNotification {
  readonly atMs: number;
  readonly firing: ReadonlySet<number>;
  readonly resolved: ReadonlySet<number>;
  /** Notified as firing, and not as resolved since. */
  readonly open: ReadonlySet<number>;
}

interface Group {
  readonly id: string;
  readonly route: RouteSpecification;
  readonly integrations: readonly IntegrationGroup[];
  /** Of the next regular flush. */
  dueMs: number | null;
  /** Due times of early flushes, by the end of the suppression. */
  readonly early: Map<number, number>;
  /** Silences and source alerts that suppressed the group at a flush. */
  readonly suppressors: Set<ActualSilence | number>;
  readonly members: Set<number>;
  readonly records: Map<string, LastNotification>;
  recordsEndMs: number;
}

/**
 * The notifications of a single notifier without any faults: a second, simple implementation of Alertmanager's rules and
 * those of `on_muted: close`.
 */
export class Reference {
  readonly notifications = new Map<string, Expected[]>();
  private readonly actual: ActualState;
  private readonly groups = new Map<string, Group>();

  /** `hasTimer`: whether the timer of an empty group still exists. It is removed immediately or with the next flush. */
  constructor(
    private readonly scenario: Scenario,
    private readonly hasTimer: (key: string, nowMs: number) => boolean,
  ) {
    this.actual = new ActualState(scenario);
    for (const integration of integrationGroups(scenario)) this.addTo(integration);
  }

  run(untilMs: number): void {
    let next = 0;
    const { actions } = this.scenario;
    for (;;) {
      const actionMs = START_MS + (actions[next]?.atMs ?? Infinity);
      const group = [...this.groups.values()].reduce((a, b) => (nextMs(b) < nextMs(a) ? b : a));
      const flushMs = nextMs(group);
      if (Math.min(actionMs, flushMs) > untilMs) return;
      if (actionMs < flushMs) this.act(actions[next++] as Action, actionMs);
      else if (flushMs === group.dueMs) this.flushRegularly(group, flushMs);
      else this.flushEarly(group, flushMs);
    }
  }

  private act(action: Action, nowMs: number): void {
    const { actual } = this;
    if (action.kind === 'fire') {
      const started = action.alerts.filter((index) => this.fire(index, nowMs, action.forMs, action.isOld));
      for (const index of started) this.join(index, nowMs);
    } else if (action.kind === 'resolve') {
      for (const index of action.alerts)
        if (actual.fires(index, nowMs)) {
          this.report(index, actual.last(index)?.startsAtMs ?? 0, nowMs, false);
          this.endEarly(index, nowMs);
        }
    } else if (action.kind === 'resend') {
      for (const index of action.alerts) if (actual.last(index)?.isTimeout === false) this.join(index, nowMs);
    } else if (action.kind === 'silence') {
      const { name, value, forMs } = action;
      actual.silences.push({
        id: '',
        name,
        value,
        startsAtMs: nowMs,
        endsAtMs: nowMs + forMs,
        ackedStep: 0,
        endBegunStep: 0,
      });
    } else if (action.kind === 'unsilence') {
      const last = actual.silences.filter(({ endsAtMs }) => endsAtMs > nowMs).at(-1);
      if (last === undefined) return;
      last.endsAtMs = nowMs;
      this.endEarly(last, nowMs);
    }
  }

  /** False: the alert was already firing. */
  private fire(index: number, nowMs: number, forMs: number, isOld: boolean): boolean {
    const last = this.actual.last(index);
    const fires = last !== undefined && this.actual.fires(index, nowMs);
    if (fires) this.report(index, last.startsAtMs, Math.max(last.endsAtMs, nowMs + forMs));
    else this.report(index, isOld && last === undefined ? nowMs - 60_000 : nowMs, nowMs + forMs);
    return !fires;
  }

  private report(index: number, startsAtMs: number, endsAtMs: number, isTimeout = true): void {
    this.actual.reports[index]?.push({ startsAtMs, endsAtMs, begunStep: 0, ackedStep: 0, isTimeout });
  }

  private join(index: number, nowMs: number): void {
    const alert = ALERTS[index]!;
    const startsAtMs = this.actual.last(index)?.startsAtMs ?? 0;
    for (const route of listMatchingRoutes(this.scenario, alert)) {
      const group = this.groups.get(idOf(this.scenario, route, getGroupKey(route, alert)));
      group?.members.add(index);
      const isLate = startsAtMs + route.groupWaitMs < nowMs;
      if (group) group.dueMs ??= isLate ? nowMs : nowMs + route.groupWaitMs;
    }
  }

  /** A silence or source alert ends earlier than it was known before. */
  private endEarly(suppressor: ActualSilence | number, nowMs: number): void {
    for (const group of this.groups.values()) {
      const { route, suppressors, early, members } = group;
      const dueMs = nowMs + WAIT_MS;
      if (!suppressors.has(suppressor) || members.size === 0 || early.has(nowMs)) continue;
      if (dueMs + NEAR_MS < nowMs + route.groupIntervalMs) early.set(nowMs, dueMs);
    }
  }

  /** Plans a flush for the first suppression of a firing alert that ends long enough before the next regular flush. */
  private planEarly({ route, members, early, suppressors }: Group, nowMs: number, regularMs: number): void {
    const { actual } = this;
    let first: { endMs: number; dueMs: number } | null = null;
    for (const index of members) {
      const suppressor = actual.suppressorOf(ALERTS[index]!, route, nowMs);
      if (suppressor === null) continue;
      for (const by of suppressor.by) suppressors.add(by);
      const { endMs } = suppressor;
      const dueMs = endMs + WAIT_MS;
      if (!actual.fires(index, nowMs) || dueMs + NEAR_MS >= regularMs) continue;
      if (first === null || dueMs < first.dueMs) first = { endMs, dueMs };
    }
    if (first !== null && !early.has(first.endMs)) early.set(first.endMs, first.dueMs);
  }

  private flushRegularly(group: Group, nowMs: number): void {
    const regularMs = nowMs + group.route.groupIntervalMs;
    this.planEarly(group, nowMs, regularMs);
    this.flush(group, nowMs);
    // Every flush writes records. They are kept while the group exists.
    group.recordsEndMs = Infinity;
    group.dueMs = regularMs;
    if (group.members.size > 0) return;
    const isStillFiring = [...group.records.values()].some(({ firing }) => firing.size > 0);
    const usualMs = 2 * Math.max(group.route.repeatIntervalMs, group.route.groupIntervalMs);
    group.recordsEndMs = nowMs + Math.max(usualMs, isStillFiring ? 15 * 60_000 : 0);
    if (!group.integrations.some(({ key }) => this.hasTimer(key, nowMs))) group.dueMs = null;
  }

  /** Notifies only if an alert is no longer suppressed, and a receiver needs to know of it. */
  private flushEarly(group: Group, nowMs: number): void {
    const { early, members, dueMs } = group;
    const [endMs = 0] = [...early].find(([, atMs]) => atMs === nowMs) ?? [];
    early.delete(endMs);
    if (members.size === 0) return;
    this.planEarly(group, nowMs, dueMs ?? nowMs + group.route.groupIntervalMs);
    if (!this.isNews(group, endMs, nowMs)) return;
    if (dueMs !== null && nowMs + NEAR_MS >= dueMs) early.set(endMs, dueMs + 1);
    else this.flush(group, nowMs);
  }

  private isNews({ route, members, records, integrations }: Group, endMs: number, nowMs: number): boolean {
    const { actual } = this;
    const firing = [...members].filter(
      (index) =>
        actual.fires(index, nowMs) &&
        !actual.isSuppressed(ALERTS[index]!, route, nowMs) &&
        actual.isSuppressed(ALERTS[index]!, route, endMs - 1),
    );
    return integrations.some(({ key, closes, spec }) => {
      const last = records.get(key);
      if (firing.length === 0 || (last?.atMs ?? 0) >= endMs) return false;
      return reasonFor(last, { firing, resolved: [], closes, spec, repeatMs: route.repeatIntervalMs, nowMs }) !== null;
    });
  }

  private flush(group: Group, nowMs: number): void {
    const { actual } = this;
    const { route, members, records } = group;
    if (nowMs >= group.recordsEndMs) records.clear();
    const ordered = [...members];
    const ended = ordered.filter((index) => !actual.fires(index, nowMs));
    const suppressed = ordered.filter((index) => actual.isSuppressed(ALERTS[index]!, route, nowMs));
    let leaving: readonly number[] | null = null;
    for (const integration of group.integrations) {
      const gone = this.notify(group, integration, { ended, suppressed, nowMs });
      if (gone !== null) leaving = gone;
    }
    for (const index of leaving ?? ended) members.delete(index);
  }

  /** The alerts that leave the group with the notification, or null if there is no notification. */
  private notify(
    group: Group,
    { key, spec, closes }: IntegrationGroup,
    { ended, suppressed, nowMs }: { ended: readonly number[]; suppressed: readonly number[]; nowMs: number },
  ): readonly number[] | null {
    const last = group.records.get(key);
    const all = [...group.members];
    const firing = all.filter((index) => !ended.includes(index) && !suppressed.includes(index));
    const suppressedFiring = all.filter((index) => !ended.includes(index) && suppressed.includes(index));
    const isOpen = (index: number): boolean => last?.open.has(index) ?? false;
    const closed = closes && firing.length === 0 ? suppressedFiring.filter(isOpen) : [];
    const resolved = closes
      ? [...ended.filter(isOpen), ...closed]
      : ended.filter((index) => !suppressed.includes(index));
    if (!closes && suppressed.length > 0 && firing.length + resolved.length === 0) return null;
    const reason = reasonFor(last, { firing, resolved, closes, spec, repeatMs: group.route.repeatIntervalMs, nowMs });
    if (reason === null) return null;
    const open = new Set([...(closes ? (last?.open ?? []) : []), ...firing]);
    for (const index of resolved) open.delete(index);
    group.records.set(key, { atMs: nowMs, firing: new Set(firing), resolved: new Set(resolved), open });
    if (firing.length === 0 && !spec.sendResolved) return null;
    const list = this.notifications.get(key) ?? [];
    this.notifications.set(key, list);
    const isSuppression = reason === 'all alerts resolved' && closed.length > 0;
    list.push({
      atMs: nowMs,
      reason: isSuppression ? 'muted' : reason,
      firing: names(firing),
      resolved: spec.sendResolved ? names(resolved) : [],
    });
    return closes ? resolved.filter((index) => ended.includes(index)) : ended;
  }

  private addTo(integration: IntegrationGroup): void {
    const { alerts, route } = integration;
    const id = idOf(this.scenario, route, getGroupKey(route, ALERTS[alerts[0] ?? 0]!));
    const known = this.groups.get(id);
    this.groups.set(id, {
      id,
      route,
      integrations: [...(known?.integrations ?? []), integration],
      dueMs: null,
      early: new Map(),
      suppressors: new Set(),
      members: new Set(),
      records: new Map(),
      recordsEndMs: Infinity,
    });
  }
}

/** Alertmanager's rules. With `on_muted: close`, `resolved` has only alerts that the receiver knows as firing. */
function reasonFor(
  last: LastNotification | undefined,
  {
    firing,
    resolved,
    closes,
    spec,
    repeatMs,
    nowMs,
  }: {
    firing: readonly number[];
    resolved: readonly number[];
    closes: boolean;
    spec: IntegrationGroup['spec'];
    repeatMs: number;
    nowMs: number;
  },
): string | null {
  if (last === undefined) return firing.length > 0 ? 'first notification' : null;
  if (firing.some((index) => !last.firing.has(index))) {
    return last.firing.size > 0 ? 'new alerts added' : 'first notification';
  }
  const hasResolved = resolved.some((index) => !last.resolved.has(index));
  if (firing.length === 0) return (closes ? hasResolved : last.firing.size > 0) ? 'all alerts resolved' : null;
  if (spec.sendResolved && hasResolved) return 'some alerts resolved';
  return last.atMs < nowMs - repeatMs ? 'repeat interval elapsed' : null;
}

function nextMs({ dueMs, early }: Group): number {
  return Math.min(dueMs ?? Infinity, ...early.values());
}

function idOf({ routes }: Scenario, route: RouteSpecification, labels: string): string {
  return `${routes.indexOf(route)} ${labels}`;
}

function names(alerts: readonly number[]): string[] {
  return alerts.map((index) => ALERTS[index]?.name ?? '').sort();
}
