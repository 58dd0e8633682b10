import { runToCompletion } from '@tocsin/common/time/slices';
import { SampleColumns } from '@tocsin/promql-engine/sample-columns';
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { decodeChunk } from '../chunks/chunk-codec';
import { OUTCOME } from '../series-sink';
import { LogWriter } from './log-writer';
import { packLog, readChunks, readTable, getTableBytes } from './pack-log';
import { readRecord, RECORD_MARKERS } from './records';
import { LabelList } from './testing/label-list';
import { batchOf, randomBatches, type Sample } from './testing/random-batches';

const START_MS = Date.UTC(2026, 0, 1);
const SERIES = Array.from({ length: 10_000 }, (_, series) => ({ __name__: 'up', series: String(series) }));

function logOf(batches: readonly (readonly Sample[])[]): Buffer {
  const writer = new LogWriter(new LabelList(SERIES));
  const record = (samples: readonly Sample[]): Buffer =>
    Buffer.from(
      writer.records(
        batchOf(samples),
        samples.map(() => OUTCOME.stored),
        START_MS,
      ),
    );
  return Buffer.concat(batches.map(record));
}

function pack(log: Buffer): Buffer {
  const written: Buffer[] = [];
  runToCompletion(packLog(log, (bytes) => written.push(Buffer.from(bytes))));
  return Buffer.concat(written);
}

/** The samples of a chunk file, by series and time. */
function unpack(file: Buffer): Map<string, number | null> {
  const samples = new Map<string, number | null>();
  for (
    let part = readRecord(file, RECORD_MARKERS.chunks, 0);
    part;
    part = readRecord(file, RECORD_MARKERS.chunks, part.end)
  ) {
    if (part.content === null) continue;
    const table = readTable(getTableBytes(part.content));
    readChunks(part.content, (series, chunk) => {
      const columns = new SampleColumns();
      decodeChunk(chunk, columns);
      const name = table.pairValue(table.getPairs(series)[1]!);
      for (let at = 0; at < columns.length; at++) {
        samples.set(`${name} ${columns.timesMs[at]}`, columns.isStale(at) ? null : columns.values[at]!);
      }
    });
  }
  return samples;
}

describe('packLog', () => {
  it('keeps every sample; of two with the same time, the first', () => {
    fc.assert(
      fc.property(randomBatches(SERIES.length, START_MS), (batches) => {
        const expected = new Map<string, number | null>();
        for (const { series, timeMs, value } of batches.flat()) {
          const key = `${series} ${timeMs}`;
          if (!expected.has(key)) expected.set(key, value);
        }
        expect(unpack(pack(logOf(batches)))).toEqual(expected);
      }),
    );
  });

  it('has no wrong value after a corrupt record, whose series can be any', () => {
    const rounds = [1, 2, 3, 4].map((round) =>
      SERIES.map((_, series) => ({ series, timeMs: START_MS + round, value: series % 3 === 0 ? 7 : round * Math.PI })),
    );
    const log = logOf(rounds);
    const whole = unpack(pack(log));
    const secondRound = logOf(rounds.slice(0, 1)).length;
    log[secondRound + 100]! ^= 1;
    const found = unpack(pack(log));
    expect(found.size).toBeLessThan(whole.size);
    expect(found.size).toBeGreaterThan(SERIES.length);
    for (const [sample, value] of found) expect(value).toBe(whole.get(sample));
  });

  const oneOfEach = (series: readonly number[]): Buffer =>
    pack(logOf([series.map((each) => ({ series: each, timeMs: START_MS, value: each }))]));
  const blocksOf = (file: Buffer): Buffer[] => {
    const blocks: Buffer[] = [];
    for (
      let part = readRecord(file, RECORD_MARKERS.chunks, 0);
      part;
      part = readRecord(file, RECORD_MARKERS.chunks, part.end)
    ) {
      blocks.push(part.content!);
    }
    return blocks;
  };

  it('makes blocks with the same series, although one is missing and they come in another order', () => {
    const tables = (series: readonly number[]) =>
      blocksOf(oneOfEach(series)).map((block) => getTableBytes(block).toString('hex'));
    const all = SERIES.map((_, series) => series);
    const before = tables(all);
    expect(before.length).toBeGreaterThan(10);
    const after = new Set(tables([...all.slice(5_000), ...all.slice(0, 5_000)].filter((series) => series !== 2_000)));
    expect(before.filter((table) => !after.has(table)).length).toBeLessThanOrEqual(4);
  });

  it('loses only the series of a corrupt block', () => {
    const file = oneOfEach(SERIES.map((_, series) => series));
    const lengths = blocksOf(file).map((block) => readTable(getTableBytes(block)).seriesCount);
    file[20]! ^= 1;
    expect(unpack(file).size).toBe(SERIES.length - lengths[0]!);
  });

  it('can be read wherever it was cut or filled with zeros', () => {
    const file = oneOfEach([1, 2, 3]);
    const whole = unpack(file);
    for (let at = 0; at <= file.length; at++) {
      const expected = at === file.length ? whole : new Map();
      expect(unpack(file.subarray(0, at))).toEqual(expected);
      expect(unpack(Buffer.from(file).fill(0, at))).toEqual(
        file.subarray(at).every((byte) => byte === 0) ? whole : expected,
      );
    }
  });
});
