import { type Log, createFailureLog, describeError } from '@tocsin/common/log/log';
import type { Clock, Timer } from '@tocsin/common/time/clock';
import { isDiskFull } from '@tocsin/state/disk/state-file.store';
import { MAX_AHEAD_MS, OUTCOME, type SampleBatch } from '../series-sink';
import type { LogPosition } from './log-follower.client';
import { type LogState, LogWriter } from './log-writer';
import type { LabelPairs } from './series-table';
import type { AppendedFile } from './appended-file.store';
import type { Part, StoredParts } from './stored-parts.store';

/** The size limit of one log, which is read into memory as a whole for compaction. */
const MAX_LOG_BYTES = 128 * 1_024 * 1_024;

/** Samples are rejected if less disk space than this is free, so that the notifier can still store its state. */
const MIN_FREE_BYTES = 128 * 1_024 * 1_024;

/** The longest that samples stay in the page cache before an fsync. */
const SYNC_MS = 1_000;

const FULL = 'the disk of --storage.path is full: samples are stored again when 128 MiB are free';
const READ_ONLY = 'the disk of --storage.path is read-only: samples are not stored until a restart';

interface OpenLog {
  readonly part: Part;
  readonly writer: LogWriter;
  readonly file: AppendedFile;
}

interface SampleLogOptions {
  /** The time span that one part (a log file, and later its chunk file) covers, ms. */
  readonly partMs: number;
  readonly freeBytes: () => number;
  readonly isReadOnly: boolean;
  readonly clock: Clock;
  readonly log: Log;
}

/** Appends samples to the current write-ahead log file, and starts a new file when that file is full. */
export class SampleLog {
  private open: OpenLog | null = null;
  /** The timer for the next fsync. Null while everything is synced, so that an idle process doesn't wake up. */
  private syncTimer: Timer | null = null;
  private closing = Promise.resolve();
  private readonly failure;
  private readonly syncFailure;

  constructor(
    private readonly labels: LabelPairs,
    private readonly parts: StoredParts,
    private readonly options: SampleLogOptions,
  ) {
    this.failure = createFailureLog(options.log);
    this.syncFailure = createFailureLog(options.log);
  }

  get part(): Part | null {
    return this.open?.part ?? null;
  }

  /** Continues the log of an earlier process. */
  resume(part: Part, state: LogState): void {
    if (this.options.isReadOnly) return;
    const file = this.parts.files.openLog(part.number);
    this.open = { part, file, writer: new LogWriter(this.labels, state) };
  }

  /**
   * Writes the samples whose outcome is `stored`. Returns null on success, or else the error, having written nothing.
   */
  append(batch: SampleBatch, outcomes: ArrayLike<number>, nowMs: number): string | null {
    const newestMs = findNewestStoredMs(batch, outcomes);
    if (newestMs === -Infinity) return null;
    if (this.options.isReadOnly) return this.failed(READ_ONLY);
    try {
      if (this.options.freeBytes() < MIN_FREE_BYTES) return this.failed(FULL);
      if (this.open !== null && this.isFull(this.open, newestMs, nowMs)) this.startPart();
      const { part, writer, file } = (this.open ??= this.begin());
      file.append(writer.records(batch, outcomes, nowMs));
      file.checkUnchanged();
      this.syncTimer ??= this.options.clock.setTimer(SYNC_MS, () => {
        this.syncTimer = null;
        void this.sync(file);
      });
      if (part.startMs === -Infinity) part.startMs = newestMs;
      part.lastMs = Math.max(part.lastMs, newestMs);
    } catch (error) {
      // The writer assumes that the file now defines the new series in the failed record, but it doesn't. Switch to a
      // new file, where all series are defined again.
      this.startPart();
      return this.failed(isDiskFull(error) ? FULL : `writing to --storage.path failed: ${describeError(error)}`);
    }
    this.failure.recovered('Samples are written to disk again');
    return null;
  }

  /** Where the next record will be. */
  get end(): LogPosition {
    if (this.open === null) return { part: this.parts.nextNumber, offset: 0 };
    return { part: this.open.part.number, offset: this.open.file.size };
  }

  /** Closes the current log file. The next append starts a new file. */
  startPart(): void {
    if (this.open === null) return;
    const { part, file } = this.open;
    this.open = null;
    this.syncTimer?.cancel();
    this.syncTimer = null;
    if (file.size === 0) this.parts.remove(part);
    const closing = this.sync(file).finally(() => file.close());
    this.closing = this.closing.then(() => closing);
  }

  async close(): Promise<void> {
    this.startPart();
    await this.closing;
  }

  /**
   * Returns whether all series in the open log file still exist. If some were removed, the store may reuse the IDs of
   * their label pairs, which would make the file's ID mapping wrong.
   */
  refersTo(has: (series: number) => boolean): boolean {
    const series = this.open?.writer.state.series;
    if (series === undefined) return true;
    for (let at = 0; at < series.length; at++) if (!has(series.toGlobal(at))) return false;
    return true;
  }

  /** Flushes the file to disk with fdatasync, and logs a failure. */
  private async sync(file: AppendedFile): Promise<void> {
    try {
      await file.sync();
      this.syncFailure.recovered('Samples are synced to disk again');
    } catch (error) {
      this.syncFailure.failed('Cannot sync samples to disk; they will be lost if the machine fails', error);
    }
  }

  private begin(): OpenLog {
    return { ...this.parts.begin(), writer: new LogWriter(this.labels) };
  }

  private isFull({ part, file }: OpenLog, newestMs: number, nowMs: number): boolean {
    const isPast = Math.max(part.lastMs, newestMs) - part.startMs >= this.options.partMs;
    // A file that starts in the future means that the system clock has been set back.
    const wasAhead = part.startMs > nowMs + MAX_AHEAD_MS;
    return isPast || wasAhead || file.size > MAX_LOG_BYTES;
  }

  private failed(reason: string): string {
    this.failure.failed('Samples cannot be written to disk', reason);
    return reason;
  }
}

function findNewestStoredMs({ samples, length }: SampleBatch, outcomes: ArrayLike<number>): number {
  let newestMs = -Infinity;
  for (let at = 0; at < length; at++) {
    if (outcomes[at] === OUTCOME.stored && samples.timesMs[at]! > newestMs) newestMs = samples.timesMs[at]!;
  }
  return newestMs;
}
