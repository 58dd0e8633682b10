import { addCount, getOrAdd } from '@tocsin/common/collections';
import { type Alert, isResolved } from '@tocsin/labels/alert';
import { type Labels, labelValue, pickLabels } from '@tocsin/labels/label-set';
import type { Arm } from '@tocsin/state/due-queue/due-queue';
import { groupId, groupKey, matchRoutes, type Route, type RouteTree } from '../routing/route';
import { type AlertChange, type AlertView, getAlerts, type StoredAlert } from '../storage/alerts/alert-store';
import { countAlertCopies, estimateAlertBytes, estimateGroupBytes, MemoryUsage } from '../storage/alerts/memory-usage';
import { sortInFlushOrder } from './flush-order';

/** An alert group: a route and the values of its `group_by` labels. */
export interface GroupRef {
  readonly id: string;
  readonly route: Route;
  readonly labels: Labels;
  /** Alertmanager's group key. Computed on each access to save memory: with `group_by: ['...']` it contains all
   *  labels. */
  readonly key: string;
}

/** Returns the route labels of a group, rendered with its alerts. */
export type RouteLabelRenderer = (group: GroupRef, members: readonly StoredAlert[], nowMs: number) => Labels;

/** Returns a route's labels as configured, without rendering templates. */
export const getConfiguredRouteLabels: RouteLabelRenderer = ({ route }) => route.labels;

type Routable = Pick<StoredAlert, 'fingerprint' | 'labels'>;

/**
 * The alerts of each group, and the memory that they need. It follows the changes of the alert store.
 *
 * An alert is a member of each group that it is routed to until it is *settled* there, which means that it has resolved
 * and no integration needs to be notified of that. A group exists while it has members.
 */
export class GroupIndex {
  readonly usage = new MemoryUsage();
  private readonly byId = new Map<string, Group>();
  /** The same groups by `toLookupKey`, which is faster to compute than the id. */
  private readonly byLookupKey = new Map<string, Group>();
  /** The groups of each known alert, by fingerprint. */
  private readonly routed = new Map<string, readonly Group[]>();
  /** The estimated size of each known alert. */
  private readonly bytesByFingerprint = new Map<string, number>();
  /** The number of known alerts by receiver and alert name. A name without alerts has no entry. */
  private readonly countsByReceiver = new Map<string, Map<string, number>>();

  constructor(
    private readonly tree: RouteTree,
    alerts: Iterable<StoredAlert> = [],
    /** Returns the number of integrations that a receiver notifies, on which the memory usage depends. */
    private readonly countIntegrations: (receiver: string) => number = () => 1,
  ) {
    for (const alert of alerts) this.put(alert, true);
  }

  /** Applies changes of the alert store. The same change may be applied twice. */
  apply(changes: readonly AlertChange[]): void {
    for (const { before, after } of changes) {
      if (after === null) {
        if (before !== null) this.forget(before);
      } else if (before === null || !hasSameMembership(before, after)) {
        this.put(after, before === null);
      }
    }
  }

  /**
   * Counts the memory of an alert that is about to be stored, in place of its previous version. Returns by how many
   * bytes the alert has grown. If the alert isn't stored after all, reserve the previous version again, or `forget` it.
   */
  reserve(alert: Alert): number {
    const { fingerprint } = alert;
    const alertname = labelValue(alert.labels, 'alertname') ?? '';
    const bytes = estimateAlertBytes(alert);
    const addedBytes = bytes - (this.bytesByFingerprint.get(fingerprint) ?? 0);
    this.bytesByFingerprint.set(fingerprint, bytes);
    for (const { route, copies } of this.routed.get(fingerprint) ?? this.addToGroups(alert, alertname)) {
      this.usage.add(alertname, route.receiver, copies * addedBytes);
    }
    return addedBytes;
  }

  /** Removes an alert, and the groups that it leaves without any stored alert. Does nothing for an unknown alert. */
  forget({ fingerprint, labels }: Routable): void {
    const alertname = labelValue(labels, 'alertname') ?? '';
    const bytes = this.bytesByFingerprint.get(fingerprint) ?? 0;
    for (const group of this.routed.get(fingerprint) ?? []) {
      this.usage.add(alertname, group.route.receiver, -group.copies * bytes);
      group.members.delete(fingerprint);
      this.addToCount(group.route.receiver, alertname, -1);
      group.routedAlerts--;
      if (group.routedAlerts > 0) continue;
      this.usage.add(group.firstAlertname, group.route.receiver, -group.bytes);
      this.byId.delete(group.id);
      this.byLookupKey.delete(group.lookupKey);
    }
    this.routed.delete(fingerprint);
    this.bytesByFingerprint.delete(fingerprint);
  }

