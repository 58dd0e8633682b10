import { createHash } from 'node:crypto';
import type { Arm, Claim, NextDue } from '@tocsin/state/due-queue/due-queue';
import type { FailedNotification, NotificationRecord } from './notification-record';

/** Stores the notification records, by group id and integration key. */
export abstract class NotificationLog {
  /** Loads the records of these groups, and at the same moment the end of the alert store's change stream. */
  abstract load(groupIds: readonly string[]): Promise<LoadedRecords>;

  /** Writes records, sets due times of deliveries, and completes claims in one command. All writes of a group
   *  succeed, or none does. */
  abstract write(writes: readonly RecordWrite[]): Promise<readonly RecordWriteResult[]>;

  /** Lets the records of these groups expire at `expiresAtMs`, at the latest after the retention of the log. A later write
   *  cancels that, except with `keepsExpiry`. */
  abstract expire(groups: readonly { groupId: string; expiresAtMs: number }[]): Promise<void>;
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

/** Finds the notification records with a failed notification without loading all records. */
export abstract class FailedNotificationIndex {
  /** At most `limit` entries, starting after `cursor`. '' is the first page. */
  abstract failedNotifications(limit: number, cursor: string): Promise<FailedNotificationPage>;

  /** May include expired records for a while. */
  abstract failedCount(): Promise<number>;
}

export interface FailedNotificationPage {
  readonly entries: readonly FailedNotificationEntry[];
  /** Cursor of the next page. Null: this is the last one. */
  readonly next: string | null;
}

export interface FailedNotificationEntry {
  readonly groupId: string;
  /** `receiver/kind/index`. */
  readonly integration: string;
  readonly failed: FailedNotification;
}

/** Id for API and command line: group id and a short hash of the integration. */
export function failedNotificationId(groupId: string, integration: string): string {
  return `${groupId}-${createHash('sha256').update(integration).digest('hex').slice(0, 8)}`;
}

/** The group id in the id of a failed notification. '' if the id is invalid. */
export function groupOfFailedNotification(id: string): string {
  return id.slice(0, Math.max(0, id.lastIndexOf('-')));
}

/** Key in the index. */
export function failedNotificationKey(groupId: string, integration: string): string {
  return `${groupId} ${integration}`;
}

export function parseFailedNotificationKey(key: string): { groupId: string; integration: string } {
  // Integrations may contain spaces, group ids do not.
  const space = key.indexOf(' ');
  return { groupId: key.slice(0, space), integration: key.slice(space + 1) };
}
