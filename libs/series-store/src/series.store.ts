import { type Log, createFailureLog } from '@tocsin/common/log/log';
import type { MetricsRegistry } from '@tocsin/common/metrics/registry.metrics';
import type { Clock } from '@tocsin/common/time/clock';
import { PeriodicTask } from '@tocsin/common/time/periodic-task';
import { runInSlices } from '@tocsin/common/time/slices';
import type { Labels } from '@tocsin/labels/label-set';
import { isReadOnlyError, lockDirectory, makeDirectory } from '@tocsin/state/disk/directory-lock';
import { SeriesTableCache, loadChunks, loadLog } from './disk/load-part';
import { LogFollower, type LogPosition } from './disk/log-follower.client';
import { SampleLog } from './disk/sample-log.store';
import { getFreeBytes, PartFiles } from './disk/part-files.store';
import { type Part, StoredParts } from './disk/stored-parts.store';
import { MemorySeriesStore, type StoreOptions } from './memory-series-store';
import {
  type AppendResult,
  MAX_AHEAD_MS,
  type SampleOrigin,
  type SampleOutcome,
  type SampleBatch,
  type SeriesSink,
} from './series-sink';
import { SeriesStoreMetrics } from './series-store.metrics';
import { RetentionWindow } from './retention-window';

export interface SeriesStoreOptions {
  /** The data directory, which is created if necessary. Only one process can use it at a time. */
  readonly directory: string;
  /** Samples are kept at least this long, in milliseconds. */
  readonly windowMs: number;
  readonly limits: StoreOptions;
  readonly clock: Clock;
  readonly log: Log;
  readonly metrics: MetricsRegistry;
  /** Returns the free disk space. Tests replace it. */
  readonly freeBytes?: () => number;
  readonly lockDirectory?: typeof lockDirectory;
}

/**
 * Opens a data directory and loads its series. Rejects if another process has locked it. On a read-only disk, new
 * samples stay in memory.
 */
export async function openSeriesStore(options: SeriesStoreOptions): Promise<SeriesStore> {
  const {
    directory,
    limits,
    metrics,
    freeBytes = () => getFreeBytes(directory),
    lockDirectory: hold = lockDirectory,
  } = options;
  makeDirectory(directory);
  const lock = await hold(directory).catch((error: unknown) => {
    // A read-only directory can't have writers, so it needs no lock.
    if (isReadOnlyError(error)) return null;
    throw error;
  });
  try {
    const files = new PartFiles(directory);
    if (lock !== null) files.removeUnfinished();
    files.makePrivate();
    const series = new MemorySeriesStore(limits);
    const parts = new StoredParts(files);
    const store = new SeriesStore(series, parts, {
      ...options,
      freeBytes,
      isReadOnly: lock === null,
      metrics: new SeriesStoreMetrics(metrics, series, parts),
    });
    await store.load();
    store.start(async () => lock?.release());
    return store;
  } catch (error) {
    await lock?.release();
    throw error;
  }
}

/** Interval of removing old samples and compressing full logs, in milliseconds. */
const MAINTENANCE_MS = 120_000;

/** The time span of one data file on disk. With a short retention, it is capped at `PART_SHARE` of the retention. */
const PART_MS = 900_000;
const PART_SHARE = 1 / 4;

/**
 * The longest time without samples that doesn't count as a gap in the data. It must exceed a data file's time span,
 * because only the time of the newest sample is known for a compacted file.
 */
const MAX_GAP_MS = PART_MS + 300_000;

interface StoreSettings {
  readonly windowMs: number;
  readonly clock: Clock;
  readonly log: Log;
  readonly metrics: SeriesStoreMetrics;
  readonly freeBytes: () => number;
  /** Whether the disk is read-only. Then no file is changed. */
  readonly isReadOnly: boolean;
}

/** The time series database, in memory and on disk. Samples are written to disk before the sender gets a response. */
export class SeriesStore implements SeriesSink {
  private readonly log: SampleLog;
  private readonly failure;
  private readonly followers = new Set<LogFollower>();
  private readonly maintenance: PeriodicTask;
  /** Since when the samples on disk have had no gap, in epoch ms. May be up to 15 minutes later than the true time. */
  private storedSinceMs: number;
  private window: RetentionWindow;
  private release: (() => Promise<void>) | null = null;

  constructor(
    /** The in-memory series, which queries read directly. */
    readonly source: MemorySeriesStore,
    private readonly parts: StoredParts,
    private readonly settings: StoreSettings,
  ) {
    this.storedSinceMs = settings.clock.nowMs();
    this.window = new RetentionWindow(settings.windowMs, this.storedSinceMs);
    const partMs = Math.min(PART_MS, settings.windowMs * PART_SHARE);
    this.log = new SampleLog(source, parts, { ...settings, partMs });
    this.failure = createFailureLog(settings.log);
    const { clock, log } = settings;
    const report = {
      log,
      failed: 'Maintaining the stored samples failed',
      recovered: 'Stored samples are maintained again',
    };
    this.maintenance = new PeriodicTask({ clock, delayMs: () => MAINTENANCE_MS, round: () => this.maintain(), report });
  }

  /** Since when the stored samples have had no gap, in epoch ms. May be up to 15 minutes later than the true time. */
  get completeSinceMs(): number {
    // Cap the time at now, because samples stored while the clock was ahead have future timestamps.
    const removedMs = Math.min(this.source.removedMs, this.settings.clock.nowMs());
    return Math.max(this.storedSinceMs, removedMs);
  }

  getOrCreateSeries(labels: Labels, isEssential = false): number | null {
    return this.source.getOrCreateSeries(labels, isEssential);
  }

