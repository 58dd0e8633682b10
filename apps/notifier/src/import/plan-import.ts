import type { RecordChange } from '../notifications/notification-log';
import { type DeliveredNotification, NO_RECORD } from '../notifications/notification-record';
import type { RouteTree } from '../routing/route';
import type { Silence } from '../silences/silence';
import { GroupKeyLookup } from './group-key-lookup';
import type { SavedNotification } from './nflog-snapshot';
import type { SavedSilence } from './silence-snapshot';

/** Silences that Alertmanager would not have deleted yet. */
export function unexpiredSilences(saved: readonly SavedSilence[], nowMs: number): Silence[] {
  return saved.filter(({ expiresAtMs }) => expiresAtMs > nowMs).map(({ silence }) => silence);
}

/** Records to write for a group. They expire at `expiresAtMs`, unless the group is notified again. */
export interface ImportedGroup {
  readonly groupId: string;
  readonly changes: RecordChange[];
  expiresAtMs: number;
}

export interface RecordPlan {
  readonly groups: readonly ImportedGroup[];
  /** Number of notifications that Alertmanager would have deleted by now. */
  readonly expired: number;
  /** Notifications whose group or integration does not exist in the configuration. */
  readonly unmapped: readonly { readonly groupKey: string; readonly integration: string }[];
}

/** Converts Alertmanager's notification log into records for the groups that have the same keys. */
export function planRecords(
  saved: readonly SavedNotification[],
  routes: RouteTree,
  isIntegration: (key: string) => boolean,
  nowMs: number,
): RecordPlan {
  const lookup = new GroupKeyLookup(routes);
  const groups = new Map<string, ImportedGroup>();
  const unmapped: SavedNotification[] = [];
  let expired = 0;
  for (const notification of saved) {
    const { groupKey, receiver, integration, expiresAtMs } = notification;
    if (expiresAtMs <= nowMs) {
      expired++;
      continue;
    }
    const groupIds = isIntegration(integration) ? lookup.groupIds(groupKey, receiver) : [];
    if (groupIds.length === 0) unmapped.push(notification);
    for (const groupId of groupIds) {
      const group = groups.get(groupId) ?? { groupId, changes: [], expiresAtMs };
      groups.set(groupId, group);
      group.changes.push(recordOf(notification, nowMs));
      group.expiresAtMs = Math.max(group.expiresAtMs, expiresAtMs);
    }
  }
  return {
    groups: [...groups.values()],
    expired,
    unmapped: unmapped.map(({ groupKey, integration }) => ({ groupKey, integration })),
  };
}

function recordOf(
  { integration, atMs, firing, resolved, receiverData }: SavedNotification,
  nowMs: number,
): RecordChange {
  const hasData = Object.keys(receiverData).length > 0;
  const lastNotified: DeliveredNotification = {
    sequence: nowMs,
    atMs,
    firing,
    resolved,
    hashing: 'xxhash',
    ...(hasData && { receiverData }),
  };
  return { integration, expectedRevision: 0, record: { ...NO_RECORD, sequence: nowMs, lastNotified } };
}
