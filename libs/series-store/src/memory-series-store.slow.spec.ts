import { runToCompletion } from '@tocsin/common/time/slices';
import type { Labels } from '@tocsin/labels/label-set';
import { SampleColumns } from '@tocsin/promql-engine/sample-columns';
import { seriesSourceContract } from '@tocsin/promql-engine/series-source.contract';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { type Chunk, encodeChunk } from './chunks/chunk-codec';
import { ChunkLog } from './chunks/chunk-log';
import { MemorySeriesStore, type StoreOptions } from './memory-series-store';
import { type SampleOrigin, OUTCOME, SampleBatch } from './series-sink';
import { appendSamples } from './testing/append-samples';

const MINUTE_MS = 60_000;
const HOUR_MS = 60 * MINUTE_MS;
const DAY_MS = 24 * HOUR_MS;
const START_MS = Date.UTC(2026, 0, 1);

seriesSourceContract('MemorySeriesStore', (series) => {
  const store = new MemorySeriesStore();
  const batch = new SampleBatch();
  for (const { labels, samples } of series) {
    const number = store.getOrCreateSeries(labels)!;
    for (let at = 0; at < samples.length; at++) {
      batch.clear();
      if (samples.isStale(at)) batch.addStale(number, samples.timesMs[at]!);
      else batch.add(number, samples.timesMs[at]!, samples.values[at]!);
      store.store(batch, new Uint8Array([OUTCOME.stored]));
    }
  }
  return store;
});

/** A store whose samples are given in minutes since its start. */
class Driver {
  nowMs = START_MS;
  origin: SampleOrigin = 'sender';
  readonly store: MemorySeriesStore;
  private readonly batch = new SampleBatch();

  constructor(options?: StoreOptions) {
    this.store = new MemorySeriesStore(options);
  }

  /** Creates a series if necessary. */
  getOrCreateSeries(labels: Labels = { __name__: 'a' }): number {
    const series = this.store.getOrCreateSeries(labels);
    if (series === null) throw new Error('the store is full');
    return series;
  }

  /** Appends samples of one series as a batch. Returns their outcomes. */
  append(series: number, ...samples: readonly (readonly [minute: number, value: number])[]): string {
    this.batch.clear();
    for (const [minute, value] of samples) this.batch.add(series, START_MS + minute * MINUTE_MS, value);
    const outcomes = appendSamples(this.store, this.batch, this.nowMs, this.origin);
    return Array.from(outcomes, (outcome) => NAMES[outcome]).join(' ');
  }

  /** All samples of a series as `value@minute`. */
  read(series: number): string {
    const samples = new SampleColumns();
    this.store.read(series, -Infinity, Infinity, samples);
    return Array.from({ length: samples.length }, (_, at) => {
      return `${samples.values[at]}@${(samples.timesMs[at]! - START_MS) / MINUTE_MS}`;
    }).join(' ');
  }

  removeBefore(minute: number, nowMinute = -Infinity): void {
    runToCompletion(this.store.removeBefore(START_MS + minute * MINUTE_MS, START_MS + nowMinute * MINUTE_MS));
  }
}

const NAMES = Object.fromEntries(Object.entries(OUTCOME).map(([name, outcome]) => [outcome, name]));

