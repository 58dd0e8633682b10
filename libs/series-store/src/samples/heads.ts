import type { SampleColumns } from '@tocsin/promql-engine/sample-columns';
import { ensureLength } from '../columns';

/** The capacity of a head, which is the buffer for one series' newest, uncompressed samples. */
export const HEAD_SAMPLES = 80;

/** Heads (per-series sample buffers) are allocated in pages of 2^PAGE_BITS, so growing never copies samples. */
const PAGE_BITS = 10;
const PAGE_HEADS = 1 << PAGE_BITS;
const MAX_OFFSET_MS = 2 ** 32 - 1;

interface Page {
  /** Times since the first sample of the head. */
  readonly offsetsMs: Uint32Array;
  /** The bits of the values: two halves for each. */
  readonly halves: Uint32Array;
}

/** The newest samples of each series, not compressed yet. */
export class Heads {
  private readonly pages: Page[] = [];
  private lengths = new Uint8Array(PAGE_HEADS);
  /** The time of the first sample. */
  private startsMs = new Float64Array(PAGE_HEADS);

  get bytes(): number {
    return this.pages.length * PAGE_HEADS * HEAD_SAMPLES * 12;
  }

  /** Allocates the sample buffer for the series at this index, if it doesn't exist yet. */
  reserve(head: number): void {
    this.lengths = ensureLength(this.lengths, head + 1);
    this.startsMs = ensureLength(this.startsMs, head + 1);
    while (this.pages.length * PAGE_HEADS <= head) this.pages.push(createPage());
  }

  length(head: number): number {
    return this.lengths[head]!;
  }

  startMs(head: number): number {
    return this.startsMs[head]!;
  }

  /** Removes the oldest samples. */
  removeFirst(head: number, count: number): void {
    const rest = this.lengths[head]! - count;
    this.lengths[head] = rest;
    if (rest === 0) return;
    const { offsetsMs, halves } = this.pages[head >>> PAGE_BITS]!;
    const start = (head % PAGE_HEADS) * HEAD_SAMPLES;
    const removedMs = offsetsMs[start + count]!;
    this.startsMs[head]! += removedMs;
    for (let at = start; at < start + rest; at++) offsetsMs[at] = offsetsMs[at + count]! - removedMs;
    halves.copyWithin(2 * start, 2 * (start + count), 2 * (start + count + rest));
  }

  clear(head: number): void {
    this.lengths[head] = 0;
  }

  /** Whether there is room for a sample at this time. */
  hasRoom(head: number, timeMs: number): boolean {
    const length = this.lengths[head]!;
    return length === 0 || (length < HEAD_SAMPLES && timeMs - this.startsMs[head]! <= MAX_OFFSET_MS);
  }

  /** Appends a sample of `samples`, which must be newer than the last one. */
  append(head: number, samples: SampleColumns, at: number): void {
    const { offsetsMs, halves } = this.pages[head >>> PAGE_BITS]!;
    const timeMs = samples.timesMs[at]!;
    const length = this.lengths[head]!++;
    if (length === 0) this.startsMs[head] = timeMs;
    const place = (head % PAGE_HEADS) * HEAD_SAMPLES + length;
    offsetsMs[place] = timeMs - this.startsMs[head]!;
    halves[2 * place] = samples.halves[2 * at]!;
    halves[2 * place + 1] = samples.halves[2 * at + 1]!;
  }

  /** Appends one series' uncompressed samples in an inclusive time range to `into`. */
  read(head: number, fromMs: number, toMs: number, into: SampleColumns): void {
    const { offsetsMs, halves } = this.pages[head >>> PAGE_BITS]!;
    const startMs = this.startsMs[head]!;
    const start = (head % PAGE_HEADS) * HEAD_SAMPLES;
    let end = start + this.lengths[head]!;
    while (end > start && startMs + offsetsMs[end - 1]! > toMs) end--;
    let from = end;
    while (from > start && startMs + offsetsMs[from - 1]! >= fromMs) from--;
    into.reserve(end - from);
    const { timesMs, halves: intoHalves } = into;
    for (let at = from, to = into.length; at < end; at++, to++) {
      timesMs[to] = startMs + offsetsMs[at]!;
      intoHalves[2 * to] = halves[2 * at]!;
      intoHalves[2 * to + 1] = halves[2 * at + 1]!;
    }
    into.length += end - from;
  }
}

function createPage(): Page {
  const samples = PAGE_HEADS * HEAD_SAMPLES;
  return { offsetsMs: new Uint32Array(samples), halves: new Uint32Array(2 * samples) };
}
