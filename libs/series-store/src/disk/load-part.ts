import { crc32 } from 'node:zlib';
import { findMax } from '@tocsin/common/collections';
import type { Sliced } from '@tocsin/common/time/slices';
import type { MemorySeriesStore } from '../memory-series-store';
import type { SampleBatch } from '../series-sink';
import { LocalIdMap } from './local-numbers';
import { readLog } from './log-reader';
import { getRangeStart, type LogState } from './log-writer';
import { readChunks, readTable, getTableBytes } from './pack-log';
import { type FileByteRange, readRecords, RECORD_MARKERS } from './records';
import type { SeriesTable } from './series-table';

/** The result of loading a data file. Times are in epoch ms, or -Infinity if the file has no samples. */
export interface LoadedFile {
  /** When the file's data begins. */
  readonly startMs: number;
  /** The time of the newest sample. */
  readonly lastMs: number;
  /** The corrupt byte ranges. */
  readonly corruptParts: readonly FileByteRange[];
  /** The state needed to keep appending to a log. Null for a chunk file or a corrupt log. */
  readonly state: LogState | null;
}

/** Adds a log's series to the store. Their samples are decoded on first use, so that startup doesn't wait for them. */
export function* loadLog(file: Buffer, store: MemorySeriesStore): Sliced<LoadedFile> {
  const { reader, ranges, corruptParts, startMs } = yield* readLog(file);
  const found = new FoundSeries(reader.table, store);
  let newestMs = -Infinity;
  for (const [range, records] of ranges) {
    const lastMs = findMax(records, (record) => record?.lastMs ?? -Infinity, -Infinity);
    const series = found.numbers.subarray(getRangeStart(range), getRangeStart(range + 1));
    store.addSamplesWhenUsed(series, lastMs, () => {
      for (const record of records) {
        if (record !== null && reader.readSamples(record)) store.addSamples(found.renamed(reader.batch));
        else reader.forgetValues();
      }
    });
    newestMs = Math.max(newestMs, lastMs);
    yield;
  }
  return { startMs, lastMs: newestMs, corruptParts, state: corruptParts.length > 0 ? null : found.state() };
}

/** Adds a chunk file's chunks to the store. Pass the same `tables` for all files. */
export function* loadChunks(file: Buffer, store: MemorySeriesStore, tables: SeriesTableCache): Sliced<LoadedFile> {
  const corruptParts: FileByteRange[] = [];
  let lastMs = -Infinity;
  tables.startFile();
  for (const part of readRecords(file, RECORD_MARKERS.chunks)) {
    if (part.content === null) {
      corruptParts.push(part);
      continue;
    }
    const found = tables.find(getTableBytes(part.content), store);
    readChunks(part.content, (series, chunk) => {
      const number = found.numbers[series]!;
      if (number !== NONE) store.addChunk(number, chunk);
      if (chunk.lastMs > lastMs) lastMs = chunk.lastMs;
    });
    yield;
  }
  return { startMs: lastMs, lastMs, corruptParts, state: null };
}

/**
 * A cache of the series tables (the labels of a block's series) in the previously loaded chunk file. Most blocks of the
 * next file have identical tables, so their series don't have to be looked up in the store again.
 */
export class SeriesTableCache {
  private before = new Map<number, KnownTable>();
  private current = new Map<number, KnownTable>();

  startFile(): void {
    this.before = this.current;
    this.current = new Map();
  }

  find(bytes: Buffer, store: MemorySeriesStore): FoundSeries {
    const checksum = crc32(bytes);
    let known = this.before.get(checksum);
    if (known === undefined || !known.bytes.equals(bytes) || !known.found.areIn(store)) {
      // A copy, so that the whole file need not stay in memory.
      known = { bytes: Buffer.from(bytes), found: new FoundSeries(readTable(bytes), store) };
    }
    this.current.set(checksum, known);
    return known.found;
  }
}

interface KnownTable {
  readonly bytes: Buffer;
  readonly found: FoundSeries;
}

/** The placeholder ID for a series whose labels were lost to file corruption. No real series has this ID. */
const NONE = 2 ** 32 - 1;

/** Finds the series of a file in the store, or creates them. */
class FoundSeries {
  /** The store's series IDs, indexed by the file's series IDs. */
  readonly numbers: Uint32Array;
  /** The store's pair IDs plus one, indexed by the file's pair IDs. 0 if the pair hasn't been looked up yet. */
  private readonly pairs: Uint32Array;

  constructor(table: SeriesTable, store: MemorySeriesStore) {
    this.numbers = new Uint32Array(table.seriesCount).fill(NONE);
    this.pairs = new Uint32Array(table.pairCount);
    const found: number[] = [];
    for (let series = 0; series < table.seriesCount; series++) {
      if (!table.has(series)) continue;
      const pairs = table.getPairs(series);
      // Assigning `length` is slow even if it doesn't change.
      if (found.length !== pairs.length) found.length = pairs.length;
      for (let at = 0; at < pairs.length; at++) {
        const pair = pairs[at]!;
        found[at] = (this.pairs[pair] ||= store.pairNumber(table.pairName(pair), table.pairValue(pair)) + 1) - 1;
      }
      this.numbers[series] = store.getOrCreateSeriesByPairs(found);
    }
  }

  /** Returns whether the store still has all of the file's series. It may evict some at startup to make room. */
  areIn(store: MemorySeriesStore): boolean {
    return this.numbers.every((series) => store.has(series));
  }

  /** Replaces the file's series IDs in a batch with the store's series IDs. */
  renamed(batch: SampleBatch): SampleBatch {
    for (let at = 0; at < batch.length; at++) batch.series[at] = this.numbers[batch.series[at]!]!;
    return batch;
  }

  /** Returns the state needed to append to the log. All of its series must have been found. */
  state(): LogState {
    const series = new LocalIdMap();
    const pairs = new LocalIdMap();
    for (const number of this.numbers) series.add(number);
    for (const number of this.pairs) pairs.add(number - 1);
    return { series, pairs };
  }
}
