import { ensureLength } from '../columns';
import type { SampleBatch } from '../series-sink';
import type { ByteReader, ByteWriter } from './records';
import type { SeriesTable } from './series-table';

/** How a value is written. */
const AS_BEFORE = 0;
const BYTE_DIFFERENCE = 1;
const DIFFERENCE = 2;
const ALL_BITS = 3;

const FACTORS = [1, 10, 100, 1_000, 10_000, 100_000, 1_000_000] as const;

/** The `decimals` of a series whose last value is unknown. */
const UNKNOWN = 255;

/** The series and timestamps of a log record's samples. Only the first `count` entries are valid. */
interface ReadSamples {
  readonly series: Uint32Array;
  readonly timesMs: Float64Array;
  readonly count: number;
}

/**
 * Delta-encodes sample values against each series' last value in the log. Most values repeat the previous one or differ
 * by a whole number of hundredths, thousandths, and so on, so two bits select the encoding and most values need at most
 * one more byte.
 */
export class LastValues {
  /** The last values, indexed by series ID. */
  private values = new Float64Array(1_024);
  /** The same memory as `values`, as two 32-bit words per value. Copying words preserves a stale marker's NaN bits. */
  private halves = new Uint32Array(this.values.buffer);
  /** The decimal places of each series' differences, taken from the last value that was written in full. */
  private decimals = new Uint8Array(1_024).fill(UNKNOWN);

  /** Makes room for series up to this ID. */
  reserve(series: number): void {
    if (series < this.values.length) return;
    this.values = ensureLength(this.values, series + 1);
    this.halves = new Uint32Array(this.values.buffer);
    this.decimals = ensureLength(this.decimals, series + 1, UNKNOWN);
  }

  /** Forgets all last values, so that the next value of each series is written in full. */
  forget(): void {
    this.decimals.fill(UNKNOWN);
  }

  /** Encodes the samples at the batch indexes in `which`. `halves` holds each sample's value as two 32-bit words. */
  write(into: ByteWriter, series: Uint32Array, which: Uint32Array, halves: Uint32Array): void {
    const count = which.length;
    into.reserve(9 * count + 1);
    let codesAt = into.length;
    into.length += Math.ceil(count / 4);
    let codes = 0;
    for (let at = 0; at < count; at++) {
      const sample = 2 * which[at]!;
      codes |= this.writeValue(into, series[at]!, halves[sample]!, halves[sample + 1]!) << (2 * (at & 3));
      if ((at & 3) !== 3 && at !== count - 1) continue;
      into.bytes[codesAt++] = codes;
      codes = 0;
    }
  }

  /**
   * Decodes the values for the given series and timestamps, and adds the samples to a batch. Skips a sample if file
   * corruption destroyed its series' labels, or the earlier value that its delta refers to.
   */
  read(from: ByteReader, { series, timesMs, count }: ReadSamples, table: SeriesTable, into: SampleBatch): void {
    const codes = from.take(Math.ceil(count / 4));
    into.reserve(count);
    const { samples } = into;
    for (let at = 0; at < count; at++) {
      const number = series[at]!;
      const code = ((codes[at >> 2] ?? 0) >> (2 * (at & 3))) & 3;
      if (code !== AS_BEFORE) this.readValue(from, number, code);
      if (this.decimals[number] === UNKNOWN || !table.has(number)) continue;
      const to = samples.length++;
      into.series[to] = number;
      samples.timesMs[to] = timesMs[at]!;
      samples.halves[2 * to] = this.halves[2 * number]!;
      samples.halves[2 * to + 1] = this.halves[2 * number + 1]!;
    }
  }

  private writeValue(into: ByteWriter, series: number, low: number, high: number): number {
    const decimals = this.decimals[series]!;
    const last = this.values[series]!;
    if (decimals !== UNKNOWN && this.halves[2 * series] === low && this.halves[2 * series + 1] === high) {
      return AS_BEFORE;
    }
    this.halves[2 * series] = low;
    this.halves[2 * series + 1] = high;
    const value = this.values[series]!;
    if (decimals !== UNKNOWN) {
      const factor = FACTORS[decimals]!;
      const before = Math.round(last * factor);
      const difference = Math.round(value * factor) - before;
      // −0 equals 0 but has other bits.
      if (Math.abs(difference) < 2 ** 40 && (before + difference) / factor === value && (value !== 0 || high === 0)) {
        if (difference >= -128 && difference < 128) {
          into.byte(difference & 255);
          return BYTE_DIFFERENCE;
        }
        into.signed(difference);
        return DIFFERENCE;
      }
    }
    this.decimals[series] = countDecimals(value);
    into.uint32(low);
    into.uint32(high);
    return ALL_BITS;
  }

  private readValue(from: ByteReader, series: number, code: number): void {
    if (code === ALL_BITS) {
      this.halves[2 * series] = from.uint32();
      this.halves[2 * series + 1] = from.uint32();
      this.decimals[series] = countDecimals(this.values[series]!);
      return;
    }
    const difference = code === BYTE_DIFFERENCE ? (from.byte() << 24) >> 24 : from.signed();
    const decimals = this.decimals[series]!;
    if (decimals === UNKNOWN) return;
    const factor = FACTORS[decimals]!;
    this.values[series] = (Math.round(this.values[series]! * factor) + difference) / factor;
  }
}

/** The fewest decimals that give exactly this value; 0 if there are too many. */
function countDecimals(value: number): number {
  for (let decimals = 0; decimals < FACTORS.length; decimals++) {
    const factor = FACTORS[decimals]!;
    const scaled = value * factor;
    if (!(Math.abs(scaled) < 2 ** 53)) return 0;
    if (Math.round(scaled) / factor === value) return decimals;
  }
  return 0;
}
