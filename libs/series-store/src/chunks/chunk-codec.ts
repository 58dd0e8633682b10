import type { SampleColumns } from '@tocsin/promql-engine/sample-columns';
import { WholeNumberReader, WholeNumberWriter } from './whole-numbers';

/** Compressed samples of one series, ordered by time. See `encodeChunk` and `decodeChunk`. */
export interface Chunk {
  /** Epoch ms of the first and of the last sample. */
  readonly firstMs: number;
  readonly lastMs: number;
  /** The number of samples. */
  readonly count: number;
  readonly bytes: Uint8Array;
}

/** The worst case for one sample: 8 bytes for the time and 9 for the value. */
const MAX_SAMPLE_BYTES = 17;

/**
 * A chunk's first byte is the number of decimals of its values, or this marker if the values are stored as raw bits.
 */
const BITS = 255;

/** A scratch buffer that every call reuses. */
let wholeValues = new Float64Array(256);

/** The most bytes that a chunk of this many samples can take. */
export function maxChunkBytes(count: number): number {
  return 16 + count * MAX_SAMPLE_BYTES;
}

/** Compresses the samples `from` to `to` (exclusive), at least one. */
export function encodeChunk(samples: SampleColumns, from: number, to: number): Chunk {
  const { timesMs } = samples;
  const bytes = new Uint8Array(maxChunkBytes(to - from));
  const length = writeChunk(samples, from, to, bytes, 0);
  return { firstMs: timesMs[from]!, lastMs: timesMs[to - 1]!, count: to - from, bytes: bytes.slice(0, length) };
}

/** Appends the samples of a chunk. */
export function decodeChunk({ firstMs, count, bytes }: Chunk, into: SampleColumns): void {
  readChunk(bytes, 0, firstMs, count, into);
}

/**
 * Compresses samples like `encodeChunk`, but into `bytes` at offset `at`, where there must be room for `maxChunkBytes`.
 * Returns the offset after the last byte written.
 */
export function writeChunk(samples: SampleColumns, from: number, to: number, bytes: Uint8Array, at: number): number {
  const { timesMs, values, halves } = samples;
  const decimals = countDecimals(values, from, to);
  bytes[at] = decimals ?? BITS;
  const writer = new WholeNumberWriter(bytes, at + 1);
  writeDifferences(writer, timesMs, from, to);
  if (decimals === null) {
    writer.finish();
    return writeBits(halves, from, to, bytes, writer.at);
  }
  const count = to - from;
  if (count > wholeValues.length) wholeValues = new Float64Array(count);
  removePoints(values, from, to, decimals, wholeValues);
  writer.write(wholeValues[0]!);
  writeDifferences(writer, wholeValues, 0, count);
  writer.finish();
  return writer.at;
}

/**
 * Appends the samples that `writeChunk` wrote. The chunk doesn't contain its first timestamp, so the caller passes it.
 */
export function readChunk(bytes: Uint8Array, at: number, firstMs: number, count: number, into: SampleColumns): void {
  into.reserve(count);
  const { timesMs, values, halves, length: from } = into;
  const to = from + count;
  const reader = new WholeNumberReader(bytes, at + 1);
  timesMs[from] = firstMs;
  readDifferences(reader, timesMs, from, to);
  const decimals = bytes[at]!;
  if (decimals === BITS) {
    readBits(bytes, reader.at, halves, from, to);
  } else {
    values[from] = reader.read();
    readDifferences(reader, values, from, to);
    restorePoints(values, from, to, decimals);
  }
  into.length = to;
}

const MAX_DECIMALS = 12;

/**
 * 10^0 to 10^12. These are exact, as are integers below 2^53, so dividing one by the other yields the double nearest to
 * the decimal number, which is what parsing its text gave.
 */
const POWERS_OF_TEN = Float64Array.from({ length: MAX_DECIMALS + 1 }, (_, exponent) => Number(`1e${exponent}`));

/** The limit for scaled values, low enough that sums and differences of a few of them stay exact. */
const MAX_WHOLE = 2 ** 49;

/**
 * How many decimals are enough for all these values. Null if a value has too many digits, or is −0, infinite or NaN.
 */
function countDecimals(values: Float64Array, from: number, to: number): number | null {
  let decimals = 0;
  for (let at = from; at < to; at++) {
    while (!isWhole(values[at]!, decimals)) if (++decimals > MAX_DECIMALS) return null;
  }
  // With more decimals, the first values may be too large.
  const max = MAX_WHOLE / POWERS_OF_TEN[decimals]!;
  for (let at = from; at < to; at++) if (!(Math.abs(values[at]!) < max)) return null;
  return decimals;
}

