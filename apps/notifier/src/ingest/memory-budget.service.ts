import { Injectable } from '@nestjs/common';
import { getOrAdd } from '@tocsin/common/collections';
import type { Alert } from '@tocsin/labels/alert';
import type { Labels } from '@tocsin/labels/label-set';
import { ActiveDispatch } from '../dispatch/active-dispatch';
import { AlertStore } from '../storage/alerts/alert-store';
import {
  describeFlood,
  describeShortage,
  type Flood,
  getBudgetBytes,
  getOutageBudgetBytes,
  MemoryOptions,
} from '../storage/alerts/memory-budget';
import { StateConnection } from '../storage/connection/state-connection';
import { type Admission, admitAlerts, type Overflow, releaseMemory } from './admission';
import { FloodsService, MAX_NAMED_FLOODS, shortenFlood } from './floods.service';
import type { AlertBudget, BudgetRejection } from './ingest-alerts.service';
import { RejectedAlertsService } from './rejected-alerts.service';

/** Admits the alerts of senders and evaluators as far as they fit into the memory budget (ADR 36). */
@Injectable()
export class MemoryBudgetService implements AlertBudget {
  private budgetBytes: number;

  constructor(
    options: MemoryOptions,
    private readonly alertStore: AlertStore,
    private readonly active: ActiveDispatch,
    private readonly floods: FloodsService,
    private readonly rejectedAlerts: RejectedAlertsService,
    connection: StateConnection,
  ) {
    const fullBytes = getBudgetBytes(options.heapLimitBytes);
    this.budgetBytes = fullBytes;
    connection.onSwitch((isShared) => {
      const notifiers = connection.instances()?.live().length ?? 1;
      this.budgetBytes = isShared
        ? fullBytes
        : getOutageBudgetBytes(fullBytes, active.groups.usage.totalBytes, notifiers);
    });
  }

  admit(received: readonly Alert[], nowMs: number, gapEndMs: number): Admission {
    const { alertStore, active, budgetBytes, floods } = this;
    const state = { alerts: alertStore.alerts, groups: active.groups, budgetBytes, hasFlooded: floods.hasFlooded };
    return admitAlerts(state, received, nowMs, gapEndMs);
  }

  release(received: readonly Alert[]): void {
    const state = { alerts: this.alertStore.alerts, groups: this.active.groups };
    for (const alert of received) releaseMemory(state, alert);
  }

  async report(overflows: readonly Overflow[], sender: string): Promise<BudgetRejection | null> {
    const rejectedByFlood = new Map<string, { flood: Flood; labelSets: Labels[] }>();
    for (const { alert, flood, isRejected } of overflows) {
      const create = () => ({ flood: shortenFlood(flood), labelSets: [] });
      const { labelSets } = getOrAdd(rejectedByFlood, describeFlood(flood), create);
      if (isRejected) labelSets.push(alert.labels);
    }
    const rejecting: Flood[] = [];
    let count = 0;
    for (const { flood, labelSets } of rejectedByFlood.values()) {
      this.floods.record(flood, sender);
      if (labelSets.length === 0) continue;
      this.rejectedAlerts.report({ sender, status: 503, reason: describeShortage([flood]), labelSets });
      rejecting.push(flood);
      count += labelSets.length;
    }
    await this.floods.updateAlert();
    return count === 0 ? null : { count, reason: describeShortage(rejecting.slice(0, MAX_NAMED_FLOODS)) };
  }
}
