import { randomRuns } from '@tocsin/common/testing/random-runs';
import { runToCompletion } from '@tocsin/common/time/slices';
import { SampleColumns } from '@tocsin/promql-engine/sample-columns';
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { MemorySeriesStore } from './memory-series-store';
import { SampleBatch } from './series-sink';
import { appendSamples } from './testing/append-samples';
import { bitsOf, ModelStore } from './testing/model-store';

const SECOND_MS = 1_000;
const MINUTE_MS = 60 * SECOND_MS;
const START_MS = Date.UTC(2026, 0, 1);
const NAMES = ['a', 'b', 'c'];

const value = fc.oneof(
  { weight: 5, arbitrary: fc.integer({ min: 0, max: 3 }) },
  fc.double(),
  fc.constantFrom('stale' as const, 0.1, -0),
);

/** Time passes, and samples arrive. */
const step = fc.oneof(
  // Regular samples of all series.
  fc.record({
    kind: fc.constant('scrapes' as const),
    count: fc.integer({ min: 1, max: 80 }),
    values: fc.array(value, { minLength: 1, maxLength: 5 }),
  }),
  // Samples of any age.
  fc.record({
    kind: fc.constant('batch' as const),
    samples: fc.array(
      fc.record({
        name: fc.constantFrom(...NAMES),
        ageMs: fc.oneof(
          fc.integer({ min: 0, max: 20 }).map((scrapes) => scrapes * 15 * SECOND_MS),
          fc.integer({ min: -11 * MINUTE_MS, max: 130 * MINUTE_MS }),
        ),
        value,
      }),
      { maxLength: 150 },
    ),
  }),
  fc.record({ kind: fc.constant('wait' as const), ms: fc.integer({ min: 0, max: 100 * MINUTE_MS }) }),
  fc.record({ kind: fc.constant('remove' as const), windowMs: fc.integer({ min: 0, max: 200 * MINUTE_MS }) }),
  fc.record({
    kind: fc.constant('read' as const),
    fromMs: fc.integer({ min: 0, max: 300 * MINUTE_MS }),
    lengthMs: fc.integer({ min: 0, max: 100 * MINUTE_MS }),
  }),
);

describe('MemorySeriesStore', () => {
  it.each([
    ['without late samples', 0],
    ['with samples up to 5 minutes late', 5 * MINUTE_MS],
    ['with samples up to 2 hours late', 120 * MINUTE_MS],
  ])('does the same as a simple model, %s', (_, lateMs) => {
    fc.assert(
      fc.property(fc.array(step, { minLength: 1, maxLength: 20 }), (steps) => {
        const run = new Run(lateMs);
        for (const one of steps) run.take(one);
        run.compare(0, Infinity);
      }),
      { numRuns: randomRuns(300) },
    );
  });
});

type Step = typeof step extends fc.Arbitrary<infer T> ? T : never;
type Value = number | 'stale';

/** Does the same with the store and with the model, and compares them. */
class Run {
  private nowMs = START_MS;
  private startMs = 0;
  private readonly store: MemorySeriesStore;
  private readonly model: ModelStore;
  private readonly batch = new SampleBatch();
  /** The series of each sample in the batch. */
  private names: string[] = [];

  constructor(lateMs: number) {
    this.store = new MemorySeriesStore({ lateMs });
    this.model = new ModelStore(lateMs);
  }

  take(step: Step): void {
    switch (step.kind) {
      case 'scrapes':
        for (let scrape = 0; scrape < step.count; scrape++) {
          this.nowMs += 15 * SECOND_MS;
          for (const name of NAMES) this.add(name, this.nowMs, step.values[scrape % step.values.length]!);
          this.append();
        }
        return;
      case 'batch':
        for (const { name, ageMs, value } of step.samples) this.add(name, this.nowMs - ageMs, value);
        return this.append();
      case 'wait':
        this.nowMs += step.ms;
        return;
      case 'remove':
        this.startMs = Math.max(this.startMs, this.nowMs - step.windowMs);
        this.model.startMs = this.startMs;
        return runToCompletion(this.store.removeBefore(this.startMs));
      case 'read':
        return this.compare(START_MS + step.fromMs, START_MS + step.fromMs + step.lengthMs);
    }
  }

  /** Compares the samples in a time range. */
  compare(fromMs: number, toMs: number): void {
    const matcher = { name: '__name__', operator: '=~', value: '.+' } as const;
    const selected = this.store.select([matcher], fromMs, toMs);
    const found = new Map(Array.from(selected, (series) => [this.store.label(series, '__name__'), series]));
    expect(found.size).toBe(selected.length);
    for (const name of NAMES) {
      const samples = new SampleColumns(1);
      const series = found.get(name);
      if (series !== undefined) this.store.read(series, fromMs, toMs, samples);
      const actual = Array.from({ length: samples.length }, (_, at) => [samples.timesMs[at], bitsOf(samples, at)]);
      expect(actual).toEqual(this.model.read(name, fromMs, toMs));
    }
  }

  private add(name: string, timeMs: number, value: Value): void {
    const series = this.store.getOrCreateSeries({ __name__: name })!;
    if (value === 'stale') this.batch.addStale(series, timeMs);
    else this.batch.add(series, timeMs, value);
    this.names.push(name);
  }

  private append(): void {
    const expected = this.model.append(this.names, this.batch, this.nowMs);
    expect([...appendSamples(this.store, this.batch, this.nowMs)]).toEqual(expected);
    this.batch.clear();
    this.names = [];
  }
}
