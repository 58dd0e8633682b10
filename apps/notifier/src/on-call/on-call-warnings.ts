import { formatTime } from '@tocsin/go/time/format-time';
import { instantOfMs } from '@tocsin/go/time/instant';
import { UTC } from '@tocsin/go/time/zone';
import { labelSetText } from '@tocsin/labels/label-set';
import type { FailedNotification } from '../notifications/notification-record';
import type { EscalationPolicy } from './escalation';
import { onCallAt, type Schedule, shiftAt } from './schedule';

const WEEK_MS = 7 * 24 * 3_600_000;

/** The schedules that escalation policies use. */
export function schedulesOf(policies: Iterable<EscalationPolicy>): ReadonlySet<Schedule> {
  return new Set(Array.from(policies, ({ steps }) => steps.flatMap(({ schedules }) => schedules)).flat());
}

/** For a group for which nobody on call can be reached. Every web page shows it at the top. */
export function unreachedWarning({ receiver, groupLabels, atMs }: FailedNotification): string {
  const labels = Object.keys(groupLabels).length === 0 ? '' : ` ${labelSetText(groupLabels)}`;
  const since = formatTime(instantOfMs(atMs, UTC), 'Mon 15:04 MST');
  return `Nobody on call can be reached for ${receiver}${labels} since ${since}.`;
}

/** Sentences that every web page shows at the top. */
export function onCallWarnings(policies: Iterable<EscalationPolicy>, nowMs: number): string[] {
  return Array.from(schedulesOf(policies)).flatMap((schedule) => {
    const { person, endMs } = shiftAt(schedule, nowMs);
    if (person !== null) return [];
    // If nobody is on call at the end either, it is only that of the search.
    const isKnown = endMs < nowMs + WEEK_MS && onCallAt(schedule, endMs) !== null;
    const until = isKnown ? ` until ${formatTime(instantOfMs(endMs, schedule.zone), 'Mon 15:04 MST')}` : '';
    return [`Nobody is on call in schedule ${schedule.name}${until}.`];
  });
}
