import { Injectable } from '@nestjs/common';
import { getOrAdd } from '@tocsin/common/collections';
import { OnStart, OnStop } from '@tocsin/common/lifecycle/lifecycle.service';
import { Clock, type Timer } from '@tocsin/common/time/clock';
import { isResolved } from '@tocsin/labels/alert';
import { readAlertName } from '@tocsin/labels/label-set';
import { getSeverityRank } from '@tocsin/labels/severity';
import { EvaluatorOptions } from '../../evaluator-api/evaluator.client';
import { type AlertChange, AlertStore, getAlerts, type StoredAlert } from '../../storage/alerts/alert-store';
import { findSuppressed } from '../../suppression/suppression';
import { ActiveDispatch } from '../active-dispatch';
import { CurrentSuppression } from '../current-suppression';
import { compareFlushOrder } from '../flush-order';
import type { GroupRef } from '../groups';
import { OnCall } from '../on-call';
import { LoadTrendService, MAX_LOADS_PER_MINUTE } from './load-trend.service';
import { ReadyTrends } from './ready-trends';
import { TrendMetrics } from './trends.metrics';

/** The option that turns trends off. */
export abstract class TrendOptions {
  /** Whether notifications show trends. Source: `--notification.trends`. */
  abstract readonly hasTrends: boolean;
}

/**
 * The most alerts that a rule may have, and that a group may gain at one time. Prometheus lists all of a rule's alerts
 * for each load, and reading that list during a flood would hold up notifications.
 */
const MAX_ALERTS = 1_000;

/** A group that has just gained alerts. */
interface GrowingGroup {
  readonly newFingerprints: Set<string>;
  readonly timer: Timer;
}

/**
 * Loads the trend of a group's first new alert while the group waits for its flush (ADR 71). Every notifier of a
 * cluster does so, because any of them may deliver the notification.
 */
@Injectable()
export class PrepareTrendsService {
  /** At most `MAX_LOADS_PER_MINUTE` groups. Any others get no trend. */
  private readonly growingById = new Map<string, GrowingGroup>();
  private readonly loadingFingerprints = new Set<string>();
  private isStopped = false;

  constructor(
    private readonly options: TrendOptions,
    private readonly evaluatorOptions: EvaluatorOptions,
    private readonly active: ActiveDispatch,
    private readonly alertStore: AlertStore,
    private readonly suppression: CurrentSuppression,
    private readonly onCall: OnCall,
    private readonly loader: LoadTrendService,
    private readonly ready: ReadyTrends,
    private readonly metrics: TrendMetrics,
    private readonly clock: Clock,
  ) {}

  /** Starts after the state is restored, so that a restart doesn't take the stored alerts for new ones. */
  @OnStart('workers')
  start(): void {
    if (this.options.hasTrends) this.alertStore.onChange((changes) => this.noteNewAlerts(changes));
  }

  @OnStop('intake', 'trends')
  stop(): void {
    this.isStopped = true;
    for (const { timer } of this.growingById.values()) timer.cancel();
  }

  private noteNewAlerts(changes: readonly AlertChange[]): void {
    if (this.isStopped || this.evaluatorOptions.evaluator() === null) return;
    const nowMs = this.clock.nowMs();
    const seenById = new Map<string, GrowingGroup | null>();
    const showsTrendByReceiver = new Map<string, boolean>();
    for (const { fingerprint, before, after } of changes) {
      if (after === null || !hasStartedFiring(before, after, nowMs)) continue;
      // A trend of an earlier firing period would hide what has happened since.
      this.ready.delete(fingerprint);
      for (const group of this.active.groups.listGroupsForAlert(after)) {
        const { receiver, groupWaitMs } = group.route;
        if (groupWaitMs === 0 || !getOrAdd(showsTrendByReceiver, receiver, () => this.showsTrend(group, nowMs)))
          continue;
        const growing = getOrAdd(seenById, group.id, () => this.growingById.get(group.id) ?? this.schedule(group));
        if (growing !== null && growing.newFingerprints.size <= MAX_ALERTS) growing.newFingerprints.add(fingerprint);
      }
    }
  }

  /** Returns whether the group's receiver, or anyone whom it may page, would see a trend. */
  private showsTrend({ id, route }: GroupRef, nowMs: number): boolean {
    const names = [route.receiver, ...this.onCall.forGroup(id, route.receiver).listRecipients(nowMs)];
    return names.some((name) => this.active.integrations.listForReceiver(name).some(({ showsTrend }) => showsTrend));
  }

  /** Schedules a load for the group. Returns null if too many are scheduled already. */
  private schedule(group: GroupRef): GrowingGroup | null {
    if (this.growingById.size >= MAX_LOADS_PER_MINUTE) {
      this.metrics.count('limited');
      return null;
    }
    const newFingerprints = new Set<string>();
    const timer = this.clock.setTimer(getLoadDelayMs(group, this.growingById.size), () => {
      this.growingById.delete(group.id);
      void this.prepare(group, newFingerprints);
    });
    const growing = { newFingerprints, timer };
    this.growingById.set(group.id, growing);
    return growing;
  }

  private async prepare(group: GroupRef, newFingerprints: ReadonlySet<string>): Promise<void> {
    const nowMs = this.clock.nowMs();
    const alert = this.findFirstAlert(group, newFingerprints, nowMs);
    if (alert === undefined) return;
    const { fingerprint, labels } = alert;
    // The alert may be the first of several groups.
    if (this.loadingFingerprints.has(fingerprint) || this.ready.get(fingerprint, nowMs) !== undefined) return;
    const ruleAlertCount = this.active.groups.countAlerts(group.route.receiver, readAlertName(labels));
    if (Math.max(ruleAlertCount, newFingerprints.size) > MAX_ALERTS) return this.metrics.count('too_costly');

    this.loadingFingerprints.add(fingerprint);
    const trend = await this.loader.load(alert);
    this.loadingFingerprints.delete(fingerprint);
    if (trend !== null) this.ready.set(fingerprint, trend);
  }

  /** Returns the alert that a message would list first. Undefined if all have resolved or are suppressed. */
  private findFirstAlert({ route }: GroupRef, fingerprints: Iterable<string>, nowMs: number): StoredAlert | undefined {
    const firing = getAlerts(this.alertStore.alerts, fingerprints).filter((alert) => !isResolved(alert, nowMs));
    const suppressed = findSuppressed(firing, route, this.suppression.at(nowMs));
    const notified = firing.filter(({ fingerprint }) => !suppressed.has(fingerprint));
    return notified.sort((a, b) => getSeverityRank(a) - getSeverityRank(b) || compareFlushOrder(a, b))[0];
  }
}

function hasStartedFiring(before: StoredAlert | null, after: StoredAlert, nowMs: number): boolean {
  if (isResolved(after, nowMs)) return false;
  return before === null || isResolved(before, nowMs) || after.startsAtMs > before.startsAtMs;
}

/**
 * Returns how long after a new alert its group's load starts: two to six seconds, or less with a short `group_wait`.
 *
 * By then, the other alerts of that evaluation have arrived, and Tocsin's evaluator, which sends before it saves, lists
 * them. Groups that fire together get different delays, because only a few loads may run at the same time.
 */
function getLoadDelayMs({ route }: GroupRef, scheduledCount: number): number {
  const shortestMs = Math.min(2_000, route.groupWaitMs / 5);
  return Math.round(shortestMs * (1 + (2 * scheduledCount) / MAX_LOADS_PER_MINUTE));
}
