import { toIntegrationName } from '@tocsin/api/timeline';
import { findMax, getOrAdd, unique } from '@tocsin/common/collections';
import { ascending } from '@tocsin/common/order';
import { mapValues } from '@tocsin/common/records';
import type { GroupIndex, GroupRef } from '../../dispatch/groups';
import type { IntegrationRegistry } from '../../receivers/configured.integration';
import type { AlertView } from '../../storage/alerts/alert-store';
import { getAmendedTimeMs, NEVER_PAGED_MS } from '../../storage/notifications/amend-notification';
import type { Escalation } from '../../storage/notifications/escalation';
import {
  type EscalationRecord,
  type GroupRecords,
  NO_ESCALATION,
  NO_GROUP_RECORDS,
} from '../../storage/notifications/group-records';
import type { GroupChanges } from '../../storage/notifications/notification-log';
import {
  type DeliveredNotification,
  isNotifiedAsFiring,
  NO_RECORD,
  type NotificationRecord,
  listOpenFingerprints,
} from '../../storage/notifications/notification-record';
import { getPageOutcome } from '../escalations/page-outcomes';

/** The alerts that a changed configuration moves into a group from other groups with the same receiver. */
export interface Move {
  readonly target: GroupRef;
  /** Whether the previous configuration had no such group. */
  readonly isNewGroup: boolean;
  /** Fingerprints, by the ID of the group that the alerts come from. */
  readonly alertsBySource: ReadonlyMap<string, ReadonlySet<string>>;
}

/**
 * Finds the alerts that a configuration change moves between groups of the same receiver, and returns one `Move` for
 * each destination group. Only source groups for which `isWanted` returns true are considered.
 */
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

/** A group that alerts come from. */
interface Source extends GroupRecords {
  /** Fingerprints of the alerts that move. */
  readonly alerts: ReadonlySet<string>;
}

/**
 * Returns the notification log writes that let a new group continue the escalation of the alerts that moved into it.
 * They copy the escalation's progress and what each person was last notified of. Records of the route's own receiver
 * aren't copied: as in Alertmanager, that receiver is notified again, because the group key has changed.
 *
 * Returns no writes if the new group already has more recent activity than its source groups, so it is safe for every
 * notifier to call this repeatedly. `recordsByGroup` must contain the target group and all source groups.
 */
export function carryOverRecords(
  move: Move,
  recordsByGroup: ReadonlyMap<string, GroupRecords>,
  registry: IntegrationRegistry,
  nowMs: number,
): GroupChanges {
  const { id, route } = move.target;
  const selectOnCall = (groupId: string): GroupRecords => {
    const { byIntegration, escalation } = recordsByGroup.get(groupId) ?? NO_GROUP_RECORDS;
    const contacts = [...byIntegration].filter(([key]) => toIntegrationName(key).receiver !== route.receiver);
    return { byIntegration: new Map(contacts), escalation };
  };
  const target = selectOnCall(id);
  const sources = Array.from(move.alertsBySource, ([groupId, alerts]) => ({
    ...markDeliveredPages(selectOnCall(groupId), registry, nowMs),
    alerts,
  }));
  if (getLastSequence(target) > findMax(sources, getLastSequence)) return { changes: [] };

  const keys = new Set(sources.flatMap(({ byIntegration }) => [...byIntegration.keys()]));
  const changes = [...keys].flatMap((key) => {
    const current = target.byIntegration.get(key) ?? NO_RECORD;
    const record = continueContact(key, current, sources);
    return record === null ? [] : [{ integration: key, expectedRevision: current.revision, record }];
  });
  return { changes, changedEscalation: continueEscalation(target.escalation ?? NO_ESCALATION, sources) };
}

/**
 * Returns a group's records with each delivered page marked as accepted. The group's next flush would do that, but a
 * route edit can come first, and only an accepted page can tell which alerts it did not cover (`Page.unpaged`).
 */
function markDeliveredPages(group: GroupRecords, registry: IntegrationRegistry, nowMs: number): GroupRecords {
  const { byIntegration: records, escalation } = group;
  if (!escalation?.current) return group;
  const pages = mapValues(escalation.current.pages, (page, name) => {
    const integrations = registry.listForReceiver(name);
    const outcome = page.outcome ?? getPageOutcome({ records, integrations, nowMs }, name, page.atMs);
    return outcome?.kind === 'accepted' ? { ...page, outcome } : page;
  });
  return { ...group, escalation: { ...escalation, current: { ...escalation.current, pages } } };
}

/** Returns the highest sequence number among a group's notifications and escalation changes, or 0 if there are none. */
function getLastSequence({ byIntegration, escalation }: GroupRecords): number {
  const notified = findMax(
    [...byIntegration.values()],
    ({ lastNotified, pending }) => (pending ?? lastNotified)?.sequence ?? 0,
  );
  return escalation?.current ? Math.max(notified, escalation.sequence) : notified;
}

/**
 * Builds the new group's notification log record for one contact method, by merging what that contact method was last
 * notified of in the source groups. Returns null if it has never been notified.
 *
 * A record that lists no alerts is still needed. It shows which page was delivered, and it replaces the outdated record
 * of a group that an undone edit brings back, which could make a new firing look as if it had been paged for.
 */