  /** Returns the groups that an alert is routed to, in route order, including groups that it has left after resolving. */
  listGroupsForAlert(alert: Routable): readonly GroupRef[] {
    return this.routed.get(alert.fingerprint) ?? this.route(alert);
  }

  group(id: string): GroupRef | undefined {
    const group = this.byId.get(id);
    return group !== undefined && group.members.size > 0 ? group : undefined;
  }

  /** Returns the fingerprints of a group's alerts. The set is live, and changes with the next `apply`. */
  members(id: string): ReadonlySet<string> {
    return this.byId.get(id)?.members ?? NO_MEMBERS;
  }

  /**
   * Returns whether the group's alerts are still in the order set by `keepOrder`, which holds until an alert is added.
   */
  isInOrder(id: string): boolean {
    return this.byId.get(id)?.isInOrder ?? true;
  }

  /** Stores the group's alerts in the given order, so that they needn't be sorted again until an alert is added. */
  keepOrder(id: string, ordered: readonly { readonly fingerprint: string }[]): void {
    const group = this.byId.get(id);
    if (group?.members.size !== ordered.length) return;
    group.members.clear();
    for (const { fingerprint } of ordered) group.members.add(fingerprint);
    group.isInOrder = true;
  }

  /** Whether the alert is in any group. */
  isMember(fingerprint: string): boolean {
    return this.routed.get(fingerprint)?.some((group) => group.members.has(fingerprint)) ?? false;
  }

  /** Returns how many alerts with this name are routed to a receiver. Resolved alerts count until they are deleted. */
  countAlerts(receiver: string, alertname: string): number {
    return this.countsByReceiver.get(receiver)?.get(alertname) ?? 0;
  }

  *groups(): IterableIterator<GroupRef> {
    for (const group of this.byId.values()) {
      if (group.members.size > 0) yield group;
    }
  }

  private put(alert: StoredAlert, isNew: boolean): void {
    const { fingerprint, settledIn } = alert;
    // A new alert that this notifier has received was counted before it was stored.
    if (!isNew || !this.routed.has(fingerprint)) this.reserve(alert);
    for (const group of this.routed.get(fingerprint)!) {
      if (settledIn.includes(group.id)) group.members.delete(fingerprint);
      else group.add(fingerprint);
    }
  }

  /** Routes a new alert, and adds the groups that don't exist yet to the index. */
  private addToGroups(alert: Routable, alertname: string): readonly Group[] {
    const groups = this.route(alert);
    for (const group of groups) {
      this.addToCount(group.route.receiver, alertname, 1);
      if (group.routedAlerts++ > 0) continue;
      group.firstAlertname = alertname;
      this.usage.add(alertname, group.route.receiver, group.bytes);
      this.byLookupKey.set(group.lookupKey, group);
      this.byId.set(group.id, group);
    }
    const routed = groups.length === 1 ? groups[0]!.asArray : groups;
    this.routed.set(alert.fingerprint, routed);
    return routed;
  }

  private addToCount(receiver: string, alertname: string, added: number): void {
    const countsByName = getOrAdd(this.countsByReceiver, receiver, createCounts);
    if (addCount(countsByName, alertname, added) === 0) countsByName.delete(alertname);
    if (countsByName.size === 0) this.countsByReceiver.delete(receiver);
  }

  /** Returns the groups of an alert, without changing the index. */
  private route(alert: Routable): readonly Group[] {
    return matchRoutes(this.tree, alert.labels).map((route) => {
      const lookupKey = toLookupKey(route, alert);
      const existing = this.byLookupKey.get(lookupKey);
      if (existing !== undefined) return existing;
      const labels = route.groupBy === 'all' ? alert.labels : pickLabels(alert.labels, route.groupBy);
      return new Group(route, labels, lookupKey, this.countIntegrations(route.receiver));
    });
  }
}

/** Returns true if only the alert's times changed, which is by far the most frequent change. */
function hasSameMembership(before: StoredAlert, after: StoredAlert): boolean {
  return before.version === after.version && before.settledIn === after.settledIn;
}

const createCounts = (): Map<string, number> => new Map();

const NO_MEMBERS: ReadonlySet<string> = new Set();

