import { getOrAdd } from '@tocsin/common/collections';
import type { Sliced } from '@tocsin/common/time/slices';
import { SampleColumns } from '@tocsin/promql-engine/sample-columns';
import { type Chunk, decodeChunk } from '../chunks/chunk-codec';
import { ChunkLog, type ChunkAddress, NO_CHUNK } from '../chunks/chunk-log';
import { ensureLength } from '../columns';
import { HEAD_SAMPLES, Heads } from './heads';

/** How many of a series' newest samples stay uncompressed (5 minutes at 15s), so that most rules decode no chunks. */
const RECENT_SAMPLES = 20;
const CHUNK_SAMPLES = HEAD_SAMPLES - RECENT_SAMPLES;

/** Samples from disk whose loading is deferred until one of their series, identified by `rows`, is used. */
interface Waiting {
  readonly rows: readonly number[];
  readonly add: () => void;
}

/** How many out-of-order samples are buffered per series before they are merged into its chunks. */
const MAX_LATE = 64;

/**
 * The samples of all series, by row. A series' newest samples are in its head; when the head fills up, most of them are
 * compressed into a chunk. Out-of-order samples are buffered separately, because merging them means recompressing
 * chunks.
 */
export class SeriesSamples {
  private readonly heads = new Heads();
  private readonly chunks = new ChunkLog();
  private lastMsOf = new Float64Array(0);
  private lastChunks = new Float64Array(0);
  /** The number of samples in the next chunk. */
  private chunkSizes = new Uint8Array(0);
  private readonly late = new Map<number, SampleColumns>();
  private readonly waiting = new Map<number, Waiting>();
  /** For each row, its key in `waiting`, or 0 if all of its samples are loaded. */
  private waitingOf = new Uint32Array(0);
  private lastWaiting = 0;
  private readonly head = new SampleColumns(HEAD_SAMPLES);
  private readonly rewritten = new SampleColumns();
  private readonly found = new SampleColumns(1);

  get bytes(): number {
    return this.heads.bytes + this.chunks.bytes;
  }

  get headBytes(): number {
    return this.heads.bytes;
  }

  /** The time of the newest sample that has been dropped, or -Infinity. */
  get removedMs(): number {
    return this.chunks.removedMs;
  }

  /** Prepares a row for a new series. */
  create(row: number): void {
    this.heads.reserve(row);
    this.lastMsOf = ensureLength(this.lastMsOf, row + 1);
    this.lastChunks = ensureLength(this.lastChunks, row + 1);
    this.chunkSizes = ensureLength(this.chunkSizes, row + 1);
    this.waitingOf = ensureLength(this.waitingOf, row + 1);
    this.reset(row);
    // A target's series get their samples together. Varying the first chunk's size keeps them from all being compressed
    // during the same scrape.
    this.chunkSizes[row] = 1 + (row % CHUNK_SAMPLES);
  }

  /** Defers loading samples from disk: `add` runs the first time that any of the series in `rows` is used. */
  addWhenUsed(rows: readonly number[], add: () => void): void {
    for (const row of rows) this.completeRow(row);
    this.waiting.set(++this.lastWaiting, { rows, add });
    for (const row of rows) this.waitingOf[row] = this.lastWaiting;
  }

  /** Returns whether all deferred samples have been loaded for the series in `row`, or for all series by default. */
  isComplete(row?: number): boolean {
    return row === undefined ? this.waiting.size === 0 : this.waitingOf[row] === 0;
  }

  /** Loads all samples whose loading from disk was deferred. */
  *complete(): Sliced<void> {
    for (const { rows } of this.waiting.values()) {
      this.completeRow(rows[0]!);
      yield;
    }
  }

  /** The time of the newest sample, −Infinity without samples. */
  lastMs(row: number): number {
    if (this.waitingOf[row] !== 0) this.completeRow(row);
    return this.lastMsOf[row]!;
  }

  /** Appends a sample of `samples`, which must be newer than `lastMs`. */
  append(row: number, samples: SampleColumns, at: number): void {
    const timeMs = samples.timesMs[at]!;
    if (this.heads.length(row) >= this.chunkSizes[row]! + RECENT_SAMPLES) this.compress(row, this.chunkSizes[row]!);
    if (!this.heads.hasRoom(row, timeMs)) this.compress(row, this.heads.length(row));
    this.heads.append(row, samples, at);
    this.lastMsOf[row] = timeMs;
  }

  /** Inserts an out-of-order sample. The series must not already have a sample with the same timestamp. */
  insert(row: number, samples: SampleColumns, at: number): void {
    const late = getOrAdd(this.late, row, () => new SampleColumns(8));
    insertSample(late, samples, at);
    if (late.length >= MAX_LATE) this.mergeLate(row);
  }

  /** Appends the samples in a time range, both ends included. */
  read(row: number, fromMs: number, toMs: number, into: SampleColumns): void {
    if (this.waitingOf[row] !== 0) this.completeRow(row);
    const start = into.length;
    const hasHead = this.heads.length(row) > 0;
    if (!hasHead || fromMs < this.heads.startMs(row)) this.chunks.read(this.lastChunks[row]!, fromMs, toMs, into);
    if (hasHead) this.heads.read(row, fromMs, toMs, into);
    const late = this.late.size === 0 ? undefined : this.late.get(row);
    if (late !== undefined) mergeSamples(into, start, late, fromMs, toMs);
  }

