import type { MemorySeriesStore } from '../memory-series-store';
import type { SampleOrigin, SampleBatch } from '../series-sink';

/** Stores a batch in memory only. Returns the outcomes, which are valid until the next call. */
export function appendSamples(
  store: MemorySeriesStore,
  batch: SampleBatch,
  nowMs: number,
  origin?: SampleOrigin,
): Uint8Array {
  const outcomes = store.validate(batch, nowMs, origin);
  store.store(batch, outcomes);
  return outcomes;
}
