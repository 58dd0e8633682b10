import { Injectable } from '@nestjs/common';
import { chunk, getOrAdd } from '@tocsin/common/collections';
import { OnStop } from '@tocsin/common/lifecycle/lifecycle.service';
import { Clock } from '@tocsin/common/time/clock';
import { IGNORE_FAILURES, PeriodicTask } from '@tocsin/common/time/periodic-task';
import type { Arm, Claim } from '@tocsin/state/due-queue/due-queue';
import { DeliveryQueue } from '../../../storage/notifications/due-queues';
import { NotificationLog } from '../../../storage/notifications/notification-log';
import { Peers } from '../../failover/peers';

const INTERVAL_MS = 2_000;

/** The maximum number of groups in one storage command. */
const MAX_BATCH = 256;

/**
 * Restores the retries for deferred email recipients during an upgrade from 0.5.0. That version leaves a record's
 * `deferred` field alone, but sees nothing to send and removes the queue entry (ADR 65).
 */
@Injectable()
export class RestoreRetriesService {
  /** A group stays here until its retries have ended, which is at their deadline at the latest. */
  private readonly groupIdsByIntegration = new Map<string, Set<string>>();
  private readonly rounds: PeriodicTask;

  constructor(
    private readonly peers: Peers,
    private readonly records: NotificationLog,
    private readonly queue: DeliveryQueue,
    clock: Clock,
  ) {
    const round = () => this.restoreAll();
    this.rounds = new PeriodicTask({ clock, delayMs: () => INTERVAL_MS, round, report: IGNORE_FAILURES });
  }

  /** Watches a retry that has been stored. Does nothing unless another notifier runs 0.5.0. */
  watch({ partition, id }: Claim): void {
    if (!this.peers.list().some(({ isLegacy }) => isLegacy)) return;
    const isFirst = this.groupIdsByIntegration.size === 0;
    getOrAdd(this.groupIdsByIntegration, partition, () => new Set<string>()).add(id);
    if (isFirst) this.rounds.start();
  }

  @OnStop('workers', 'email retries')
  stop(): Promise<void> {
    return this.rounds.stop();
  }

  private async restoreAll(): Promise<void> {
    for (const [integration, watched] of this.groupIdsByIntegration) {
      for (const ids of chunk([...watched], MAX_BATCH)) await this.restore(integration, ids, watched);
    }
  }

  /** Queues those of the groups' retries that have no queue entry, and stops watching those that have ended. */
  private async restore(partition: string, ids: readonly string[], watched: Set<string>): Promise<void> {
    const dueTimes = await this.queue.dueTimes(partition, ids);
    const unqueued = ids.filter((_, index) => dueTimes[index] === null);
    if (unqueued.length === 0) return;
    const { records } = await this.records.load(unqueued);
    const arms: Arm[] = [];
    for (const id of unqueued) {
      const deferred = records.get(id)?.byIntegration.get(partition)?.deferred;
      if (deferred === undefined) watched.delete(id);
      else arms.push({ partition, id, dueMs: deferred.retryAtMs, mode: 'keep' });
    }
    if (arms.length > 0) await this.queue.arm(arms);
  }
}
