import type { Labels } from '@tocsin/labels/label-set';
import { SampleColumns } from '@tocsin/promql-engine/sample-columns';
import { ensureLength } from './columns';

/** Where samples are stored. All methods are synchronous. */
export interface SeriesSink {
  /**
   * Returns the ID of the series with these labels, including `__name__`, and creates the series if needed. Returns
   * null if a limit prevents that. Empty labels are ignored. `isEssential` bypasses the limits, for series such as `up`
   * that alerts depend on.
   */
  getOrCreateSeries(labels: Labels, isEssential?: boolean): number | null;

  /** Whether the series still exists. Series without recent samples are removed, and their IDs are never reused. */
  has(series: number): boolean;

  /**
   * Stores samples, which survive a process crash once this returns. The exception is a disk failure: Tocsin's own
   * samples (`origin` is `own`) are then kept in memory only.
   */
  append(batch: SampleBatch, origin?: SampleOrigin): AppendResult;
}

/**
 * Where samples come from:
 *
 * - `sender` (the default): an external sender, whose clock may be slightly ahead of ours. If the samples can't be
 * written to disk they are rejected, because the sender will retry.
 * - `own`: Tocsin itself, for example a scrape. Any samples with a future time in the series were stored while our
 * clock was ahead, and are removed. If the samples can't be written to disk they stay in memory, so that rules still
 * see them.
 */
export type SampleOrigin = 'sender' | 'own';

/**
 * The result of an append. If it isn't `ok`, nothing was stored, for example because the disk is full; the sender
 * should retry.
 */
export type AppendResult =
  | {
      readonly ok: true;
      /** For each sample. Valid until the next call. */ readonly outcomes: ArrayLike<SampleOutcome>;
    }
  | { readonly ok: false; readonly reason: string };

/** The result of appending one sample. Only `stored` and `same` are successes. */
export type SampleOutcome = (typeof OUTCOME)[keyof typeof OUTCOME];

export const OUTCOME = {
  stored: 0,
  /**
   * There is nothing to store: the series already has this value at this time, or the sample is an out-of-order stale
   * marker for a series that has newer samples.
   */
  same: 1,
  /** The series has another value at this time. */
  duplicate: 2,
  /** The sample is older than the series' last one, and outside the out-of-order window. */
  outOfOrder: 3,
  /** Older than the store accepts. */
  tooOld: 4,
  /** Too far in the future: see `MAX_AHEAD_MS`. */
  tooNew: 5,
} as const;

/**
 * How far ahead of the clock samples may be, in milliseconds. If stored ones are further ahead, our clock was set back.
 * Source: Prometheus `scrape.maxAheadTime`.
 */
export const MAX_AHEAD_MS = 600_000;

/** Samples that arrived together, of any number of series. A batch is used again after `clear`. */
export class SampleBatch {
  /** The ID of each sample's series. */
  series = new Uint32Array(256);
  readonly samples = new SampleColumns();
  /**
   * Whether each sample replaces any stored samples of its series with the same or a later timestamp. The store sets
   * this flag after the system clock is set back, and the write-ahead log records it for replay.
   */
  replacesNewer = false;

  get length(): number {
    return this.samples.length;
  }

  clear(): void {
    this.samples.clear();
    this.replacesNewer = false;
  }

  add(series: number, timeMs: number, value: number): void {
    this.reserve(1);
    this.series[this.samples.length] = series;
    this.samples.append(timeMs, value);
  }

  /** Adds a stale marker: the series ends. */
  addStale(series: number, timeMs: number): void {
    this.reserve(1);
    this.series[this.samples.length] = series;
    this.samples.appendStale(timeMs);
  }

  /** Makes room for this many more samples. The columns may be replaced by larger ones. */
  reserve(count: number): void {
    this.samples.reserve(count);
    this.series = ensureLength(this.series, this.samples.length + count);
  }
}
