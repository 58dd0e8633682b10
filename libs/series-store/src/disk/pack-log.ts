import { crc32 } from 'node:zlib';
import type { Sliced } from '@tocsin/common/time/slices';
import { type Chunk, encodeChunk } from '../chunks/chunk-codec';
import { LocalIdMap } from './local-numbers';
import { readLog, readLogSeries } from './log-reader';
import { ByteReader, ByteWriter, RECORD_MARKERS, writeRecord } from './records';
import { type LabelPairs, SeriesTable, writeSeries } from './series-table';

/** The most samples per chunk. Chunks are kept small because a query decodes whole chunks. */
const SAMPLES_OF_CHUNK = 240;

/** The average and maximum number of series per block. Corruption loses the samples of one block. */
const MEAN_BLOCK = 512;
const MAX_BLOCK = 4 * MEAN_BLOCK;

/** Compacts a log into a chunk file, passing the output to `write` piece by piece. */
export function* packLog(log: Buffer, write: (bytes: Buffer) => void): Sliced<void> {
  const content = yield* readLog(log);
  const { table } = content.reader;
  const file = new ByteWriter();
  const block = new BlockWriter(table);
  const ends = new BlockEnds(table);
  const writeBlock = (): void => {
    file.clear();
    block.write(file);
    write(file.written());
  };
  let before = -1;
  yield* readLogSeries(content, (series, samples, from, to) => {
    if (before !== -1 && (block.seriesCount >= MAX_BLOCK || ends.has(before))) writeBlock();
    for (let start = from; start < to; start += SAMPLES_OF_CHUNK) {
      block.add(series, encodeChunk(samples, start, Math.min(start + SAMPLES_OF_CHUNK, to)));
    }
    before = series;
  });
  if (before !== -1) writeBlock();
}

/**
 * Picks block boundaries by hashing each series' labels. That way, most blocks of the next file contain the same series
 * even if some were added, removed, or moved, and startup resolves each block's series only once.
 */
class BlockEnds {
  /** Cached hashes, indexed by pair ID. */
  private readonly hashes: number[] = [];

  constructor(private readonly labels: LabelPairs) {}

  has(series: number): boolean {
    const pairs = this.labels.getPairs(series);
    let hash = 0;
    for (let at = 0; at < pairs.length; at++) hash = Math.imul(hash ^ this.hashOf(pairs[at]!), 0x9e3779b1);
    return (hash >>> 16) % MEAN_BLOCK === 0;
  }

  private hashOf(pair: number): number {
    return (this.hashes[pair] ??= crc32(`${this.labels.pairName(pair)}=${this.labels.pairValue(pair)}`));
  }
}

/** Collects the blocks of a chunk file: each has some series, with their labels and chunks. */
class BlockWriter {
  private readonly series = new LocalIdMap();
  private readonly pairs = new LocalIdMap();
  private readonly chunks = new ByteWriter();
  private beforeMs = 0;

  constructor(private readonly labels: LabelPairs) {}

  get seriesCount(): number {
    return this.series.length;
  }

  /** Adds a chunk to the block. All chunks of a series must be added consecutively. */
  add(series: number, { firstMs, lastMs, count, bytes }: Chunk): void {
    const into = this.chunks;
    const isNew = this.series.toLocal(series) < 0;
    if (isNew) this.series.add(series);
    into.byte(isNew ? 1 : 0);
    into.signed(firstMs - this.beforeMs);
    into.varint(lastMs - firstMs);
    into.varint(count);
    into.varint(bytes.length);
    into.append(bytes);
    this.beforeMs = firstMs;
  }

  /** Writes the block and begins the next one. */
  write(into: ByteWriter): void {
    writeRecord(into, RECORD_MARKERS.chunks, () => {
      into.uint32(0);
      const start = into.length;
      writeSeries(into, this.labels, this.series, this.pairs, 0, this.seriesCount);
      into.bytes.writeUInt32LE(into.length - start, start - 4);
      into.append(this.chunks.written());
    });
    this.series.clear();
    this.pairs.clear();
    this.chunks.clear();
    this.beforeMs = 0;
  }
}

/** Returns the encoded series table (the series' labels) of a chunk file block. Equal bytes mean equal series. */
export function getTableBytes(content: Buffer): Buffer {
  return content.subarray(4, 4 + content.readUInt32LE(0));
}

/** Decodes the series table of a chunk file block, as returned by `getTableBytes`. */
export function readTable(bytes: Buffer): SeriesTable {
  const table = new SeriesTable();
  table.read(new ByteReader(bytes));
  return table;
}

/**
 * Calls `use` with each chunk of a block and the ID of its series in the table. The chunk shares the bytes of the
 * block.
 */
export function readChunks(content: Buffer, use: (series: number, chunk: Chunk) => void): void {
  const from = new ByteReader(content, 4 + content.readUInt32LE(0));
  let series = -1;
  let firstMs = 0;
  while (from.at < content.length) {
    series += from.byte();
    firstMs += from.signed();
    const lastMs = firstMs + from.varint();
    const count = from.varint();
    const length = from.varint();
    // A plain `Uint8Array` view is several times faster to create than `Buffer.subarray`.
    const bytes = new Uint8Array(content.buffer, content.byteOffset + from.at, length);
    from.at += length;
    use(series, { firstMs, lastMs, count, bytes });
  }
}
