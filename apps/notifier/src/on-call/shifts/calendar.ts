import { hash } from 'node:crypto';
import { forEachInSlices, type Sliced } from '@tocsin/common/time/slices';
import {
  escape,
  foldLines,
  formatDate,
  ICalCalendar,
  ICalEvent,
  type ICalEventData,
  ICalEventTransparency,
} from 'ical-generator';
import type { Shift } from '../schedules/shift';

/** A shift with someone on call, and the name of its schedule. */
export interface CalendarShift extends Pick<Shift, 'startMs' | 'endMs'> {
  readonly schedule: string;
  readonly person: string;
}

const REFRESH_SECONDS = 3_600;
const LAST_LINE = 'END:VCALENDAR';

/** Formats shifts as an iCalendar file with one event for each shift, in UTC. */
export function* formatCalendar(name: string, shifts: readonly CalendarShift[], nowMs: number): Sliced<string> {
  const calendar = new ICalCalendar({
    // The library escapes the text of events, but not the calendar's name.
    name: escape(toOneLine(name), false),
    prodId: '//Tocsin//On-call shifts//EN',
    ttl: REFRESH_SECONDS,
  });
  // Format the events one by one, because `calendar.toString()` would block the event loop for all of them.
  let text = calendar.toString().slice(0, -LAST_LINE.length);
  yield* forEachInSlices(shifts, (shift) => {
    // The format has no fractions of a second, and an event must end after it starts.
    if (Math.floor(shift.startMs / 1_000) === Math.floor(shift.endMs / 1_000)) return;
    text += foldLines(new ICalEvent(toEvent(shift, nowMs), calendar).toString());
  });
  return `${text}${LAST_LINE}\r\n`;
}

function toEvent({ schedule, person, startMs, endMs }: CalendarShift, nowMs: number): ICalEventData {
  const start = new Date(startMs);
  const identity = JSON.stringify([schedule, person, formatDate(null, start)]);
  return {
    id: `${hash('sha256', identity).slice(0, 32)}@tocsin`,
    stamp: new Date(nowMs),
    start,
    end: new Date(endMs),
    summary: toOneLine(`${person} is on call for ${schedule}`),
    // A week on call must not show as a week of meetings.
    transparency: ICalEventTransparency.TRANSPARENT,
  };
}

function toOneLine(text: string): string {
  return text.replace(/\p{Cc}/gu, ' ');
}
