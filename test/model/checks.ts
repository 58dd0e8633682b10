import { type Attempt, describeAttempt } from './receivers';
import { ALERTS, type IntegrationSpec, MAX_SKEW_MS, type RouteSpecification, type Scenario } from './scenario';
import { type Trace } from './trace';
import { getGroupKey, listMatchingRoutes } from './actual-state';

/** A group as one integration sees it. */
export interface IntegrationGroup {
  readonly key: string;
  readonly spec: IntegrationSpec;
  readonly closes: boolean;
  readonly route: RouteSpecification;
  /** Indices of its alerts in `ALERTS`. */
  readonly alerts: readonly number[];
}

/** Returns all groups that a scenario can have. */
export function integrationGroups(scenario: Scenario): IntegrationGroup[] {
  const byKey = new Map<string, IntegrationGroup & { alerts: number[] }>();
  ALERTS.forEach((alert, index) => {
    for (const route of listMatchingRoutes(scenario, alert)) {
      const path = route.team === null ? '{}' : `{}/{team="${route.team}"}`;
      (scenario.receivers[route.receiver] ?? []).forEach((spec, position) => {
        const key = `${route.receiver}/webhook/${position} ${path} ${getGroupKey(route, alert)}`;
        const closes = (spec.onMuted ?? route.onMuted) === 'close';
        const known = byKey.get(key) ?? { key, spec, closes, route, alerts: [] };
        known.alerts.push(index);
        byKey.set(key, known);
      });
    }
  });
  return [...byKey.values()];
}

/** Checks what must be true after a quiet period. Returns violations. */
export function checkQuiet(trace: Trace): string[] {
  const found = [...trace.observer.violations];
  for (const group of integrationGroups(trace.scenario)) {
    const received = trace.receivers.received.filter(({ key }) => key === group.key);
    // While the clock is wrong, notifications may be repeated, late, or say too early that an alert has resolved.
    if (trace.scenario.jump !== null) {
      found.push(...checkState(trace, group, received));
      continue;
    }
    found.push(
      ...checkDuplicates(trace, group, received),
      ...checkSequences(received),
      ...checkState(trace, group, received),
    );
    if (group.closes && group.spec.sendResolved) found.push(...checkBrackets(trace, group.key));
  }
  return found;
}

/** A notification may be repeated only if the first attempt may not have been recorded. */
function checkDuplicates(
  { scenario, receivers, shared }: Trace,
  { key, spec, closes, route }: IntegrationGroup,
  received: readonly Attempt[],
): string[] {
  // Clocks of notifiers may differ by this much.
  const slackMs = 2 * Math.max(...scenario.skewsMs.map(Math.abs));
  const again: Attempt[] = [];
  let before: Attempt | undefined;
  for (const attempt of received) {
    const apartMs = (attempt.receivedAtMs ?? 0) - (before?.receivedAtMs ?? 0);
    const isSame = before?.content === attempt.content && apartMs <= route.repeatIntervalMs - slackMs;
    if (isSame && (spec.sendResolved || attempt.reason !== 'first notification')) again.push(attempt);
    else before = attempt;
  }
  const disturbed = receivers.attempts.filter((a) => a.key === key && a.isDisturbed);
  // With `on_muted: close`, a resolved notification without a response may have closed alerts, so they are notified
  // again.
  const repeated = disturbed.filter((a) => closes || a.receivedAtMs !== null);
  // A process that reads such a response late cannot know whether the receiver got this notification before a resolved
  // one of another process. So it is sent again. With `on_muted: close`, that is also so the other way round.
  const overtaken = disturbed.filter((late) => {
    const later = received
      .slice(received.indexOf(late) + 1)
      .filter(({ receivedAtMs }) => (receivedAtMs ?? 0) >= (late.receivedAtMs ?? late.beganMs));
    const isReopened = closes && late.resolved.length > 0 && later.some(({ firing }) => firing.length > 0);
    return isReopened || (late.firing.length > 0 && later.some(({ resolved }) => resolved.length > 0));
  });
  const allowed = repeated.length + overtaken.length;
  // A notification sent just before the shared state lost its data may not be known to any notifier.
  if (again.length <= allowed + shared.losses) return [];
  return [
    `${again.length} repeated notifications, but only ${allowed} attempts may have been repeated: ${again.map(describeAttempt).join('; ')}`,
  ];
}

/**
 * Sequence numbers only grow, except for attempts that were overtaken, repeated, or made by a notifier that is in
 * outage mode.
 */
function checkSequences(received: readonly Attempt[]): string[] {
  let highest: Attempt | null = null;
  const found: string[] = [];
  for (const attempt of received.filter(({ isInOutageMode }) => !isInOutageMode)) {
    if (highest !== null && !attempt.isDisturbed) {
      const isRepeated = attempt.sequence === highest.sequence && highest.isDisturbed;
      if (attempt.sequence < highest.sequence || (attempt.sequence === highest.sequence && !isRepeated)) {
        found.push(`sequence went back: ${describeAttempt(attempt)} after ${describeAttempt(highest)}`);
      }
    }
    if (highest === null || attempt.sequence > highest.sequence || !attempt.isDisturbed) highest = attempt;
  }
  return found;
}

/** The notifications that a receiver uses. It ignores late ones, according to their sequence number, which is the time of the decision. */
function inSequence(received: readonly Attempt[]): Attempt[] {
  let highest = -Infinity;
  return received.filter(({ sequence, isInOutageMode, receivedAtMs }) => {
    if (isInOutageMode) return true;
    // The clock was ahead. A group that was empty meanwhile starts again with the right time.
    if (highest > (receivedAtMs ?? 0) + MAX_SKEW_MS) highest = -Infinity;
    const isLate = sequence < highest;
    highest = Math.max(highest, sequence);
    return !isLate;
  });
}

