import type { Escalation } from './escalation';
import type { FailedNotification, RecordsByIntegration } from './notification-record';

/** Everything that the notification log has about one group. */
export interface GroupRecords {
  readonly byIntegration: RecordsByIntegration;
  /** Null if the group has never had an escalation. */
  readonly escalation: EscalationRecord | null;
}

/** A group's escalation in the notification log. The record outlives the escalation, so that its end is replicated. */
export interface EscalationRecord {
  /** The version for optimistic locking, which every write increments. It is 0 for a record that isn't stored yet. */
  readonly revision: number;
  /** Grows with each change of the escalation, and decides which of two copies is newer. See `getNextSequence`. */
  readonly sequence: number;
  /** Null if the escalation has ended. */
  readonly current: Escalation | null;
  /** The failed notification that says no one is reachable. Null if someone is, or if it was dismissed. */
  readonly lastFailed: FailedNotification | null;
}

/** The records of a group that hasn't been flushed yet. */
export const NO_GROUP_RECORDS: GroupRecords = { byIntegration: new Map(), escalation: null };

/** The empty record from which a group's first escalation starts. */
export const NO_ESCALATION: EscalationRecord = { revision: 0, sequence: 0, current: null, lastFailed: null };
