import type { MemorySeriesStore } from '../memory-series-store';
import type { Origin, SampleBatch } from '../series-sink';

/** Stores a batch in memory only. Returns the outcomes, which are valid until the next call. */
export function appendSamples(
  store: MemorySeriesStore,
  batch: SampleBatch,
  nowMs: number,
  origin?: Origin,
): Uint8Array {
  const outcomes = store.judge(batch, nowMs, origin);
  store.store(batch, outcomes);
  return outcomes;
}
