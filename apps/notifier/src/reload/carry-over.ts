import { toIntegrationName } from '@tocsin/api/timeline';
import { getOrAdd } from '@tocsin/common/collections';
import type { AlertView } from '../alerts/alert-store';
import type { RecordChange } from '../notifications/notification-log';
import {
  type DeliveredNotification,
  ESCALATION,
  isNotifiedAsFiring,
  NO_RECORD,
  type NotificationRecord,
  openFingerprints,
} from '../notifications/notification-record';
import type { GroupIndex, GroupRef } from '../pipeline/groups';

/** The alerts that a changed configuration moves into a group from other groups with the same receiver. */
export interface Move {
  readonly target: GroupRef;
  /** Whether the previous configuration had no such group. */
  readonly isNewGroup: boolean;
  /** Fingerprints, by the ID of the group that the alerts come from. */
  readonly alertsBySource: ReadonlyMap<string, ReadonlySet<string>>;
}

/** Returns one entry for each group of `next` that gets alerts from a group of `previous` for which `isWanted` is true. */
export function findMoves(
  previous: Pick<GroupIndex, 'groups' | 'group' | 'members'>,
  next: Pick<GroupIndex, 'listGroupsForAlert'>,
  alerts: Pick<AlertView, 'get'>,
  isWanted: (source: GroupRef) => boolean,
): Move[] {
  const sourcesByTarget = new Map<GroupRef, Map<string, Set<string>>>();
  for (const source of previous.groups()) {
    if (!isWanted(source)) continue;
    for (const fingerprint of previous.members(source.id)) {
      const alert = alerts.get(fingerprint);
      for (const target of alert === undefined ? [] : next.listGroupsForAlert(alert)) {
        if (target.route.receiver !== source.route.receiver || previous.members(target.id).has(fingerprint)) continue;
        const alertsBySource = getOrAdd(sourcesByTarget, target, () => new Map<string, Set<string>>());
        getOrAdd(alertsBySource, source.id, () => new Set<string>()).add(fingerprint);
      }
    }
  }
  return Array.from(sourcesByTarget, ([target, alertsBySource]) => {
    return { target, alertsBySource, isNewGroup: previous.group(target.id) === undefined };
  });
}

/** The notification records of a group, by integration key. */
export type GroupRecords = ReadonlyMap<string, NotificationRecord>;

/** A group that alerts come from. */
interface Source {
  readonly records: GroupRecords;
  /** Fingerprints of the alerts that move. */
  readonly alerts: ReadonlySet<string>;
}

/**
 * Returns the writes with which a new group continues the escalation of its alerts: how far the steps have run, and what people were
 * notified of. The group's own receiver starts over, as in Alertmanager, because it identifies groups by their key.
 *
 * Returns nothing if the new group has already moved on, so every notifier can apply this, and more than once.
 * `recordsByGroup` has the target and all sources.
 */
export function carryOverRecords(move: Move, recordsByGroup: ReadonlyMap<string, GroupRecords>): RecordChange[] {
  const { id, route } = move.target;
  const selectOnCall = (groupId: string): GroupRecords => {
    const records = [...(recordsByGroup.get(groupId) ?? [])];
    return new Map(records.filter(([key]) => key === ESCALATION || toIntegrationName(key).receiver !== route.receiver));
  };
  const target = selectOnCall(id);
  const sources = Array.from(move.alertsBySource, ([groupId, alerts]) => ({ records: selectOnCall(groupId), alerts }));
  if (getLastSequence(target) > Math.max(...sources.map(({ records }) => getLastSequence(records)))) return [];

  const keys = new Set(sources.flatMap(({ records }) => [...records.keys()]));
  return [...keys].flatMap((key) => {
    const current = target.get(key) ?? NO_RECORD;
    const record = key === ESCALATION ? continueEscalation(current, sources) : continueContact(key, current, sources);
    return record === null ? [] : [{ integration: key, expectedRevision: current.revision, record }];
  });
}

