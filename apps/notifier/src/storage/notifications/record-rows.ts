// A group is stored as rows of one shape: one for each integration, and one for its escalation. Only the stores, and
// the replica and backups that copy their rows, need this file. Everything else works with `GroupRecords`.
import type { Escalation } from './escalation';
import type { EscalationRecord, GroupRecords } from './group-records';
import { type GroupChanges, PEOPLE_ON_CALL, type RecordChange } from './notification-log';
import { NO_RECORD, type NotificationRecord } from './notification-record';

/** The key of an escalation's row. The index of failed notifications shows it in place of an integration. */
export const ESCALATION_ROW = PEOPLE_ON_CALL;

/** One stored row: an integration's record, or an otherwise empty record that holds an escalation. */
export interface RecordRow extends NotificationRecord {
  readonly escalation?: Escalation;
}

/** A group's rows, by integration key or `ESCALATION_ROW`. */
export type GroupRows = ReadonlyMap<string, RecordRow>;

/** Separates a group's escalation from its other rows. The result may share the map with `rows`. */
export function toGroupRecords(rows: GroupRows): GroupRecords {
  const row = rows.get(ESCALATION_ROW);
  if (row === undefined) return { byIntegration: rows, escalation: null };
  const byIntegration = new Map(rows);
  byIntegration.delete(ESCALATION_ROW);
  // The row's other fields are kept for `toEscalationRow`: those of newer versions, and the mark of a corrupt row.
  const { escalation = null, ...others } = row;
  return { byIntegration, escalation: { ...others, current: escalation } };
}

/** Reverses `toGroupRecords`. */
export function toGroupRows({ byIntegration, escalation }: GroupRecords): GroupRows {
  return escalation === null ? byIntegration : new Map(byIntegration).set(ESCALATION_ROW, toEscalationRow(escalation));
}

/** Returns one change for each row that a write replaces. */
export function listRowChanges({ changes, changedEscalation }: GroupChanges): readonly RecordChange[] {
  if (!changedEscalation) return changes;
  const record = toEscalationRow(changedEscalation);
  return [{ integration: ESCALATION_ROW, expectedRevision: record.revision, record }, ...changes];
}

function toEscalationRow({ current, ...others }: EscalationRecord): RecordRow {
  return { ...NO_RECORD, ...others, ...(current && { escalation: current }) };
}
