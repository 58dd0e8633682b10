import { createHash } from 'node:crypto';
import type { FailedNotification } from './notification-record';

/** Finds the notification records with a failed notification without loading all records. */
export interface FailedNotificationIndex {
  /** At most `limit` entries, starting after `cursor`. '' is the first page. */
  failedNotifications(limit: number, cursor: string): Promise<FailedNotificationPage>;

  /** May include expired records for a while. */
  failedCount(): Promise<number>;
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
