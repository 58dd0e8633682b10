import { getEventTimeMs, type TimelinePage } from '@tocsin/api/timeline';

/** New events that a page collects before its oldest ones are dropped. */
const MAX_NEW = 100;

/** The first page of a timeline with what was recorded since. `limit`: maximum number of events in an answer. */
export function withNewer(known: TimelinePage, newer: TimelinePage, limit: number): TimelinePage {
  // The answer is full, so events between it and the known ones may be missing.
  if (newer.next !== null) return newer;
  // A notifier that no longer knows the earlier answer returns all events.
  const ids = new Set(newer.events.map(({ id }) => id));
  const events = [...newer.events, ...known.events.filter(({ id }) => !ids.has(id))];
  const { latest } = newer;
  if (events.length <= limit + MAX_NEW) return { events, next: known.next, latest };
  return { events: events.slice(0, limit), next: events[limit - 1]?.id ?? null, latest };
}

/** The events with the times at which they happened, newest first. */
export function inOrder(events: TimelinePage['events']): TimelinePage['events'] {
  const dated = events.map((event) => ({ ...event, at: new Date(getEventTimeMs(event)).toISOString() }));
  return dated.sort((a, b) => Date.parse(b.at) - Date.parse(a.at));
}

/** Consecutive events with the same message. */
interface FoldedEvent<Event> {
  readonly latest: Event;
  readonly count: number;
  /** Time of the earliest one. */
  readonly since: string;
}

/** Events that alternate count as consecutive: a failing receiver causes a failed attempt and a failed notification in turn. */
const MAX_ALTERNATING = 3;

/** Folds repeated messages, so that those of a failing receiver do not hide everything else. Newest first, as the result. */
export function foldRepeated<Event extends { readonly at: string; readonly message: string }>(
  events: readonly Event[],
): FoldedEvent<Event>[] {
  const folded: FoldedEvent<Event>[] = [];
  for (const event of events) {
    const index = folded.findLastIndex(({ latest }) => latest.message === event.message);
    const same = folded[index];
    if (same === undefined || index < folded.length - MAX_ALTERNATING) {
      folded.push({ latest: event, count: 1, since: event.at });
    } else {
      folded[index] = { ...same, count: same.count + 1, since: event.at };
    }
  }
  return folded;
}
