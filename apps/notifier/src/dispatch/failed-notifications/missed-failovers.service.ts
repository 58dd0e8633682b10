import { Injectable } from '@nestjs/common';
import { OnStart, OnStop } from '@tocsin/common/lifecycle/lifecycle.service';
import { Clock } from '@tocsin/common/time/clock';
import { IGNORE_FAILURES, PeriodicTask } from '@tocsin/common/time/periodic-task';
import { StateConnection } from '../../storage/connection/state-connection';
import { FailedNotificationsService } from './failed-notifications.service';

const CHECK_INTERVAL_MS = 1_000;

/** The retry waits for this many checks, because a notifier takes no deliveries in its first seconds back on Redis. */
const CHECKS_BEFORE_RETRY = 5;

/**
 * Retries the notifications that failed for good while this notifier was cut off from Redis (ADR 57). It couldn't take
 * them over then, and it may be the only notifier that can deliver them.
 */
@Injectable()
export class MissedFailoversService {
  private cutOff: { readonly sinceMs: number; checksLeft: number } | null = null;
  private readonly checks: PeriodicTask;

  constructor(
    private readonly connection: StateConnection,
    private readonly failures: FailedNotificationsService,
    private readonly clock: Clock,
  ) {
    this.checks = new PeriodicTask({
      clock,
      delayMs: () => CHECK_INTERVAL_MS,
      round: () => this.check(),
      report: IGNORE_FAILURES,
    });
  }

  @OnStart('workers')
  start(): void {
    if (this.connection.status() !== null) this.checks.start();
  }

  @OnStop('workers', 'missed failovers')
  stop(): Promise<void> {
    return this.checks.stop();
  }

  private async check(): Promise<void> {
    const status = this.connection.status();
    if (status?.phase !== 'shared' || !status.isAvailable) {
      this.cutOff = { sinceMs: this.cutOff?.sinceMs ?? this.clock.nowMs(), checksLeft: CHECKS_BEFORE_RETRY };
      return;
    }
    if (this.cutOff === null || --this.cutOff.checksLeft > 0) return;
    await this.failures.retrySince(this.cutOff.sinceMs);
    this.cutOff = null;
  }
}
