import type { Labels } from '@tocsin/labels/label-set';
import type { MetadataEntry } from '@tocsin/series-store/metric-metadata';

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
