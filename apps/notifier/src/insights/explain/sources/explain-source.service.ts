import { Injectable } from '@nestjs/common';
import { ActiveConfig } from '../../../config/active-config';
import { CurrentSuppression } from '../../../dispatch/current-suppression';
import type { GroupRef } from '../../../dispatch/groups';
import { EndedOnArrivalService } from '../../../ingest/ended-on-arrival.service';
import type { RuleLookup } from '../../../evaluator-api/rule-lookup';
import { AcknowledgementStore } from '../../../on-call/acknowledgements/acknowledgement';
import { AlertStore, type AlertView } from '../../../storage/alerts/alert-store';
import type { Suppression } from '../../../suppression/suppression';
import { SilenceStore } from '../../../suppression/silences/silence-store';
import type { ExplainQuestion } from '../explanation';
import type { ExplainSource } from '../trace-group';
import { DeliveryStateService } from './delivery-state.service';

/** The rules of an explanation for which the evaluator isn't asked. */
export const NOT_ASKED: RuleLookup = { kind: 'not asked' };

/** Reads the alerts, the configuration, and the suppression that an explanation is based on. */
@Injectable()
export class ExplainSourceService {
  constructor(
    private readonly active: ActiveConfig,
    private readonly alertStore: AlertStore,
    private readonly suppression: CurrentSuppression,
    private readonly silences: SilenceStore,
    private readonly acknowledgements: AcknowledgementStore,
    private readonly endedOnArrival: EndedOnArrivalService,
    private readonly deliveries: DeliveryStateService,
  ) {}

  get alerts(): AlertView {
    return this.alertStore.alerts;
  }

  listGroups(question: Pick<ExplainQuestion, 'fingerprint' | 'labels'>): readonly GroupRef[] {
    return this.active.groups.listGroupsForAlert(question);
  }

  /** Returns the suppression at a time, which may be in the future. */
  getSuppression(atMs: number): Suppression {
    return this.suppression.at(atMs);
  }

  /** Returns what the notifier has in memory, with no notification records and no rules. */
  read({ fingerprint }: ExplainQuestion, nowMs: number): ExplainSource {
    const { config, integrations, groups } = this.active;
    return {
      ...this.deliveries.read(nowMs),
      alerts: this.alerts,
      routes: config.routes,
      groups,
      integrations,
      onCall: config,
      acknowledgements: this.acknowledgements,
      suppression: this.suppression.at(nowMs),
      silences: this.silences,
      ended: this.endedOnArrival.get(fingerprint) ?? null,
      inhibitRules: config.inhibitRules,
      timeIntervals: config.timeIntervals,
      records: new Map(),
      dueMs: new Map(),
      attemptMs: () => null,
      rules: NOT_ASKED,
    };
  }
}
