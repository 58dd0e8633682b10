// Describes the period of a backtest or a report, and the parts of it that are missing from the timeline.
import type { TimelineGap } from '@tocsin/api/report';
import { RETENTION_ADVICE } from '@tocsin/api/timeline';
import { formatPrometheusDuration } from '@tocsin/common/time/prometheus-duration';
import type { Zone } from '@tocsin/go/time/zone';
import { formatTableTime } from './local-time';

/** How times are shown. */
export interface TimeFormat {
  readonly zone: Zone;
  /** Whether the period ends at the time of the command. */
  readonly endsNow: boolean;
}

/** Formats an RFC 3339 time in the time zone of the report. */
export function formatTime(time: string, { zone }: TimeFormat): string {
  return formatTableTime(time, zone);
}

/** Formats the length of a period between two RFC 3339 times, such as `7 days` or `1d2h30m`. */
export function formatLength(from: string, to: string): string {
  const lengthMs = Date.parse(to) - Date.parse(from);
  const days = lengthMs / 86_400_000;
  if (Number.isInteger(days) && days > 1) return `${days} days`;
  const unitMs = lengthMs < 60_000 ? 1_000 : 60_000;
  return formatPrometheusDuration(Math.round(lengthMs / unitMs) * unitMs);
}

/** Returns the sentence for a period in which the timeline is incomplete. */
export function describeGap({ from, to, reason }: TimelineGap, format: TimeFormat): string {
  const what = reason === 'downtime' ? 'No notifier was running' : 'The timeline dropped events';
  return `${what} from ${formatTime(from, format)} to ${formatTime(to, format)}, so alerts may be missing.`;
}

/** Returns the sentences for a timeline that begins at `from`, which is later than `--from`. */
export function describeLateTimeline(from: string, isCutByRetention: boolean, format: TimeFormat): string {
  return `The timeline begins only on ${formatTime(from, format)}.${isCutByRetention ? ` ${RETENTION_ADVICE}` : ''}`;
}
