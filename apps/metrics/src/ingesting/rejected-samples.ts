import { quote } from '@tocsin/go/text/quote';
import type { Labels } from '@tocsin/labels/label-set';
import { OUTCOME, type SampleOutcome } from '@tocsin/series-store/series-sink';

/**
 * The messages for rejected samples, for senders and logs. Each starts with Prometheus's wording, because senders match
 * on it: Grafana, for example, ignores duplicates.
 */
export const SAMPLE_REJECTION_MESSAGES = {
  duplicate: 'duplicate sample for timestamp, with another value',
  out_of_order: 'out of order sample, older than the last one',
  too_old: 'too old sample, older than the store accepts',
  too_new: 'out of bounds, too far in the future',
} as const;

/** A reason why the store rejects a sample. */
export type SampleRejection = keyof typeof SAMPLE_REJECTION_MESSAGES;

const BY_OUTCOME: Readonly<Partial<Record<SampleOutcome, SampleRejection>>> = {
  [OUTCOME.duplicate]: 'duplicate',
  [OUTCOME.outOfOrder]: 'out_of_order',
  [OUTCOME.tooOld]: 'too_old',
  [OUTCOME.tooNew]: 'too_new',
};

/** Returns why the store rejected a sample, or null if it accepted it. */
export function toSampleRejection(outcome: SampleOutcome): SampleRejection | null {
  return outcome === OUTCOME.stored ? null : (BY_OUTCOME[outcome] ?? null);
}

/** The message for a new series that the store has no room for. Existing series still accept samples. */
export const STORE_IS_FULL = 'the store is full: increase --metrics.max-series or --metrics.max-memory-bytes';

const MAX_LABELS = 1_000;

/**
 * Returns an error if a pushed or remotely written series has too many or too long labels, or else null. `configured`
 * is the global `label_value_length_limit` in bytes, or 0 for the default of 16,384.
 */
export function checkLabelLimits(metric: string, labels: Labels, configured: number): string | null {
  const limit = configured || 16_384;
  const names = Object.keys(labels);
  const isLong = (text: string): boolean => text.length * 3 > limit && Buffer.byteLength(text) > limit;
  if (names.length > MAX_LABELS) return `${quote(metric.slice(0, 100))} has more than ${MAX_LABELS} labels`;
  const long = isLong(metric) ? '__name__' : names.find((name) => name.length > 16_384 || isLong(labels[name]!));
  if (long === undefined) return null;
  const label = `the label ${quote(long.slice(0, 100))} of ${quote(metric.slice(0, 100))}`;
  return `${label} has more than ${limit} bytes: shorten it, or increase label_value_length_limit in global of the configuration`;
}
