import type { FileHandle } from 'node:fs/promises';
import { pipeline, Readable } from 'node:stream';
import { constants, createGunzip, createGzip } from 'node:zlib';
import { addCount } from '@tocsin/common/collections';
import { AppError } from '@tocsin/common/errors/app-error';
import { describeError } from '@tocsin/common/log/log';
import { pause } from '@tocsin/common/time/slices';
import {
  createCorruptSnapshotError,
  decodeEntry,
  decodeHeader,
  encodeHeader,
  encodeTrailer,
  type EntryChecks,
  type EntryWriters,
  createNewerSnapshotError,
  createNotASnapshotError,
  SNAPSHOT_UNUSABLE,
  type SnapshotEntry,
  type SnapshotHeader,
} from './snapshot';

/** The amount of data to encode, read, or store in one step, in characters or bytes. */
const CHUNK_LENGTH = 128 * 1_024;

/** The maximum number of snapshot entries in one batch. Redis must be able to store a batch with one command. */
const MAX_BATCH_ENTRIES = 128;

const GZIP_MAGIC = Buffer.from([0x1f, 0x8b]);

/** What a valid snapshot contains. */
export interface SnapshotSummary extends SnapshotHeader {
  /** The number of entries of each kind that occurs. */
  readonly countsByKind: ReadonlyMap<string, number>;
}

/**
 * Returns the bytes of a snapshot. Entries are requested only as fast as the bytes are read, and other work runs in
 * between.
 *
 * If `entries` throws, the stream fails before its trailer. `onEnd` is called in any case, with the error if there was
 * one.
 */
export function encodeSnapshot(
  header: SnapshotHeader,
  entries: AsyncIterable<SnapshotEntry>,
  onEnd: (error: Error | null) => void,
): Readable {
  const chunks = Readable.from(encodeChunks(header, entries), { objectMode: false });
  return pipeline(chunks, createGzip({ level: constants.Z_BEST_SPEED }), (error) => onEnd(error ?? null));
}

async function* encodeChunks(header: SnapshotHeader, entries: AsyncIterable<SnapshotEntry>): AsyncGenerator<string> {
  let chunk = `${encodeHeader(header)}\n`;
  let count = 0;
  for await (const entry of entries) {
    chunk += `${JSON.stringify(entry)}\n`;
    count++;
    if (chunk.length < CHUNK_LENGTH) continue;
    yield chunk;
    chunk = '';
    await pause();
  }
  yield `${chunk}${encodeTrailer(count)}\n`;
}

/**
 * Reads a whole snapshot. Throws `SNAPSHOT_UNUSABLE` if it is corrupt, truncated, or newer than this version.
 *
 * With `checks`, it also validates each entry, and assumes that an unknown kind of entry comes from a newer version.
 */
export async function checkSnapshot(file: FileHandle, checks: EntryChecks | null): Promise<SnapshotSummary> {
  if (!(await file.stat()).isFile()) throw createNotASnapshotError();
  const { buffer: magic } = await file.read(Buffer.alloc(GZIP_MAGIC.length), 0, GZIP_MAGIC.length, 0);
  if (!magic.equals(GZIP_MAGIC)) throw createNotASnapshotError();
  const countsByKind = new Map<string, number>();
  try {
    const header = await readSnapshot(file, ([kind, ...texts]) => {
      addCount(countsByKind, kind);
      if (checks !== null && Object.hasOwn(checks, kind)) checks[kind]?.(texts);
    });
    // Report an unknown kind of entry only after the gzip checksum has been verified. Before that, the unknown kind
    // could be the result of corruption.
    const hasUnknownKind = checks !== null && countsByKind.keys().some((kind) => !Object.hasOwn(checks, kind));
    if (hasUnknownKind) throw createNewerSnapshotError(header.createdBy);
    return { ...header, countsByKind };
  } catch (error) {
    const isExplained = error instanceof AppError && error.code === SNAPSHOT_UNUSABLE;
    throw isExplained ? error : createCorruptSnapshotError(describeError(error));
  }
}

/** Passes the entries of a checked snapshot to the writers, in order and in batches of one kind. */
export async function writeEntries(file: FileHandle, writers: EntryWriters): Promise<void> {
  let batch = { kind: '', items: [] as string[][], length: 0 };
  const writeBatch = async (): Promise<void> => {
    if (batch.items.length === 0) return;
    const write = writers[batch.kind];
    if (write === undefined) throw new Error(`cannot restore entries of the kind "${batch.kind}"`);
    await write(batch.items);
  };
  await readSnapshot(file, async ([kind, ...texts]) => {
    const isFull = batch.items.length === MAX_BATCH_ENTRIES || batch.length >= CHUNK_LENGTH;
    if (kind !== batch.kind || isFull) {
      await writeBatch();
      batch = { kind, items: [], length: 0 };
    }
    batch.items.push(texts);
    for (const text of texts) batch.length += text.length;
  });
  await writeBatch();
}

async function readSnapshot(
  file: FileHandle,
  onEntry: (entry: SnapshotEntry) => Promise<void> | void,
): Promise<SnapshotHeader> {
  let header: SnapshotHeader | null = null;
  let count = 0;
  let hasEnded = false;
  for await (const line of readLines(file)) {
    if (hasEnded) throw new Error('there is data after its end');
    if (header === null) {
      header = decodeHeader(line);
    } else if (line.startsWith('{')) {
      if (line !== encodeTrailer(count)) throw new Error('entries are missing');
      hasEnded = true;
    } else {
      await onEntry(decodeEntry(line));
      count++;
    }
  }
  if (header === null) throw createNotASnapshotError();
  if (!hasEnded) throw new Error('its end is missing');
  return header;
}

/** Throws at the end if the checksum of gzip doesn't match. */
async function* readLines(file: FileHandle): AsyncGenerator<string> {
  // The callback can ignore errors: `pipeline` destroys the gunzip stream, which makes the loop below throw.
  const text = pipeline(readChunks(file), createGunzip({ chunkSize: CHUNK_LENGTH }), () => {}).setEncoding('utf8');
  let rest = '';
  for await (const chunk of text as AsyncIterable<string>) {
    const lines = chunk.split('\n');
    lines[0] = rest + lines[0];
    rest = lines.pop() ?? '';
    yield* lines;
  }
}

/** Reads from the beginning and leaves the file open, so that a restore stores the same bytes that it has checked. */
async function* readChunks(file: FileHandle): AsyncGenerator<Buffer> {
  for (let position = 0; ;) {
    const { buffer, bytesRead } = await file.read(Buffer.alloc(CHUNK_LENGTH), 0, CHUNK_LENGTH, position);
    if (bytesRead === 0) return;
    position += bytesRead;
    yield buffer.subarray(0, bytesRead);
  }
}
