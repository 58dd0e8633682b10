import { Injectable } from '@nestjs/common';
import { ActiveConfig } from '../../config/active-config';
import { CurrentSuppression } from '../../dispatch/current-suppression';
import { AcknowledgementStore } from '../../on-call/acknowledgements/acknowledgement';
import { CurrentAcknowledgementsService } from '../../on-call/acknowledgements/current-acknowledgements.service';
import { findScheduleGaps } from '../../on-call/escalations/escalation-text';
import { type AlertChange, AlertStore } from '../../storage/alerts/alert-store';
import { SilenceStore } from '../../suppression/silences/silence-store';
import type { LiveSource } from './live-snapshot';

/** Provides the part of the live feed that is always in memory: alerts, groups, silences, and acknowledgements. */
@Injectable()
export class LiveAlertsService {
  constructor(
    private readonly active: ActiveConfig,
    private readonly alertStore: AlertStore,
    private readonly silences: SilenceStore,
    private readonly acknowledgements: AcknowledgementStore,
    private readonly currentAcknowledgements: CurrentAcknowledgementsService,
    private readonly suppression: CurrentSuppression,
  ) {}

  read(nowMs: number): Omit<LiveSource, 'redisUnavailableSinceMs' | 'evaluator' | 'failures' | 'checks'> {
    return {
      scheduleGaps: findScheduleGaps(this.active.config.escalationPolicies.values(), nowMs),
      alerts: this.alertStore.alerts,
      groups: this.active.groups,
      escalationPolicies: this.active.config.escalationPolicies,
      silences: this.silences,
      suppression: this.suppression.at(nowMs),
      acknowledgements: this.currentAcknowledgements.at(nowMs),
    };
  }

  follow(onChange: () => void): void {
    this.alertStore.onChange((changes) => changes.some(hasNewVersion) && onChange());
    this.silences.onChange(onChange);
    this.acknowledgements.onChange(onChange);
  }
}

/** Returns false for the frequent refreshes of unchanged alerts. */
function hasNewVersion({ before, after }: AlertChange): boolean {
  return before?.version !== after?.version;
}
