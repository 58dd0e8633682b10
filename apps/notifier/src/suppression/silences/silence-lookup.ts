import type { Labels } from '@tocsin/labels/label-set';
import type { LabelledAlert } from '../suppression';
import { findLongestSilence, hasSameMatchers, getSilenceState, type StoredSilence } from './silence';
import { type IndexedSet, matchesSet, SilenceIndex } from './silence-index';
import type { SilenceChange } from './silence-store';

/**
 * If at most this many silences were added since an alert's matches were cached, only the new silences are tested.
 * Otherwise, the alert is looked up in the index again.
 */
const MAX_BEHIND = 64;

/**
 * How long an expired silence stays in the index of current silences. When a silence expires, Tocsin looks up which
 * alerts it had been suppressing, in order to flush their groups early.
 */
const RECENT_MS = 600_000;

const NONE: readonly string[] = Object.freeze([]);

interface IndexedSilence {
  silence: StoredSilence;
  /** `current` or `ended`. */
  readonly index: SilenceIndex<IndexedSilence>;
  readonly sets: readonly IndexedSet<IndexedSilence>[];
  isRemoved: boolean;
}

/** Silences of `current` that match an alert, active or not. */
interface CachedMatches {
  readonly matches: readonly IndexedSilence[];
  /** How many silences had been added to the index when these matches were cached. */
  readonly upTo: number;
}

/**
 * Finds the silences that match an alert.
 *
 * Matches depend only on the labels, so they are cached per label set. An alert is looked up in the index once, and
 * afterward is tested only against new silences. Whether a silence is active is checked on every call.
 *
 * Expired silences are kept for days, and scripts may create thousands for the same alerts. They are therefore moved to
 * a separate index, which is searched only for queries about the past.
 */
export class SilenceLookup {
  isEmpty = true;
  private readonly byId = new Map<string, IndexedSilence>();
  private readonly current = new SilenceIndex<IndexedSilence>();
  private readonly ended = new SilenceIndex<IndexedSilence>();
  /** All silences in `ended` end before this time. */
  private endedBeforeMs: number;
  /** Label sets are immutable and are garbage-collected with their alert. */
  private readonly cache = new WeakMap<Labels, CachedMatches>();
  /** Number of silences added to `current` so far. */
  private added = 0;
  /** The value of `added` when expired silences were last moved to the `ended` index. */
  private addedBefore = 0;
  /** The last `MAX_BEHIND` silences added to `current`. */
  private readonly newest: IndexedSilence[] = [];

  /** Indexes the silences. Without `nowMs`, none is treated as expired. */
  constructor(silences: Iterable<StoredSilence>, nowMs = -Infinity) {
    this.endedBeforeMs = nowMs - RECENT_MS;
    for (const silence of silences) this.add(silence);
  }

  apply(changes: readonly SilenceChange[], nowMs: number): void {
    for (const { id, after } of changes) {
      const known = this.byId.get(id);
      if (known !== undefined && after !== null && this.isInPlace(known, after)) {
        known.silence = after;
        continue;
      }
      if (known !== undefined) this.remove(known);
      if (after !== null) this.add(after);
    }
    if (this.added - this.addedBefore >= MAX_BEHIND) this.setEndedAside(nowMs);
  }

  get(id: string): StoredSilence | undefined {
    return this.byId.get(id)?.silence;
  }

  /**
   * Returns the IDs of the active silences that match, earliest start first. An empty fingerprint bypasses the cache.
   */
  silencedBy({ fingerprint, labels }: LabelledAlert, nowMs: number): readonly string[] {
    const current = fingerprint === '' ? [...this.current.owners(labels)] : this.cachedMatches(labels);
    const matches = nowMs < this.endedBeforeMs ? [...current, ...this.ended.owners(labels)] : current;
    if (matches.length === 0) return NONE;
    const active = matches.filter(
      ({ silence, isRemoved }) => !isRemoved && getSilenceState(silence, nowMs) === 'active',
    );
    return active.length === 0
      ? NONE
      : active
          .map(({ silence }) => silence)
          .sort(byStart)
          .map(({ id }) => id);
  }

  /** Returns the matching silence that ended last after `sinceMs`, up to `untilMs`. It must have been active. */
  findLastEnded(labels: Labels, sinceMs: number, untilMs: number): StoredSilence | undefined {
    const current = this.cachedMatches(labels);
    const matches = sinceMs < this.endedBeforeMs ? [...current, ...this.ended.owners(labels)] : current;
    if (matches.length === 0) return undefined;
    const silences = matches.filter(({ isRemoved }) => !isRemoved).map(({ silence }) => silence);
    return findLongestSilence(
      silences.filter(({ startsAtMs, endsAtMs }) => endsAtMs > Math.max(startsAtMs, sinceMs) && endsAtMs <= untilMs),
    );
  }

  private cachedMatches(labels: Labels): readonly IndexedSilence[] {
    const cached = this.cache.get(labels);
    if (cached?.upTo === this.added) return cached.matches;
    const behind = this.added - (cached?.upTo ?? 0);
    const canUpdate = cached !== undefined && behind <= this.newest.length;
    const matches = canUpdate ? this.updated(cached.matches, behind, labels) : [...this.current.owners(labels)];
    this.cache.set(labels, { matches, upTo: this.added });
    return matches;
  }

  /** Returns cached matches updated with the last `behind` silences that were added. */
  private updated(cached: readonly IndexedSilence[], behind: number, labels: Labels): readonly IndexedSilence[] {
    const added = this.newest.slice(this.newest.length - behind);
    const matching = added.filter(({ isRemoved, sets }) => !isRemoved && sets.some((set) => matchesSet(set, labels)));
    return [...cached.filter(({ isRemoved }) => !isRemoved), ...matching];
  }

  /**
   * Moves expired silences to the `ended` index. Also moves back any silence that only looked expired because the clock
   * was ahead.
   */
  private setEndedAside(nowMs: number): void {
    this.endedBeforeMs = nowMs - RECENT_MS;
    for (const indexed of [...this.byId.values()]) {
      if (indexed.index === this.indexFor(indexed.silence)) continue;
      this.remove(indexed);
      this.add(indexed.silence);
    }
    this.addedBefore = this.added;
  }

  private indexFor({ endsAtMs }: StoredSilence): SilenceIndex<IndexedSilence> {
    return endsAtMs < this.endedBeforeMs ? this.ended : this.current;
  }

  /** Whether a silence can stay in its index after this change. */
  private isInPlace({ silence, index }: IndexedSilence, after: StoredSilence): boolean {
    return index === this.indexFor(after) && hasSameMatchers(silence.matcherSets, after.matcherSets);
  }

  private add(silence: StoredSilence): void {
    const index = this.indexFor(silence);
    const sets: IndexedSet<IndexedSilence>[] = [];
    const indexed: IndexedSilence = { silence, index, sets, isRemoved: false };
    for (const matchers of silence.matcherSets) sets.push(index.add(indexed, matchers));
    this.byId.set(silence.id, indexed);
    this.isEmpty = false;
    if (index === this.ended) return;
    this.added++;
    this.newest.push(indexed);
    if (this.newest.length > MAX_BEHIND) this.newest.shift();
  }

  private remove(indexed: IndexedSilence): void {
    indexed.isRemoved = true;
    for (const set of indexed.sets) indexed.index.remove(set);
    this.byId.delete(indexed.silence.id);
    this.isEmpty = this.byId.size === 0;
  }
}

function byStart(a: StoredSilence, b: StoredSilence): number {
  return a.startsAtMs - b.startsAtMs || (a.id < b.id ? -1 : 1);
}
