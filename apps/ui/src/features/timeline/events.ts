import { getEventTimeMs, type TimelineEvent, type TimelinePage } from '@tocsin/api/timeline';
import { descending } from '@tocsin/common/order';
import { toIsoTime } from '../../time/format-time';

/** How many new events the first page can accumulate before its oldest ones are dropped. */
const MAX_NEW = 100;

/** Merges newly fetched events into the first page of a timeline. `limit` is the page size. */
export function mergeNewerEvents(known: TimelinePage, newer: TimelinePage, limit: number): TimelinePage {
  // If there are more new events than fit in one page, some are missing between this page and the known events. Drop
  // the known events, so that the list has no hidden gap.
  if (newer.next !== null) return newer;
  // Deduplicate, because a notifier that doesn't recognize the cursor returns all events again.
  const ids = new Set(newer.events.map(({ id }) => id));
  const events = [...newer.events, ...known.events.filter(({ id }) => !ids.has(id))];
  const { latest } = newer;
  if (events.length <= limit + MAX_NEW) return { ...known, events, latest };
  return { events: events.slice(0, limit), next: events[limit - 1]?.id ?? null, latest };
}

/** Sorts events newest first by when they happened, which can be earlier than when they were recorded. */
export function sortByEventTime(events: TimelinePage['events']): TimelinePage['events'] {
  const dated = events.map((event) => ({ ...event, at: toIsoTime(getEventTimeMs(event)) }));
  return dated.sort(descending(({ at }) => Date.parse(at)));
}

/** Returns an event's message, with the times of an escalation in the user's time zone. */
export function localizeMessage({ kind, message, detail }: TimelineEvent, formatTime: (ms: number) => string): string {
  if (kind !== 'verdict' || detail?.progress === undefined) return message;
  return detail.progress.map((part) => (typeof part === 'string' ? part : formatTime(part.atMs))).join('');
}

/** Consecutive events with the same message. */
interface FoldedEvent<Event> {
  readonly latest: Event;
  readonly count: number;
  /** The time of the earliest event. */
  readonly since: string;
}

/**
 * How many of the preceding distinct messages a repeat can be merged into. It is above 1 because a failing receiver
 * alternates between two messages.
 */
const MAX_ALTERNATING = 3;

/**
 * Collapses repeated messages, so that a failing receiver doesn't drown out other events. Both lists are newest first.
 */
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
