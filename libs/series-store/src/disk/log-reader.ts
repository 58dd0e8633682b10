import { appendTo } from '@tocsin/common/collections';
import type { Sliced } from '@tocsin/common/time/slices';
import { SampleColumns } from '@tocsin/promql-engine/sample-columns';
import { SampleBatch } from '../series-sink';
import { LastValues } from './last-values';
import { getRangeStart, getSeriesRange, REPLACES_NEWER } from './log-writer';
import { ByteReader, type FileByteRange, readRecords, RECORD_MARKERS } from './records';
import { SeriesTable } from './series-table';

/** A partly decoded write-ahead log record: its series definitions have been read, but its samples haven't. */
export interface LogRecord {
  /** When the record was written, epoch ms. */
  readonly nowMs: number;
  /** The ID range that the record's series belong to; see `getSeriesRange`. */
  readonly range: number;
  /** The time of the newest sample, epoch ms. */
  readonly lastMs: number;
  readonly content: Buffer;
  /** Where the samples start in `content`. */
  readonly start: number;
}

/** Reads the records of a log, in order. */
export class LogReader {
  readonly table = new SeriesTable();
  readonly last = new LastValues();
  /** The samples of the last record, with the IDs that series have in the log. */
  readonly batch = new SampleBatch();
  private series = new Uint32Array(256);
  private timesMs = new Float64Array(256);

  /** Reads the content of a record. Returns false if it is not what a `LogWriter` writes. */
  read(content: Buffer): boolean {
    const record = this.readSeries(content);
    return record !== null && this.readSamples(record);
  }

  /** Reads the new series of a record. Null if the content is not what a `LogWriter` writes. */
  readSeries(content: Buffer): LogRecord | null {
    const from = new ByteReader(content);
    const nowMs = from.varint();
    this.table.read(from);
    const start = from.at;
    let range = 0;
    const count = readRuns(from, this.table.seriesCount, (first) => (range = getSeriesRange(first)));
    if (count === null) return null;
    const lastMs = readNewestTime(from, count, nowMs);
    return from.isOverrun ? null : { nowMs, range, lastMs, content, start };
  }

  /** Calls `use` with each run of consecutive series IDs (`end` exclusive) that have a sample in the record. */
  seriesIn({ content, start }: LogRecord, use: (first: number, end: number) => void): void {
    readRuns(new ByteReader(content, start), this.table.seriesCount, use);
  }

  /** Reads the samples of a record into `batch`. */
  readSamples({ nowMs, content, start }: LogRecord): boolean {
    const from = new ByteReader(content, start);
    this.batch.clear();
    const count = from.varint();
    if (count > this.series.length) {
      this.series = new Uint32Array(2 * count);
      this.timesMs = new Float64Array(2 * count);
    }
    this.readSeriesNumbers(from, count);
    if (!this.readTimes(from, count, nowMs)) return false;
    this.last.reserve(this.table.seriesCount);
    this.last.read(from, { series: this.series, timesMs: this.timesMs, count }, this.table, this.batch);
    this.batch.replacesNewer = from.at === content.length - 1 && from.byte() === REPLACES_NEWER;
    return from.at === content.length;
  }

  /** Resets the delta decoding. Call it after an unreadable record, because later records may refer to its values. */
  forgetValues(): void {
    this.last.forget();
  }

  private readSeriesNumbers(from: ByteReader, count: number): void {
    let next = 0;
    for (let at = 0; at < count;) {
      const end = at + from.varint();
      next += from.signed();
      while (at < end) this.series[at++] = next++;
    }
  }

  private readTimes(from: ByteReader, count: number, nowMs: number): boolean {
    let timeMs = nowMs;
    for (let at = 0; at < count;) {
      const end = at + from.varint();
      timeMs += from.signed();
      if (end <= at || end > count) return false;
      this.timesMs.fill(timeMs, at, end);
      at = end;
    }
    return true;
  }
}

/** Reads the runs of series that have a sample. Returns the sample count, or null if the data is inconsistent. */
function readRuns(from: ByteReader, seriesCount: number, use: (first: number, end: number) => void): number | null {
  const count = from.varint();
  let next = 0;
  for (let rest = count; rest > 0;) {
    const length = from.varint();
    next += from.signed();
    if (length === 0 || length > rest || next < 0 || next + length > seriesCount) return null;
    use(next, next + length);
    next += length;
    rest -= length;
  }
  return count;
}

function readNewestTime(from: ByteReader, count: number, nowMs: number): number {
  let timeMs = nowMs;
  let newestMs = -Infinity;
  for (let rest = count; rest > 0 && !from.isOverrun;) {
    rest -= from.varint();
    timeMs += from.signed();
    newestMs = Math.max(newestMs, timeMs);
  }
  return newestMs;
}

