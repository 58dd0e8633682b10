import type { Labels } from '@tocsin/labels/label-set';
import type { MetadataEntry } from '@tocsin/series-store/metric-metadata';

/**
 * Reads a page of metrics from sample to sample. The bytes from `keyStart` to `keyEnd` (exclusive) are the key
 * of a sample's series: they name it in this page, as `up{job="x"}` does. Ask for its `labels` only if they are not known.
 *
 *     while (reader.next()) { … }
 *     if (reader.error !== null) { … }
 */
export interface SampleReader {
  /** Goes to the next sample. False at the end, and at a line that cannot be read. */
  next(): boolean;
  /** Why the page cannot be read, with the line; null if it can. Then none of its samples count. */
  readonly error: string | null;

  readonly keyStart: number;
  readonly keyEnd: number;
  readonly value: number;
  /** Whether the page contains the time of the sample: `timeMs`. */
  readonly hasTime: boolean;
  readonly timeMs: number;
  /** With `__name__`, and with `le` and `quantile` as floats. Null if they are not valid: see `error`. */
  labels(): Labels | null;
}

/** `text`: versions 0.0.4 and 1.0.0. `openmetrics`: 0.0.1 and 1.0.0. */
export type PageFormat = 'text' | 'openmetrics';

/** Takes what a page says about its metrics. */
export interface MetadataSink {
  /** Whether these bytes were asked for before. Then what they say is not read again. */
  isKnown(bytes: Uint8Array, start: number, end: number): boolean;
  add(name: string, entry: MetadataEntry): void;
}

/** Knows which key probably comes next, so that a reader need not look for its end. */
export interface ExpectedKeys {
  /** The end of the expected key if it starts here; -1 if it does not. More of another key may follow. */
  endOfExpected(start: number): number;
}