  has(series: number): boolean {
    return this.source.has(series);
  }

  append(batch: SampleBatch, origin: SampleOrigin = 'sender'): AppendResult {
    if (this.release === null) return { ok: false, reason: 'the store is closed' };
    const nowMs = this.settings.clock.nowMs();
    const outcomes = this.source.validate(batch, nowMs, origin);
    const reason = this.log.append(batch, outcomes, nowMs);
    if (reason !== null) {
      this.settings.metrics.unwritten(batch.length);
      if (origin === 'sender') return { ok: false, reason };
    }
    this.source.store(batch, outcomes);
    this.settings.metrics.appended(outcomes, batch.length);
    return { ok: true, outcomes: outcomes as ArrayLike<SampleOutcome> };
  }

  /** Where the next samples will be in the log. */
  get end(): LogPosition {
    return this.log.end;
  }

  /**
   * Returns a reader of the log from this position, for forwarding. Call it right after opening the store, because full
   * logs without a reader are deleted after two minutes. If the directory is new, reading starts at the beginning.
   */
  readFrom(position: LogPosition): LogFollower {
    const follower = new LogFollower(this.parts, this.existing(position), {
      missed: (parts) => this.settings.log.error('Samples were not forwarded: removed or unreadable', { parts }),
      closed: () => this.followers.delete(follower),
    });
    this.followers.add(follower);
    return follower;
  }

  /** Loads all data files into memory at startup. */
  async load(): Promise<void> {
    const tables = new SeriesTableCache();
    for (const part of this.parts.all) {
      await this.loadPart(part, tables);
      // Enforce the limits after each file, because all files together may hold far more than fits in memory.
      this.source.shrink();
      if (this.source.isNearlyFull) await runInSlices(this.source.removeBefore(0, part.lastMs));
    }
    this.window = new RetentionWindow(this.settings.windowMs, this.lastWrittenMs());
    await runInSlices(this.source.removeBefore(this.window.startMs, this.window.endMs));
    for (const { startMs, lastMs } of this.parts.all.toReversed()) {
      if (startMs === -Infinity) continue;
      if (this.storedSinceMs - lastMs > MAX_GAP_MS) break;
      this.storedSinceMs = Math.min(this.storedSinceMs, startMs);
    }
  }

  /** Starts background maintenance. `close` calls `release` to unlock the directory. */
  start(release: () => Promise<void>): void {
    this.release = release;
    this.maintenance.start();
  }

  async close(): Promise<void> {
    const release = this.release;
    this.release = null;
    const stopped = this.maintenance.stop();
    this.parts.close();
    await stopped;
    await this.log.close();
    await release?.();
  }

  private existing(position: LogPosition): LogPosition {
    const { end } = this;
    if (position.part > end.part) return { part: 0, offset: 0 };
    // A machine crash can lose the unsynced end of the log, so a saved position may lie past the actual end.
    return position.part === end.part && position.offset > end.offset ? end : position;
  }

  /**
   * Returns when samples were last stored. Future timestamps are ignored, as they were written while the clock was
   * ahead. If all are in the future, though, the clock must be behind now, as can happen after a boot.
   */
  private lastWrittenMs(): number {
    const nowMs = this.settings.clock.nowMs();
    const written = this.parts.all.filter(({ startMs }) => startMs !== -Infinity);
    const last = written.findLast(({ lastMs }) => lastMs <= nowMs + MAX_AHEAD_MS) ?? written.at(-1);
    return last?.lastMs ?? nowMs;
  }

  private async loadPart(part: Part, tables: SeriesTableCache): Promise<void> {
    const { log, metrics } = this.settings;
    const kind = part.kinds.has('chunks') ? 'chunks' : 'log';
    const file = this.parts.files.getPath(part.number, kind);
    // Fall back to the file's modification time, so that a file without readable samples still expires.
    part.lastMs = this.parts.files.changedMs(part.number, kind);
    const content = await this.parts.files.read(part.number, kind).catch((error: unknown) => {
      log.error('A data file cannot be read, its samples are missing', { file, err: error });
      metrics.countCorruption();
      return null;
    });
    part.isReadable = content !== null;
    if (content === null) return;
    const loaded = await runInSlices(
      kind === 'chunks' ? loadChunks(content, this.source, tables) : loadLog(content, this.source),
    );
    for (const { start, end } of loaded.corruptParts) {
      log.error('Part of a data file is corrupt; its samples are lost', { file, at: start, bytes: end - start });
      metrics.countCorruption();
    }
    if (loaded.lastMs === -Infinity) return;
    part.startMs = loaded.startMs;
    part.lastMs = loaded.lastMs;
    if (part === this.parts.all.at(-1) && loaded.state !== null) this.log.resume(part, loaded.state);
  }

  private async maintain(): Promise<void> {
    this.window.move(this.settings.clock.nowMs(), MAINTENANCE_MS);
    const { startMs, endMs } = this.window;
    await runInSlices(this.source.completeSamples());
    await runInSlices(this.source.removeBefore(startMs, endMs));
    if (this.settings.isReadOnly) return;
    const neededPart = Math.min(...[...this.followers].map((follower) => follower.neededPart));
    try {
      if (!this.log.refersTo((series) => this.source.has(series))) this.log.startPart();
      this.parts.removeBefore(startMs, this.log.part);
      await this.parts.pack(this.log.part, neededPart);
      this.failure.recovered('Data files are compressed and removed again');
    } catch (error) {
      if (this.release !== null) this.failure.failed('Data files cannot be compressed or removed', error);
    }
  }
}