/** The contents of one write-ahead log file, with the samples still encoded. */
interface LogContent {
  readonly reader: LogReader;
  /**
   * The log's records in order, grouped by range of series IDs. Null stands for a corrupt record, which is listed under
   * every range because its own range is unknown.
   */
  readonly ranges: ReadonlyMap<number, readonly (LogRecord | null)[]>;
  readonly corruptParts: readonly FileByteRange[];
  /** When its first record was written, epoch ms; -Infinity if it has none. */
  readonly startMs: number;
}

/** Reads which series a log has, but not their samples yet. */
export function* readLog(log: Buffer): Sliced<LogContent> {
  const reader = new LogReader();
  const ranges = new Map<number, (LogRecord | null)[]>();
  const corruptParts: FileByteRange[] = [];
  let startMs = -Infinity;
  for (const part of readRecords(log, RECORD_MARKERS.log)) {
    const record = part.content && reader.readSeries(part.content);
    if (record === null) {
      corruptParts.push(part);
      for (const records of ranges.values()) records.push(null);
    } else {
      if (startMs === -Infinity) startMs = record.nowMs;
      appendTo(ranges, record.range, record);
    }
    yield;
  }
  return { reader, ranges, corruptParts, startMs };
}

/**
 * A callback for one series' samples from `from` to `to` (exclusive), in time order. They are valid until the next
 * call.
 */
type UseSamples = (series: number, samples: SampleColumns, from: number, to: number) => void;

/** Gives all samples of a log to `use`, series by series. */
export function* readLogSeries({ reader, ranges }: LogContent, use: UseSamples): Sliced<void> {
  const samples = new SampleColumns();
  for (const [range, records] of ranges) {
    const first = getRangeStart(range);
    const counts = new Uint32Array(Math.min(getRangeStart(range + 1), reader.table.seriesCount) - first);
    for (const record of records) {
      if (record === null) continue;
      reader.seriesIn(record, (from, end) => {
        for (let one = from; one < end; one++) counts[one - first]!++;
      });
    }
    const series = new SeriesOfRange(first, counts, samples);
    for (const record of records) {
      if (record !== null && reader.readSamples(record)) series.add(reader.batch);
      else reader.forgetValues();
      yield;
    }
    yield* series.give(use);
  }
}

/** Regroups the samples of one range of series IDs by series, because the log stores them in time order. */
class SeriesOfRange {
  /** For each series, the start and the current end of its samples in `samples`. */
  private readonly starts: Uint32Array;
  private readonly ends: Uint32Array;

  /** `counts` has the number of samples of each series. */
  constructor(
    private readonly first: number,
    counts: Uint32Array,
    private readonly samples: SampleColumns,
  ) {
    let total = 0;
    this.starts = counts.map((count) => (total += count) - count);
    this.ends = this.starts.slice();
    samples.clear();
    samples.reserve(total);
    samples.length = total;
  }

  add({ series, samples, length, replacesNewer }: SampleBatch): void {
    const { timesMs, halves } = this.samples;
    for (let at = 0; at < length; at++) {
      const place = series[at]! - this.first;
      if (replacesNewer) this.removeFrom(place, samples.timesMs[at]!);
      const into = this.ends[place]!++;
      timesMs[into] = samples.timesMs[at]!;
      halves[2 * into] = samples.halves[2 * at]!;
      halves[2 * into + 1] = samples.halves[2 * at + 1]!;
    }
  }

  private removeFrom(place: number, timeMs: number): void {
    while (this.ends[place]! > this.starts[place]! && this.samples.timesMs[this.ends[place]! - 1]! >= timeMs) {
      this.ends[place]!--;
    }
  }

  *give(use: UseSamples): Sliced<void> {
    for (const [place, start] of this.starts.entries()) {
      // After corruption, there are fewer samples than were counted.
      const end = this.ends[place]!;
      const sorted = sortIfNeeded(this.samples, start, end);
      if (sorted !== null) use(this.first + place, sorted, 0, sorted.length);
      else if (end > start) use(this.first + place, this.samples, start, end);
      if (place % 64 === 0) yield;
    }
  }
}

/**
 * Returns a time-sorted copy of a range of samples, or null if it is already sorted. Of two samples with the same time,
 * the first wins.
 */
function sortIfNeeded(samples: SampleColumns, from: number, to: number): SampleColumns | null {
  const { timesMs } = samples;
  let at = from + 1;
  while (at < to && timesMs[at]! > timesMs[at - 1]!) at++;
  if (at >= to) return null;
  const places = Array.from({ length: to - from }, (_, place) => from + place);
  places.sort((a, b) => timesMs[a]! - timesMs[b]!);
  const sorted = new SampleColumns(to - from);
  for (const place of places) {
    if (sorted.length === 0 || timesMs[place] !== sorted.timesMs[sorted.length - 1]) {
      sorted.appendFrom(samples, place, place + 1);
    }
  }
  return sorted;
}
