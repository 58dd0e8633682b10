import { ensureLength } from '../columns';
import { OUTCOME, type SampleBatch } from '../series-sink';
import { LastValues } from './last-values';
import { LocalIdMap } from './local-numbers';
import { ByteWriter, RECORD_MARKERS, writeRecord } from './records';
import { type LabelPairs, writeSeries } from './series-table';

/** The series and label pairs that a log has defined so far, which its later records refer to. */
export interface LogState {
  /** The log's own IDs for series and pairs, which differ from those of the store. */
  readonly series: LocalIdMap;
  readonly pairs: LocalIdMap;
}

/** Returns the state of a new write-ahead log file, which hasn't defined any series or label pairs yet. */
const emptyLog = (): LogState => ({
  series: new LocalIdMap(),
  pairs: new LocalIdMap(),
});

/** The trailing byte of a record whose samples replace newer ones; see `SampleBatch.replacesNewer`. */
export const REPLACES_NEWER = 1;

/** The base-2 logarithm of the number of series per range. */
const RANGE_BITS = 11;

/**
 * Returns the range that a series belongs to. Each record holds samples of only one range, so that readers can work
 * range by range: the state for 2,048 series fits in the CPU cache, but that of all series does not.
 */
export function getSeriesRange(series: number): number {
  return series >>> RANGE_BITS;
}

/** Returns the first series ID in a range of 2,048 IDs. The inverse of `getSeriesRange`. */
export function getRangeStart(range: number): number {
  return range << RANGE_BITS;
}

/** Encodes write-ahead log records. Each one defines any new series, followed by samples from one batch. */
export class LogWriter {
  private readonly recordWriter = new ByteWriter();
  /** The last value written for each series. Empty after a restart, so the next values are written in full. */
  private readonly last = new LastValues();
  /** The samples to write, ordered by range: the IDs of their series in the log, and their places in the batch. */
  private series = new Uint32Array(256);
  private which = new Uint32Array(256);
  /** How many series the records written so far have defined. */
  private known: number;

  constructor(
    private readonly labels: LabelPairs,
    readonly state = emptyLog(),
  ) {
    this.known = state.series.length;
  }

  /** Encodes the samples whose outcome is `stored`. The result is valid until the next call. */
  records(batch: SampleBatch, outcomes: ArrayLike<number>, nowMs: number): Buffer {
    const count = this.choose(batch, outcomes);
    this.recordWriter.clear();
    for (let start = 0, end = 0; start < count; start = end) {
      const range = getSeriesRange(this.series[start]!);
      while (end < count && getSeriesRange(this.series[end]!) === range) end++;
      this.write(batch, start, end, nowMs);
    }
    return this.recordWriter.written();
  }

  private choose(batch: SampleBatch, outcomes: ArrayLike<number>): number {
    this.series = ensureLength(this.series, batch.length);
    this.which = ensureLength(this.which, batch.length);
    const numbers = this.state.series;
    let count = 0;
    let isOrdered = true;
    for (let at = 0; at < batch.length; at++) {
      if (outcomes[at] !== OUTCOME.stored) continue;
      const known = numbers.toLocal(batch.series[at]!);
      const number = known >= 0 ? known : numbers.add(batch.series[at]!);
      if (count > 0 && getSeriesRange(number) < getSeriesRange(this.series[count - 1]!)) isOrdered = false;
      this.series[count] = number;
      this.which[count++] = at;
    }
    if (!isOrdered) this.order(batch, count);
    if (numbers.length > 0) this.last.reserve(numbers.length - 1);
    return count;
  }

  /** Sorts the samples by their range of series IDs, keeping the batch's order within each range. */
  private order({ series }: SampleBatch, count: number): void {
    const numberOf = (at: number): number => this.state.series.toLocal(series[at]!);
    const which = this.which.subarray(0, count);
    which.sort((a, b) => getSeriesRange(numberOf(a)) - getSeriesRange(numberOf(b)) || a - b);
    for (let at = 0; at < count; at++) this.series[at] = numberOf(which[at]!);
  }

  /** Writes a record with the samples `start` to `end` (exclusive), which are in the same range. */
  private write({ samples, replacesNewer }: SampleBatch, start: number, end: number, nowMs: number): void {
    const { timesMs, halves } = samples;
    const { series, pairs } = this.state;
    const into = this.recordWriter;
    const numbers = this.series.subarray(start, end);
    const which = this.which.subarray(start, end);
    // Define new series only up to the end of this record's ID range. Later records define the rest.
    const known = Math.max(this.known, Math.min(series.length, getRangeStart(getSeriesRange(numbers[0]!) + 1)));
    writeRecord(into, RECORD_MARKERS.log, () => {
      into.varint(nowMs);
      writeSeries(into, this.labels, series, pairs, this.known, known);
      into.varint(numbers.length);
      writeSeriesNumbers(into, numbers);
      writeTimes(into, timesMs, which, nowMs);
      this.last.write(into, numbers, which, halves);
      if (replacesNewer) into.byte(REPLACES_NEWER);
    });
    this.known = known;
  }
}

/** Run-length encodes series IDs. They were assigned in order of arrival, and mostly arrive in that order again. */
function writeSeriesNumbers(into: ByteWriter, series: Uint32Array): void {
  let expected = 0;
  for (let start = 0, end = 0; start < series.length; start = end) {
    end = start + 1;
    while (end < series.length && series[end] === series[end - 1]! + 1) end++;
    into.varint(end - start);
    into.signed(series[start]! - expected);
    expected = series[end - 1]! + 1;
  }
}

function writeTimes(into: ByteWriter, timesMs: Float64Array, which: Uint32Array, nowMs: number): void {
  let beforeMs = nowMs;
  for (let start = 0, end = 0; start < which.length; start = end) {
    const timeMs = timesMs[which[start]!]!;
    end = start + 1;
    while (end < which.length && timesMs[which[end]!] === timeMs) end++;
    into.varint(end - start);
    into.signed(timeMs - beforeMs);
    beforeMs = timeMs;
  }
}
