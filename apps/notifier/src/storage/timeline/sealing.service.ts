import { Injectable } from '@nestjs/common';
import { OnStart, OnStop } from '@tocsin/common/lifecycle/lifecycle.service';
import { Log } from '@tocsin/common/log/log';
import { Clock } from '@tocsin/common/time/clock';
import { PeriodicTask } from '@tocsin/common/time/periodic-task';
import { hasPassed } from '@tocsin/common/time/set-back';
import { HOUR_MS } from '@tocsin/common/time/units';
import { StateConnection } from '../connection/state-connection';
import { EventLog } from './event-log.store';
import { TimelineMetrics } from './timeline.service';

const INTERVAL_MS = 5_000;

/** Even without new events, old ones expire, and other data can fill the storage. */
const IDLE_INTERVAL_MS = 30_000;

/** A step seals about 1 MiB, so only an upgrade or a storm makes a round log its progress. */
const STEPS_PER_LOG_LINE = 20;

/** Seals and trims the `EventLog` of its module in the background. In a cluster, the fastest notifier does it. */
@Injectable()
export class SealingService {
  private readonly rounds: PeriodicTask;
  private maintainedAtMs = -Infinity;
  private warned = { atMs: -Infinity, givenUpBytes: 0 };

  constructor(
    private readonly events: EventLog,
    private readonly connection: StateConnection,
    private readonly metrics: TimelineMetrics,
    private readonly clock: Clock,
    private readonly log: Log,
  ) {
    const report = {
      log,
      failed: 'Cannot compress or trim the history; retrying',
      recovered: 'The history can be compressed and trimmed again',
    };
    this.rounds = new PeriodicTask({ clock, delayMs: () => INTERVAL_MS, round: () => this.maintain(), report });
  }

  @OnStart('intake')
  start(): void {
    this.rounds.startNow();
  }

  @OnStop('workers', 'history')
  stop(): void {
    // A step can be cut off at any point, so the shutdown needn't wait for a storage that hangs.
    void this.rounds.stop();
  }

  private async maintain(): Promise<void> {
    const { events, clock } = this;
    if (!events.hasGrown && !hasPassed(IDLE_INTERVAL_MS, this.maintainedAtMs, clock.nowMs())) return;
    this.maintainedAtMs = clock.nowMs();
    try {
      await this.catchUp();
      if (!this.rounds.isStopped) this.metrics.historyMeasured(events.name, await events.readUsage(clock.nowMs()));
    } catch (error) {
      // A Redis outage is logged elsewhere. The rounds go on, because trimming can end one that a full Redis caused.
      if (!this.rounds.isStopped && this.connection.status()?.isAvailable !== false) throw error;
    } finally {
      this.warnOfShortage();
    }
  }

  /** Warns at most once an hour, because a lasting shortage costs an old block for each new one. */
  private warnOfShortage(): void {
    const { givenUpBytes } = this.events;
    const atMs = this.clock.nowMs();
    if (givenUpBytes === this.warned.givenUpBytes || !hasPassed(HOUR_MS, this.warned.atMs, atMs)) return;
    this.log.warn(
      'Deleted the oldest timeline events, because Redis or the disk is almost full; add space to keep more',
      { deletedBytes: givenUpBytes - this.warned.givenUpBytes },
    );
    this.warned = { atMs, givenUpBytes };
  }

  private async catchUp(): Promise<void> {
    const { events, clock, log } = this;
    let steps = 0;
    while (await events.maintain(clock.nowMs())) {
      if (this.rounds.isStopped) return;
      if (++steps % STEPS_PER_LOG_LINE !== 0) continue;
      const { bytes } = await events.readUsage(clock.nowMs());
      log.info('Compressing the history in the background', { log: events.name, compressedBytes: bytes });
    }
    if (steps >= STEPS_PER_LOG_LINE) log.info('Finished compressing the history', { log: events.name });
  }
}
