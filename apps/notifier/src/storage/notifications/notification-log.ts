import { hash } from 'node:crypto';
import type { Arm, Claim, NextDue } from '@tocsin/state/due-queue/due-queue';
import type { EscalationRecord, GroupRecords } from './group-records';
import type { FailedNotification, NotificationRecord } from './notification-record';

/** Stores each group's notification records and its escalation. */
export abstract class NotificationLog {
  /**
   * Loads these groups' records, together with the position of the latest alert change at that moment. The caller uses
   * the position to check that its in-memory alerts are at least as recent as the records.
   */
  abstract load(groupIds: readonly string[]): Promise<LoadedRecords>;

  /**
   * Writes records, queues their deliveries, and releases the writers' leased queue entries in one command. Each
   * group's write is atomic.
   */
  abstract write(writes: readonly RecordWrite[]): Promise<readonly RecordWriteResult[]>;

  /** Schedules the deletion of these groups' records. A later write cancels it, unless it sets `keepsExpiry`. */
  abstract expire(groups: readonly RecordExpiry[]): Promise<void>;
}

/** When to delete the records of an empty group. */
export interface RecordExpiry {
  readonly groupId: string;
  /** Epoch ms. The log's retention caps it, unless `outlastsRetention` is true. */
  readonly expiresAtMs: number;
  readonly outlastsRetention?: boolean;
}

/** The notification records of some groups, read at a known position of the change stream. */
export interface LoadedRecords {
  /** The position of the alert store's change stream when the records were read. */
  position: number;
  /** By group ID. It has an entry for every requested group, even if nothing is stored for it. */
  records: ReadonlyMap<string, GroupRecords>;
}

/** Changes to the records of one group. */
export interface GroupChanges {
  readonly changes: readonly RecordChange[];
  /** The escalation's new record, with the revision that was read. Null or absent if it is unchanged. */
  readonly changedEscalation?: EscalationRecord | null;
}

/** Returns whether there is anything to write. */
export function hasChanges({ changes, changedEscalation }: GroupChanges): boolean {
  return changes.length > 0 || Boolean(changedEscalation);
}

/** An atomic change to the records of one group. */
export interface RecordWrite extends GroupChanges {
  groupId: string;
  /** The writer's lease on a queue entry. If another notifier has taken the entry over, the write fails as `lost`. */
  fence: Fence | null;
  /** The delivery attempts to schedule together with the write. */
  arms: readonly Arm[];
  /** If set, the write doesn't cancel a scheduled deletion of the group's records. */
  keepsExpiry?: true;
}

/** Returns the `arms` that schedule the retries of the deferred emails in these changes. */
export function listDeferredArms(groupId: string, changes: readonly RecordChange[]): Arm[] {
  return changes.flatMap(({ integration, record: { deferred } }): Arm[] =>
    deferred ? [{ partition: integration, id: groupId, dueMs: deferred.retryAtMs, mode: 'earlier' }] : [],
  );
}

/** A fencing token: the lease on a queue entry (`claim`) that a writer must still hold for its write to succeed. */
export interface Fence {
  queue: 'groups' | 'deliveries';
  claim: Claim;
  /** The queue entry's next due time, if the write also releases the lease. Null if the writer keeps the lease. */
  next: NextDue | null;
}

/** A compare-and-set update of one integration's notification record. */
export interface RecordChange {
  integration: string;
  expectedRevision: number;
  /** The new record, which is stored with revision `expectedRevision + 1`. */
  record: NotificationRecord;
}

/**
 * The result of writing notification records: `lost` if another notifier took over the writer's lease, and `conflict`
 * if a record changed after it was read.
 */
export type RecordWriteResult = 'written' | 'lost' | 'conflict';

/** Finds the notification records with a failed notification without loading all records. */
export abstract class FailedNotificationIndex {
  /** Returns up to `limit` entries after `cursor`. Pass '' to start at the beginning. */
  abstract failedNotifications(limit: number, cursor: string): Promise<FailedNotificationPage>;

  /** Counts the failed notifications. The count may include expired records for a while. */
  abstract failedCount(): Promise<number>;
}

/** One batch of a paginated list of failed notifications. */
export interface FailedNotificationPage {
  readonly entries: readonly FailedNotificationEntry[];
  /** The cursor for the next request. Null if there are no more entries. */
  readonly next: string | null;
}

/** A failed notification with the group and integration that it belongs to. */
export interface FailedNotificationEntry {
  readonly groupId: string;
  /** `receiver/kind/index`, or `PEOPLE_ON_CALL`. */
  readonly integration: string;
  readonly failed: FailedNotification;
}

/** What users see in place of an integration if an escalation can reach no one. It is stored, so it can't change. */
export const PEOPLE_ON_CALL = 'people on call';

/** Returns whether a failed notification says that an escalation can reach no one. */
export function isEscalationFailure({ integration }: FailedNotificationEntry): boolean {
  return integration === PEOPLE_ON_CALL;
}

/** Returns the failed notifications of a group's integrations and of its escalation. */
export function listFailedNotifications(
  groupId: string,
  { byIntegration, escalation }: GroupRecords,
): FailedNotificationEntry[] {
  const entries = [...byIntegration].flatMap(([integration, { lastFailed: failed }]) =>
    failed === null ? [] : [{ groupId, integration, failed }],
  );
  if (escalation?.lastFailed) entries.push({ groupId, integration: PEOPLE_ON_CALL, failed: escalation.lastFailed });
  return entries;
}

/** Returns a failed notification's ID for the API and CLI: the group ID and a short hash of the integration key. */
export function toFailedNotificationId(groupId: string, integration: string): string {
  return `${groupId}-${hash('sha256', integration).slice(0, 8)}`;
}

/** Extracts the group ID from a failed notification's ID. Returns '' if the ID is malformed. */
export function getFailedNotificationGroupId(id: string): string {
  return id.slice(0, Math.max(0, id.lastIndexOf('-')));
}

/** Returns the key under which `FailedNotificationIndex` lists a failed notification. */
export function toFailedNotificationKey(groupId: string, integration: string): string {
  return `${groupId} ${integration}`;
}

/** Splits a key from `toFailedNotificationKey` into its group ID and integration key. */
export function parseFailedNotificationKey(key: string): { groupId: string; integration: string } {
  // Integrations may contain spaces, group ids do not.
  const space = key.indexOf(' ');
  return { groupId: key.slice(0, space), integration: key.slice(space + 1) };
}
