import { descending } from '@tocsin/common/order';
import type { Labels } from '@tocsin/labels/label-set';
import { createMatcher, type Matcher } from '@tocsin/labels/matchers/matcher';

/** A matcher as the user wrote it. */
export type SilenceMatcher = Pick<Matcher, 'name' | 'op' | 'value'>;

/** A silence, with times in epoch ms. Source: Alertmanager's `silencepb.Silence`. */
export interface Silence {
  /** UUID. */
  readonly id: string;
  /** An alert is silenced if all matchers of one set match. API v2 has exactly one set. */
  readonly matcherSets: readonly (readonly SilenceMatcher[])[];
  readonly startsAtMs: number;
  readonly endsAtMs: number;
  readonly updatedAtMs: number;
  /** The author, exactly as the client sent it. */
  readonly createdBy: string;
  /** The authenticated user who sent `createdBy`. Absent if Tocsin checked no password. */
  readonly login?: string | undefined;
  readonly comment: string;
  readonly annotations: Labels;
  /** Who last changed or expired the silence. Absent if no one has, or if the client didn't say. */
  readonly changedBy?: string | undefined;
}

/** A silence as the store holds it. */
export interface StoredSilence extends Silence {
  /** Increases with every write. A write names the version that it replaces. */
  readonly version: number;
}

/**
 * Returns whether a silence counts as an acknowledgement because its comment starts with `prefix`, as karma's do.
 * Always false if `prefix` is ''.
 */
export function isAcknowledgingSilence({ comment }: Pick<Silence, 'comment'>, prefix: string): boolean {
  return prefix !== '' && comment.startsWith(prefix);
}

/** Returns the silence that expires last, or undefined if there are none. */
export function findLongestSilence<S extends Silence>(silences: readonly S[]): S | undefined {
  return silences.toSorted(descending(({ endsAtMs }) => endsAtMs))[0];
}

export type SilenceState = 'pending' | 'active' | 'expired';

/** Returns a silence's state at `nowMs`. It is expired from `endsAtMs` on. Source: Alertmanager's `silence.StateAt`. */
export function getSilenceState(
  { startsAtMs, endsAtMs }: Pick<Silence, 'startsAtMs' | 'endsAtMs'>,
  nowMs: number,
): SilenceState {
  if (nowMs < startsAtMs) return 'pending';
  return nowMs < endsAtMs ? 'active' : 'expired';
}

/** Compares the sets and their matchers in order. */
export function hasSameMatchers(a: Silence['matcherSets'], b: Silence['matcherSets']): boolean {
  return a === b || (a.length === b.length && a.every((set, at) => sameMatchers(set, b[at] ?? [])));
}

function sameMatchers(a: readonly SilenceMatcher[], b: readonly SilenceMatcher[]): boolean {
  return (
    a.length === b.length &&
    a.every(({ name, op, value }, at) => name === b[at]?.name && op === b[at].op && value === b[at].value)
  );
}

/** The query parameters of `GET /api/v2/silences`. */
export interface SilenceFilter {
  /** A silence must contain each of them, written in the same way. */
  readonly matchers: readonly SilenceMatcher[];
  readonly states: ReadonlySet<SilenceState>;
}

/** Returns whether one matcher set of the silence contains all these matchers. */
export function hasMatchers({ matcherSets }: Silence, wanted: readonly SilenceMatcher[]): boolean {
  const isWanted = (set: readonly SilenceMatcher[]): boolean =>
    wanted.every(({ name, op, value }) => set.some((own) => own.name === name && own.op === op && own.value === value));
  return matcherSets.some(isWanted);
}

/**
 * Sorts active silences by end, then pending ones by start, then expired ones with the latest end first. Source:
 * Alertmanager's `SortSilences`.
 */
export function sortSilences(silences: readonly StoredSilence[], nowMs: number): StoredSilence[] {
  const rank = { active: 0, pending: 1, expired: 2 };
  const keyed = silences.map((silence) => {
    const state = getSilenceState(silence, nowMs);
    const key = state === 'pending' ? silence.startsAtMs : state === 'active' ? silence.endsAtMs : -silence.endsAtMs;
    return { silence, rank: rank[state], key };
  });
  keyed.sort((a, b) => a.rank - b.rank || a.key - b.key || (a.silence.id < b.silence.id ? -1 : 1));
  return keyed.map(({ silence }) => silence);
}

/** Compiles the matchers of a silence, and leaves out invalid ones. */
export function compileSilenceMatchers(set: readonly SilenceMatcher[]): Matcher[] {
  const results = set.map(({ name, op, value }) => createMatcher(name, op, value, 'silence'));
  return results.flatMap((result) => (result.ok ? result.matcher : []));
}
