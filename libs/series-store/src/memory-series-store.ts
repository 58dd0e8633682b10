import { addCount } from '@tocsin/common/collections';
import type { Sliced } from '@tocsin/common/time/slices';
import { type Labels, NO_LABELS } from '@tocsin/labels/label-set';
import type { SampleColumns } from '@tocsin/promql-engine/sample-columns';
import type { SeriesSource } from '@tocsin/promql-engine/series-source';
import type { LabelMatcher } from '@tocsin/promql/ast';
import type { Chunk } from './chunks/chunk-codec';
import { selectSeries } from './index/select-series';
import { NO_PAIR, SeriesIndex } from './index/series-index';
import { NO_ROW } from './index/series-rows';
import { BatchWriter } from './samples/batch-writer';
import { SeriesSamples } from './samples/series-samples';
import type { SampleOrigin, SampleBatch, SeriesSink } from './series-sink';

/** How long series are kept after leaving the retention window, because a running query may still read them. */
const KEPT_MS = 15 * 60_000;

/**
 * If the store is nearly full, series without samples for this long make room for new ones. Few rules look back
 * further.
 */
const ENDED_MS = 60 * 60_000;

/** Once the store holds this share of its series capacity, it evicts series that no longer get samples. */
const NEARLY_FULL = 0.9;

const MINUTE_MS = 60_000;

/** The number of series to check between yields. */
const SERIES_A_SLICE = 10_000;

/**
 * New series are rejected once the index and the uncompressed samples use this share of the memory limit. The rest is
 * reserved for compressed samples.
 */
const SERIES_SHARE = 0.9;

/** Series IDs have 32 bits and are never reused. At 100 new series per second, they last for over a year. */
const MAX_SERIES_NUMBER = 2 ** 32 - 2;

export interface StoreOptions {
  /**
   * The out-of-order window: how far behind the store's newest sample a sample may be. Defaults to 0, so that each
   * series' samples must arrive in order. Source: Prometheus's `out_of_order_time_window`.
   */
  readonly lateMs?: number;
  /** New series are rejected once there are this many. Unlimited by default. */
  readonly maxSeries?: number;
  /**
   * The memory limit. Above it, the oldest samples are dropped. New series are rejected if the existing ones use nearly
   * all of it even without their compressed samples. Unlimited by default.
   */
  readonly maxBytes?: number;
  /** New series are rejected once label strings use this much memory. Unlimited by default. */
  readonly maxTextBytes?: number;
}

/**
 * The recent samples of all series, compressed in memory. They can be written to disk and restored at the next start.
 */
export class MemorySeriesStore implements SeriesSource, Pick<SeriesSink, 'getOrCreateSeries' | 'has'> {
  private readonly index = new SeriesIndex();
  private readonly samples = new SeriesSamples();
  private readonly writer: BatchWriter;
  private readonly maxSeries: number;
  private readonly maxBytes: number;
  private readonly maxTextBytes: number;
  /** The value of `nextSeries` (the next unused series ID) at the last cleanup of old series. */
  private checkedSeries = 0;
  /**
   * Series with no samples since this time are hidden from new queries. The next `removeBefore` deletes them; until
   * then, running queries may still read them.
   */
  private endedMs = -Infinity;

  constructor({ lateMs = 0, maxSeries = Infinity, maxBytes = Infinity, maxTextBytes = Infinity }: StoreOptions = {}) {
    this.writer = new BatchWriter(this.index, this.samples, lateMs);
    this.maxSeries = maxSeries;
    this.maxBytes = maxBytes;
    this.maxTextBytes = maxTextBytes;
  }

  get seriesCount(): number {
    return this.index.size;
  }

  get memoryBytes(): number {
    return this.samples.bytes + this.index.bytes;
  }

  /**
   * The ID that the next new series will get. IDs only grow, so a caller can find newly created series by checking the
   * IDs between an earlier value and the current value with `has`.
   */
  get nextSeries(): number {
    return this.index.numbers.next;
  }

  getOrCreateSeries(labels: Labels, isEssential = false): number | null {
    const row = this.index.find(labels);
    if (row !== NO_ROW) return this.index.seriesIn(row);
    // Check the limits before creating label pairs, because lookups assume that every pair has a postings list.
    return this.mayAdd(isEssential) ? this.add(this.index.pairsFor(labels)) : null;
  }

  /**
   * Finds or creates the series with these label pairs, which must be ordered by name. Limits do not apply: the series
   * was accepted before the restart.
   */
  getOrCreateSeriesByPairs(pairs: ArrayLike<number>): number {
    const row = this.index.findByPairs(pairs);
    return row === NO_ROW ? this.add(pairs) : this.index.seriesIn(row);
  }

