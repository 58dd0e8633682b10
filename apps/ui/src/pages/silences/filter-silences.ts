import type { Silence } from '@tocsin/api/silences';
import { formatSilenceMatchers } from './silence-draft';

export type SilenceState = 'active' | 'pending' | 'expired';

/**
 * Returns a silence's state. `nowMs` can be a few seconds behind, which would make a just-created silence look pending,
 * so the time used is never earlier than the silence's `updatedAt`.
 */
export function getSilenceState({ startsAt, endsAt, updatedAt }: Silence, nowMs: number): SilenceState {
  const atMs = Math.max(nowMs, Date.parse(updatedAt));
  if (Date.parse(endsAt) <= atMs) return 'expired';
  return Date.parse(startsAt) > atMs ? 'pending' : 'active';
}

/** Returns the silences in this state whose matchers, author, comment, or ID contain every word of `text`. */
export function filterSilences(
  silences: readonly Silence[],
  state: SilenceState,
  text: string,
  nowMs: number,
): Silence[] {
  const words = text.toLowerCase().split(/\s+/).filter(Boolean);
  return silences.filter((silence) => {
    if (getSilenceState(silence, nowMs) !== state) return false;
    if (words.length === 0) return true;
    const { createdBy, login = '', comment, id } = silence;
    const searched = `${formatSilenceMatchers(silence)} ${createdBy} ${login} ${comment} ${id}`.toLowerCase();
    return words.every((word) => searched.includes(word));
  });
}

/** Sorts active silences by end, pending ones by start, and expired ones with the most recent first. */
export function sortSilences(silences: readonly Silence[], state: SilenceState): Silence[] {
  const sortKey = ({ startsAt, endsAt }: Silence): number => {
    if (state === 'pending') return Date.parse(startsAt);
    return state === 'active' ? Date.parse(endsAt) : -Date.parse(endsAt);
  };
  return silences.toSorted((a, b) => sortKey(a) - sortKey(b) || (a.id < b.id ? -1 : 1));
}
