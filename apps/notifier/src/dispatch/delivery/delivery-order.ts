// Decides in which order an integration at its limit sends the notifications that are waiting (ADR 54).
import { addCount } from '@tocsin/common/collections';
import { type Labels, labelValue } from '@tocsin/labels/label-set';
import type { NotificationRecord } from '../../storage/notifications/notification-record';
import { getSeverityRank } from './call-content';

/**
 * One priority level, expressed as an offset to a delivery's due time. The queue is ordered by due time, and no
 * delivery is ever a week late, so subtracting this puts a delivery ahead of all that have a lower priority.
 */
const PRIORITY_MS = 7 * 24 * 3_600_000;

/** An alert name is rare on a receiver while it has at most this many groups there. */
const MAX_RARE_GROUPS = 10;

/**
 * The average gap between the due times of two notifications of a flood. An integration that sends more often than this
 * has no backlog of the flood in front of a new, rare name. If rare names alone overload the integration, the flood
 * still advances at this pace.
 */
const FLOOD_SPACING_MS = 2 * 60_000;

/** The longest range of due times over which a flood is spread. It keeps the flood within its priority level. */
const MAX_FLOOD_DELAY_MS = PRIORITY_MS / 2;

/** The offset that puts a rare name's later notifications, such as repeats, behind first notifications. */
const FOLLOW_UP_DELAY_MS = 30 * 60_000;

/** How far the pages for a phone stand behind those of the next higher severity. */
const SEVERITY_DELAY_MS = 10 * 60_000;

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
 * 3. Later notifications of rare names.
 * 4. Updates of rare names to people on call, which never go before a page.
 *
 * The pages and first notifications of a flood are spread out between 2 and 4. Its later notifications follow the
 * whole range in the order of their arrival, so that no group's updates delay another group's first notification.
 */
export function getDeliveryDueMs({ pending, lastFailed }: NotificationRecord, nowMs: number, flood = NO_FLOOD): number {
  if (pending === null) return nowMs - 2 * PRIORITY_MS;
  const frontMs = nowMs - PRIORITY_MS;
  const isFirst = pending.reason === 'first notification' && pending.attempts === 0 && lastFailed === null;
  if (isFirst || pending.loudness === 'call') return frontMs + flood.delayMs;
  return frontMs + flood.rangeMs + (pending.loudness === 'quiet' ? MAX_FLOOD_DELAY_MS : FOLLOW_UP_DELAY_MS);
}

/**
 * Returns the due time with which a delivery to a phone is queued. If more groups wait than one call can cover, those
 * with the most severe `open` alerts go first, because the call should name the most severe one.
 */
export function getCallDueMs(
  record: NotificationRecord,
  open: readonly { readonly labels: Labels }[],
  nowMs: number,
  flood: FloodPlace,
): number {
  if (open.length === 0) return getDeliveryDueMs(record, nowMs, flood);
  const rank = open.reduce((lowest, alert) => Math.min(lowest, getSeverityRank(alert)), Infinity);
  const delayMs = rank === 0 ? Math.ceil(flood.delayMs / CRITICAL_FLOOD_DENSITY) : flood.delayMs;
  return Math.min(nowMs, getDeliveryDueMs(record, nowMs, { ...flood, delayMs }) + rank * SEVERITY_DELAY_MS);
}
