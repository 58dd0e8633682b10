import { Injectable } from '@nestjs/common';
import { Clock } from '@tocsin/common/time/clock';
import type { LeasedClaim } from '@tocsin/state/due-queue/due-runner';
import type { ExpandedNotification } from '../../../storage/notifications/alert-references';
import { type FailedOutcome, getDeliveryDeadlineMs, isShortRateLimit } from '../../../receivers/delivery';
import { DeliveryQueue } from '../../../storage/notifications/due-queues';
import {
  getLoudness,
  isNotifiedAsFiring,
  type NotificationRecord,
} from '../../../storage/notifications/notification-record';
import { ActiveDispatch } from '../../active-dispatch';
import { decideFailover, type FailoverDecision } from '../../failover/failover';
import { Peers } from '../../failover/peers';
import type { ClaimedDelivery } from '../delivery-plan';
import { DeliveryGates } from '../limits/delivery-gates.service';
import { getCallDueMs, getDeliveryDueMs, getFloodPlace } from '../limits/delivery-order';
import { applyFailover, applyFailure, setFailover } from '../record-transitions';
import { clearUnfinished, needsFallback } from '../unfinished-attempts';
import { WaitingRetries } from './waiting-retries.task';

/** The source of randomness for the backoff. */
export abstract class Jitter {
  /** Returns a number in [0, 1). */
  abstract next(): number;
}

/** What follows a failed attempt. All times are in epoch ms. */
interface RetryPlan {
  /** Whether another notifier tries next. */
  readonly decision: FailoverDecision;
  /** The record after the failure. */
  readonly next: NotificationRecord;
  /** When the backoff ends. Null if the notification has failed permanently. */
  readonly retryAtMs: number | null;
  /** The due time of the queue entry. Null if the entry is removed. */
  readonly dueMs: number | null;
  /** The due time that restores the retry's priority after its backoff. Null if it has kept its place. */
  readonly priorityDueMs: number | null;
}

/** Decides when a failed attempt is retried, and where the retry goes in its integration's queue. */
@Injectable()
export class ScheduleRetryService {
  private readonly waitingRetries: WaitingRetries;
  private isStopping = false;

  constructor(
    private readonly active: ActiveDispatch,
    private readonly gates: DeliveryGates,
    private readonly peers: Peers,
    private readonly jitter: Jitter,
    deliveryQueue: DeliveryQueue,
    clock: Clock,
  ) {
    this.waitingRetries = new WaitingRetries(clock, deliveryQueue);
  }

  /**
   * Returns what the caller has to store after a failed attempt. `applyFailure` computes the backoff. `callRetryAtMs`
   * is when a failed phone call is retried with all its pages, epoch ms, and is undefined for other integrations.
   */
  plan(
    { claim, record, integration }: ClaimedDelivery,
    pending: ExpandedNotification,
    outcome: FailedOutcome,
    callRetryAtMs: number | undefined,
    nowMs: number,
  ): RetryPlan {
    const { active, peers, jitter } = this;
    const decision = decideFailover(pending, outcome, peers.selfName, peers.list());
    const noted = setFailover(record, pending, decision.failover);
    const groupIntervalMs = active.groups.group(claim.id)?.route.groupIntervalMs ?? 0;
    const freshDeadlineMs = getDeliveryDeadlineMs(nowMs, groupIntervalMs, integration.limits);
    // After the first round, the notifiers take turns with the usual backoff, so they retry no more often than one.
    const isImmediate = decision.kind === 'fail over' && pending.attempts === 0 && !isShortRateLimit(outcome);
    const { next, retryAtMs } = isImmediate
      ? applyFailover(noted, pending, outcome, nowMs, freshDeadlineMs)
      : applyFailure(noted, pending, decision.outcome, nowMs, jitter.next());
    const countAlerts = (alertname: string): number => active.groups.countAlerts(pending.group.receiver, alertname);
    const flood = getFloodPlace(claim.id, pending.alerts, countAlerts);
    const nextAttemptMs = retryAtMs && (callRetryAtMs ?? retryAtMs);
    // An attempt that the shutdown has canceled keeps its place, because no timer would give it back.
    const isStopped = this.isStopping && outcome.reason === 'contextCanceled' && retryAtMs !== null;
    const keepsPlace = isStopped || (isImmediate && nextAttemptMs === nowMs);
    const placeMs = integration.takesOnlyPages
      ? getCallDueMs(next, pending.alerts.filter(isNotifiedAsFiring), pending.decidedAtMs, flood)
      : getDeliveryDueMs(next, pending.alerts, pending.decidedAtMs, flood);
    const dueMs = keepsPlace ? claim.dueMs : this.getRetryDueMs(claim.partition, next, nextAttemptMs, placeMs);
    // The pages of a failed call are retried together, so they don't get their priority back one by one.
    const hasLostPlace = retryAtMs !== null && dueMs === retryAtMs && callRetryAtMs === undefined;
    const retriesFallback = retryAtMs !== null && needsFallback(record, nowMs);
    return {
      decision,
      next: retriesFallback ? next : clearUnfinished(next),
      retryAtMs,
      dueMs,
      priorityDueMs: hasLostPlace ? getDeliveryDueMs(next, pending.alerts, nowMs, flood) : null,
    };
  }

  /** Gives a retry its priority back after its backoff. Call it once the plan has been stored. */
  watch(claim: LeasedClaim, { retryAtMs, priorityDueMs }: RetryPlan): void {
    if (retryAtMs !== null && priorityDueMs !== null) this.waitingRetries.watch(claim, retryAtMs, priorityDueMs);
  }

  /**
   * Gives a postponed delivery its place back after `retryAtMs`. The wait counts as one for the concurrency limit, so
   * that neither an escalation nor another notifier gives up on the notification.
   */
  watchPostponed(claim: LeasedClaim, retryAtMs: number): void {
    this.gates.recordFull(claim.partition);
    this.waitingRetries.watch(claim, retryAtMs, claim.dueMs);
  }

  stop(): void {
    this.isStopping = true;
    this.waitingRetries.stop();
  }

  /**
   * Returns the due time with which a retry is queued. If the rate limit delays a page for long enough anyway, the page
   * keeps its place (`placeMs`) ahead of everything that was queued after it.
   */
  private getRetryDueMs(
    key: string,
    record: NotificationRecord,
    retryAtMs: number | null,
    placeMs: number,
  ): number | null {
    if (retryAtMs === null || getLoudness(record.pending) !== 'page') return retryAtMs;
    const limitedUntilMs = this.gates.state(key)?.rateLimitedUntilMs ?? -Infinity;
    return limitedUntilMs >= retryAtMs ? placeMs : retryAtMs;
  }
}