class Group implements GroupRef {
  readonly id: string;
  readonly members = new Set<string>();
  isInOrder = false;
  /** The number of stored alerts that are routed to this group, including resolved alerts that have left `members`. */
  routedAlerts = 0;
  /** Shared by all alerts that are only in this group, which saves an array for most alerts. */
  readonly asArray: readonly Group[] = [this];
  /** The estimated size of the group without its alerts. It counts toward `firstAlertname`. */
  readonly bytes: number;
  /** The name of the alert that created the group. */
  firstAlertname = '';
  /** How many times each of the group's alerts counts toward the memory usage. */
  readonly copies: number;

  constructor(
    readonly route: Route,
    readonly labels: Labels,
    readonly lookupKey: string,
    integrations: number,
  ) {
    this.id = groupId(route, labels);
    this.bytes = estimateGroupBytes(labels, integrations);
    this.copies = countAlertCopies(integrations);
  }

  get key(): string {
    return groupKey(this.route, this.labels);
  }

  add(fingerprint: string): void {
    if (this.members.has(fingerprint)) return;
    this.members.add(fingerprint);
    this.isInOrder = this.members.size === 1;
  }
}

/** Joins the route ID and the values of the group labels. Length prefixes make the key unambiguous. */
function toLookupKey(route: Route, alert: Routable): string {
  let key = route.id;
  if (route.groupBy === 'all') return key + alert.fingerprint;
  for (const name of route.groupBy) {
    const value = labelValue(alert.labels, name);
    key += value === undefined ? ',' : `,${value.length}:${value}`;
  }
  return key;
}

/** Returns whether any alert of the group is firing, even if it is suppressed. */
export function isGroupFiring(
  groups: Pick<GroupIndex, 'members'>,
  alerts: AlertView,
  id: string,
  nowMs: number,
): boolean {
  for (const fingerprint of groups.members(id))
    if (!isResolved(alerts.get(fingerprint) ?? { endsAtMs: 0 }, nowMs)) return true;
  return false;
}

/** Returns the alerts of a group in the order in which notifications list them. */
export function listGroupMembers(
  groups: Pick<GroupIndex, 'members' | 'isInOrder' | 'keepOrder'>,
  alerts: AlertView,
  groupId: string,
): StoredAlert[] {
  const members = getAlerts(alerts, groups.members(groupId));
  if (groups.isInOrder(groupId)) return members;
  const sorted = sortInFlushOrder(members);
  groups.keepOrder(groupId, sorted);
  return sorted;
}

/**
 * An extra flush of a group between two `group_interval` ticks. It runs shortly after an alert's suppression ends or,
 * with `resolved_wait`, after the group's last alert resolves. It also sends pages and acknowledgement updates.
 *
 * It has its own entry in the flush queue, so the group's regular flushes keep their schedule.
 */
export interface EarlyFlush {
  readonly groupId: string;
  /**
   * The time of the event that calls for the flush, such as a silence's expiry or a page, epoch ms. May be in the
   * future.
   */
  readonly reasonAtMs: number;
}

/** An early flush with the time at which it runs. */
export interface PlannedFlush extends EarlyFlush {
  /** When the flush runs, in epoch ms. This is `reasonAtMs` plus any delay, such as `resolved_wait`. */
  readonly dueMs: number;
}

/**
 * Returns the queue entry that schedules an early flush. Flushes with the same `reasonAtMs` share an entry, and the
 * earliest due time wins, so that a page never waits for another reason's delay.
 */
export function toEarlyFlushEntry(partition: string, { groupId, reasonAtMs, dueMs }: PlannedFlush): Arm {
  return { partition, id: `${groupId}@${reasonAtMs}`, dueMs, mode: 'earlier' };
}

/** Returns an early flush that sends pages and acknowledgement updates at `atMs`, without any wait. */
export function planOnCallFlush(groupId: string, atMs: number): PlannedFlush {
  return { groupId, reasonAtMs: atMs, dueMs: atMs };
}

/**
 * A parsed ID from the flush queue. It refers to a group's regular `group_interval` flush or to an extra, early one.
 */
export type FlushId =
  | { readonly kind: 'regular'; readonly groupId: string }
  | ({ readonly kind: 'early' } & EarlyFlush);

/** Parses an ID of the flush queue: `<group ID>`, or `<group ID>@<epoch ms>` for an early flush. */
export function readFlushId(id: string): FlushId {
  const at = id.indexOf('@');
  if (at < 0) return { kind: 'regular', groupId: id };
  return { kind: 'early', groupId: id.slice(0, at), reasonAtMs: Number(id.slice(at + 1)) };
}
