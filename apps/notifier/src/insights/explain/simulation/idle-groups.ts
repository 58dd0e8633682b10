import { isDeepStrictEqual } from 'node:util';
import type { ActiveConfig } from '../../../config/active-config';
import type { FlushContext } from '../../../dispatch/flush-steps/flush';
import type { CurrentSuppression } from '../../../dispatch/current-suppression';
import type { GroupFlush } from '../../../dispatch/flush/flush-report.service';
import { type GroupRef, listGroupMembers } from '../../../dispatch/groups';
import type { AlertView } from '../../../storage/alerts/alert-store';
import { hasChanges } from '../../../storage/notifications/notification-log';
import { findSuppressed } from '../../../suppression/suppression';

/** The input of a regular flush that changed nothing. */
interface IdleGroup extends Pick<FlushContext, 'members' | 'suppressed'> {
  readonly group: GroupRef;
  /** The earliest time at which the same input can lead to another decision, in epoch ms. */
  readonly untilMs: number;
}

/**
 * Tells a long simulation which regular flushes it can skip, because they would repeat a flush that changed nothing.
 * An alert that fires for a week causes 2,000 of them. This class never decides what a flush does, so a doubt only
 * costs a flush.
 */
export class IdleGroups {
  private readonly idleById = new Map<string, IdleGroup>();

  constructor(
    private readonly active: Pick<ActiveConfig, 'groups'>,
    private readonly alerts: AlertView,
    private readonly suppression: Pick<CurrentSuppression, 'at'>,
  ) {}

  /** Takes note of a flush that has been stored. */
  flushed(flush: GroupFlush): void {
    const { group, context } = flush;
    const { members, suppressed } = context;
    if (isIdle(flush)) this.idleById.set(group.id, { group, members, suppressed, untilMs: findIdleEndMs(flush) });
    else this.forget(group.id);
  }

  /** Makes the group's next flush run. Call it when its acknowledgements change. */
  forget(groupId: string): void {
    this.idleById.delete(groupId);
  }

  /** Returns when a group is due again if the regular flush that is due now can be skipped, and otherwise null. */
  findNextFlushMs(groupId: string, nowMs: number): number | null {
    const idle = this.idleById.get(groupId);
    if (idle === undefined) return null;
    const nextMs = nowMs + idle.group.route.groupIntervalMs;
    // The last regular flush before anything is due has to run, because it schedules the early flush for that.
    const canSkip = nextMs < idle.untilMs && this.hasSameMembers(idle) && this.staysAsSuppressed(idle, nowMs, nextMs);
    return canSkip ? nextMs : null;
  }

  private hasSameMembers({ group, members }: IdleGroup): boolean {
    const current = listGroupMembers(this.active.groups, this.alerts, group.id);
    return current.length === members.length && current.every((alert, index) => alert === members[index]);
  }

  private staysAsSuppressed(
    { group: { route }, members, suppressed }: IdleGroup,
    nowMs: number,
    nextMs: number,
  ): boolean {
    const suppression = this.suppression.at(nowMs);
    const current = findSuppressed(members, route, suppression);
    if (current.size === 0) return suppressed.size === 0;
    const isEnding = current.values().some((by) => suppression.endMs(by, route, nextMs) <= nextMs);
    return !isEnding && isDeepStrictEqual(current, suppressed);
  }
}

function isIdle({ claim, group, context, decision }: GroupFlush): boolean {
  const isRegular = claim.id === group.id;
  const isDelivering = context.records.values().some(({ pending }) => pending !== null);
  // A paused escalation ends after a while without asking for a flush.
  const isPaused = decision.escalation?.pausedSinceMs !== undefined;
  return isRegular && !hasChanges(decision) && !isDelivering && !isPaused;
}

/** Returns the next time at which an escalation moves on, a repeat is due, or an alert ends. */
function findIdleEndMs({ context, decision }: GroupFlush): number {
  const { records, members, group, nowMs } = context;
  let endMs = decision.nextOnCallMs;
  for (const { endsAtMs } of members) endMs = Math.min(endMs, endsAtMs);
  for (const { lastNotified } of records.values()) {
    const repeatMs = (lastNotified?.atMs ?? Infinity) + group.repeatIntervalMs;
    if (repeatMs >= nowMs) endMs = Math.min(endMs, repeatMs);
  }
  return endMs;
}
