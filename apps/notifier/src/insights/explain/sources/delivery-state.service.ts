import { Injectable } from '@nestjs/common';
import { ActiveConfig } from '../../../config/active-config';
import { DeliveryGates } from '../../../dispatch/delivery/limits/delivery-gates.service';
import type { GroupRef } from '../../../dispatch/groups';
import { ReportedEnds } from '../../../storage/alerts/reported-ends';
import { DeliveryQueue, FlushQueue } from '../../../storage/notifications/due-queues';
import type { GroupRecords } from '../../../storage/notifications/group-records';
import { findImportHold, ImportHoldStore } from '../../../storage/notifications/import-hold';
import { NotificationLog } from '../../../storage/notifications/notification-log';
import type { ExplainSource } from '../trace-group';

/** Reads what has been sent, what is due, and what holds notifications back. */
@Injectable()
export class DeliveryStateService {
  constructor(
    private readonly active: ActiveConfig,
    private readonly records: NotificationLog,
    private readonly flushQueue: FlushQueue,
    private readonly deliveryQueue: DeliveryQueue,
    private readonly gates: DeliveryGates,
    private readonly importHolds: ImportHoldStore,
    private readonly reportedEnds: ReportedEnds,
  ) {}

  /** Returns the part of the state that is in memory. */
  read(nowMs: number): Pick<ExplainSource, 'importHold' | 'reportedEnds' | 'gate'> {
    return {
      importHold: findImportHold(this.importHolds, nowMs),
      reportedEnds: this.reportedEnds,
      gate: (key) => this.gates.state(key),
    };
  }

  /** Loads the groups' notification records, and when their next flushes and attempts are due. */
  async loadRecords(groups: readonly GroupRef[]): Promise<Pick<ExplainSource, 'records' | 'dueMs' | 'attemptMs'>> {
    const ids = groups.map(({ id }) => id);
    const [{ records }, dueTimes] = await Promise.all([
      this.records.load(ids),
      this.flushQueue.dueTimes(this.active.config.routes.partition, ids),
    ]);
    const dueMs = new Map(
      ids.flatMap((id, index) => (typeof dueTimes[index] === 'number' ? [[id, dueTimes[index]]] : [])),
    );
    const attempts = await this.loadAttemptTimes(records);
    return { records, dueMs, attemptMs: (groupId, key) => attempts.get(`${groupId} ${key}`) ?? null };
  }

  /** Returns when each pending notification is due, keyed by `<group ID> <integration key>`. */
  private async loadAttemptTimes(records: ReadonlyMap<string, GroupRecords>): Promise<ReadonlyMap<string, number>> {
    const attempts = new Map<string, number>();
    const load = async (groupId: string, key: string): Promise<void> => {
      const [dueMs = null] = await this.deliveryQueue.dueTimes(key, [groupId]);
      if (dueMs !== null) attempts.set(`${groupId} ${key}`, dueMs);
    };
    const pending = [...records].flatMap(([groupId, ofGroup]) =>
      [...ofGroup.byIntegration].flatMap(([key, record]) => (record.pending === null ? [] : [load(groupId, key)])),
    );
    await Promise.all(pending);
    return attempts;
  }
}