function continueContact(
  key: string,
  current: NotificationRecord,
  sources: readonly Source[],
): NotificationRecord | null {
  const parts = sources.flatMap(({ byIntegration, alerts }) => {
    const { lastNotified, pending, lastFailed } = byIntegration.get(key) ?? NO_RECORD;
    const part = lastNotified && narrowNotification(lastNotified, alerts);
    if (part === null) return [];
    // A later notification that failed or is still pending may have been delivered anyway, and may have reported an
    // alert as resolved. In that case, don't assume that the person knows which alerts are firing.
    const isUncertain =
      (lastFailed?.sequence ?? 0) > part.sequence || pending?.alerts.some((alert) => !isNotifiedAsFiring(alert));
    return isUncertain ? { ...part, firing: [] } : part;
  });
  if (parts.length === 0) return null;
  const latest = parts.reduce((a, b) => (b.sequence > a.sequence ? b : a));
  const acknowledged = parts.flatMap((part) => Object.entries(part.acknowledged ?? {}));
  // An edit that is undone brings back the group's own incident, which may still be acknowledged.
  const hasAcknowledged = [current.lastNotified, ...parts].some((one) => one?.acknowledged !== undefined);
  // A later page of an escalation that is over must not count for one that continues.
  const pagedAtMs = findMax(
    selectRunning(sources),
    ({ byIntegration }) => byIntegration.get(key)?.lastNotified?.pagedAtMs ?? NEVER_PAGED_MS,
  );
  const lastNotified: DeliveredNotification = {
    ...latest,
    atMs: Math.max(latest.atMs, getAmendedTimeMs(current.lastNotified)),
    firing: unique(parts.flatMap(({ firing }) => firing)),
    open: unique(parts.flatMap(listOpenFingerprints)),
    ...(pagedAtMs > NEVER_PAGED_MS && { pagedAtMs }),
    ...(hasAcknowledged && { acknowledged: Object.fromEntries(acknowledged) }),
  };
  return { ...current, sequence: Math.max(current.sequence, latest.sequence), lastNotified };
}

/** Returns a copy of a delivered notification that covers only `alerts`. */
function narrowNotification(notified: DeliveredNotification, alerts: ReadonlySet<string>): DeliveredNotification {
  const { sequence, atMs, receiverData } = notified;
  const allOpen = listOpenFingerprints(notified);
  const open = selectListed(alerts, allOpen);
  const acknowledged = [...alerts].flatMap((fingerprint) => {
    const acknowledgedMs = notified.acknowledged?.[fingerprint];
    return acknowledgedMs === undefined ? [] : [[fingerprint, acknowledgedMs] as const];
  });
  // Keep the chat message ID only if all open alerts move together. Otherwise, several groups would edit the same
  // message.
  const keepsMessage = receiverData !== undefined && open.length > 0 && open.length === allOpen.length;
  return {
    sequence,
    atMs,
    firing: selectListed(alerts, notified.firing),
    resolved: [],
    open,
    ...(notified.acknowledged && { acknowledged: Object.fromEntries(acknowledged) }),
    ...(keepsMessage && { receiverData }),
  };
}

/**
 * Returns the new group's escalation record, copied from a source group. Returns null if no source has an escalation.
 *
 * If several sources have one, the running escalation that started first continues, as if the alerts had always been in
 * one group.
 */
function continueEscalation(record: EscalationRecord, sources: readonly Source[]): EscalationRecord | null {
  const candidates = selectRunning(sources).flatMap((source) => source.escalation?.current ?? []);
  const [escalation, ...others] = candidates.sort(ascending('startMs'));
  if (escalation === undefined) return null;
  const sequence = findMax(sources, (source) => source.escalation?.sequence ?? 0, record.sequence + 1);
  const pages = mapValues(mergePages(escalation, others), (page, name) => {
    const unpaged = sources.flatMap((source) => listUnpagedAlerts(name, source));
    return unpaged.length === 0 || page.outcome?.kind !== 'accepted' ? page : { ...page, unpaged };
  });
  return { ...record, sequence, current: { ...escalation, pages } };
}

/** Returns the sources whose escalation is running, or all sources if none is. */
function selectRunning(sources: readonly Source[]): readonly Source[] {
  const running = sources.filter(
    ({ escalation }) => escalation?.current && escalation.current.pausedSinceMs === undefined,
  );
  return running.length > 0 ? running : sources;
}

/**
 * Returns each person's latest page in any of the escalations, so that the one that continues neither repeats it nor
 * drops its call. A failed page replaces no other, because the person would count as unreachable. The delays of contact
 * methods count from the person's earliest page.
 */
function mergePages(continued: Escalation, others: readonly Escalation[]): Escalation['pages'] {
  const pages = { ...continued.pages };
  for (const [name, page] of others.flatMap((other) => Object.entries(other.pages))) {
    const known = pages[name] ?? page;
    const latest = page.atMs > known.atMs && page.outcome?.kind !== 'failed' ? page : known;
    const firstMs = Math.min(known.firstMs ?? known.atMs, page.firstMs ?? page.atMs);
    pages[name] = firstMs < latest.atMs ? { ...latest, firstMs } : latest;
  }
  return pages;
}

/**
 * Returns the moved alerts that a source's escalation may not have paged someone for, even if they have had an update
 * about them. Only one escalation continues, so it has to page for these alerts in place of the others.
 */
function listUnpagedAlerts(name: string, { escalation, alerts }: Source): readonly string[] {
  const page = escalation?.current?.pages[name];
  if (page?.outcome?.kind !== 'accepted') return [...alerts];
  return selectListed(alerts, page.unpaged ?? []);
}

const setsByList = new WeakMap<readonly string[], Set<string>>();

/**
 * Returns those of `alerts` that are in `list`. An edit of `group_by` can split one group into thousands that all check
 * the same list, so its set is cached.
 */
function selectListed(alerts: ReadonlySet<string>, list: readonly string[]): string[] {
  const listed = getOrAdd(setsByList, list, () => new Set(list));
  return [...alerts].filter((fingerprint) => listed.has(fingerprint));
}
