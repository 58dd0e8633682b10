import { Injectable } from '@nestjs/common';
import { EvaluatorStatusService } from '../../insights/health/evaluator-status.service';
import { StateConnection } from '../../storage/connection/state-connection';
import { unavailableSinceMs } from '../../storage/connection/state-status';
import { LiveAlertsService } from './live-alerts.service';
import { LiveChecksService } from './live-checks.service';
import { LiveFailuresService } from './live-failures.service';
import type { LiveSource } from './live-snapshot';

/** Connects the live feed to everything that the web UI shows. */
@Injectable()
export class LiveSourcesService {
  constructor(
    private readonly alerts: LiveAlertsService,
    private readonly failures: LiveFailuresService,
    private readonly checks: LiveChecksService,
    private readonly evaluatorStatus: EvaluatorStatusService,
    private readonly connection: StateConnection,
  ) {}

  read(nowMs: number): LiveSource {
    return {
      redisUnavailableSinceMs: unavailableSinceMs(this.connection.status()),
      evaluator: this.evaluatorStatus.current(),
      ...this.alerts.read(nowMs),
      failures: this.failures.current(),
      checks: this.checks.current(),
    };
  }

  /** Calls `onChange` whenever something may have changed. Call it once, when the first client connects. */
  follow(onChange: () => void): void {
    for (const source of [this.alerts, this.failures, this.evaluatorStatus, this.checks]) source.follow(onChange);
  }

  /** Brings what is loaded in the background up to date for a new client. */
  async refresh(): Promise<void> {
    await Promise.all([this.failures.refresh(), this.checks.refresh()]);
  }
}
