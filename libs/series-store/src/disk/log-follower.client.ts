import { closeSync, openSync, readSync } from 'node:fs';
import { runInSlices, type Sliced } from '@tocsin/common/time/slices';
import { type Labels, createLabels } from '@tocsin/labels/label-set';
import type { SampleBatch } from '../series-sink';
import { LogReader } from './log-reader';
import { type FileByteRange, readRecord, RECORD_MARKERS } from './records';
import type { StoredParts } from './stored-parts.store';

/** A position in the write-ahead log that stays valid across restarts. */
export interface LogPosition {
  readonly part: number;
  /** The byte offset within the log file that `part` identifies. */
  readonly offset: number;
}

/** Samples that were stored together. Valid until the next call of `next`. */
export interface LogBatch {
  /** The log position right after these samples, where reading continues. */
  readonly end: LogPosition;
  /** The samples. Their series IDs are local to the log file, and differ from those of the store. */
  readonly samples: SampleBatch;
  labels(series: number): Labels;
}

/** Callbacks through which a `LogFollower`, which tails the write-ahead log, reports to the store. */
interface FollowerEvents {
  /** Called with the number of write-ahead log files that were removed before they were read, or cannot be read. */
  missed(parts: number): void;
  closed(follower: LogFollower): void;
}

const READ_BYTES = 1_024 * 1_024;

/**
 * Tails the write-ahead log from a position, for remote write forwarding. Logs stay on disk until their followers
 * release them or they leave the retention window.
 */
export class LogFollower {
  private log: FollowedLog | null = null;
  /** The sequence number of the oldest log file that must stay on disk for this follower. */
  neededPart: number;

  constructor(
    private readonly parts: StoredParts,
    public position: LogPosition,
    private readonly events: FollowerEvents,
  ) {
    this.neededPart = position.part;
  }

  /** Returns the next samples, or null if there are none yet. Rejects on a read error; the next call tries again. */
  async next(): Promise<LogBatch | null> {
    try {
      return await runInSlices(this.readNext());
    } catch (error) {
      this.leave();
      throw error;
    }
  }

  /** Allows log files before this position to be deleted. Call it once a restart would resume from the position. */
  release({ part }: LogPosition): void {
    this.neededPart = part;
  }

  close(): void {
    this.leave();
    this.events.closed(this);
  }

  private *readNext(): Sliced<LogBatch | null> {
    for (;;) {
      this.log ??= this.enter();
      if (this.log === null) return null;
      const log = this.log;
      const isFull = this.parts.all.at(-1)?.number !== log.part;
      const isRead = log.next(isFull);
      if (!isRead && !isFull) return null;
      if (!isRead) {
        this.leave();
        this.position = { part: log.part + 1, offset: 0 };
        continue;
      }
      yield;
      // Records before the position are still decoded, because they define the series.
      if (log.offset <= this.position.offset) continue;
      const end = { part: log.part, offset: log.offset };
      this.position = end;
      const { batch, table } = log.reader;
      if (batch.length > 0) return { end, samples: batch, labels: (series) => readLabels(table, series) };
    }
  }

  /** Opens the log at the position, or the next one if that is gone or unreadable. */
  private enter(): FollowedLog | null {
    const next = this.parts.all.find(({ number, kinds, isReadable }) => {
      return number >= this.position.part && kinds.has('log') && isReadable;
    });
    if (next === undefined) return null;
    if (next.number > this.position.part) {
      if (this.position.part > 0) this.events.missed(next.number - this.position.part);
      this.position = { part: next.number, offset: 0 };
    }
    return new FollowedLog(next.number, this.parts.files.getPath(next.number, 'log'));
  }

  private leave(): void {
    this.log?.close();
    this.log = null;
  }
}

class FollowedLog {
  readonly reader = new LogReader();
  private readonly file: number;
  /** What was read from the file and not decoded yet. */
  private bytes = Buffer.alloc(0);
  /** Where the next record starts. */
  offset = 0;

  constructor(
    readonly part: number,
    path: string,
  ) {
    this.file = openSync(path, 'r');
  }

  /**
   * Reads the next record, or returns false if there is none. `isFull` means that the log will not grow any further.
   */
  next(isFull: boolean): boolean {
    const record = this.nextRecord(isFull);
    if (record === null) return false;
    this.bytes = this.bytes.subarray(record.end);
    this.offset += record.end;
    if (record.content !== null && this.reader.read(record.content)) return true;
    this.reader.forgetValues();
    this.reader.batch.clear();
    return true;
  }

  close(): void {
    closeSync(this.file);
  }

  private nextRecord(isFull: boolean): FileByteRange | null {
    for (;;) {
      const record = readRecord(this.bytes, RECORD_MARKERS.log, 0);
      // A record that has only been partly read looks corrupt.
      const isComplete = record !== null && (record.content !== null || record.end < this.bytes.length);
      if (isComplete) return record;
      if (!this.readMore()) return isFull ? record : null;
    }
  }

  private readMore(): boolean {
    const more = Buffer.allocUnsafe(Math.max(READ_BYTES, this.bytes.length));
    const length = readSync(this.file, more, 0, more.length, this.offset + this.bytes.length);
    this.bytes = Buffer.concat([this.bytes, more.subarray(0, length)]);
    return length > 0;
  }
}

function readLabels(table: LogReader['table'], series: number): Labels {
  return createLabels(
    Array.from(table.getPairs(series), (pair) => [table.pairName(pair), table.pairValue(pair)] as const),
  );
}
