// Decides in which order an integration at its limit sends the notifications that are waiting (ADR 54).
import { addCount } from '@tocsin/common/collections';
import { type Labels, labelValue } from '@tocsin/labels/label-set';
import { getSeverityRank, getTopSeverityRank, SEVERITIES } from '@tocsin/labels/severity';
import {
  getLoudness,
  isNotifiedAsFiring,
  type NotificationRecord,
  type NotifiedAlert,
} from '../../../storage/notifications/notification-record';

/**
 * One priority level, expressed as an offset to a delivery's due time. The queue is ordered by due time, and no
 * delivery is ever a week late, so subtracting this puts a delivery ahead of all that have a lower priority.
 */
const PRIORITY_MS = 7 * 24 * 3_600_000;

/** The queue entry of a canceled notification goes before all others. */
const CANCELED_PRIORITY_MS = 2 * PRIORITY_MS;

/** An alert name is rare on a receiver while it has at most this many groups there. */
const MAX_RARE_GROUPS = 10;

/**
 * The average gap between the due times of two notifications of a flood. An integration that sends more often than this
 * has no backlog of the flood in front of a new, rare name.
 */
const FLOOD_SPACING_MS = 2 * 60_000;

/** The longest range of due times over which a flood is spread. It keeps the flood within its priority level. */
const MAX_FLOOD_DELAY_MS = PRIORITY_MS / 2;

/** How far a notification stands behind those of the next higher severity, and so for how long they can overtake it. */
const SEVERITY_STEP_MS = 3_600_000;
const ALL_SEVERITIES_MS = SEVERITIES.length * SEVERITY_STEP_MS;

/** The same step for the pages of a flood. It is longer, because each severity's pages are spread out within it. */
const FLOOD_SEVERITY_STEP_MS = 12 * 3_600_000;

/** The same step for the pages to a phone. */
const CALL_SEVERITY_STEP_MS = 10 * 60_000;

// Where each kind of notification begins, counted from the pages of rare names. All end within `PRIORITY_MS`.
const FLOOD_PAGES_MS = ALL_SEVERITIES_MS;
const RARE_FOLLOW_UPS_MS = FLOOD_PAGES_MS + 30 * 60_000;
const FLOOD_FOLLOW_UPS_MS = FLOOD_PAGES_MS + SEVERITIES.length * FLOOD_SEVERITY_STEP_MS;
const FLOOD_UPDATES_MS = PRIORITY_MS - 24 * 3_600_000;
const RARE_UPDATES_MS = FLOOD_UPDATES_MS - 24 * 3_600_000;

/**
 * How many times closer the critical pages of a flood stand in a phone's queue. Up to about 4,000 groups, the next call
 * then covers both a critical page in a flood of warnings, and a rare warning beside a critical flood.
 */
const CRITICAL_FLOOD_DENSITY = 16;

/** The offsets, in ms, that move a group's notifications back in the queue. Both are 0 if the group isn't in a flood. */
interface FloodPlace {
  /** The range of due times over which the flood's pages and first notifications are spread. */
  readonly rangeMs: number;
  /** The group's point in that range. */
  readonly delayMs: number;
}

type RankedAlert = Pick<NotifiedAlert, 'fingerprint' | 'labels' | 'endsAtMs'>;

const NO_FLOOD: FloodPlace = { rangeMs: 0, delayMs: 0 };

/**
 * Returns a group's place in a flood. A group with any rare alert name isn't in one. The range grows with the flood,
 * and the group's ID picks the point in it, so all notifiers agree on the place.
 *
 * `countAlerts` returns how many alerts with a name the group's receiver has in all of its groups.
 */
export function getFloodPlace(
  groupId: string,
  alerts: readonly { readonly labels: Labels }[],
  countAlerts: (alertname: string) => number,
): FloodPlace {
  const groups = estimateGroupsOfRarestName(alerts, countAlerts);
  if (groups <= MAX_RARE_GROUPS) return NO_FLOOD;
  // A group ID is a hash in hexadecimal. The fraction is above 0 and at most 1.
  const fraction = (Number.parseInt(groupId.slice(0, 6), 16) + 1) / 16 ** 6;
  const rangeMs = Math.min(Math.ceil(groups * FLOOD_SPACING_MS), MAX_FLOOD_DELAY_MS);
  return { rangeMs, delayMs: Math.ceil(fraction * rangeMs) };
}

/**
 * Estimates how many groups on the receiver have the rarest of these alerts' names. It assumes that the other groups
 * are as large as this one, so that a single large group doesn't count as a flood.
 */