/** No change is lost: receivers know which alerts fire and which have resolved. */
function checkState(
  { actual, world }: Trace,
  { key, spec, closes, route, alerts }: IntegrationGroup,
  received: readonly Attempt[],
): string[] {
  const { nowMs } = world;
  const accepted = inSequence(received);
  const found: string[] = [];
  const fires = alerts.filter((index) => actual.fires(index, nowMs));
  const active = fires.filter((index) => !actual.isSuppressed(ALERTS[index]!, route, nowMs));
  for (const index of alerts) {
    const alert = ALERTS[index]!;
    const { name } = alert;
    const last = accepted.findLast(({ firing, resolved }) => firing.includes(name) || resolved.includes(name));
    const isOpen = last?.firing.includes(name) ?? false;
    // No notifier knows whether the receiver got this one: it got no response, or the process crashed before recording
    // it.
    if (last !== undefined && last.isDisturbed && !last.isRecorded) continue;
    if (active.includes(index) && !isOpen) found.push(`${key} does not know that ${name} fires`);
    if (!isOpen || !spec.sendResolved || active.includes(index)) continue;
    // With `on_muted: ignore`, Alertmanager's rules apply. They do not consider suppression, or notifiers that work
    // in outage mode.
    const mustKnow = closes || (!actual.canBeSuppressed(alert, route) && !world.wasAnyInOutageMode);
    if (!fires.includes(index) && mustKnow) {
      found.push(`${key} believes that ${name} fires, but it has resolved`);
    } else if (closes && fires.includes(index) && active.length === 0) {
      found.push(`${key} believes that ${name} fires, but all alerts are suppressed`);
    }
  }
  return found;
}

/** A resolved notification must follow a firing one, or an attempt that the receiver may have got. */
function checkBrackets({ observer, receivers, world }: Trace, key: string): string[] {
  const attempts = receivers.attempts.filter((attempt) => attempt.key === key);
  const received = attempts.filter(({ receivedAtMs }) => receivedAtMs !== null);
  const open = new Set<string>();
  const closedMs = new Map<string, number>();
  const excused = new Map<string, number>();
  const found: string[] = [];
  for (const [index, attempt] of attempts.entries()) {
    const isReceived = attempt.receivedAtMs !== null;
    for (const name of isReceived ? attempt.resolved : []) {
      // Notifiers in outage mode don't know of a notification if Redis's response to recording it was lost.
      const mayBeUnknown = (other: Attempt) =>
        other.isDisturbed || other.isMissed || (world.wasAnyInOutageMode && !other.isRecordConfirmed);
      const isEarlier = (other: Attempt) =>
        other.beganMs < attempt.beganMs || (other.receivedAtMs ?? 0) <= (attempt.receivedAtMs ?? 0);
      const isAgain = received.some(
        (other) => other !== attempt && isEarlier(other) && mayBeUnknown(other) && other.resolved.includes(name),
      );
      // The receiver may have received an attempt that got no response after a later resolved notification.
      const disturbed = attempts.slice(0, index).filter((o) => o.isDisturbed && o.firing.includes(name));
      const mayBeOpen = disturbed.some(({ untilMs }) => untilMs > (closedMs.get(name) ?? -Infinity));
      if (!open.has(name) && !attempt.isDisturbed && !isAgain && !mayBeOpen) {
        // If a process reads a response late, it must assume the same, and sends one more resolved notification.
        // So does a process that finds a corrupt record of which it has no copy.
        const times = (excused.get(name) ?? 0) + 1;
        excused.set(name, times);
        if (times <= disturbed.length + observer.countLostRecords(key)) continue;
        found.push(`resolved without firing: ${name} in ${describeAttempt(attempt)}`);
      }
    }
    if (isReceived || attempt.isDisturbed) for (const name of attempt.firing) open.add(name);
    if (!isReceived || attempt.isDisturbed) continue;
    for (const name of attempt.resolved) {
      open.delete(name);
      closedMs.set(name, attempt.receivedAtMs ?? 0);
    }
  }
  return found;
}

/** Checks that nothing is left once all alerts have resolved and receivers were notified. */
export async function checkEnd(trace: Trace): Promise<string[]> {
  const { shared, notifiers, scenario } = trace;
  const found: string[] = [];
  const partitions = [...new Set(notifiers.flatMap((notifier) => notifier?.active.config.routes.partition ?? []))];
  const groups = await shared.flushQueue.size(partitions);
  if (groups > 0) found.push(`${groups} groups still have timers`);
  const keys = Object.entries(scenario.receivers).flatMap(([name, specs]) =>
    specs.map((_, i) => `${name}/webhook/${i}`),
  );
  const deliveries = await shared.deliveryQueue.size(keys);
  if (deliveries > 0) found.push(`${deliveries} deliveries are still due`);
  // Alerts are kept for a minute after they resolved, and removed every 15 s.
  const kept = shared.all().filter(({ endsAtMs }) => endsAtMs < trace.world.nowMs - 90_000);
  if (kept.length > 0) found.push(`${kept.length} alerts are still in the alert store`);
  const expiring = new Set([...shared.store.textTable('notification-expiry').entries()].map(({ key }) => key));
  // After a change of the configuration, no notifier handles the timers of the previous one.
  const isRolled = scenario.actions.some(({ kind }) => kind === 'roll');
  for (const { groupId } of isRolled ? [] : shared.storedRecords()) {
    if (!expiring.has(groupId)) found.push(`the record of ${groupId} never expires`);
  }
  for (const notifier of notifiers) {
    const left = notifier === null ? 0 : [...notifier.active.groups.groups()].length;
    if (left > 0) found.push(`${notifier?.process.name} still has ${left} groups`);
  }
  return found;
}
