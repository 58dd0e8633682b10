/** The high and low 32 bits of Prometheus's stale marker, which is a special NaN. Source: its `model/value` package. */
export const STALE_HIGH = 0x7ff00000;
export const STALE_LOW = 2;

/**
 * A growable, reusable buffer of samples, stored as parallel arrays of times and values.
 *
 * A stale marker is a NaN with specific bits, which JavaScript may change when the value leaves a typed array. So
 * always write stale markers with `appendStale`, copy them with `appendFrom`, and test for them with `isStale`.
 */
export class SampleColumns {
  /** Epoch ms. */
  timesMs: Float64Array;
  values: Float64Array;
  /** The number of samples. The rest of the columns is unused. */
  length = 0;
  /** The memory of `values` viewed as 32-bit integers: two per sample, with the low half first. */
  halves: Uint32Array;

  constructor(capacity = 256) {
    this.timesMs = new Float64Array(capacity);
    this.values = new Float64Array(capacity);
    this.halves = new Uint32Array(this.values.buffer);
  }

  clear(): void {
    this.length = 0;
  }

  append(timeMs: number, value: number): void {
    this.reserve(1);
    this.timesMs[this.length] = timeMs;
    this.values[this.length++] = value;
  }

  appendStale(timeMs: number): void {
    this.append(timeMs, 0);
    this.halves[this.length * 2 - 2] = STALE_LOW;
    this.halves[this.length * 2 - 1] = STALE_HIGH;
  }

  /** Appends the samples `from` to `to` (exclusive) of other columns. */
  appendFrom(other: SampleColumns, from: number, to: number): void {
    this.reserve(to - from);
    // For the few samples in a typical range, loops are faster than `subarray` and `set`. Values are copied as 32-bit
    // integers so that stale markers keep their exact NaN bits.
    for (let at = from, into = this.length; at < to; at++, into++) this.timesMs[into] = other.timesMs[at]!;
    for (let at = 2 * from, into = 2 * this.length; at < 2 * to; at++, into++) this.halves[into] = other.halves[at]!;
    this.length += to - from;
  }

  isStale(index: number): boolean {
    return this.halves[index * 2] === STALE_LOW && this.halves[index * 2 + 1] === STALE_HIGH;
  }

  /** Makes room for this many more samples. `timesMs` and `values` may be replaced by larger ones. */
  reserve(count: number): void {
    const needed = this.length + count;
    if (needed <= this.values.length) return;
    const capacity = Math.max(needed, this.values.length * 2);
    const { timesMs, values } = this;
    this.timesMs = new Float64Array(capacity);
    this.timesMs.set(timesMs.subarray(0, this.length));
    this.values = new Float64Array(capacity);
    this.values.set(values.subarray(0, this.length));
    this.halves = new Uint32Array(this.values.buffer);
  }
}