function estimateGroupsOfRarestName(
  alerts: readonly { readonly labels: Labels }[],
  countAlerts: (alertname: string) => number,
): number {
  const countsByName = new Map<string, number>();
  for (const { labels } of alerts) addCount(countsByName, labelValue(labels, 'alertname') ?? '');
  let groups = alerts.length === 0 ? 0 : Infinity;
  for (const [name, count] of countsByName) groups = Math.min(groups, countAlerts(name) / count);
  return groups;
}

/**
 * Returns the due time with which a delivery is queued. The due time doubles as a priority, because an integration at
 * its limit sends the earliest deliveries first. The order is:
 *
 * 1. Canceled notifications, because they need no request and block their group until they are cleared.
 * 2. Pages and first notifications of rare names.
 * 3. Follow-ups of rare names, such as repeats. They overlap with the first pages of a critical flood, so that busy
 *    groups can't hold that flood up.
 * 4. Pages and first notifications of floods.
 * 5. Follow-ups of floods, so that none of them delays another group's first notification.
 * 6. Updates to people on call, first those of rare names.
 *
 * Within each kind, the most severe of the notification's `alerts` decides. Resolved alerts count only if none is
 * firing. A follow-up that raises its group's severity stands right behind the first notifications of that severity.
 * Nothing waits forever, because the due times of new deliveries advance with the clock.
 */
export function getDeliveryDueMs(
  record: NotificationRecord,
  alerts: readonly RankedAlert[],
  nowMs: number,
  flood = NO_FLOOD,
): number {
  if (record.pending === null) return nowMs - CANCELED_PRIORITY_MS;
  const firing = alerts.filter(isNotifiedAsFiring);
  const rank = getTopSeverityRank(firing.length > 0 ? firing : alerts);
  const frontMs = nowMs - PRIORITY_MS;
  if (isPageOrFirst(record) || !raisesSeverity(record, firing, rank)) return frontMs + getOffsetMs(record, rank, flood);
  if (flood.rangeMs === 0) return frontMs + (rank + 0.5) * SEVERITY_STEP_MS;
  return frontMs + FLOOD_PAGES_MS + (rank + 1) * FLOOD_SEVERITY_STEP_MS;
}

/**
 * Returns whether the receiver knows of no firing alert in the group that is as severe as `rank`. That is the case when a
 * critical alert joins warnings, or when a first notification is retried. It is false once a notification has been given
 * up, so that groups that always fail can't keep the others waiting.
 */
function raisesSeverity(record: NotificationRecord, firing: readonly RankedAlert[], rank: number): boolean {
  if (firing.length === 0 || record.lastFailed !== null || getLoudness(record.pending) === 'quiet') return false;
  const notified = new Set(record.lastNotified?.firing);
  return !firing.some((alert) => notified.has(alert.fingerprint) && getSeverityRank(alert) === rank);
}

/** Returns how far a pending notification stands behind a critical page of a rare name. */
function getOffsetMs(record: NotificationRecord, rank: number, flood: FloodPlace): number {
  const isRare = flood.rangeMs === 0;
  const severityMs = rank * SEVERITY_STEP_MS;
  if (isPageOrFirst(record)) {
    if (isRare) return severityMs;
    const scale = Math.min(1, FLOOD_SEVERITY_STEP_MS / flood.rangeMs);
    return FLOOD_PAGES_MS + rank * FLOOD_SEVERITY_STEP_MS + Math.floor((flood.delayMs - 1) * scale);
  }
  if (getLoudness(record.pending) === 'quiet') return (isRare ? RARE_UPDATES_MS : FLOOD_UPDATES_MS) + severityMs;
  return (isRare ? RARE_FOLLOW_UPS_MS : FLOOD_FOLLOW_UPS_MS) + severityMs;
}

/** Returns whether the pending notification is a page, or a group's first notification that has never failed. */
function isPageOrFirst({ pending, lastFailed }: NotificationRecord): boolean {
  if (getLoudness(pending) === 'page') return true;
  return pending?.reason === 'first notification' && pending.attempts === 0 && lastFailed === null;
}

/**
 * Returns the due time with which a delivery to a phone is queued. If more groups wait than one call can cover, those
 * with the most severe `open` alerts go first, even in a flood, because the call should name the most severe one.
 */
export function getCallDueMs(
  record: NotificationRecord,
  open: readonly { readonly labels: Labels }[],
  nowMs: number,
  flood: FloodPlace,
): number {
  if (record.pending === null) return nowMs - CANCELED_PRIORITY_MS;
  const frontMs = nowMs - PRIORITY_MS;
  const rank = getTopSeverityRank(open);
  if (!isPageOrFirst(record)) return frontMs + getOffsetMs(record, rank, flood);
  const delayMs = rank === 0 ? Math.ceil(flood.delayMs / CRITICAL_FLOOD_DENSITY) : flood.delayMs;
  return frontMs + delayMs + rank * CALL_SEVERITY_STEP_MS;
}
