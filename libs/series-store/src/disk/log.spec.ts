import type { Labels } from '@tocsin/labels/label-set';
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { OUTCOME } from '../series-sink';
import { LogReader } from './log-reader';
import { LogWriter } from './log-writer';
import { readRecord, RECORD_MARKERS } from './records';
import { LabelList } from './testing/label-list';
import { batchOf, randomBatches, type Sample, samplesIn } from './testing/random-batches';

const START_MS = Date.UTC(2026, 0, 1);

const SERIES: readonly Labels[] = Array.from({ length: 40 }, (_, series) => ({
  __name__: `metric_${series % 7}`,
  instance: `host-${series % 3}:9100`,
  job: 'node',
  ...(series % 5 === 0 ? { path: `/é/${series}` } : {}),
  series: String(series),
}));

/** A sample with the labels of its series instead of a number. */
type Named = Omit<Sample, 'series'> & { readonly labels: Labels };

const named = (samples: readonly Sample[]): Named[] =>
  samples.map(({ series, ...rest }) => ({ ...rest, labels: SERIES[series]! }));

const allStored = (samples: readonly Sample[]) => samples.map(() => OUTCOME.stored);

function write(batches: readonly (readonly Sample[])[]): Buffer[] {
  const writer = new LogWriter(new LabelList(SERIES));
  return batches.map((samples, at) =>
    Buffer.from(writer.records(batchOf(samples), allStored(samples), START_MS + at * 15_000)),
  );
}

/** The samples of each valid record. */
function read(log: Buffer): Named[][] {
  const reader = new LogReader();
  const batches: Named[][] = [];
  for (let part = readRecord(log, RECORD_MARKERS.log, 0); part; part = readRecord(log, RECORD_MARKERS.log, part.end)) {
    if (part.content === null || !reader.read(part.content)) {
      reader.forgetValues();
      continue;
    }
    const { table, batch } = reader;
    const labelsOf = (series: number): Labels =>
      Object.fromEntries(Array.from(table.getPairs(series), (pair) => [table.pairName(pair), table.pairValue(pair)]));
    batches.push(samplesIn(batch).map(({ series, ...rest }) => ({ ...rest, labels: labelsOf(series) })));
  }
  return batches;
}

describe('a log of samples', () => {
  it('gives back every sample with its labels', () => {
    fc.assert(
      fc.property(randomBatches(SERIES.length, START_MS), (batches) => {
        expect(read(Buffer.concat(write(batches)))).toEqual(batches.map(named));
      }),
    );
  });

  it('has only the samples that are stored', () => {
    const writer = new LogWriter(new LabelList(SERIES));
    const samples = [1, 2, 3].map((series) => ({ series, timeMs: START_MS, value: series }));
    const record = writer.records(batchOf(samples), [OUTCOME.same, OUTCOME.stored, OUTCOME.tooOld], START_MS);
    expect(read(record)).toEqual([named([samples[1]!])]);
  });

  it('takes little space', () => {
    const rounds = Array.from({ length: 60 }, (_, round) =>
      SERIES.map((_, series) => ({
        series,
        timeMs: START_MS + round * 15_000,
        value: series % 2 ? 1 : round * series,
      })),
    );
    expect(Buffer.concat(write(rounds)).length / (60 * SERIES.length)).toBeLessThan(2);
  });
});

describe('a corrupt log', () => {
  const batches = Array.from({ length: 8 }, (_, at) =>
    Array.from({ length: 5 }, (_, place) => ({ series: 2 * at + place, timeMs: START_MS + at, value: at % 3 })),
  );
  const records = write(batches);
  const whole = Buffer.concat(records);
  const expected = batches.map(named);
  /** How many records end before this byte. */
  const recordsBefore = (at: number) => {
    let end = 0;
    return records.findIndex((record) => (end += record.length) > at);
  };

  it('has everything before the byte where it was cut', () => {
    for (let length = 0; length < whole.length; length++) {
      expect(read(whole.subarray(0, length))).toEqual(expected.slice(0, recordsBefore(length)));
    }
  });

  it('has everything before a changed byte, and nothing wrong after it', () => {
    const known = new Set(expected.flat().map((sample) => JSON.stringify(sample)));
    for (let at = 0; at < whole.length; at++) {
      const damaged = Buffer.from(whole);
      damaged[at]! ^= 1 << (at % 8);
      const found = read(damaged);
      const before = recordsBefore(at);
      expect(found.slice(0, before)).toEqual(expected.slice(0, before));
      expect(found.length).toBe(batches.length - 1);
      expect(found.flat().filter((sample) => !known.has(JSON.stringify(sample)))).toEqual([]);
    }
  });

  it('has later samples whose series and values do not depend on the corruption', () => {
    const own = [[1], [2], [3]].map((series) =>
      series.map((each) => ({ series: each, timeMs: START_MS, value: each })),
    );
    const parts = write(own);
    parts[1]![20]! ^= 1;
    expect(read(Buffer.concat(parts))).toEqual([named(own[0]!), named(own[2]!)]);
  });
});
