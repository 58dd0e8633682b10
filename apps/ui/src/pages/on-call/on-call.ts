import type { Alert, Group } from '@tocsin/api/live-events';
import type { Incidents, Schedule } from '@tocsin/api/receivers';
import { inactivityOf } from '../../live/alert-properties';
import type { Snapshot } from '../../live/snapshot';
import { dayTimeText, midnights } from '../../time/days';
import { clockText, type Zone } from '../../time/format-time';

export interface Shift {
  readonly schedule: string;
  /** Null: nobody is on call. */
  readonly person: string | null;
  readonly fromMs: number;
  /** Infinity: it does not end within the weeks that were loaded. */
  readonly toMs: number;
}

/** From the current one on: a shift may have ended since they were loaded. */
export function shiftsOf({ name: schedule, shifts }: Schedule, nowMs: number): Shift[] {
  return shifts
    .map(({ person, from, until }, at) => {
      const [fromMs, toMs] = [at === 0 ? nowMs : Date.parse(from), until === null ? Infinity : Date.parse(until)];
      return { schedule, person, fromMs, toMs };
    })
    .filter(({ toMs }) => toMs > nowMs);
}

/** `now – Wed 09:00`, or `Mon 28 Dec 09:00 – Mon 4 Jan 09:00`. */
export function periodText({ fromMs, toMs }: Shift, nowMs: number, zone: Zone): string {
  const from = fromMs <= nowMs ? 'now' : dayTimeText(fromMs, nowMs, zone);
  return toMs === Infinity ? `from ${from} on` : `${from} – ${dayTimeText(toMs, nowMs, zone)}`;
}

/** Who is on call tomorrow, and when: `all day`, `until 09:00`, `from 09:00` or `09:00 – 18:00`. */
export function tomorrowOf(shifts: readonly Shift[], nowMs: number, zone: Zone): (Shift & { hours: string })[] {
  const [, startMs = 0, endMs = 0] = midnights(nowMs, zone, 2);
  return shifts
    .filter(({ fromMs, toMs }) => fromMs < endMs && toMs > startMs)
    .map((shift) => {
      const [from, to] = [shift.fromMs, shift.toMs].map((ms) => ms > startMs && ms < endMs && clockText(ms, ms, zone));
      return {
        ...shift,
        hours: from && to ? `${from} – ${to}` : from ? `from ${from}` : to ? `until ${to}` : 'all day',
      };
    });
}

export interface ActiveEscalation {
  readonly group: Group;
  readonly called: Incidents['incidents'][number]['called'];
  /** Those that are not suppressed; at least one. */
  readonly alerts: readonly Alert[];
  /** Who works on them. Empty: nobody, or not on all. */
  readonly people: readonly string[];
}

/** Those on which nobody works come first. */
export function listActiveEscalations(
  { incidents }: Incidents,
  live: Pick<Snapshot, 'alerts' | 'groups'>,
): ActiveEscalation[] {
  const open = incidents.flatMap(({ group: id, called }) => {
    const group = live.groups.get(id);
    const inactivity = (alert: Alert) => inactivityOf(alert, live.groups, [id]);
    const alerts = live.alerts.filter((alert) => alert.groups.includes(id) && typeof inactivity(alert) !== 'string');
    if (group === undefined || group.mutedBy !== undefined || alerts.length === 0) return [];
    const names = alerts.map(inactivity).flatMap((one) => (one !== null && typeof one === 'object' ? [one.by] : []));
    return [{ group, called, alerts, people: names.length === alerts.length ? [...new Set(names)] : [] }];
  });
  return open.sort((a, b) => Math.sign(a.people.length) - Math.sign(b.people.length));
}
