import { Injectable } from '@nestjs/common';
import { Log } from '@tocsin/common/log/log';
import { Clock } from '@tocsin/common/time/clock';
import { isImplausiblyInFuture } from '@tocsin/common/time/set-back';
import { retryConflicts } from '../../storage/shared-rows/change-rows.service';
import { Timeline } from '../../storage/timeline/timeline-event';
import { AcknowledgeableGroups } from './acknowledgeable-groups.service';
import {
  AcknowledgementStore,
  carryOverAcknowledgements,
  type GroupAcknowledgements,
  listAlertsReopeningEarlier,
} from './acknowledgement';
import type { AcknowledgeableGroup, AcknowledgementChange } from './acknowledgement-change';

/** Stores changes to acknowledgements, for the services that decide them. */
@Injectable()
export class ChangeAcknowledgementsService {
  constructor(
    private readonly store: AcknowledgementStore,
    private readonly groups: AcknowledgeableGroups,
    private readonly timeline: Timeline,
    private readonly clock: Clock,
    private readonly log: Log,
  ) {}

  /**
   * Changes the acknowledgements of a group, records the event in the timeline, and flushes the group. Resolves with
   * the result of `decide` once the change is durable. `decide` runs again if another notifier changes the group first.
   */
  async change<Result>(
    groupId: string,
    decide: (
      group: AcknowledgeableGroup,
      current: GroupAcknowledgements | null,
      nowMs: number,
    ) => AcknowledgementChange<Result>,
  ): Promise<Result | 'unknown group'> {
    const { store, clock, timeline } = this;
    const what = `the acknowledgement of group ${groupId}`;
    const { result } = await retryConflicts<AcknowledgementChange<Result | 'unknown group'>>(what, async () => {
      const group = this.groups.group(groupId);
      if (group === null) return { result: 'unknown group' };
      const known = store.get(groupId) ?? null;
      const nowMs = clock.nowMs();
      // Each change needs a distinct time, because notification records identify an acknowledgement by its time.
      const isAfterKnown =
        known === null || known.changedAtMs < nowMs || isImplausiblyInFuture(known.changedAtMs, nowMs);
      const changedAtMs = isAfterKnown ? nowMs : known.changedAtMs + 1;
      const change = decide(group, known, changedAtMs);
      if (change.write === undefined) return change;
      const row = { groupId, changedAtMs, acknowledgements: change.write.acknowledgements };
      await this.updateFormerGroups(row);
      const write = { kind: 'store', expectedVersion: known?.version ?? 0, row } as const;
      if ((await store.write([write])) === 'conflict') return 'conflict';
      if (change.write.event === undefined) return change;
      timeline.record(change.write.event);
      await this.flush(groupId);
      return change;
    });
    return result;
  }

  /**
   * Repeats a change that ends or shortens an acknowledgement in the groups that a route edit has moved its alerts out
   * of. Their entries would otherwise apply again if the edit were undone. Call this before storing `changed`, so that a
   * crash can't leave a former group with an outdated acknowledgement.
   */
  private async updateFormerGroups(changed: GroupAcknowledgements): Promise<void> {
    if (changed.acknowledgements.every(({ untilMs }) => untilMs === null)) return;
    for (const other of [...this.store.values()]) {
      const { groupId } = other;
      const listed = listAlertsReopeningEarlier(changed, other);
      if (listed.length === 0 || groupId === changed.groupId) continue;
      const alerts = new Set(listed);
      for (const { fingerprint } of this.groups.group(groupId)?.members ?? []) alerts.delete(fingerprint);
      await retryConflicts(`the acknowledgement of group ${groupId}`, async () => {
        const known = this.store.get(groupId);
        const row = known && carryOverAcknowledgements(groupId, known, [{ row: changed, alerts }]);
        return row ? this.store.write([{ kind: 'store', expectedVersion: known.version, row }]) : 'unchanged';
      });
    }
  }

  /** Requests an early flush. Never throws, because the next regular flush sends the notifications anyway. */
  private async flush(groupId: string): Promise<void> {
    try {
      await this.groups.flushNow(groupId);
    } catch (error) {
      this.log.warn('A changed acknowledgement will be sent later', { group: groupId, err: error });
    }
  }
}
