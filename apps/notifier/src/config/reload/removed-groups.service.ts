import { Injectable } from '@nestjs/common';
import { OnStop } from '@tocsin/common/lifecycle/lifecycle.service';
import { createFailureLog, Log } from '@tocsin/common/log/log';
import { clamp } from '@tocsin/common/order';
import { Clock, type Timer } from '@tocsin/common/time/clock';
import { CarryOverService } from '../../on-call/carry-over/carry-over.service';
import { StateConnection } from '../../storage/connection/state-connection';
import { ActiveConfig } from '../active-config';
import type { RemovedByReload } from './removed-by-reload';
import { RetireGroupsService } from './retire-groups.service';

// The delay between cleanup attempts grows with time: it is 1/30 of the time since the last removal, within these
// limits.
const MIN_INTERVAL_MS = 1_000;
const MAX_INTERVAL_MS = 30_000;
const WAIT_RATIO = 1 / 30;

/**
 * Schedules the cleanup of the groups that a reload removed. It waits until no notifier in the cluster runs the
 * previous routes, because such a notifier still uses the groups.
 */
@Injectable()
export class RemovedGroupsService {
  private waiting: Waiting[] = [];
  private timer: Timer | null = null;
  private isRunning = false;
  private running: Promise<void> = Promise.resolve();
  private isStopped = false;
  private readonly failure;

  constructor(
    private readonly active: ActiveConfig,
    private readonly retirement: RetireGroupsService,
    private readonly carryOver: CarryOverService,
    private readonly connection: StateConnection,
    private readonly clock: Clock,
    log: Log,
  ) {
    this.failure = createFailureLog(log);
  }

  /** Schedules the cleanup, and calls `onDone` after it, or right away if nothing was removed. */
  add(removed: RemovedByReload, onDone: () => void): void {
    const { partition, groups, integrations } = removed;
    if (partition === null && groups.length === 0 && integrations.length === 0) return onDone();
    this.waiting.push({ ...removed, onDone, removedAtMs: this.clock.nowMs() });
    this.schedule(0);
  }

  /** Resolves when the current round has finished. */
  @OnStop('workers', 'removed groups')
  async stop(): Promise<void> {
    this.isStopped = true;
    this.timer?.cancel();
    await this.running;
  }

  private schedule(delayMs: number): void {
    if (this.isStopped || this.isRunning || this.waiting.length === 0) return;
    this.timer?.cancel();
    this.timer = this.clock.setTimer(delayMs, () => {
      this.isRunning = true;
      this.running = this.processAll().then(() => {
        this.isRunning = false;
        this.schedule(this.intervalMs());
      });
    });
  }

  private intervalMs(): number {
    const removedAtMs = Math.max(...this.waiting.map((removed) => removed.removedAtMs));
    const waitedMs = this.clock.nowMs() - removedAtMs;
    return clamp(waitedMs * WAIT_RATIO, MIN_INTERVAL_MS, MAX_INTERVAL_MS);
  }

  private async processAll(): Promise<void> {
    for (const removed of [...this.waiting]) {
      if (this.isInUse(removed)) continue;
      try {
        // Someone may have acknowledged an alert on a notifier that still had the previous configuration.
        await this.carryOver.carryOver(removed.previousGroups, this.active);
        const groups = await this.retirement.retireAll(removed.groups);
        const rest = groups.length > 0 ? [{ ...removed, groups }] : [];
        if (rest.length === 0) await this.retirement.removeDueTimes(removed);
        this.waiting = this.waiting.flatMap((other) => (other === removed ? rest : other));
        if (rest.length === 0) removed.onDone();
        this.failure.recovered('Cleaned up after removed routes');
      } catch (error) {
        this.failure.failed('Cannot clean up after removed routes; retrying', error);
      }
    }
  }

  /** Returns whether any notifier may still run the removed routes. True while the running notifiers are unknown. */
  private isInUse({ configHash, partition }: RemovedByReload): boolean {
    const instances = this.connection.instances()?.live();
    if (instances === undefined) return true;
    const hash = String(configHash);
    // If a later reload restored the routes on this notifier, their queue partition won't be deleted. It then doesn't
    // matter whether other notifiers use that partition.
    const isRemoved = partition !== this.active.config.routes.partition;
    return instances.some(({ details }) => {
      // A notifier that doesn't report its configuration hash may still be running the previous configuration.
      const { config = hash, routes } = details ?? {};
      return config === hash || (isRemoved && routes === partition);
    });
  }
}

interface Waiting extends RemovedByReload {
  readonly removedAtMs: number;
  readonly onDone: () => void;
}
