import { Injectable } from '@nestjs/common';
import { chunk, getOrAdd } from '@tocsin/common/collections';
import { OnStop } from '@tocsin/common/lifecycle/lifecycle.service';
import { Clock } from '@tocsin/common/time/clock';
import { IGNORE_FAILURES, PeriodicTask } from '@tocsin/common/time/periodic-task';
import type { Arm, Claim } from '@tocsin/state/due-queue/due-queue';
import { DeliveryQueue } from '../../../storage/notifications/due-queues';
import { NotificationLog } from '../../../storage/notifications/notification-log';
import type { DeferredEmail } from '../../../storage/notifications/notification-record';
import { ActiveDispatch } from '../../active-dispatch';
import { Peers } from '../../failover/peers';

const INTERVAL_MS = 2_000;

/** A retry needs its queue entry once more after its deadline, to warn of the recipients that are left. */
const AFTER_DEADLINE_MS = 60_000;

/** The maximum number of groups in one storage command. */
const MAX_BATCH = 256;

/**
 * Restores the retries for deferred email recipients during an upgrade from 0.5.0. That version leaves a record's
 * `deferred` field alone, but sees nothing to send and removes the queue entry (ADR 65).
 */
@Injectable()
export class RestoreRetriesService {
  /** For each integration, until when each group is watched, epoch ms. */
  private readonly watchedByIntegration = new Map<string, Map<string, number>>();
  private rounds: PeriodicTask | null = null;

  constructor(
    private readonly active: ActiveDispatch,
    private readonly peers: Peers,
    private readonly records: NotificationLog,
    private readonly queue: DeliveryQueue,
    private readonly clock: Clock,
  ) {}

  /**
   * Watches a stored retry until after its deadline, even if it seems to have ended, because outage mode hides it. Does
   * nothing unless another notifier runs 0.5.0.
   */
  watch({ partition, id }: Claim, { notification }: DeferredEmail): void {
    const { peers, clock } = this;
    if (!peers.list().some(({ isLegacy }) => isLegacy)) return;
    const untilMsByGroup = getOrAdd(this.watchedByIntegration, partition, () => new Map<string, number>());
    untilMsByGroup.set(id, notification.deadlineMs + AFTER_DEADLINE_MS);
    if (this.rounds !== null) return;
    const round = () => this.restoreAll();
    this.rounds = new PeriodicTask({ clock, delayMs: () => INTERVAL_MS, round, report: IGNORE_FAILURES });
    this.rounds.start();
  }

  @OnStop('queues', 'email retries')
  async stop(): Promise<void> {
    await this.rounds?.stop();
  }

  private async restoreAll(): Promise<void> {
    const nowMs = this.clock.nowMs();
    for (const [integration, untilMsByGroup] of this.watchedByIntegration) {
      if (this.active.integrations.byKey(integration) === undefined) untilMsByGroup.clear();
      for (const [id, untilMs] of untilMsByGroup) if (untilMs <= nowMs) untilMsByGroup.delete(id);
      for (const ids of chunk([...untilMsByGroup.keys()], MAX_BATCH)) await this.restore(integration, ids);
    }
  }

  /** Queues those of the groups' retries that have no queue entry. */
  private async restore(partition: string, ids: readonly string[]): Promise<void> {
    const dueTimes = await this.queue.dueTimes(partition, ids);
    const unqueued = ids.filter((_, index) => dueTimes[index] === null);
    if (unqueued.length === 0) return;
    const { records } = await this.records.load(unqueued);
    const arms = unqueued.flatMap((id): Arm[] => {
      const deferred = records.get(id)?.byIntegration.get(partition)?.deferred;
      return deferred === undefined ? [] : [{ partition, id, dueMs: deferred.retryAtMs, mode: 'keep' }];
    });
    if (arms.length > 0) await this.queue.arm(arms);
  }
}
