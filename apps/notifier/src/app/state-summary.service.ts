import { Injectable } from '@nestjs/common';
import { LifecycleService } from '@tocsin/common/lifecycle/lifecycle.service';
import { Log } from '@tocsin/common/log/log';
import { Clock } from '@tocsin/common/time/clock';
import { ActiveConfig } from '../config/active-config';
import { StatePorts } from '../cluster/ports/state-ports';

/** Logs how much state a start has restored, and how long that took. */
@Injectable()
export class StateSummaryService {
  constructor(
    private readonly state: StatePorts,
    private readonly active: ActiveConfig,
    private readonly lifecycle: LifecycleService,
    private readonly clock: Clock,
    private readonly log: Log,
  ) {}

  logRestored(): void {
    this.log.info('State restored', {
      alerts: this.state.alertStore.alerts.size,
      silences: this.state.silences.size,
      groups: [...this.active.groups.groups()].length,
      durationMs: this.clock.nowMs() - this.lifecycle.startedAtMs,
    });
  }
}
