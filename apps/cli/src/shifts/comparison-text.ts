import { sumBy } from '@tocsin/common/collections';
import { formatCount } from '@tocsin/common/format-count';
import { localToEpochMs, toLocalMs } from '@tocsin/common/time/local-time';
import type { Zone } from '@tocsin/go/time/zone';
import { formatInZone, type Schedule } from '@tocsin/notifier/config';
import { formatTableTime } from '../command-line/local-time';
import { formatTable } from '../command-line/text-output';
import { type CalendarShift, type Difference, hasWrongPerson } from './compare-schedule';

/** The result of `tocsin check schedule`. Times are epoch ms. */
export interface Comparison {
  readonly schedule: Schedule;
  readonly calendar: readonly CalendarShift[];
  readonly differences: readonly Difference[];
  readonly fromMs: number;
  readonly toMs: number;
}

/** How many shifts and differences are shown if the rotation is wrong. */
const MAX_EXAMPLES = 8;

/** Formats the differences, followed by the overrides that remove them or by advice. */
export function formatComparison(comparison: Comparison): string {
  const { schedule, calendar, differences, fromMs, toMs } = comparison;
  const counts = `${formatCount(calendar.length, 'shift')}, ${formatCount(differences.length, 'difference')}`;
  const summary = `Compared until ${formatTableTime(toMs, schedule.zone)}: ${counts}\n`;
  if (differences.length === 0) return summary;
  const differentMs = sumBy(differences.filter(hasWrongPerson), ({ startMs, endMs }) => endMs - startMs);
  const isRotationWrong = differentMs > (toMs - fromMs) / 2;
  const shown = isRotationWrong ? differences.slice(0, MAX_EXAMPLES) : differences;
  const more = differences.length > shown.length ? `  and ${differences.length - shown.length} more\n` : '';
  const advice = isRotationWrong ? [formatFirstShifts(comparison)] : formatAdvice(comparison);
  return [summary, formatDifferences(shown, schedule.zone) + more, ...advice].join('\n');
}

function formatPeriod({ startMs, endMs }: Pick<Difference, 'startMs' | 'endMs'>, zone: Zone): string {
  return `  ${formatTableTime(startMs, zone)} to ${formatTableTime(endMs, zone)} `;
}

function formatDifferences(differences: readonly Difference[], zone: Zone): string {
  const rows = differences.map((difference) => [
    formatPeriod(difference, zone),
    `calendar: ${difference.calendar.join(', ') || 'no one'}  `,
    `schedule: ${difference.schedule ?? 'no one'}`,
  ]);
  return formatTable(rows);
}

function formatFirstShifts({ schedule, calendar }: Comparison): string {
  const rows = calendar.slice(0, MAX_EXAMPLES).map((shift) => [formatPeriod(shift, schedule.zone), shift.person]);
  const advice = "More than half of the time differs, so check the rotation's people, start, and shift.";
  return `${advice}\nThe calendar's first shifts are:\n${formatTable(rows)}`;
}

/** Returns the overrides to paste, and a paragraph for each kind of difference that an override can't remove. */
function formatAdvice({ schedule: { zone, overrides }, differences }: Comparison): string[] {
  const lines = differences.filter(hasWrongPerson).flatMap((difference) => formatOverride(difference, zone) ?? []);
  const paragraphs = [];
  if (lines.length > 0) {
    paragraphs.push(`To follow the calendar, add to the schedule:\n    overrides:\n${lines.join('')}`);
  }
  if (lines.length > 0 && overrides.length > 0) {
    paragraphs.push("Put these lines above the schedule's other overrides, because the first one wins.\n");
  }
  if (differences.some(({ calendar }) => calendar.length === 0)) {
    paragraphs.push('An override cannot leave a gap. To have one, limit the rotation with active_time_intervals.\n');
  }
  const secondPeople = new Set(differences.flatMap(({ calendar, dropped }) => (calendar.length > 1 ? dropped : [])));
  if (secondPeople.size > 0) {
    const problem = `A schedule has one person on call at a time, so Tocsin would not page ${[...secondPeople].join(', ')}`;
    paragraphs.push(
      `${problem} when shifts overlap.\nTo page several people, add a second schedule to the same step.\n`,
    );
  }
  const isAmbiguous = (atMs: number): boolean => localToEpochMs(toLocalMs(atMs, zone), zone) !== atMs;
  if (differences.some(({ startMs, endMs }) => isAmbiguous(startMs) || isAmbiguous(endMs))) {
    paragraphs.push('A time occurs twice when daylight saving time ends. The on-call file means the first one.\n');
  }
  return paragraphs;
}

/** Returns the line of YAML that removes a difference, or null if no override can. */
function formatOverride({ calendar, startMs, endMs }: Difference, zone: Zone): string | null {
  const [person] = calendar;
  if (person === undefined) return null;
  const start = formatInZone(startMs, zone);
  const end = formatInZone(endMs, zone);
  // When daylight saving time ends, a short period can end at an earlier local time than it starts.
  if (end <= start) return null;
  return `      - { person: ${toYamlName(person)}, start: ${start}, end: ${end} }\n`;
}

/** Quotes a name unless it is a plain word in YAML. */
function toYamlName(name: string): string {
  return /^(?!null$)[a-z][\w.-]*$/i.test(name) ? name : JSON.stringify(name);
}
