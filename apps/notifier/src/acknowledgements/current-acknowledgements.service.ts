import { Injectable } from '@nestjs/common';
import { AlertStore } from '../alerts/alert-store';
import { AcknowledgementStore } from '../on-call/acknowledgement';
import { CurrentAcknowledgements } from '../on-call/current-acknowledgements';
import { ActiveConfig } from '../pipeline/active-config';
import { CurrentSuppression } from '../pipeline/flush/current-suppression';
import { SilenceStore } from '../silences/silence-store';

/** Tells which acknowledgements apply to the current alerts, including those made with a silence. */
@Injectable()
export class CurrentAcknowledgementsService {
  constructor(
    private readonly acknowledgements: AcknowledgementStore,
    private readonly alertStore: AlertStore,
    private readonly silences: SilenceStore,
    private readonly suppression: CurrentSuppression,
    private readonly active: ActiveConfig,
  ) {}

  at(nowMs: number): CurrentAcknowledgements {
    return new CurrentAcknowledgements({
      alerts: this.alertStore.alerts,
      members: (id) => this.active.groups.members(id),
      acknowledgements: this.acknowledgements,
      silences: this.silences,
      prefix: this.active.config.acknowledgementPrefix,
      suppression: this.suppression.at(nowMs),
      nowMs,
    });
  }

  /** Returns the number of groups with acknowledged firing alerts. */
  countGroups(nowMs: number): number {
    const current = this.at(nowMs);
    return [...this.active.groups.groups()].filter(({ id }) => current.appliesIn(id)).length;
  }
}
