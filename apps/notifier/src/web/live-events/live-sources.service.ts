import { Injectable } from '@nestjs/common';
import { ActiveConfig } from '../../config/active-config';
import { CurrentSuppression } from '../../dispatch/current-suppression';
import { EvaluatorStatusService } from '../../insights/health/evaluator-status.service';
import { AcknowledgementStore } from '../../on-call/acknowledgements/acknowledgement';
import { CurrentAcknowledgementsService } from '../../on-call/acknowledgements/current-acknowledgements.service';
import { findScheduleGaps } from '../../on-call/escalations/escalation-text';
import { type AlertChange, AlertStore } from '../../storage/alerts/alert-store';
import { StateConnection } from '../../storage/connection/state-connection';
import { unavailableSinceMs } from '../../storage/connection/state-status';
import { SilenceStore } from '../../suppression/silences/silence-store';
import { LiveChecksService } from './live-checks.service';
import { LiveFailuresService } from './live-failures.service';
import type { LiveSource } from './live-snapshot';

/** Connects the live feed to everything that the web UI shows. */
@Injectable()
export class LiveSourcesService {
  constructor(
    private readonly active: ActiveConfig,
    private readonly alertStore: AlertStore,
    private readonly silences: SilenceStore,
    private readonly acknowledgements: AcknowledgementStore,
    private readonly currentAcknowledgements: CurrentAcknowledgementsService,
    private readonly suppression: CurrentSuppression,
    private readonly failures: LiveFailuresService,
    private readonly checks: LiveChecksService,
    private readonly evaluatorStatus: EvaluatorStatusService,
    private readonly connection: StateConnection,
  ) {}

  read(nowMs: number): LiveSource {
    return {
      redisUnavailableSinceMs: unavailableSinceMs(this.connection.status()),
      evaluator: this.evaluatorStatus.current(),
      scheduleGaps: findScheduleGaps(this.active.config.escalationPolicies.values(), nowMs),
      alerts: this.alertStore.alerts,
      groups: this.active.groups,
      escalationPolicies: this.active.config.escalationPolicies,
      silences: this.silences,
      suppression: this.suppression.at(nowMs),
      acknowledgements: this.currentAcknowledgements.at(nowMs),
      failures: this.failures.current(),
      checks: this.checks.current(),
    };
  }

  /** Calls `onChange` whenever something may have changed. Call it once, when the first client connects. */
  follow(onChange: () => void): void {
    this.alertStore.onChange((changes) => changes.some(hasNewVersion) && onChange());
    this.silences.onChange(onChange);
    this.acknowledgements.onChange(onChange);
    for (const source of [this.failures, this.evaluatorStatus, this.checks]) source.follow(onChange);
  }

  /** Brings what is loaded in the background up to date for a new client. */
  async refresh(): Promise<void> {
    await Promise.all([this.failures.refresh(), this.checks.refresh()]);
  }
}

/** Returns false for the frequent refreshes of unchanged alerts. */
function hasNewVersion({ before, after }: AlertChange): boolean {
  return before?.version !== after?.version;
}
