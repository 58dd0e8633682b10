import { createHmac, timingSafeEqual } from 'node:crypto';
import { CALENDAR_LINK_PATH } from '../actions/action-links';

/** The shifts that a calendar contains. Null stands for all people, or all schedules. */
export interface CalendarSelection {
  readonly person: string | null;
  readonly schedule: string | null;
}

/** Returns the path and query of a link that reads this calendar without a login, until the key is replaced. */
export function createCalendarLink(selection: CalendarSelection, key: string): string {
  const query = new URLSearchParams();
  if (selection.person !== null) query.set('person', selection.person);
  if (selection.schedule !== null) query.set('schedule', selection.schedule);
  query.set('signature', sign(selection, key));
  return `${CALENDAR_LINK_PATH}?${query}`;
}

/** Returns whether `signature` is valid for exactly this calendar. */
export function isCalendarSigned(selection: CalendarSelection, signature: string, key: string): boolean {
  const given = Buffer.from(signature);
  const expected = Buffer.from(sign(selection, key));
  return given.length === expected.length && timingSafeEqual(given, expected);
}

function sign({ person, schedule }: CalendarSelection, key: string): string {
  // The links in notifications use the same key. Their signed content never begins with `[`, so a signature for one
  // kind of link is never valid for the other.
  const content = JSON.stringify(['calendar', person, schedule]);
  return createHmac('sha256', key).update(content).digest('base64url');
}
