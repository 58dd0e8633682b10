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
import { admitAlerts, type Overflow, releaseMemory } from './admission';
import { FloodsService, MAX_NAMED_FLOODS, shortenFlood } from './floods.service';
import type { PlanWrites } from './ingest-alerts.service';
import { AlertIntake } from './ingest-spans.service';
import { RejectedAlertsService } from './rejected-alerts.service';

/** The alerts of a request that didn't fit into the budget. */
export interface BudgetRejection {
  readonly count: number;
  /** A clause that names the floods. */
  readonly reason: string;
}

/** Stores the alerts of senders and evaluators as far as they fit into the memory budget (ADR 36). */
@Injectable()
export class MemoryBudgetService {
  private budgetBytes: number;

  constructor(
    options: MemoryOptions,
    private readonly intake: AlertIntake,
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

  /** Stores the alerts that fit, and reports the others. Returns null if none was rejected. Throws if the store fails. */
  async ingest(received: readonly Alert[], nowMs: number, sender = 'the evaluator'): Promise<BudgetRejection | null> {
    const { active, budgetBytes } = this;
    const { alerts } = this.alertStore;
    const { hasFlooded } = this.floods;
    const overflows: Overflow[] = [];
    const plan: PlanWrites = (slice, atMs, gapEndMs) => {
      const admission = admitAlerts({ alerts, groups: active.groups, budgetBytes, hasFlooded }, slice, atMs, gapEndMs);
      overflows.push(...admission.overflows);
      return admission.writes;
    };
    try {
      await this.intake.ingest(received, nowMs, sender, plan);
    } catch (error) {
      for (const alert of received) releaseMemory({ alerts, groups: active.groups }, alert);
      throw error;
    }
    return overflows.length === 0 ? null : this.report(overflows, sender);
  }

  private async report(overflows: readonly Overflow[], sender: string): Promise<BudgetRejection | null> {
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
