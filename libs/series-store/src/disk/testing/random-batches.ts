import fc from 'fast-check';
import { SampleBatch } from '../../series-sink';

/** Seldom, often, and in many series. */
const VALUES = [0, -0, 1, 2, 129, 1e6, 0.25, 12.5, 12.75, -3.1, 1e300, 0.1 + 0.2, NaN, Infinity, -Infinity, 5e-324];

export interface Sample {
  readonly series: number;
  readonly timeMs: number;
  /** Null if a stale marker. */
  readonly value: number | null;
}

/** The samples of several batches; series have numbers below `seriesCount`. Times of a series mostly grow. */
export function randomBatches(seriesCount: number, startMs: number): fc.Arbitrary<Sample[][]> {
  const value = fc.oneof(
    { arbitrary: fc.integer({ min: -300, max: 300 }), weight: 4 },
    { arbitrary: fc.constantFrom(...VALUES), weight: 3 },
    { arbitrary: fc.double(), weight: 1 },
    { arbitrary: fc.constant(null), weight: 1 },
  );
  const run = fc.record({
    first: fc.nat(seriesCount - 1),
    values: fc.array(value, { minLength: 1, maxLength: 12 }),
    lateMs: fc.constantFrom(0, 0, 0, 1, 700),
  });
  const batch = fc.array(run, { minLength: 1, maxLength: 4 });
  return fc.array(batch, { minLength: 1, maxLength: 12 }).map((batches) =>
    batches.map((runs, at) =>
      runs.flatMap(({ first, values, lateMs }) =>
        values.map((each, place) => ({
          series: (first + place) % seriesCount,
          timeMs: startMs + at * 15_000 - lateMs,
          value: each,
        })),
      ),
    ),
  );
}

export function batchOf(samples: readonly Sample[]): SampleBatch {
  const batch = new SampleBatch();
  for (const { series, timeMs, value } of samples) {
    if (value === null) batch.addStale(series, timeMs);
    else batch.add(series, timeMs, value);
  }
  return batch;
}

export function samplesIn({ series, samples, length }: SampleBatch): Sample[] {
  return Array.from({ length }, (_, at) => ({
    series: series[at]!,
    timeMs: samples.timesMs[at]!,
    value: samples.isStale(at) ? null : samples.values[at]!,
  }));
}
