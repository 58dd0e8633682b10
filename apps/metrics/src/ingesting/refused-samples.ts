import { quote } from '@tocsin/go/text/quote';
import type { Labels } from '@tocsin/labels/label-set';
import { OUTCOME, type Outcome } from '@tocsin/series-store/series-sink';

/** Why the store refuses a sample, for senders and logs. The first words are Prometheus', because senders look for them: Grafana ignores
 *  duplicates. */
export const REFUSED_SAMPLES = {
  duplicate: 'duplicate sample for timestamp, with another value',
  out_of_order: 'out of order sample, older than the last one',
  too_old: 'too old sample, older than the store accepts',
  too_new: 'out of bounds, too far in the future',
} as const;

export type SampleRefusal = keyof typeof REFUSED_SAMPLES;

const BY_OUTCOME: Readonly<Partial<Record<Outcome, SampleRefusal>>> = {
  [OUTCOME.duplicate]: 'duplicate',
  [OUTCOME.outOfOrder]: 'out_of_order',
  [OUTCOME.tooOld]: 'too_old',
  [OUTCOME.tooNew]: 'too_new',
};

/** Null if the sample is stored. */
export function refusalOf(outcome: Outcome): SampleRefusal | null {
  return outcome === OUTCOME.stored ? null : (BY_OUTCOME[outcome] ?? null);
}

/** Why a new series is refused. Known series still get new samples. */
export const STORE_IS_FULL = 'the store is full: increase --metrics.max-series or --metrics.max-memory-bytes';

const MAX_LABELS = 1_000;

/** Why the labels of a series that is pushed or written are refused; null if they are not. `configured`: the global
 *  `label_value_length_limit`, bytes; 0: none. */
export function whyTooLong(metric: string, labels: Labels, configured: number): string | null {
  const limit = configured || 16_384;
  const names = Object.keys(labels);
  const isLong = (text: string): boolean => text.length * 3 > limit && Buffer.byteLength(text) > limit;
  if (names.length > MAX_LABELS) return `${quote(metric.slice(0, 100))} has more than ${MAX_LABELS} labels`;
  const long = isLong(metric) ? '__name__' : names.find((name) => name.length > 16_384 || isLong(labels[name]!));
  if (long === undefined) return null;
  const label = `the label ${quote(long.slice(0, 100))} of ${quote(metric.slice(0, 100))}`;
  return `${label} has more than ${limit} bytes: shorten it, or increase label_value_length_limit in global of the configuration`;
}