  /**
   * Restores a sample from disk, unless the series already has a sample at that time. Unlike `append`, it fills the
   * uncompressed buffer completely before compressing, because compression is the slowest step of loading.
   */
  add(row: number, samples: SampleColumns, at: number): void {
    const timeMs = samples.timesMs[at]!;
    if (timeMs <= this.lastMs(row)) {
      if (!this.hasSampleAt(row, timeMs)) this.insert(row, samples, at);
      return;
    }
    if (this.heads.length(row) === HEAD_SAMPLES) this.compress(row, CHUNK_SAMPLES);
    if (!this.heads.hasRoom(row, timeMs)) this.compress(row, this.heads.length(row));
    this.heads.append(row, samples, at);
    this.lastMsOf[row] = timeMs;
  }

  /** Adds a chunk. Samples that the series has already are ignored. */
  addChunk(row: number, chunk: Chunk): void {
    if (chunk.firstMs <= this.lastMs(row)) return this.addOverlapping(row, chunk);
    if (this.heads.length(row) > 0) this.compress(row, this.heads.length(row));
    this.lastChunks[row] = this.chunks.addChunk(chunk, this.lastChunks[row]!);
    this.lastMsOf[row] = chunk.lastMs;
  }

  /** Merges a series' buffered out-of-order samples into its regular samples. */
  mergeLate(row: number): void {
    if (this.late.has(row)) this.rewrite(row, Infinity);
  }

  /** Removes the samples after a time. */
  removeAfter(row: number, timeMs: number): void {
    this.rewrite(row, timeMs);
  }

  /** Frees the memory of samples older than `timeMs`. Some may remain readable, because whole blocks are freed. */
  removeBefore(timeMs: number): void {
    this.chunks.removeBefore(timeMs);
  }

  /** Releases the memory of the oldest chunks until the others take at most this many bytes. */
  shrinkTo(chunkBytes: number): void {
    while (this.chunks.bytes > chunkBytes) this.chunks.removeOldest();
  }

  private completeRow(row: number): void {
    const key = this.waitingOf[row]!;
    const waiting = this.waiting.get(key);
    if (waiting === undefined) return;
    this.waiting.delete(key);
    for (const one of waiting.rows) this.waitingOf[one] = 0;
    waiting.add();
  }

  /** Removes all samples. */
  reset(row: number): void {
    this.heads.clear(row);
    this.lastMsOf[row] = -Infinity;
    this.lastChunks[row] = NO_CHUNK;
    this.late.delete(row);
  }

  /** Moves the oldest `count` uncompressed samples of a series into a new compressed chunk. */
  private compress(row: number, count: number): void {
    const head = this.head;
    head.clear();
    this.heads.read(row, -Infinity, Infinity, head);
    this.heads.removeFirst(row, count);
    this.lastChunks[row] = this.chunks.add(head, 0, count, this.lastChunks[row]!);
    this.chunkSizes[row] = CHUNK_SAMPLES;
  }

  /** Rewrites a series' recent samples, merging in its out-of-order samples and dropping any after `toMs`. */
  private rewrite(row: number, toMs: number): void {
    const firstLateMs = this.late.get(row)?.timesMs[0] ?? Infinity;
    const { firstMs, previous } = this.unchangedBefore(row, Math.min(firstLateMs, toMs));
    const samples = this.rewritten;
    samples.clear();
    this.read(row, firstMs, toMs, samples);
    this.reset(row);
    this.lastChunks[row] = previous;
    for (let at = 0; at < samples.length; at++) this.append(row, samples, at);
  }

  /**
   * Returns the time to rewrite a series from if its samples change from `timeMs` on, and the last chunk to keep. It
   * rewrites as little as possible, because the memory of replaced chunks is only freed much later.
   */
  private unchangedBefore(row: number, timeMs: number): { readonly firstMs: number; readonly previous: ChunkAddress } {
    const lastChunk = this.lastChunks[row]!;
    const startMs = this.heads.startMs(row);
    if (this.heads.length(row) > 0 && timeMs >= startMs) return { firstMs: startMs, previous: lastChunk };
    const chunk = this.chunks.findBefore(lastChunk, timeMs);
    return chunk === NO_CHUNK ? { firstMs: -Infinity, previous: NO_CHUNK } : this.chunks.describe(chunk);
  }

  private addOverlapping(row: number, chunk: Chunk): void {
    const samples = new SampleColumns(chunk.count);
    decodeChunk(chunk, samples);
    for (let at = 0; at < samples.length; at++) this.add(row, samples, at);
  }

  private hasSampleAt(row: number, timeMs: number): boolean {
    this.found.clear();
    this.read(row, timeMs, timeMs, this.found);
    return this.found.length > 0;
  }
}

/** Inserts sample `at` of `from` into `into`, keeping `into` sorted by time. */
function insertSample(into: SampleColumns, from: SampleColumns, at: number): void {
  const { length } = into;
  const timeMs = from.timesMs[at]!;
  let place = length;
  while (place > 0 && into.timesMs[place - 1]! > timeMs) place--;
  into.reserve(1);
  into.timesMs.copyWithin(place + 1, place, length);
  into.values.copyWithin(place + 1, place, length);
  into.length = place;
  into.appendFrom(from, at, at + 1);
  into.length = length + 1;
}

const merged = new SampleColumns();

/**
 * Inserts the samples of `others` in a time range, both ends included, among those of `into` from index `start` on.
 * Both are ordered by time.
 */
function mergeSamples(into: SampleColumns, start: number, others: SampleColumns, fromMs: number, toMs: number): void {
  merged.clear();
  let rest = start;
  for (let other = 0; other < others.length && others.timesMs[other]! <= toMs; other++) {
    const timeMs = others.timesMs[other]!;
    if (timeMs < fromMs) continue;
    let end = rest;
    while (end < into.length && into.timesMs[end]! < timeMs) end++;
    merged.appendFrom(into, rest, end);
    merged.appendFrom(others, other, other + 1);
    rest = end;
  }
  merged.appendFrom(into, rest, into.length);
  into.length = start;
  into.appendFrom(merged, 0, merged.length);
}
