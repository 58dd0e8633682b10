import type { Labels } from '@tocsin/labels/label-set';
import { MemorySeries } from '@tocsin/promql-engine/memory-series';
import type { SampleColumns } from '@tocsin/promql-engine/sample-columns';
import { type AppendResult, OUTCOME, type SampleOutcome, type SampleBatch, type SeriesSink } from '../series-sink';

/** Keeps samples in memory, for tests of what writes them. Read them from `series`. */
export class MemorySink implements SeriesSink {
  readonly series = new MemorySeries();
  private readonly samples: SampleColumns[] = [];

  /** `maxSeries`: default unlimited. */
  constructor(public maxSeries = Infinity) {}

  getOrCreateSeries(labels: Labels, isEssential = false): number | null {
    const samples = this.series.getOrCreateSamples(labels);
    const known = this.samples.indexOf(samples);
    if (known >= 0) return known;
    return isEssential || this.samples.length < this.maxSeries ? this.samples.push(samples) - 1 : null;
  }

  has(series: number): boolean {
    return series < this.samples.length;
  }

  append(batch: SampleBatch): AppendResult {
    const outcomes = Array.from({ length: batch.length }, (_, at) => this.appendOne(batch, at));
    return { ok: true, outcomes };
  }

  private appendOne({ series, samples }: SampleBatch, at: number): SampleOutcome {
    const into = this.samples[series[at]!]!;
    const last = into.length - 1;
    const timeMs = samples.timesMs[at]!;
    if (last >= 0 && timeMs < into.timesMs[last]!) return OUTCOME.outOfOrder;
    if (last >= 0 && timeMs === into.timesMs[last]!) {
      return Object.is(into.values[last], samples.values[at]) ? OUTCOME.same : OUTCOME.duplicate;
    }
    into.appendFrom(samples, at, at + 1);
    return OUTCOME.stored;
  }
}