describe('MemorySeriesStore', () => {
  describe('append', () => {
    it.each<[string, StoreOptions, (readonly [number, number])[], string]>([
      [
        'newer samples',
        {},
        [
          [1, 1],
          [2, 1],
        ],
        'stored stored',
      ],
      [
        'a sample that it has already',
        {},
        [
          [1, 1],
          [1, 1],
        ],
        'stored same',
      ],
      [
        'another value at the same time',
        {},
        [
          [1, 1],
          [1, 2],
        ],
        'stored duplicate',
      ],
      [
        'an older sample',
        {},
        [
          [1, 1],
          [0, 1],
        ],
        'stored outOfOrder',
      ],
      ['a sample 10 minutes ahead', {}, [[10, 1]], 'stored'],
      ['a sample further ahead', {}, [[10.1, 1]], 'tooNew'],
      [
        'a late sample',
        { lateMs: HOUR_MS },
        [
          [1, 1],
          [0, 1],
        ],
        'stored stored',
      ],
      [
        'a late sample twice',
        { lateMs: HOUR_MS },
        [
          [1, 1],
          [0, 1],
          [0, 1],
          [0, 2],
        ],
        'stored stored same duplicate',
      ],
    ])('judges %s', (_, options, samples, outcomes) => {
      const oneBatch = new Driver(options);
      expect(oneBatch.append(oneBatch.getOrCreateSeries(), ...samples)).toBe(outcomes);
      const singly = new Driver(options);
      expect(samples.map((sample) => singly.append(singly.getOrCreateSeries(), sample)).join(' ')).toBe(outcomes);
    });

    it.each<[string, StoreOptions, number, string]>([
      ['an hour older than the newest of all series', {}, -60, 'stored'],
      ['older', {}, -60.1, 'tooOld'],
      ['older, but within the time for late samples', { lateMs: 2 * HOUR_MS }, -120, 'stored'],
      ['older than late samples may be', { lateMs: 2 * HOUR_MS }, -120.1, 'tooOld'],
    ])('judges the first sample of a series: %s', (_, options, minute, outcome) => {
      const driver = new Driver(options);
      driver.append(driver.getOrCreateSeries({ __name__: 'newest' }), [0, 1]);
      expect(driver.append(driver.getOrCreateSeries(), [minute, 1])).toBe(outcome);
    });

    it('ignores late stale markers, because the series has not ended', () => {
      const { store, nowMs } = new Driver({ lateMs: HOUR_MS });
      const series = store.getOrCreateSeries({ __name__: 'a' })!;
      const batch = new SampleBatch();
      batch.add(series, nowMs, 1);
      batch.addStale(series, nowMs - 1);
      batch.addStale(series, nowMs + 1);
      expect([...appendSamples(store, batch, nowMs)]).toEqual([OUTCOME.stored, OUTCOME.same, OUTCOME.stored]);
    });

    it('does not confuse a late sample with the newest one of an earlier batch', () => {
      const driver = new Driver({ lateMs: HOUR_MS });
      const series = driver.getOrCreateSeries();
      expect(driver.append(series, [0, 1], [5, 1])).toBe('stored stored');
      expect(driver.append(series, [5, 1], [3, 1], [3, 2])).toBe('same stored duplicate');
      expect(driver.read(series)).toBe('1@0 1@3 1@5');
    });

    it('stores samples months apart', () => {
      const driver = new Driver();
      const series = driver.getOrCreateSeries();
      driver.append(series, [0, 1], [1, 2]);
      driver.nowMs += 60 * DAY_MS;
      expect(driver.append(series, [60 * 24 * 60, 3])).toBe('stored');
      expect(driver.read(series)).toBe('1@0 2@1 3@86400');
    });

    it('compresses the series of a target at different times', () => {
      const driver = new Driver();
      const compress = vi.spyOn(ChunkLog.prototype, 'add');
      onTestFinished(() => compress.mockRestore());
      const series = Array.from({ length: 60 }, (_, pod) =>
        driver.getOrCreateSeries({ __name__: 'a', pod: String(pod) }),
      );
      const compressed = Array.from({ length: 300 }, (_, minute) => {
        compress.mockClear();
        driver.nowMs = START_MS + minute * MINUTE_MS;
        for (const one of series) driver.append(one, [minute, 1]);
        return compress.mock.calls.length;
      });
      expect(Math.max(...compressed)).toBe(1);
    });

    it('compresses each sample once, even if late ones come between the newest', () => {
      const compress = vi.spyOn(ChunkLog.prototype, 'add');
      onTestFinished(() => compress.mockRestore());
      const driver = new Driver({ lateMs: 10 * MINUTE_MS });
      const series = driver.getOrCreateSeries();
      for (let minute = 2; minute < 600; minute += 2) {
        driver.nowMs = START_MS + minute * MINUTE_MS;
        expect(driver.append(series, [minute, minute], [minute - 0.5, 7])).toBe('stored stored');
        driver.removeBefore(0);
      }
      const compressed = compress.mock.calls.reduce((sum, [, from, to]) => sum + to - from, 0);
      expect(compressed).toBeGreaterThan(500);
      expect(compressed).toBeLessThan(600);
      expect(driver.read(series).split(' ')).toHaveLength(598);
    });

    it('accepts only samples of series that exist', () => {
      const driver = new Driver();
      expect(() => driver.append(7, [0, 1])).toThrow('series 7 does not exist');
    });

    it('keeps late samples if it removes those of a clock that was ahead', () => {
      const driver = new Driver({ lateMs: DAY_MS });
      const series = driver.getOrCreateSeries();
      driver.nowMs += DAY_MS;
      driver.append(series, ...Array.from({ length: 200 }, (_, minute) => [minute, 1] as const));
      expect(driver.append(series, [0.5, 2], [24 * 60, 3])).toBe('stored stored');
      driver.nowMs -= DAY_MS - 200 * MINUTE_MS;
      expect(driver.append(series, [200, 4])).toBe('stored');
      expect(driver.read(series)).toMatch(/^1@0 2@0.5 1@1 .* 1@199 4@200$/);
    });

    it('removes samples of a clock that was ahead as soon as a right one comes', () => {
      const driver = new Driver();
      const series = driver.getOrCreateSeries();
      driver.append(series, [0, 1], [1, 2]);
      driver.nowMs += DAY_MS;
      expect(driver.append(series, [24 * 60 + 2, 3], [24 * 60 + 3, 4])).toBe('stored stored');
      driver.nowMs -= DAY_MS;
      expect(driver.append(series, [2, 5], [3, 6], [3, 7])).toBe('stored stored duplicate');
      expect(driver.read(series)).toBe('1@0 2@1 5@2 6@3');
      expect(driver.append(driver.getOrCreateSeries({ __name__: 'new' }), [3, 1])).toBe('stored');
    });
  });

  describe('append of own samples', () => {
    it('removes samples of a clock that was ahead by a few minutes', () => {
      const driver = new Driver();
      driver.origin = 'own';
      const series = driver.getOrCreateSeries();
      driver.append(series, [0, 1]);
      driver.nowMs += 3 * MINUTE_MS;
      driver.append(series, [1, 2], [2, 3], [3, 4]);
      driver.nowMs -= MINUTE_MS;
      expect(driver.append(series, [2, 5], [2, 5], [2, 6])).toBe('stored same duplicate');
      expect(driver.read(series)).toBe('1@0 2@1 5@2');
    });

    it.each<[string, SampleOrigin, number]>([
      ['from the future if a sender has a late one', 'sender', 3],
      ['up to now if two targets have the same series', 'own', 0],
    ])('keeps samples %s', (_, origin, minute) => {
      const driver = new Driver();
      driver.origin = origin;
      const series = driver.getOrCreateSeries();
      driver.append(series, [minute, 1]);
      expect(driver.append(series, [minute - 1, 2])).toBe('outOfOrder');
      expect(driver.read(series)).toBe(`1@${minute}`);
    });
  });

  describe('judge', () => {
    it('changes nothing', () => {
      const { store } = new Driver();
      const series = store.getOrCreateSeries({ __name__: 'a' })!;
      const batch = new SampleBatch();
      batch.add(series, START_MS, 1);
      expect([...store.validate(batch, START_MS)]).toEqual([OUTCOME.stored]);
      const samples = new SampleColumns();
      store.read(series, 0, Infinity, samples);
      expect(samples.length).toBe(0);
    });
  });

  describe('getOrCreateSeries', () => {
    it('finds a series by its labels in any order, without those that are empty', () => {
      const { store } = new Driver();
      const series = store.getOrCreateSeries({ __name__: 'a', b: 'c' });
      expect(store.getOrCreateSeries({ b: 'c', empty: '', __name__: 'a' })).toBe(series);
      expect(store.getOrCreateSeries({ __name__: 'a' })).not.toBe(series);
      expect(store.getOrCreateSeries({ __name__: 'a', c: 'b' })).not.toBe(series);
    });

    it('finds values that are not valid UTF-8', () => {
      const { store } = new Driver();
      const labels = { __name__: 'a', b: 'c\udc80' };
      expect(store.getOrCreateSeries(labels)).toBe(store.getOrCreateSeries(labels));
      expect(store.labels(store.getOrCreateSeries(labels)!)).toEqual(labels);
    });

    it('rejects new series above the limit, but accepts samples of known ones', () => {
      const driver = new Driver({ maxSeries: 1 });
      const series = driver.getOrCreateSeries();
      expect(driver.store.getOrCreateSeries({ __name__: 'b' })).toBeNull();
      expect(driver.store.getOrCreateSeries({ __name__: 'a' })).toBe(series);
      expect(driver.append(series, [0, 1])).toBe('stored');
    });

    /** Fills the memory with samples of one series. */
    const fill = ({ store }: Driver, maxBytes: number): number => {
      const series = store.getOrCreateSeries({ __name__: 'a' })!;
      const batch = new SampleBatch();
      for (let second = 0; store.memoryBytes < maxBytes; second += 1_000) {
        batch.clear();
        for (let at = second; at < second + 1_000; at++) batch.add(series, START_MS + at * 1_000, Math.sqrt(at));
        store.store(batch, new Uint8Array(batch.length).fill(OUTCOME.stored));
      }
      return series;
    };

    it('removes the oldest samples for new series if the memory is full', () => {
      const maxBytes = 4 * 2 ** 20;
      const driver = new Driver({ maxBytes });
      const series = fill(driver, maxBytes);
      for (let pod = 0; pod < 1_000; pod++) driver.getOrCreateSeries({ __name__: 'b', pod: String(pod) });
      expect(driver.store.memoryBytes).toBeLessThanOrEqual(maxBytes);
      const samples = new SampleColumns();
      driver.store.read(series, 0, Infinity, samples);
      expect(samples.length).toBeGreaterThan(100_000);
      expect(samples.timesMs[0]).toBeGreaterThan(START_MS);
      expect(samples.timesMs[0]).toBeLessThanOrEqual(driver.store.removedMs + 1_000);
    });

    it.each([{ maxBytes: 8 * 2 ** 20 }, { maxTextBytes: 8 * 2 ** 20 }])(
      'counts the texts of labels for %j',
      (limits) => {
        const driver = new Driver(limits);
        const create = (at: number) =>
          driver.store.getOrCreateSeries({ __name__: 'a', query: String(at).padEnd(2 ** 20) });
        const created = Array.from({ length: 10 }, (_, at) => create(at)).filter((series) => series !== null);
        expect(created.length).toBeLessThanOrEqual(8);
        for (const series of created) driver.append(series, [0, 1]);
        driver.removeBefore(60);
        expect(create(10)).not.toBeNull();
      },
    );

    it('rejects new series if there is no memory left for them, until others are removed', () => {
      const driver = new Driver({ maxBytes: 8 * 2 ** 20 });
      const labelsOf = (pod: number): Labels => ({ __name__: 'a', pod: String(pod) });
      let pods = 0;
      for (let series = driver.store.getOrCreateSeries(labelsOf(pods)); series !== null;) {
        driver.append(series, [0, 1]);
        series = driver.store.getOrCreateSeries(labelsOf(++pods));
      }
      expect(pods).toBeGreaterThan(4_000);
      expect(driver.store.memoryBytes).toBeLessThanOrEqual(8 * 2 ** 20);
      driver.removeBefore(60);
      expect(driver.store.getOrCreateSeries(labelsOf(pods))).not.toBeNull();
    });
  });

  type MinuteValues = readonly (readonly [minute: number, value: number])[];

  const columnsOf = (samples: MinuteValues): SampleColumns => {
    const columns = new SampleColumns();
    for (const [minute, value] of samples) columns.append(START_MS + minute * MINUTE_MS, value);
    return columns;
  };

  describe('addSamples', () => {
    const add = ({ store }: Driver, series: number, samples: MinuteValues): void => {
      const batch = new SampleBatch();
      for (const [minute, value] of samples) batch.add(series, START_MS + minute * MINUTE_MS, value);
      store.addSamples(batch);
    };

    it('continues a series, inserts what is missing, and ignores what is there', () => {
      const driver = new Driver();
      const series = driver.getOrCreateSeries();
      add(driver, series, [
        [1, 1],
        [3, 2],
      ]);
      add(driver, series, [
        [0, 3],
        [1, 9],
        [2, 4],
        [3, 9],
        [4, 5],
      ]);
      expect(driver.read(series)).toBe('3@0 1@1 4@2 2@3 5@4');
      expect(driver.append(series, [4, 5], [5, 6])).toBe('same stored');
      expect(driver.read(series)).toBe('3@0 1@1 4@2 2@3 5@4 6@5');
    });

    it.each([79, 80, 81, 140, 1_000])('takes %d samples in one batch, and later ones after them', (count) => {
      const driver = new Driver();
      const series = driver.getOrCreateSeries();
      const samples = Array.from({ length: count + 100 }, (_, at) => [at, at % 7] as const);
      add(driver, series, samples.slice(0, count));
      for (const [minute, value] of samples.slice(count)) {
        driver.nowMs = START_MS + minute * MINUTE_MS;
        expect(driver.append(series, [minute, value])).toBe('stored');
      }
      expect(driver.read(series)).toBe(samples.map(([minute, value]) => `${value}@${minute}`).join(' '));
    });
  });

  describe('addSamplesWhenUsed', () => {
    /** A store in which two series wait together for their samples. */
    const waiting = () => {
      const driver = new Driver();
      const one = driver.getOrCreateSeries({ __name__: 'one' });
      const two = driver.getOrCreateSeries({ __name__: 'two' });
      let calls = 0;
      driver.store.addSamplesWhenUsed(Uint32Array.of(one, two), START_MS, () => {
        calls++;
        const batch = new SampleBatch();
        for (const series of [one, two]) batch.add(series, START_MS, series);
        driver.store.addSamples(batch);
      });
      return { driver, one, two, calls: () => calls };
    };

    it.each<[string, (driver: Driver, series: number) => unknown, unknown]>([
      ['read', (driver, series) => driver.read(series), '0@0'],
      ['selected', ({ store }) => store.select([], START_MS, START_MS).length, 2],
      ['appended to', (driver, series) => driver.append(series, [0, 0], [1, 5]), 'same stored'],
    ])('adds the samples once, before a series is %s', (_, use, expected) => {
      const { driver, one, two, calls } = waiting();
      expect(calls()).toBe(0);
      expect(use(driver, one)).toEqual(expected);
      expect(driver.read(two)).toBe('1@0');
      expect(calls()).toBe(1);
    });

    it('keeps the order if more samples wait for the same series', () => {
      const { driver, one, two, calls } = waiting();
      driver.store.addSamplesWhenUsed(Uint32Array.of(two), START_MS + MINUTE_MS, () => {
        const batch = new SampleBatch();
        batch.add(two, START_MS + MINUTE_MS, 7);
        driver.store.addSamples(batch);
      });
      expect(calls()).toBe(1);
      expect([driver.read(one), driver.read(two)]).toEqual(['0@0', '1@0 7@1']);
    });

    it('keeps series whose samples still wait, and adds those when asked to', () => {
      const { driver, one, calls } = waiting();
      runToCompletion(driver.store.removeBefore(START_MS));
      runToCompletion(driver.store.removeBefore(START_MS));
      expect(calls()).toBe(0);
      runToCompletion(driver.store.completeSamples());
      expect(calls()).toBe(1);
      expect(driver.read(one)).toBe('0@0');
    });
  });

  describe('addChunk', () => {
    const chunkOf = (...samples: MinuteValues): Chunk => encodeChunk(columnsOf(samples), 0, samples.length);

    it('continues a series, and samples continue the chunk', () => {
      const driver = new Driver();
      const series = driver.getOrCreateSeries();
      driver.store.addChunk(series, chunkOf([0, 1], [1, 2]));
      driver.store.addChunk(series, chunkOf([2, 3]));
      expect(driver.append(series, [1, 2], [2, 3], [2, 4], [3, 5])).toBe('outOfOrder same duplicate stored');
      driver.store.addChunk(series, chunkOf([4, 6]));
      expect(driver.read(series)).toBe('1@0 2@1 3@2 5@3 6@4');
      expect(driver.append(driver.getOrCreateSeries({ __name__: 'new' }), [-57, 1])).toBe('tooOld');
    });

    it('inserts what is missing if it overlaps', () => {
      const driver = new Driver();
      const series = driver.getOrCreateSeries();
      driver.store.addChunk(series, chunkOf([0, 1], [2, 2], [4, 3]));
      driver.store.addChunk(series, chunkOf([1, 7], [2, 2], [5, 8]));
      expect(driver.read(series)).toBe('1@0 7@1 2@2 3@4 8@5');
    });

    it('keeps the newest samples if the known series need more memory than allowed', () => {
      const driver = new Driver({ maxBytes: 12 * 2 ** 20 });
      const { store } = driver;
      let series = 0;
      for (let pod = 0; pod < 14_000; pod++) {
        series = store.getOrCreateSeriesByPairs([store.pairNumber('pod', String(pod))]);
        store.addChunk(series, chunkOf([0, pod]));
      }
      runToCompletion(store.removeBefore(START_MS));
      expect(driver.read(series)).toBe('13999@0');
    });

    it('copies the bytes', () => {
      const driver = new Driver();
      const series = driver.getOrCreateSeries();
      const chunk = chunkOf([0, 1], [1, 2]);
      driver.store.addChunk(series, chunk);
      chunk.bytes.fill(255);
      expect(driver.read(series)).toBe('1@0 2@1');
    });
  });

  describe('getOrCreateSeriesByPairs', () => {
    it('finds or creates a series by the numbers of its label pairs', () => {
      const { store } = new Driver();
      const series = store.getOrCreateSeries({ __name__: 'a', b: 'c' })!;
      expect(store.getOrCreateSeriesByPairs(store.getPairs(series))).toBe(series);
      const created = store.getOrCreateSeriesByPairs([store.pairNumber('__name__', 'new'), store.pairNumber('b', 'c')]);
      expect(store.labels(created)).toEqual({ __name__: 'new', b: 'c' });
      expect(Array.from(store.getPairs(created), (pair) => `${store.pairName(pair)}=${store.pairValue(pair)}`)).toEqual(
        ['__name__=new', 'b=c'],
      );
    });
  });

  describe('removeBefore', () => {
    it('removes older samples, and series without newer ones after 15 minutes', () => {
      const driver = new Driver();
      const old = driver.getOrCreateSeries({ __name__: 'old' });
      const recent = driver.getOrCreateSeries({ __name__: 'recent', job: 'x' });
      driver.append(old, [0, 1]);
      driver.append(recent, [0, 1], [10, 2]);
      driver.removeBefore(5);
      expect([driver.read(old), driver.read(recent)]).toEqual(['', '2@10']);
      expect(driver.store.labels(old)).toEqual({ __name__: 'old' });
      driver.removeBefore(15.1);
      expect([driver.store.has(old), driver.store.has(recent)]).toEqual([false, true]);
      expect([...driver.store.labelValues('__name__')]).toEqual(['recent']);
      expect(driver.store.seriesCount).toBe(1);
    });

    describe('of a store that is nearly full', () => {
      const podOf = (pod: number): Labels => ({ __name__: 'a', pod: String(pod) });
      /** The pods that queries find. */
      const podsIn = ({ store }: Driver): string =>
        Array.from(store.select([], 0, Infinity), (series) => store.label(series, 'pod')).join(' ');

      it('removes the series that ended first, but lets running queries read them until the next time', () => {
        const driver = new Driver({ maxSeries: 6 });
        driver.nowMs += HOUR_MS;
        const series = [2, 1, 4, 3, 60, 60].map((minute, pod) => {
          const one = driver.getOrCreateSeries(podOf(pod));
          driver.append(one, [minute, pod]);
          return one;
        });
        driver.removeBefore(0, 90);
        expect([podsIn(driver), driver.read(series[1]!)]).toEqual(['0 2 3 4 5', '1@1']);
        expect(driver.store.getOrCreateSeries(podOf(6))).toBeNull();
        driver.removeBefore(0, 90);
        expect([podsIn(driver), driver.store.has(series[1]!)]).toEqual(['0 2 3 4 5', false]);
        expect(driver.store.getOrCreateSeries(podOf(6))).not.toBeNull();
      });

      it('keeps series with samples in the last hour, and those that come back', () => {
        const driver = new Driver({ maxSeries: 2 });
        const back = driver.getOrCreateSeries(podOf(0));
        const recent = driver.getOrCreateSeries(podOf(1));
        driver.append(back, [0, 1]);
        driver.append(recent, [1, 1]);
        driver.removeBefore(0, 61);
        expect(podsIn(driver)).toBe('1');
        driver.nowMs += HOUR_MS;
        driver.append(back, [60, 2]);
        driver.removeBefore(0, 61);
        expect([podsIn(driver), driver.read(back)]).toEqual(['0 1', '1@0 2@60']);
      });

      it('keeps current series if the clock was set back meanwhile', () => {
        const driver = new Driver({ maxSeries: 1 });
        driver.append(driver.getOrCreateSeries(), [0, 1]);
        driver.removeBefore(-600, 300);
        driver.removeBefore(-600, 1);
        expect(driver.read(driver.getOrCreateSeries())).toBe('1@0');
      });

      it('does so, too, if their memory is nearly used up', () => {
        const driver = new Driver({ maxBytes: 8 * 2 ** 20 });
        driver.nowMs += HOUR_MS;
        let pods = 0;
        for (let series = driver.store.getOrCreateSeries(podOf(pods)); series !== null;) {
          driver.append(series, [Math.floor(pods / 200), 1]);
          series = driver.store.getOrCreateSeries(podOf(++pods));
        }
        for (const minute of [110, 112]) driver.removeBefore(0, minute);
        expect(driver.store.seriesCount).toBeGreaterThan(0.7 * pods);
        expect(driver.store.seriesCount).toBeLessThan(0.91 * pods);
        expect(driver.store.getOrCreateSeries(podOf(pods))).not.toBeNull();
      });
    });

    it('does not use numbers of series again', () => {
      const driver = new Driver();
      const old = driver.getOrCreateSeries();
      driver.append(old, [0, 1]);
      driver.removeBefore(60);
      expect(driver.store.has(old)).toBe(false);
      const again = driver.getOrCreateSeries();
      expect(again).toBeGreaterThan(old);
      expect([driver.read(old), driver.store.label(old, '__name__'), driver.store.labels(old)]).toEqual(['', '', {}]);
    });

    it('keeps a series without samples until the second time', () => {
      const driver = new Driver();
      const series = driver.getOrCreateSeries();
      driver.removeBefore(0);
      expect(driver.store.has(series)).toBe(true);
      driver.removeBefore(0);
      expect(driver.store.has(series)).toBe(false);
    });

    it('leaves series alone that come back between its steps', () => {
      const driver = new Driver();
      const labelsOf = (pod: number): Labels => ({ __name__: 'a', pod: String(pod) });
      for (let pod = 0; pod < 15_000; pod++) driver.append(driver.getOrCreateSeries(labelsOf(pod)), [0, 1]);
      driver.nowMs += HOUR_MS;
      const removal = driver.store.removeBefore(driver.nowMs);
      removal.next();
      const removed = driver.getOrCreateSeries(labelsOf(0));
      const notRemovedYet = driver.getOrCreateSeries(labelsOf(14_999));
      expect([driver.append(removed, [60, 2]), driver.append(notRemovedYet, [60, 2])]).toEqual(['stored', 'stored']);
      runToCompletion(removal);
      expect([...driver.store.select([{ name: '__name__', operator: '=', value: 'a' }], 0, Infinity)]).toEqual([
        notRemovedYet,
        removed,
      ]);
    });

    it('removes the oldest samples if the known series take too much memory', () => {
      const maxBytes = 4 * 2 ** 20;
      const { store } = new Driver({ maxBytes });
      const series = store.getOrCreateSeries({ __name__: 'a' })!;
      const batch = new SampleBatch();
      for (let second = 0; second < 600_000; second++) batch.add(series, START_MS + second * 1_000, Math.sqrt(second));
      store.store(batch, new Uint8Array(batch.length).fill(OUTCOME.stored));
      expect(store.memoryBytes).toBeGreaterThan(1.1 * maxBytes);
      runToCompletion(store.removeBefore(START_MS));
      expect(store.memoryBytes).toBeLessThan(1.1 * maxBytes);
      const samples = new SampleColumns();
      store.read(series, 0, Infinity, samples);
      expect(samples.values[samples.length - 1]).toBe(Math.sqrt(599_999));
      expect(samples.length).toBeGreaterThan(200_000);
      expect(samples.timesMs[samples.length - 1]! - samples.timesMs[0]!).toBe((samples.length - 1) * 1_000);
    });

    it('uses the memory of removed series again', () => {
      const { store } = new Driver();
      const batch = new SampleBatch();
      const sizes = Array.from({ length: 8 }, (_, day) => {
        const startMs = START_MS + day * DAY_MS;
        for (let pod = 0; pod < 2_000; pod++) {
          const series = store.getOrCreateSeries({ __name__: 'a', pod: `${day}-${pod}` })!;
          batch.clear();
          for (let minute = 0; minute < 200; minute++)
            batch.add(series, startMs + minute * MINUTE_MS, Math.sqrt(minute));
          store.store(batch, new Uint8Array(200).fill(OUTCOME.stored));
        }
        runToCompletion(store.removeBefore(startMs));
        return store.memoryBytes;
      });
      // Memory for chunks grows by a MiB at a time.
      expect(Math.max(...sizes)).toBeLessThan(2 * sizes[1]!);
    });
  });
});
