// Rebuilds past silences from the timeline, because the notifier deletes them a few days after they expire.
import { runToCompletion, type Sliced } from '@tocsin/common/time/slices';
import { parseMatchers } from '@tocsin/labels/matchers/parse-matchers';
import type { TimelineEvent } from '../../storage/timeline/timeline-event';
import type { Silence, StoredSilence } from '../../suppression/silences/silence';

/** The fields of a silence that decide what it suppresses, and when. */
export type PastSilence = Pick<Silence, 'id' | 'matcherSets' | 'startsAtMs' | 'endsAtMs' | 'createdBy' | 'comment'>;

/**
 * Returns the silences in `events` (oldest first) and those that the notifier still has (`stored`).
 *
 * An edit can't change a silence's past, so its last version says when it was active. The silences get no annotations:
 * one that lasted until its alerts resolved ends when it really did.
 */
export function listRecordedSilences(
  events: readonly TimelineEvent[],
  stored: readonly PastSilence[],
): StoredSilence[] {
  const byId = runToCompletion(collectRecordedSilences(events));
  for (const silence of stored) byId.set(silence.id, silence);
  return Array.from(byId.values(), (silence) => {
    return { ...silence, updatedAtMs: silence.startsAtMs, annotations: {}, version: 1 };
  });
}

/** Returns the last version of each silence in `events` (oldest first), by ID. */
export function* collectRecordedSilences(events: readonly TimelineEvent[]): Sliced<Map<string, PastSilence>> {
  const byId = new Map<string, PastSilence>();
  for (const { kind, atMs, detail } of events) {
    if (kind !== 'silence' || typeof detail?.matchers !== 'string') continue;
    const { id, matchers, startsAtMs, endsAtMs, createdBy, comment, replaces = '' } = detail;
    const replaced = byId.get(replaces);
    if (replaced !== undefined) byId.set(replaces, { ...replaced, endsAtMs: Math.min(replaced.endsAtMs, atMs) });
    byId.set(id, { id, matcherSets: parseMatcherSets(matchers), startsAtMs, endsAtMs, createdBy, comment });
    yield;
  }
  return byId;
}

/** Matches one set of matchers in braces. Quoted values may contain braces, too. */
const MATCHER_SET = /\{(?:[^"{}]|"(?:[^"\\]|\\.)*")*\}/gsy;

/** Parses a text such as `{a="1"} or {b="2"}`. It leaves out a set that it can't parse. */
export function parseMatcherSets(text: string): Silence['matcherSets'] {
  const sets: Silence['matcherSets'][number][] = [];
  for (let start = 0; start < text.length; start = MATCHER_SET.lastIndex + ' or '.length) {
    MATCHER_SET.lastIndex = start;
    const [set] = MATCHER_SET.exec(text) ?? [];
    if (set === undefined) break;
    // Compiling the regexes would take most of the time, and they were checked when the silence was created.
    const parsed = parseMatchers(set, 'fallback', 'unchecked');
    if (parsed.ok) sets.push(parsed.matchers.map(({ name, op, value }) => ({ name, op, value })));
  }
  return sets;
}
