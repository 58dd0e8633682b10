import { readFile, stat } from 'node:fs/promises';
import { buffer } from 'node:stream/consumers';
import { describeFileError } from '@tocsin/common/errors/input-errors';
import { describeError } from '@tocsin/common/log/log';
import { ascending } from '@tocsin/common/order';
import { localToEpochMs, toLocalMs } from '@tocsin/common/time/local-time';
import { DAY_MS, MINUTE_MS } from '@tocsin/common/time/units';
import { decodeFileText } from '@tocsin/config/file-text';
import { quote } from '@tocsin/go/text/quote';
import { loadZone, type Zone } from '@tocsin/go/time/zone';
import { getZone } from '@tocsin/notifier/formatting';
import type { EventInstance, ParameterValue, VEvent } from 'node-ical';
import { UsageError } from '../command-line/command';
import { describeInput, STANDARD_INPUT } from '../command-line/read-input';

/** One occurrence of an event. Times are epoch ms, rounded to the minute. */
export interface CalendarEvent {
  readonly summary: string;
  /** Addresses without `mailto:`. */
  readonly attendees: readonly string[];
  readonly startMs: number;
  readonly endMs: number;
}

const MAX_BYTES = 5 * 1024 * 1024;

/** Matches each event up to its last property. */
const EVENT = /^BEGIN:VEVENT[^]*?(?=^(?:BEGIN|END):(?:VEVENT|VCALENDAR))/gm;
const UID_LINE = /^UID[;:].*\r?\n/m;

/**
 * Returns the events of an iCalendar file that overlap a period, ordered by their start. It expands recurring events,
 * skips canceled ones, and reads times without a time zone in `zone`. Throws a `UsageError` if the file is unusable.
 */
export async function readCalendar(file: string, zone: Zone, fromMs: number, toMs: number): Promise<CalendarEvent[]> {
  const text = await readCalendarText(file);
  const { expandRecurringEvent, sync } = await import('node-ical');
  // The margin allows for times that node-ical reads in the wrong zone.
  const range = { from: new Date(fromMs - 2 * DAY_MS), to: new Date(toMs + 2 * DAY_MS), expandOngoing: true };
  let instances: EventInstance[];
  try {
    const parts = Object.values(sync.parseICS(separateEvents(text)));
    const events = parts.filter((part): part is VEvent => part?.type === 'VEVENT');
    instances = events
      .filter((event) => !isCanceled(event) || event.recurrences !== undefined)
      .flatMap((event) => expandRecurringEvent(event, range));
  } catch (error) {
    throw new UsageError(`${describeInput(file)} is not a valid calendar: ${describeError(error)}`);
  }
  const current = instances.filter(({ event }) => !isCanceled(event));
  for (const { event } of current) checkTimeZone(event, file);
  return current
    .map((instance) => toCalendarEvent(instance, zone))
    .filter(({ startMs, endMs }) => Math.max(startMs, fromMs) < Math.min(endMs, toMs))
    .sort(ascending('startMs'));
}

async function readCalendarText(file: string): Promise<string> {
  const name = describeInput(file);
  let text: string | null;
  try {
    const bytes = await readLimited(file);
    text = bytes === null ? null : decodeFileText(unfoldLines(bytes));
  } catch (error) {
    throw new UsageError(`cannot read ${name}: ${describeFileError(error)}`);
  }
  if (text === null) {
    throw new UsageError(`${name} is larger than 5 MiB; export a single schedule or a shorter period`);
  }
  if (!/^BEGIN:VCALENDAR/i.test(text.trimStart())) {
    throw new UsageError(`${name} is not a calendar: it does not start with BEGIN:VCALENDAR`);
  }
  // Without this check, a download that was cut off would look like a shorter calendar.
  if (!/^END:VCALENDAR/im.test(text)) throw new UsageError(`${name} is not a calendar: END:VCALENDAR is missing`);
  // node-ical ignores these dates, so their shifts would look like gaps.
  if (text.match(EVENT)?.some((event) => /^RDATE[;:]/m.test(event))) {
    throw new UsageError(`${name} repeats an event with RDATE, which is not supported; export each shift as an event`);
  }
  return text;
}

