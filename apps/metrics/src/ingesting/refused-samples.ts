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
