import { ascending } from '@tocsin/common/order';
import type { Zone } from '@tocsin/go/time/zone';
import { listAlertNames } from '../../receivers/templates/alert-texts';
import type { AcknowledgementSummary, NotifiedAlert } from '../../storage/notifications/notification-record';
import { capitalizeName } from '../escalations/escalation-text';
import { formatInZone, type Schedule } from '../schedules/schedule';
import { formatShiftTime, formatZonedShiftTime } from '../schedules/shift-time';
import type { LiveOverride } from './live-override';
import type { ShiftChange } from './plan-overrides';

/** A message about a person's own shifts. */
export interface ShiftMessage {
  readonly kind: 'handoff' | 'shifts';
  /** A single line. */
  readonly subject: string;
  /** Plain text that is complete without the subject. */
  readonly body: string;
}

/** A firing alert, and its acknowledgement if it has one. */
export interface OpenAlert {
  readonly alert: Pick<NotifiedAlert, 'labels' | 'annotations' | 'startsAtMs'>;
  readonly acknowledgement: AcknowledgementSummary | null;
}

/** What a person who comes on call needs to know. */
interface HandoffFacts {
  readonly schedule: Pick<Schedule, 'name' | 'zone'>;
  /** When the shift ends, epoch ms. Null if no handoff is coming up. */
  readonly untilMs: number | null;
  /** Who was on call before. Null if no one was. */
  readonly previous: string | null;
  readonly alerts: readonly OpenAlert[];
  readonly nowMs: number;
}

/** The maximum number of alerts or shifts that a message lists. */
const MAX_LISTED = 10;

/** Builds the handoff message. It lists the alerts that have been firing longest. */
export function buildHandoffMessage({ schedule, untilMs, previous, alerts, nowMs }: HandoffFacts): ShiftMessage {
  const until = untilMs === null ? '' : ` until ${formatZonedShiftTime(untilMs, schedule.zone)}`;
  const after = previous === null ? '' : `, after ${capitalizeName(previous)}`;
  const listed = alerts.toSorted(ascending(({ alert }) => alert.startsAtMs)).slice(0, MAX_LISTED);
  const lines = [
    `You are on call for ${schedule.name}${until}${after}.`,
    ...listed.map((open) => `Still firing: ${describeOpenAlert(open, schedule.zone, nowMs)}`),
  ];
  if (alerts.length === 0) lines.push('No alerts are firing.');
  if (alerts.length > MAX_LISTED) lines.push(`And ${alerts.length - MAX_LISTED} more.`);
  return { kind: 'handoff', subject: `On call for ${schedule.name}`, body: lines.join('\n') };
}

function describeOpenAlert({ alert, acknowledgement }: OpenAlert, zone: Zone, nowMs: number): string {
  // Labels come from any sender, and a line break would let one forge a line of the message.
  const name = listAlertNames([alert]).join().replace(/\s+/g, ' ');
  if (acknowledgement === null) return name;
  const { by, atMs, note } = acknowledgement;
  const [day, time = ''] = formatInZone(atMs, zone).split(' ');
  const isToday = formatInZone(nowMs, zone).startsWith(`${day} `);
  const when = isToday ? `at ${time}` : `on ${formatShiftTime(atMs, zone)}`;
  return `${name}, acknowledged by ${by} ${when}${note && `: "${note}"`}`;
}

/** Builds the message that tells a person about the future shifts that `by` gave them. `by` and `note` may be empty. */
export function buildGivenShiftsMessage(
  changes: readonly ShiftChange[],
  { by, note }: Pick<LiveOverride, 'by' | 'note'>,
): ShiftMessage {
  const shifts = changes.length === 1 ? 'a shift' : `${changes.length} shifts`;
  const subject = `${capitalizeName(by) || 'Someone'} gave you ${shifts}`;
  const lines = [`${subject}${note === '' ? '.' : `: "${note}"`}`];
  for (const { schedule, startMs, endMs, insteadOf } of changes.slice(0, MAX_LISTED)) {
    const period = `${formatShiftTime(startMs, schedule.zone)} to ${formatZonedShiftTime(endMs, schedule.zone)}`;
    lines.push(`${schedule.name}: ${period}${insteadOf === null ? '' : `, instead of ${insteadOf}`}`);
  }
  if (changes.length > MAX_LISTED) lines.push(`And ${changes.length - MAX_LISTED} more.`);
  return { kind: 'shifts', subject, body: lines.join('\n') };
}

/** Returns a summary such as `erin instead of dave in all schedules`. */
export function describeOverride({ person, insteadOf, schedule }: LiveOverride): string {
  return `${person}${insteadOf === null ? '' : ` instead of ${insteadOf}`} in ${schedule ?? 'all schedules'}`;
}
