// The format of sealed batches. A block's index is a CRC-32 of the rest, a header as one line of JSON, and its search
// keys. Its data is the batches' text, compressed with zstd, which has its own checksum.
import { constants, crc32, zstdCompressSync, zstdDecompressSync } from 'node:zlib';
import type { Sliced } from '@tocsin/common/time/slices';
import type { ListedBlock, StoredBlock } from '@tocsin/state/disk/block-table';
import { collectKeys } from './search-keys';
import type { TimelineEvent } from './timeline-event';
import { decodeEvent, type TimelineBatch } from './timeline-store';

/** A block ends with the batch that reaches this many characters. */
export const BLOCK_LENGTH = 64 * 1_024;

const VERSION = 1;
const CHECKSUM_BYTES = 4;

/** About what a header takes, together with the store's own bookkeeping for a block. */
const OVERHEAD_BYTES = 256;

/** Separates batches. JSON escapes control characters, so no event contains it. */
const SEPARATOR = '\u001e';

interface BlockHeader {
  readonly version: number;
  readonly firstId: string;
  /** The time of the earliest event, which can be long before it was stored. */
  readonly fromMs: number;
  /** When the last batch was stored. */
  readonly toMs: number;
  /** The total size of all blocks ever before this one, and including it. Two blocks thus tell the size of a log. */
  readonly startBytes: number;
  readonly endBytes: number;
}

/** What is known about a block without opening it. */
export interface BlockIndex extends BlockHeader {
  readonly keys: Int32Array;
}

/** Packs batches, oldest first, into blocks of about `length` characters. It leaves out those that fill no block. */
export function* packBlocks(
  batches: readonly TimelineBatch[],
  length: number,
  startBytes: number,
): Sliced<StoredBlock[]> {
  const blocks: StoredBlock[] = [];
  let start = 0;
  let filled = 0;
  let totalBytes = startBytes;
  for (const [at, { text }] of batches.entries()) {
    filled += text.length;
    if (filled < length) continue;
    const { block, endBytes } = packBlock(batches.slice(start, at + 1), totalBytes);
    blocks.push(block);
    totalBytes = endBytes;
    start = at + 1;
    filled = 0;
    yield;
  }
  return blocks;
}

function packBlock(batches: readonly TimelineBatch[], startBytes: number): { block: StoredBlock; endBytes: number } {
  const first = batches[0]!;
  const last = batches.at(-1)!;
  const events = batches.flatMap(listEvents);
  const keys = new Uint8Array(collectKeys(events).buffer);
  const plain = batches.map(({ id, keptAtMs, text }) => `${id} ${keptAtMs}\n${text}`).join(SEPARATOR);
  // The result is a view of a larger buffer, so it is copied.
  const data = new Uint8Array(zstdCompressSync(plain, { params: { [constants.ZSTD_c_checksumFlag]: 1 } }));
  const endBytes = startBytes + data.length + keys.length + OVERHEAD_BYTES;
  const period = { fromMs: findEarliestMs(first, events), toMs: last.keptAtMs };
  const header: BlockHeader = { version: VERSION, firstId: first.id, ...period, startBytes, endBytes };
  const index = Buffer.concat([Buffer.alloc(CHECKSUM_BYTES), Buffer.from(`${JSON.stringify(header)}\n`), keys]);
  index.writeUInt32LE(crc32(index.subarray(CHECKSUM_BYTES)));
  return { block: { id: last.id, index, data }, endBytes };
}

/** Returns the time of the earliest event, but no later than when the batch was stored. */
export function findEarliestMs(batch: TimelineBatch, events = listEvents(batch)): number {
  return events.reduce((earliestMs, { atMs }) => Math.min(earliestMs, atMs), batch.keptAtMs);
}

function listEvents({ text }: TimelineBatch): TimelineEvent[] {
  return text.split('\n').flatMap((line) => decodeEvent(line) ?? []);
}

/** Decodes the index of a block. Throws if it is corrupt or of an unknown version. */
export function decodeIndex({ index }: ListedBlock): BlockIndex {
  if (index.length < CHECKSUM_BYTES) throw new Error('the index of a block is missing');
  const bytes = Buffer.from(index.buffer, index.byteOffset, index.length);
  const content = bytes.subarray(CHECKSUM_BYTES);
  if (bytes.readUInt32LE() !== crc32(content)) throw new Error('the index of a block has a wrong checksum');
  const end = content.indexOf('\n');
  const header = JSON.parse(content.toString('latin1', 0, end)) as BlockHeader;
  if (header.version !== VERSION) throw new Error(`a block has the unknown version ${header.version}`);
  // The copy aligns the keys in memory.
  const keys = Buffer.from(content.subarray(end + 1));
  const count = keys.length / Int32Array.BYTES_PER_ELEMENT;
  return Object.assign(header, { keys: new Int32Array(keys.buffer, keys.byteOffset, count) });
}

/** Returns the batches of a block, oldest first. Throws if the data is corrupt. */
export function unpackBlock(id: string, data: Uint8Array): TimelineBatch[] {
  const plain = zstdDecompressSync(data, { chunkSize: 1.25 * BLOCK_LENGTH }).toString();
  const batches = plain.split(SEPARATOR).map((part) => {
    const idEnd = part.indexOf(' ');
    const timeEnd = part.indexOf('\n');
    return {
      id: part.slice(0, idEnd),
      keptAtMs: Number(part.slice(idEnd + 1, timeEnd)),
      text: part.slice(timeEnd + 1),
    };
  });
  if (batches.at(-1)?.id !== id) throw new Error('a block is incomplete');
  return batches;
}
