import type { SampleColumns } from '@tocsin/promql-engine/sample-columns';
import { OUTCOME, type SampleOutcome, type SampleBatch } from '../series-sink';

const MINUTE_MS = 60_000;

/** The stale marker, as `bitsOf` returns it. */
const STALE = '7ff00000:2';

/** What a store does, as simply as possible: a map from time to value for each series. */
export class ModelStore {
  startMs = 0;
  private newestMs = -Infinity;
  private readonly series = new Map<string, Map<number, string>>();

  constructor(private readonly lateMs: number) {}

  /** `names`: the series of each sample. */
  append(names: readonly string[], { samples }: SampleBatch, nowMs: number): SampleOutcome[] {
    const newestMs = Math.min(nowMs + 10 * MINUTE_MS, this.newestMs);
    return names.map((name, at) => {
      const stored = this.series.get(name) ?? new Map<number, string>();
      this.series.set(name, stored);
      const timeMs = samples.timesMs[at]!;
      const value = bitsOf(samples, at);
      const outcome = this.validate(stored, timeMs, value, newestMs, nowMs);
      if (outcome === OUTCOME.stored) {
        stored.set(timeMs, value);
        this.newestMs = Math.max(this.newestMs, timeMs);
      }
      return outcome;
    });
  }

  read(name: string, fromMs: number, toMs: number): [timeMs: number, value: string][] {
    return [...(this.series.get(name) ?? [])]
      .filter(([timeMs]) => timeMs >= Math.max(fromMs, this.startMs) && timeMs <= toMs)
      .sort(([a], [b]) => a - b);
  }

  private validate(
    stored: Map<number, string>,
    timeMs: number,
    value: string,
    newestMs: number,
    nowMs: number,
  ): SampleOutcome {
    const lastMs = Math.max(...stored.keys());
    const isInOrder = timeMs >= lastMs && timeMs >= newestMs - 60 * MINUTE_MS;
    const isLate = this.lateMs > 0 && timeMs >= newestMs - this.lateMs;
    if (timeMs > nowMs + 10 * MINUTE_MS) return OUTCOME.tooNew;
    if (timeMs < this.startMs) return OUTCOME.tooOld;
    if (!isInOrder && !isLate) {
      return this.lateMs === 0 && timeMs >= newestMs - 60 * MINUTE_MS ? OUTCOME.outOfOrder : OUTCOME.tooOld;
    }
    const known = stored.get(timeMs);
    if (timeMs < lastMs && value === STALE) return OUTCOME.same;
    if (known === undefined) return OUTCOME.stored;
    return known === value ? OUTCOME.same : OUTCOME.duplicate;
  }
}

/** The bits of a value, so that stale markers differ from other NaN. */
export function bitsOf({ halves }: SampleColumns, at: number): string {
  return `${halves[2 * at + 1]!.toString(16)}:${halves[2 * at]!.toString(16)}`;
}
