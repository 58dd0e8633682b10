import type { Labels } from '@tocsin/labels/label-set';
import { SampleColumns } from '@tocsin/promql-engine/sample-columns';
import { withLength } from './columns';

/** Where samples are stored. All methods are synchronous. */
export interface SeriesSink {
  /** The number of the series with these labels, including `__name__`. It is created if necessary; null if a limit
   *  does not allow another series. Labels without value do not count. `isEssential`: limits do not apply, because
   *  alerts such as "target down" need the series. */
  seriesOf(labels: Labels, isEssential?: boolean): number | null;

  /** Whether the series still exists. Series without recent samples are removed, and their numbers never used again. */
  has(series: number): boolean;

  /** Stores samples. They survive the end of the process when this returns; with `own`, only if the disk takes them. */
  append(batch: SampleBatch, origin?: Origin): AppendResult;
}

/**
 * Who made the samples.
 * - `sender`, the default: their times are from its clock, which may be a bit ahead of ours. If they cannot be written to
 *   disk, they are refused, because the sender keeps them until they are stored.
 * - `own`: Tocsin itself, for example when it scrapes a target. Their times are from our clock. If the series has samples with a
 *   future time, our clock was ahead when they came, so they are removed. Samples that cannot be written to disk stay in memory,
 *   so that rules still see them.
 */
export type Origin = 'sender' | 'own';

/** `ok: false`: nothing was stored, for example because the disk is full. The sender should try again. */
export type AppendResult =
  | { readonly ok: true; /** For each sample. Valid until the next call. */ readonly outcomes: ArrayLike<Outcome> }
  | { readonly ok: false; readonly reason: string };

/** What became of a sample. Only `stored` and `same` are successes. */
export type Outcome = (typeof OUTCOME)[keyof typeof OUTCOME];

export const OUTCOME = {
  stored: 0,
  /** There is nothing to store: the series has this value at this time already, or a late stale marker would end it
   *  although it has newer samples. */
  same: 1,
  /** The series has another value at this time. */
  duplicate: 2,
  /** Older than the last sample of the series, by more than late samples may be. */
  outOfOrder: 3,
  /** Older than the store accepts. */
  tooOld: 4,
  /** Too far in the future: see `MAX_AHEAD_MS`. */
  tooNew: 5,
} as const;

/** How far ahead of the clock samples may be, ms. If stored ones are further ahead, our clock was set back. Source: Prometheus
 *  `scrape.maxAheadTime`. */
export const MAX_AHEAD_MS = 600_000;

/** Samples that arrived together, of any number of series. A batch is used again after `clear`. */
export class SampleBatch {
  /** The number of each sample's series. */
  series = new Uint32Array(256);
  readonly samples = new SampleColumns();
  /** Whether samples replace those of their series that have the same time or a later one. The store sets it when the
   *  clock was ahead, and the log keeps it. */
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
    this.series = withLength(this.series, this.samples.length + count);
  }
}