/** Returns the sequence number of the last notification or change of the escalation, or 0 if there is none. */
function getLastSequence(records: GroupRecords): number {
  const sequences = Array.from(records.values(), ({ sequence, lastNotified, pending, escalation }) => {
    return escalation === undefined ? ((pending ?? lastNotified)?.sequence ?? 0) : sequence;
  });
  return Math.max(0, ...sequences);
}

/** Returns the record of a contact method with what it was notified of in the source groups. Null if that includes none of the alerts. */
function continueContact(
  key: string,
  current: NotificationRecord,
  sources: readonly Source[],
): NotificationRecord | null {
  const parts = sources.flatMap(({ records, alerts }) => {
    const { lastNotified, pending, lastFailed } = records.get(key) ?? NO_RECORD;
    const part = lastNotified && narrowNotification(lastNotified, alerts);
    if (part === null) return [];
    // A later notification may have arrived without a response, and said that an alert has resolved.
    const isUncertain =
      (lastFailed?.sequence ?? 0) > part.sequence || pending?.alerts.some((alert) => !isNotifiedAsFiring(alert));
    return isUncertain ? { ...part, firing: [] } : part;
  });
  if (parts.length === 0) return null;
  const latest = parts.reduce((a, b) => (b.sequence > a.sequence ? b : a));
  const acknowledged = parts.flatMap((part) => Object.entries(part.acknowledged ?? {}));
  const lastNotified: DeliveredNotification = {
    ...latest,
    // Other notifiers update their in-memory copy of the last notification only if the new one has a later time.
    atMs: Math.max(latest.atMs, (current.lastNotified?.atMs ?? 0) + 1),
    firing: [...new Set(parts.flatMap(({ firing }) => firing))],
    open: [...new Set(parts.flatMap(openFingerprints))],
    ...(acknowledged.length > 0 && { acknowledged: Object.fromEntries(acknowledged) }),
  };
  return { ...current, sequence: Math.max(current.sequence, latest.sequence), lastNotified };
}

/** Returns what a notification said about these alerts, or null if none of them is open. */
function narrowNotification(
  notified: DeliveredNotification,
  alerts: ReadonlySet<string>,
): DeliveredNotification | null {
  const { sequence, atMs, calledAtMs, receiverData } = notified;
  const allOpen = openFingerprints(notified);
  const open = allOpen.filter((fingerprint) => alerts.has(fingerprint));
  if (open.length === 0) return null;
  const acknowledged = Object.entries(notified.acknowledged ?? {}).filter(([fingerprint]) => alerts.has(fingerprint));
  // If a group is split, its parts must not edit the same chat message.
  const keepsMessage = receiverData !== undefined && open.length === allOpen.length;
  return {
    sequence,
    atMs,
    firing: notified.firing.filter((fingerprint) => alerts.has(fingerprint)),
    resolved: [],
    open,
    ...(acknowledged.length > 0 && { acknowledged: Object.fromEntries(acknowledged) }),
    ...(calledAtMs !== undefined && { calledAtMs }),
    ...(keepsMessage && { receiverData }),
  };
}

/**
 * Returns the record with the escalation that continues, or null if no source has one.
 *
 * Of several, the running one that started first continues, as if the alerts had always been in one group. So no page is delayed.
 */
function continueEscalation(current: NotificationRecord, sources: readonly Source[]): NotificationRecord | null {
  const records = sources.flatMap((source) => source.records.get(ESCALATION) ?? []);
  const all = records.flatMap(({ escalation }) => escalation ?? []);
  const running = all.filter(({ pausedSinceMs }) => pausedSinceMs === undefined);
  const [escalation] = (running.length > 0 ? running : all).toSorted((a, b) => a.startMs - b.startMs);
  if (escalation === undefined) return null;
  const sequence = Math.max(current.sequence + 1, ...records.map((record) => record.sequence));
  return { ...current, sequence, escalation };
}
