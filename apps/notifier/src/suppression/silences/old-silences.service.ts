import { Injectable } from '@nestjs/common';
import { chunk } from '@tocsin/common/collections';
import { OnStart, OnStop } from '@tocsin/common/lifecycle/lifecycle.service';
import { Log } from '@tocsin/common/log/log';
import { Clock } from '@tocsin/common/time/clock';
import { PeriodicTask } from '@tocsin/common/time/periodic-task';
import { isHead } from './recurring';
import { SilenceStore } from './silence-store';
import { SilencesOptions } from './silences-options';
import { SilencesMetrics } from './silences.metrics';

/** Maximum number of silences deleted in one write. */
const MAX_DELETED = 256;

/** Deletes expired silences at the end of their retention. */
@Injectable()
export class OldSilencesService {
  private readonly rounds: PeriodicTask;

  constructor(
    private readonly options: SilencesOptions,
    private readonly store: SilenceStore,
    metrics: SilencesMetrics,
    private readonly clock: Clock,
    log: Log,
  ) {
    this.rounds = new PeriodicTask({
      clock,
      delayMs: () => options.maintenanceIntervalMs,
      round: () => metrics.maintenance(() => this.deleteOld()),
      report: { log, failed: 'Failed to delete expired silences', recovered: 'Expired silences are deleted again' },
    });
  }

  @OnStart('workers')
  start(): void {
    this.rounds.start();
  }

  /** Resolves when no deletion is running. */
  @OnStop('workers', 'silences')
  stop(): Promise<void> {
    return this.rounds.stop();
  }

  /** Deletes silences that expired before the retention period, unless a series still has to continue from them. */
  async deleteOld(): Promise<void> {
    const beforeMs = this.clock.nowMs() - this.options.dataRetentionMs;
    const old = [...this.store.values()].filter((silence) => silence.endsAtMs <= beforeMs && !isHead(silence));
    for (const batch of chunk(old, MAX_DELETED)) {
      const writes = batch.map(({ id }) => ({ kind: 'delete' as const, id }));
      await this.store.write(writes);
    }
  }
}