function isWhole(value: number, decimals: number): boolean {
  const power = POWERS_OF_TEN[decimals]!;
  return Math.round(value * power) / power === value && !Object.is(value, -0);
}

/** Writes the values without their decimal points to `into`. */
function removePoints(values: Float64Array, from: number, to: number, decimals: number, into: Float64Array): void {
  const power = POWERS_OF_TEN[decimals]!;
  for (let at = from; at < to; at++) into[at - from] = Math.round(values[at]! * power);
}

/** Undoes `removePoints` in place. */
function restorePoints(values: Float64Array, from: number, to: number, decimals: number): void {
  if (decimals === 0) return;
  const power = POWERS_OF_TEN[decimals]!;
  for (let at = from; at < to; at++) values[at]! /= power;
}

/** The median is estimated from this many differences. Using all of them would make compression 50% slower. */
const SAMPLED = 9;

/** A scratch buffer that every call reuses. */
const sorted = new Float64Array(SAMPLED);

/**
 * Delta-encodes the integers from `from` to `to` (exclusive), except the first: it writes the median difference, then
 * each difference minus that median. Regular timestamps, steady counters, and constants all become zeros.
 */
function writeDifferences(writer: WholeNumberWriter, numbers: Float64Array, from: number, to: number): void {
  if (to - from < 2) return;
  const median = medianDifference(numbers, from, to);
  writer.write(median);
  for (let at = from + 1; at < to; at++) writer.write(numbers[at]! - numbers[at - 1]! - median);
}

/** Decodes what `writeDifferences` wrote. The caller must already have put the first number in `into[from]`. */
function readDifferences(reader: WholeNumberReader, into: Float64Array, from: number, to: number): void {
  if (to - from < 2) return;
  const median = reader.read();
  let number = into[from]!;
  for (let at = from + 1; at < to; at++) into[at] = number += median + reader.read();
}

function medianDifference(numbers: Float64Array, from: number, to: number): number {
  const distance = (to - from - 1) / SAMPLED;
  for (let count = 0; count < SAMPLED; count++) {
    const at = from + 1 + Math.floor((count + 0.5) * distance);
    const difference = numbers[at]! - numbers[at - 1]!;
    let place = count;
    for (; place > 0 && sorted[place - 1]! > difference; place--) sorted[place] = sorted[place - 1]!;
    sorted[place] = difference;
  }
  return sorted[SAMPLED >> 1]!;
}

/**
 * XOR-encodes the raw bits of values, which preserves stale markers and other NaNs. Each value takes one byte that
 * gives the range of bytes that differ from the previous value, followed by those bytes.
 *
 * `halves` has two little-endian 32-bit words per value. Returns the end offset.
 */
function writeBits(halves: Uint32Array, from: number, to: number, bytes: Uint8Array, at: number): number {
  let lowBefore = 0;
  let highBefore = 0;
  for (let value = from; value < to; value++) {
    const low = halves[2 * value]!;
    const high = halves[2 * value + 1]!;
    const changedLow = low ^ lowBefore;
    const changedHigh = high ^ highBefore;
    lowBefore = low;
    highBefore = high;
    const end = changedHigh !== 0 ? 8 - (Math.clz32(changedHigh) >> 3) : 4 - (Math.clz32(changedLow) >> 3);
    const start = changedLow !== 0 ? firstByte(changedLow) : changedHigh !== 0 ? 4 + firstByte(changedHigh) : 0;
    bytes[at++] = (start << 4) | end;
    for (let byte = start; byte < end; byte++) {
      bytes[at++] = byte < 4 ? changedLow >>> (8 * byte) : changedHigh >>> (8 * byte - 32);
    }
  }
  return at;
}

/** Returns the index of the lowest nonzero byte. */
function firstByte(half: number): number {
  return (31 - Math.clz32(half & -half)) >> 3;
}

/** Reads what `writeBits` has written. */
function readBits(bytes: Uint8Array, at: number, halves: Uint32Array, from: number, to: number): void {
  let low = 0;
  let high = 0;
  for (let value = from; value < to; value++) {
    const places = bytes[at++]!;
    const end = places & 15;
    for (let byte = places >> 4; byte < end; byte++) {
      if (byte < 4) low ^= bytes[at++]! << (8 * byte);
      else high ^= bytes[at++]! << (8 * byte - 32);
    }
    halves[2 * value] = low;
    halves[2 * value + 1] = high;
  }
}
