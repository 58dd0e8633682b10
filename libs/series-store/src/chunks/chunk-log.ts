import type { SampleColumns } from '@tocsin/promql-engine/sample-columns';
import { type Chunk, maxChunkBytes, readChunk, writeChunk } from './chunk-codec';
import { WholeNumberReader, encodeZigzag, decodeZigzag, writeVarint } from './whole-numbers';

const BLOCK_BYTES = 1 << 20;
const MAX_HEADER_BYTES = 24;

/** The address of a chunk in the log. Later chunks have higher addresses. */
export type ChunkAddress = number;
export const NO_CHUNK: ChunkAddress = -1;

interface Block {
  readonly bytes: Uint8Array;
  /** The first timestamp of the block's first chunk. The other chunks store theirs relative to it. */
  readonly firstMs: number;
  /** The newest timestamp in any of the block's chunks. */
  lastMs: number;
}

/** What is written before each chunk. */
interface Header {
  /** The previous chunk of the series. */
  previous: ChunkAddress;
  firstMs: number;
  count: number;
}

/**
 * The chunks of all series, appended to large blocks. Each chunk links to the previous chunk of its series. Chunks are
 * never removed individually; the oldest block is dropped once all of its chunks have expired.
 */
export class ChunkLog {
  private readonly blocks: Block[] = [];
  private removedBlocks = 0;
  /** The newest timestamp in any removed block, or -Infinity if none has been removed. */
  removedMs = -Infinity;
  /** The used bytes of the last block. */
  private used = 0;
  /** The size of all blocks. */
  bytes = 0;
  /** Scratch objects that every read reuses. */
  private readonly header: Header = { previous: NO_CHUNK, firstMs: 0, count: 0 };
  private readonly places: ChunkAddress[] = [];

  /** Compresses the samples from `from` to `to` (exclusive) into a chunk that follows the series' chunk `previous`. */
  add(samples: SampleColumns, from: number, to: number, previous: ChunkAddress): ChunkAddress {
    const { timesMs } = samples;
    const block = this.reserve(maxChunkBytes(to - from), timesMs[from]!, timesMs[to - 1]!);
    const place = this.writeHeader(block, { previous, firstMs: timesMs[from]!, count: to - from });
    this.used = writeChunk(samples, from, to, block.bytes, this.used);
    return place;
  }

  addChunk(chunk: Chunk, previous: ChunkAddress): ChunkAddress {
    const block = this.reserve(chunk.bytes.length, chunk.firstMs, chunk.lastMs);
    const place = this.writeHeader(block, { previous, firstMs: chunk.firstMs, count: chunk.count });
    block.bytes.set(chunk.bytes, this.used);
    this.used += chunk.bytes.length;
    return place;
  }

  /** Appends a series' samples in an inclusive time range. `last` is the series' newest chunk. */
  read(last: ChunkAddress, fromMs: number, toMs: number, into: SampleColumns): void {
    const header = this.header;
    const places = this.places;
    let count = 0;
    for (let place = last; this.has(place); place = header.previous) {
      this.readHeader(place);
      if (header.firstMs <= toMs) places[count++] = place;
      if (header.firstMs <= fromMs) break;
    }
    if (count === 0) return;
    const start = into.length;
    while (count > 0) {
      const at = this.readHeader(places[--count]!);
      readChunk(this.getBlock(places[count]!).bytes, at, header.firstMs, header.count, into);
    }
    removeOutside(into, start, fromMs, toMs);
  }

  /** The last chunk that starts before a time, or `NO_CHUNK`. */
  findBefore(last: ChunkAddress, timeMs: number): ChunkAddress {
    for (let place = last; this.has(place); place = this.header.previous) {
      this.readHeader(place);
      if (this.header.firstMs < timeMs) return place;
    }
    return NO_CHUNK;
  }

  /** The first time of a chunk, and the previous chunk of its series. */
  describe(place: ChunkAddress): { readonly firstMs: number; readonly previous: ChunkAddress } {
    this.readHeader(place);
    return { ...this.header };
  }

  /** Removes the blocks whose samples are all older than `timeMs`. */
  removeBefore(timeMs: number): void {
    while (this.blocks.length > 0 && this.blocks[0]!.lastMs < timeMs) this.removeOldest();
  }

  /** Removes the oldest block. */
  removeOldest(): void {
    const block = this.blocks.shift();
    if (block === undefined) return;
    this.bytes -= block.bytes.length;
    this.removedBlocks++;
    this.removedMs = Math.max(this.removedMs, block.lastMs);
  }

  private has(place: ChunkAddress): boolean {
    return place >= this.removedBlocks * BLOCK_BYTES;
  }

  private getBlock(place: ChunkAddress): Block {
    return this.blocks[Math.floor(place / BLOCK_BYTES) - this.removedBlocks]!;
  }

  /** The last block, with room for a chunk. */
  private reserve(chunkBytes: number, firstMs: number, lastMs: number): Block {
    const needed = MAX_HEADER_BYTES + chunkBytes;
    let block = this.blocks.at(-1);
    if (block === undefined || this.used + needed > BLOCK_BYTES) {
      // A chunk that is larger than the usual block size gets an oversized block to itself.
      block = { bytes: new Uint8Array(Math.max(BLOCK_BYTES, needed)), firstMs, lastMs };
      this.blocks.push(block);
      this.bytes += block.bytes.length;
      this.used = 0;
    }
    if (lastMs > block.lastMs) block.lastMs = lastMs;
    return block;
  }

  private writeHeader(block: Block, { previous, firstMs, count }: Header): ChunkAddress {
    const place = (this.removedBlocks + this.blocks.length - 1) * BLOCK_BYTES + this.used;
    let end = writeVarint(block.bytes, this.used, previous === NO_CHUNK ? 0 : place - previous);
    end = writeVarint(block.bytes, end, encodeZigzag(firstMs - block.firstMs));
    this.used = writeVarint(block.bytes, end, count);
    return place;
  }

  /** Reads a chunk's header into `this.header`, and returns the offset of the chunk's data in its block. */
  private readHeader(place: ChunkAddress): number {
    const block = this.getBlock(place);
    const reader = new WholeNumberReader(block.bytes, place % BLOCK_BYTES);
    const distance = reader.readVarint();
    this.header.previous = distance === 0 ? NO_CHUNK : place - distance;
    this.header.firstMs = block.firstMs + decodeZigzag(reader.readVarint());
    this.header.count = reader.readVarint();
    return reader.at;
  }
}

/** Removes the samples from index `start` on that are outside a time range. Both ends belong to the range. */
function removeOutside(samples: SampleColumns, start: number, fromMs: number, toMs: number): void {
  const { timesMs, values } = samples;
  while (samples.length > start && timesMs[samples.length - 1]! > toMs) samples.length--;
  let first = start;
  while (first < samples.length && timesMs[first]! < fromMs) first++;
  if (first === start) return;
  timesMs.copyWithin(start, first, samples.length);
  values.copyWithin(start, first, samples.length);
  samples.length -= first - start;
}
