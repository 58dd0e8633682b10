import type { Arm, Claim, NextDue } from '@tocsin/state/due-queue/due-queue';
import type { NotificationRecord } from './notification-record';

/** Stores the notification records, by group id and integration key. */
export interface NotificationLog {
  /** Loads the records of these groups, and at the same moment the end of the alert store's change stream. */
  load(groupIds: readonly string[]): Promise<LoadedRecords>;

  /** Writes records, sets due times of deliveries, and completes claims in one command. All writes of a group
   *  succeed, or none does. */
  write(writes: readonly RecordWrite[]): Promise<readonly RecordWriteResult[]>;

  /** Lets the records of these groups expire at `expiresAtMs`, at the latest after the retention of the log. A later write
   *  cancels that, except with `keepsExpiry`. */
  expire(groups: readonly { groupId: string; expiresAtMs: number }[]): Promise<void>;
}

export interface LoadedRecords {
  position: number;
  /** By group id, then integration key. Groups without records have an empty map. */
  records: ReadonlyMap<string, ReadonlyMap<string, NotificationRecord>>;
}

export interface RecordWrite {
  groupId: string;
  /** The claim of the writer. If another instance has claimed the same work since, the write is refused
   *  as `lost`. */
  fence: Fence | null;
  changes: readonly RecordChange[];
  /** Due times in the queue `deliveries`. */
  arms: readonly Arm[];
  /** The records of the group expire at the same time as before. */
  keepsExpiry?: true;
}

export interface Fence {
  queue: 'groups' | 'deliveries';
  claim: Claim;
  /** Next due time: the write completes the claim. Null: it does not. */
  next: NextDue | null;
}

export interface RecordChange {
  integration: string;
  expectedRevision: number;
  /** It is stored with revision `expectedRevision + 1`. */
  record: NotificationRecord;
}

/** `conflict`: a record had another revision. */
export type RecordWriteResult = 'written' | 'lost' | 'conflict';
