import type { Explanation } from '@tocsin/api/explanation';
import { backdateStart, foldPages, MAX_STORY_EVENTS, type StoryEntry, tellStory } from '@tocsin/api/story';
import type { TimelinePage } from '@tocsin/api/timeline';
import { listUpcoming } from '@tocsin/api/upcoming';
import { joinNonEmpty } from '@tocsin/common/text';
import { DAY_MS } from '@tocsin/common/time/units';
import { callNotifier } from '../client/call-api';
import { UsageError } from '../command-line/command';
import { formatLocalTime } from '../command-line/local-time';
import type { FlagValues } from '../command-line/parse-flags';
import { formatTable, stripControlCharacters } from '../command-line/text-output';

/**
 * Returns the lines of the timeline that the web UI shows for the explained alert. Returns '' if there is no such alert,
 * or if its events don't reach back to its start, because a repeat would then look like the first notification.
 */
export async function fetchStory(flags: FlagValues, explanation: Explanation): Promise<string> {
  const { alert, at, groups } = explanation;
  if (alert === null) return '';
  const formatTime = (ms: number): string => formatLocalTime(ms, Date.parse(at));
  const story = tellStory(await fetchEvents(flags, explanation), formatTime);
  if (!story.hasStart) return '';
  const past = backdateStart(story.entries, Date.parse(alert.startsAt));
  const acknowledgedIds = groups.filter(({ isAcknowledged }) => isAcknowledged).map(({ id }) => id);
  const upcoming = alert.status === 'firing' && !flags.isSet('at') ? listUpcoming(explanation, acknowledgedIds) : [];
  return formatTable([
    ...foldPages(past).map((entry) => ['', formatTime(entry.atMs), describeEntry(entry)]),
    ...foldPages(upcoming).map((entry) => ['', formatTime(entry.atMs), `(upcoming) ${describeEntry(entry)}`]),
  ]);
}

/** Returns no events if the timeline is unavailable, as in a Redis outage. The rest of the explanation still helps. */
async function fetchEvents(
  flags: FlagValues,
  { fingerprint, alert, at }: Explanation,
): Promise<TimelinePage['events']> {
  // An alert can arrive before its start, if its sender's clock is ahead.
  const startMs = Math.min(Date.parse(alert?.startsAt ?? at), Date.parse(at));
  const from = new Date(Math.max(0, startMs - DAY_MS)).toISOString();
  const query = new URLSearchParams({ fingerprint, from, to: at, limit: String(MAX_STORY_EVENTS) });
  try {
    const { events } = await callNotifier<TimelinePage>(flags, { path: `/api/tocsin/v1/timeline?${query}` });
    return events;
  } catch (error) {
    if (error instanceof UsageError) return [];
    throw error;
  }
}

function describeEntry(entry: StoryEntry): string {
  const { subject, action, detail = '', quote } = stripControlCharacters(entry);
  const what = joinNonEmpty([subject, action], ' ');
  return quote === undefined ? `${what}. ${detail}` : `${what}: "${quote}"`;
}