/** Returns the content of a file or of the standard input, or null if it is too large. */
async function readLimited(file: string): Promise<Buffer | null> {
  if (file !== STANDARD_INPUT && (await stat(file)).size > MAX_BYTES) return null;
  const bytes = await (file === STANDARD_INPUT ? buffer(process.stdin) : readFile(file));
  return bytes.length > MAX_BYTES ? null : bytes;
}

/** Joins continued lines. It works on bytes, because a line may break inside a character. Source: RFC 5545, 3.1. */
function unfoldLines(bytes: Buffer): Buffer {
  return Buffer.from(bytes.toString('latin1').replace(/\r?\n[ \t]/g, ''), 'latin1');
}

/** Removes the UID of each event that isn't part of a recurring one, because node-ical keeps one event for each UID. */
function separateEvents(text: string): string {
  const findUid = (event: string): string | undefined => UID_LINE.exec(event)?.[0];
  const recurring = (text.match(EVENT) ?? []).filter((event) => /^RRULE[;:]/m.test(event));
  const recurringUids = new Set(recurring.map(findUid));
  return text.replace(EVENT, (event) => (recurringUids.has(findUid(event)) ? event : event.replace(UID_LINE, '')));
}

/** Throws a `UsageError` if the event's time zone is unknown, because node-ical would use this machine's instead. */
function checkTimeZone({ start: { tz } }: VEvent, file: string): void {
  if (tz === undefined || /^[+-]\d/.test(tz) || loadZone(tz).ok) return;
  const advice = 'replace it with a name such as Europe/Berlin';
  throw new UsageError(`${describeInput(file)} has the unknown time zone ${quote(tz)}; ${advice}`);
}

function isCanceled({ status }: VEvent): boolean {
  return status?.toUpperCase() === 'CANCELLED';
}

function toCalendarEvent(instance: EventInstance, zone: Zone): CalendarEvent {
  const { event, summary } = instance;
  const attendees = [event.attendee ?? []].flat().map((one) => readValue(one).replace(/^mailto:/i, ''));
  const [startMs, endMs] = readPeriod(instance, zone);
  return { summary: readValue(summary), attendees, startMs: roundToMinute(startMs), endMs: roundToMinute(endMs) };
}

/** Returns the start and end of an occurrence in epoch ms. `defaultZone` applies to times without a time zone. */
function readPeriod(instance: EventInstance, defaultZone: Zone): readonly [number, number] {
  const { event, start, end, isFullDay, isRecurring, isOverride } = instance;
  const ownZone = isFullDay || event.start.tz === undefined ? null : getZone(event.start.tz);
  const zone = ownZone ?? defaultZone;
  // node-ical reads a time without a zone in the zone of this machine.
  const readLocalMs = (date: Date): number =>
    ownZone === null ? date.getTime() - date.getTimezoneOffset() * MINUTE_MS : toLocalMs(date.getTime(), ownZone);
  const readMs = (date: Date): number => (ownZone === null ? localToEpochMs(readLocalMs(date), zone) : date.getTime());
  if (!isRecurring || isOverride || event.end === undefined) return [readMs(start), readMs(end)];
  // A recurring shift ends at the same local time when clocks change, but node-ical keeps its exact length.
  const localLengthMs = readLocalMs(event.end) - readLocalMs(event.start);
  return [readMs(start), localToEpochMs(readLocalMs(start) + localLengthMs, zone)];
}

function roundToMinute(atMs: number): number {
  return Math.round(atMs / MINUTE_MS) * MINUTE_MS;
}

function readValue(value: ParameterValue<string, unknown>): string {
  return String(typeof value === 'object' ? value.val : value).trim();
}