  has(series: number): boolean {
    return this.index.numbers.getRow(series) !== NO_ROW;
  }

  /**
   * Returns the outcome that `store` will have for each sample, and changes nothing but the batch's `replacesNewer`.
   * The result is valid until the next call.
   */
  validate(batch: SampleBatch, nowMs: number, origin: SampleOrigin = 'sender'): Uint8Array {
    return this.writer.validate(batch, nowMs, origin);
  }

  /**
   * Stores the samples whose outcome is `stored`. Nothing else may change the store between `validate` and `store`. An
   * outcome can still change to `same` or `duplicate` if the batch contains the same out-of-order sample twice.
   */
  store(batch: SampleBatch, outcomes: Uint8Array): void {
    this.writer.store(batch, outcomes);
  }

  /**
   * Restores samples from disk at startup. Ignores a sample if its series doesn't exist, or if the series already has a
   * sample at that time and the batch isn't marked `replacesNewer`.
   */
  addSamples(batch: SampleBatch): void {
    this.writer.add(batch);
  }

  /**
   * Defers loading: `add`, which must call `addSamples`, runs when one of these series is first used. `newestMs` is the
   * time of the newest deferred sample.
   */
  addSamplesWhenUsed(series: Uint32Array, newestMs: number, add: () => void): void {
    const rows = Array.from(series, (one) => this.index.numbers.getRow(one)).filter((row) => row !== NO_ROW);
    if (rows.length > 0) this.samples.addWhenUsed(rows, add);
    this.writer.newestMs = Math.max(this.writer.newestMs, newestMs);
  }

  /** Whether all deferred samples have been loaded. From then on, queries don't modify the store. */
  get isComplete(): boolean {
    return this.samples.isComplete();
  }

  /** Loads all deferred samples. */
  completeSamples(): Sliced<void> {
    return this.samples.complete();
  }

  /** Restores a compressed chunk of a series' samples from disk at startup. */
  addChunk(series: number, chunk: Chunk): void {
    this.samples.addChunk(this.index.numbers.getRow(series), chunk);
    this.writer.newestMs = Math.max(this.writer.newestMs, chunk.lastMs);
  }

  select(matchers: readonly LabelMatcher[], fromMs: number, toMs: number): Uint32Array {
    const oldestMs = Math.max(fromMs, this.writer.startMs);
    if (oldestMs > toMs) return new Uint32Array();
    const endedMs = Math.max(oldestMs, this.endedMs);
    return selectSeries(this.index, matchers, (row) => this.samples.lastMs(row) >= endedMs);
  }

  read(series: number, fromMs: number, toMs: number, into: SampleColumns): void {
    const row = this.index.numbers.getRow(series);
    if (row !== NO_ROW) this.samples.read(row, Math.max(fromMs, this.writer.startMs), toMs, into);
  }

  label(series: number, name: string): string {
    const row = this.index.numbers.getRow(series);
    const known = this.index.pairs.withName(name);
    const pair = row === NO_ROW || known === undefined ? NO_PAIR : this.index.findPair(row, known);
    return pair === NO_PAIR ? '' : this.index.pairs.getValue(pair);
  }

  labels(series: number): Labels {
    const row = this.index.numbers.getRow(series);
    return row === NO_ROW ? NO_LABELS : this.index.getLabels(row);
  }

  /**
   * Returns the ID of a label pair, creating it if needed. A new pair must get a series before the next query.
   * `removeBefore` may reuse the ID of a pair that was already unused when the previous `removeBefore` began.
   */
  pairNumber(name: string, value: string): number {
    return this.index.pairs.findOrAdd(name, value);
  }

  pairName(pair: number): string {
    return this.index.pairs.getName(pair).name;
  }

  pairValue(pair: number): string {
    return this.index.pairs.getValue(pair);
  }

  /** The pairs of a series, ordered by name. Valid until the next change of the store. */
  getPairs(series: number): Uint32Array {
    return this.index.getPairs(this.index.numbers.getRow(series));
  }

  /** Returns the label names of all series, in no particular order. */
  labelNames(): Iterable<string> {
    return this.index.pairs.names();
  }

  labelValues(name: string): Iterable<string> {
    return this.index.pairs.withName(name)?.pairs.keys() ?? [];
  }

  /**
   * The time of the newest sample that has been dropped, or -Infinity. All later samples are still in memory, except
   * those of ended series that were evicted to make room.
   */
  get removedMs(): number {
    return this.samples.removedMs;
  }

