import { type Silence, type SilenceMatcher, type SilenceState, silenceState, type StoredSilence } from './silence';

export interface SilenceFilter {
  /** A silence must contain each of them, written in the same way. */
  readonly matchers: readonly SilenceMatcher[];
  readonly states: ReadonlySet<SilenceState>;
}

/** Whether one set of the silence contains all these matchers. */
export function hasMatchers({ matcherSets }: Silence, wanted: readonly SilenceMatcher[]): boolean {
  const isWanted = (set: readonly SilenceMatcher[]): boolean =>
    wanted.every(({ name, op, value }) => set.some((own) => own.name === name && own.op === op && own.value === value));
  return matcherSets.some(isWanted);
}

/** Active silences by end, then pending ones by start, then expired ones by end, latest first. Source: Alertmanager
 *  `SortSilences`. */
export function sortSilences(silences: readonly StoredSilence[], nowMs: number): StoredSilence[] {
  const rank = { active: 0, pending: 1, expired: 2 };
  const keyed = silences.map((silence) => {
    const state = silenceState(silence, nowMs);
    const key = state === 'pending' ? silence.startsAtMs : state === 'active' ? silence.endsAtMs : -silence.endsAtMs;
    return { silence, rank: rank[state], key };
  });
  keyed.sort((a, b) => a.rank - b.rank || a.key - b.key || (a.silence.id < b.silence.id ? -1 : 1));
  return keyed.map(({ silence }) => silence);
}
