import type { Alert, Group } from '@tocsin/api/live-events';
import type { Escalations, Schedule } from '@tocsin/api/receivers';
import { unique } from '@tocsin/common/collections';
import { ascending } from '@tocsin/common/order';
import { getInactiveReason } from '../../live/alert-properties';
import type { AlertsAndGroups } from '../../live/snapshot';
import { formatDayAndTime, type TimeSpan } from '../../time/days';
import type { Zone } from '../../time/format-time';

export interface Shift {
  readonly schedule: string;
  /** Null for a gap, when no one is on call. */
  readonly person: string | null;
  /** -Infinity if the shift began more than a week ago. */
  readonly fromMs: number;
  /** Infinity if the shift doesn't end within the weeks that were loaded. */
  readonly toMs: number;
  /** Whether a live override put the person on call. */
  readonly isOverride: boolean;
}

/** For each schedule, its shifts in order, starting with the current one. */
export type ShiftsBySchedule = readonly (readonly Shift[])[];

/** Returns the current and future shifts of a schedule, dropping any that have ended since it was fetched. */
export function listShifts({ name: schedule, shifts, currentSince }: Schedule, nowMs: number): Shift[] {
  // `nowMs` lags by up to a minute, and a shift that was just taken over would look as if it hadn't begun.
  const currentSinceMs = currentSince === undefined ? -Infinity : Math.min(Date.parse(currentSince), nowMs);
  return shifts
    .map(({ person, from, until, override }, at) => {
      const fromMs = at === 0 ? currentSinceMs : Date.parse(from);
      const toMs = until === null ? Infinity : Date.parse(until);
      return { schedule, person, fromMs, toMs, isOverride: override !== undefined };
    })
    .filter(({ toMs }) => toMs > nowMs);
}

/** Formats the period of a shift as `now – Wed 09:00` or `Mon 28 Dec 09:00 – Mon 4 Jan 09:00`. */
export function formatShiftPeriod({ fromMs, toMs }: TimeSpan, nowMs: number, zone: Zone): string {
  const from = fromMs <= nowMs ? 'now' : formatDayAndTime(fromMs, nowMs, zone);
  return toMs === Infinity ? `from ${from} on` : `${from} – ${formatDayAndTime(toMs, nowMs, zone)}`;
}

/** Returns whether the shift belongs to the person with this name, ignoring case. */
export function isShiftOf(name: string, { person }: Shift): boolean {
  return person?.toLowerCase() === name.toLowerCase();
}

/** Says when the current shift ends, such as `until Wed 09:00, then bob`. `next` is the next person's shift. */
export function describeHandoff(next: Shift | undefined, nowMs: number, zone: Zone): string {
  if (next === undefined) return 'for five weeks or more';
  return `until ${formatDayAndTime(next.fromMs, nowMs, zone)}, then ${next.person ?? 'no one'}`;
}

/** An alert group for which an escalation policy is paging people, or which someone has acknowledged. */
export interface ActiveEscalation {
  readonly group: Group;
  readonly summary: Escalations['escalations'][number]['summary'];
  /** The group's alerts that are not suppressed. There is at least one. */
  readonly alerts: readonly Alert[];
  /** The people who acknowledged the alerts. Empty unless all of the alerts are acknowledged. */
  readonly people: readonly string[];
}

/** Joins the API's escalations with the live alerts, and lists the unacknowledged ones first. */
export function listActiveEscalations({ escalations }: Escalations, live: AlertsAndGroups): ActiveEscalation[] {
  const alertsByGroup = new Map(escalations.map(({ group }): [string, Alert[]] => [group, []]));
  for (const alert of live.alerts) for (const id of alert.groups) alertsByGroup.get(id)?.push(alert);
  const open = escalations.flatMap(({ group: id, summary }) => {
    const group = live.groups.get(id);
    const inactivity = (alert: Alert) => getInactiveReason(alert, live.groups, [id]);
    const alerts = (alertsByGroup.get(id) ?? []).filter((alert) => typeof inactivity(alert) !== 'string');
    if (group === undefined || group.mutedBy !== undefined || alerts.length === 0) return [];
    const names = alerts.map(inactivity).flatMap((one) => (one !== null && typeof one === 'object' ? [one.by] : []));
    return [{ group, summary, alerts, people: names.length === alerts.length ? unique(names) : [] }];
  });
  return open.sort(ascending(({ people }) => Math.sign(people.length)));
}