  /** The time of the newest sample; -Infinity if there was none. */
  get newestMs(): number {
    return this.writer.newestMs;
  }

  /** Whether the store is so close to its limits that it must evict series that no longer get samples. */
  get isNearlyFull(): boolean {
    return this.excessSeries > 0;
  }

  /**
   * Removes samples older than `startMs`, and series that have no newer ones. If the store is nearly full, it also
   * evicts the series that ended first, but none with samples in the hour before `nowMs`. Call it every few minutes.
   */
  *removeBefore(startMs: number, nowMs = -Infinity): Sliced<void> {
    const endedMs = nowMs - ENDED_MS;
    // If the clock was set back since the last call, current samples can be older than `this.endedMs`.
    const oldestMs = Math.max(startMs - KEPT_MS, Math.min(this.endedMs, endedMs));
    this.writer.startMs = startMs;
    this.samples.removeBefore(startMs);
    this.shrink();
    const checked = this.checkedSeries;
    this.checkedSeries = this.nextSeries;
    for (let row = 0; row < this.index.rows; row++) {
      // Skip series with deferred samples: those are the newest samples, so the series can't be old.
      if (this.index.isUsed(row) && this.samples.isComplete(row)) this.checkSeries(row, oldestMs, checked);
      if (row % SERIES_A_SLICE === SERIES_A_SLICE - 1) yield;
    }
    yield* this.index.clean();
    this.endedMs = this.isNearlyFull ? yield* this.endOfOldest(this.excessSeries, endedMs) : -Infinity;
  }

  /** Removes the oldest samples if the store takes more memory than it may. */
  shrink(): void {
    const restBytes = this.maxBytes - this.seriesBytes;
    // Always leave room for samples: if the limit was lowered, the series loaded from disk could otherwise use it all.
    this.samples.shrinkTo(Math.max(restBytes, (1 - SERIES_SHARE) * this.maxBytes));
  }

  /** The memory that series need without compressed samples. */
  private get seriesBytes(): number {
    return this.samples.headBytes + this.index.bytes;
  }

  /** How many series must be removed until the store is no longer nearly full. */
  private get excessSeries(): number {
    const bytesOfSeries = this.seriesBytes / Math.max(1, this.index.rows);
    const roomForTexts = this.maxTextBytes / Math.max(1, this.index.pairs.bytes / Math.max(1, this.seriesCount));
    const room = Math.min(this.maxSeries, roomForTexts, (SERIES_SHARE * this.maxBytes) / bytesOfSeries);
    return this.seriesCount - NEARLY_FULL * room;
  }

  /**
   * Returns the cutoff time for evicting the `count` series whose last samples are oldest. The time is rounded up to a
   * minute, and capped at `latestMs`.
   */
  private *endOfOldest(count: number, latestMs: number): Sliced<number> {
    const endsOfMinute = new Map<number, number>();
    for (let row = 0; row < this.index.rows; row++) {
      if (this.index.isUsed(row) && this.samples.isComplete(row) && this.samples.lastMs(row) < latestMs) {
        const minute = Math.floor(this.samples.lastMs(row) / MINUTE_MS);
        addCount(endsOfMinute, minute);
      }
      if (row % SERIES_A_SLICE === SERIES_A_SLICE - 1) yield;
    }
    let ended = 0;
    for (const [minute, ends] of [...endsOfMinute].sort(([a], [b]) => a - b)) {
      ended += ends;
      if (ended >= count) return Math.min((minute + 1) * MINUTE_MS, latestMs);
    }
    return latestMs;
  }

  private mayAdd(isEssential: boolean): boolean {
    if (this.nextSeries > MAX_SERIES_NUMBER) return false;
    if (isEssential) return true;
    if (this.seriesCount >= this.maxSeries || this.index.pairs.bytes >= this.maxTextBytes) return false;
    // A new series takes over the memory of a removed one.
    return this.index.hasFreeRow || this.seriesBytes < SERIES_SHARE * this.maxBytes;
  }

  private add(pairs: ArrayLike<number>): number {
    const row = this.index.add(pairs);
    this.samples.create(row);
    this.shrink();
    return this.index.seriesIn(row);
  }

  /** Removes a series if its samples are old, or if it still has none although it existed at the last check. */
  private checkSeries(row: number, oldestMs: number, checked: number): void {
    const lastMs = this.samples.lastMs(row);
    const isOld = lastMs === -Infinity ? this.index.seriesIn(row) < checked : lastMs < oldestMs;
    if (!isOld) return this.samples.mergeLate(row);
    this.samples.reset(row);
    this.index.remove(row);
  }
}
