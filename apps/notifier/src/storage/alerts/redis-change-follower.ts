import { unique } from '@tocsin/common/collections';
import type { Log } from '@tocsin/common/log/log';
import type { Clock } from '@tocsin/common/time/clock';
import type { RedisClient } from '@tocsin/state/redis/lua-command.loader';
import { BLOCK_MS, getStreamField, type RedisSource, RedisStream } from '../shared-rows/redis-stream';
import { fromRowKey, type StoredNames } from '../shared-rows/row-store';
import type { AlertReplica, StreamedChange } from './alert-replica';
import { readHead, readStates, scanStates } from './redis-alert-commands';

const RETRY_MS = 500;

/**
 * The number of attempts at a full reload that may report progress. Without a limit, a connection that breaks during
 * every reload would look like a slow but advancing read, and the caller would never time out.
 */
const MAX_REPORTED_RELOADS = 3;

interface ChangeFollowerOptions extends RedisSource {
  /** A connection for this follower only, because it blocks. */
  readonly redis: RedisClient;
  clock: Clock;
  log: Log;
  /** Name of this process in the `writer` field of entries. */
  instance: string;
  replica: AlertReplica;
  /**
   * The shared tables, such as silences. Each stream entry is applied to them before the position of `replica`
   * advances.
   */
  tables: readonly FollowedTable[];
  /** Resolves when all of this process's writes in progress have finished and have been applied in memory. */
  ownWritesDone: () => Promise<unknown>;
}

/** A table of rows that is written to the same stream, see `RedisRowStore`. */
export interface FollowedTable {
  readonly names: StoredNames;
  read(source: RedisSource, ids: readonly string[]): Promise<void>;
  readAll(source: RedisSource, onProgress: () => void): Promise<number>;
  delete(position: number, ids: readonly string[]): void;
  beginSnapshot(head: number, knownHead: number): void;
  endSnapshot(): void;
}

/**
 * Keeps the in-memory copy of the alerts and shared tables up to date from the change stream in Redis.
 *
 * Stream entries have consecutive positions. If an entry is missing, the position goes backward, or the connection
 * breaks, the follower reloads everything: it reads the last position, then all rows and alerts in batches, and then
 * newer entries. A broken connection needs a reload because a failover can lose entries and reuse their positions.
 */
export class RedisChangeFollower {
  private readonly stream: RedisStream;
  private isFollowing = false;
  /** Callbacks for the next reload. */
  private requested: (() => void)[] = [];
  /** Callbacks for the current reload. */
  private reloading: (() => void)[] = [];
  /** The progress callback of the latest `load`, and the number of reloads that have begun since. */
  private progress: { readonly report: () => void; reloads: number } | null = null;

  constructor(private readonly options: ChangeFollowerOptions) {
    const { redis, keys, clock, log } = options;
    this.stream = new RedisStream({
      redis,
      key: keys.alertChanges(),
      name: 'the change stream',
      retryMs: RETRY_MS,
      clock,
      log,
      follow: async (caughtUp) => {
        this.reloading.push(...this.requested.splice(0));
        const completeAt = await this.reload();
        caughtUp();
        await this.follow(completeAt);
      },
    });
  }

  /**
   * Loads all alerts and rows into memory, and resolves when the copy is complete. The first call also starts following
   * the stream. Retries while Redis is unavailable, and calls `onProgress` after each batch.
   */
  load(onProgress?: () => void): Promise<void> {
    this.progress = onProgress === undefined ? null : { report: onProgress, reloads: 0 };
    const isComplete = new Promise<void>((resolve) => this.requested.push(resolve));
    if (!this.isFollowing) this.stream.start();
    this.isFollowing = true;
    return isComplete;
  }

  stop(): Promise<void> {
    return this.stream.stop();
  }

  /**
   * Reads all rows and alerts from Redis. Returns the stream position that must be applied before the in-memory copy is
   * consistent.
   */
  private async reload(): Promise<number> {
    const { replica, tables } = this.options;
    const startedAt = replica.position;
    let completeAt = await readHead(this.options);
    if (this.progress !== null) this.progress.reloads++;
    replica.beginSnapshot(completeAt, startedAt);
    for (const table of tables) table.beginSnapshot(completeAt, startedAt);
    for (const table of tables)
      completeAt = Math.max(completeAt, await table.readAll(this.options, this.reportProgress));
    await scanStates(this.options, (position, states) => {
      replica.applyStates(position, states);
      this.reportProgress();
      completeAt = Math.max(completeAt, position);
    });
    for (const table of tables) table.endSnapshot();
    replica.endSnapshot();
    return completeAt;
  }

  private readonly reportProgress = (): void => {
    if (this.progress !== null && this.progress.reloads <= MAX_REPORTED_RELOADS) this.progress.report();
  };

  /** Applies new stream entries. Returns when everything has to be reloaded from Redis. */
  private async follow(completeAt: number): Promise<void> {
    const { replica } = this.options;
    while (!this.stream.isStopped) {
      if (replica.position >= completeAt) for (const resolve of this.reloading.splice(0)) resolve();
      if (this.requested.length > 0) return;
      const entries = await this.read(BLOCK_MS);
      const isContinuous = entries.length > 0 ? await this.applyEntries(entries) : await this.isAtHead();
      if (this.stream.connectionBroke || !isContinuous) return;
      // A long reload leaves many entries to catch up with.
      if (entries.length > 0 && this.reloading.length > 0) this.reportProgress();
    }
  }

  /**
   * Checks that the stream really has no new entries after a read returned nothing. Returns false if entries were lost,
   * or were trimmed before this notifier read them.
   */
  private async isAtHead(): Promise<boolean> {
    const { replica } = this.options;
    const before = replica.position;
    const head = await readHead(this.options);
    if (head < before) return false;
    if (head <= replica.position) return true;
    const entries = await this.read(0);
    return entries.length > 0 ? this.applyEntries(entries) : head <= replica.position;
  }

  /** Returns false if an entry is missing. */
  private async applyEntries(entries: readonly Entry[]): Promise<boolean> {
    const { replica, tables, instance, ownWritesDone } = this.options;
    if (entries.some(({ writer, position }) => writer === instance && !replica.has(position))) await ownWritesDone();
    // The entries of this process were applied when they were written, so most of them are skipped here.
    const unapplied = entries
      .filter(({ position }) => !replica.has(position))
      .map(({ position, changes }) => ({ position, lines: parseChangeLines(changes, tables) }));
    await this.readBodies(unapplied.flatMap(({ lines }) => lines));
    const linesAt = new Map(unapplied.map(({ position, lines }) => [position, lines]));
    for (const { position } of entries) {
      if (position <= replica.position) continue;
      if (position !== replica.position + 1) return false;
      const lines = linesAt.get(position) ?? [];
      const rowLines = lines.filter(isAboutRow);
      for (const table of tables) {
        const deleted = listRowIds(rowLines, 'row deleted', table);
        if (deleted.length > 0) table.delete(position, deleted);
      }
      replica.apply(position, lines.filter(isComplete));
    }
    return true;
  }

  private async readBodies(lines: readonly ChangeLine[]): Promise<void> {
    const { replica, tables } = this.options;
    const unknown = new Set<string>();
    for (const line of lines) {
      const isKnown = line.kind === 'touch' && replica.get(line.fingerprint)?.version === line.version;
      if (line.kind === 'store' || (line.kind === 'touch' && !isKnown)) unknown.add(line.fingerprint);
    }
    for (const { position, states } of await readStates(this.options, [...unknown]))
      replica.applyStates(position, states);
    const rowLines = lines.filter(isAboutRow);
    for (const table of tables) await table.read(this.options, unique(listRowIds(rowLines, 'row stored', table)));
  }

  /** Reads the next entries. Waits up to `blockMs` for one, or not at all if that is 0. */
  private async read(blockMs: number): Promise<Entry[]> {
    const entries = await this.stream.read(`${this.options.replica.position}-0`, blockMs);
    return entries.map(([id, fields]) => ({
      position: Number.parseInt(id, 10),
      writer: getStreamField(fields, 'writer'),
      changes: getStreamField(fields, 'changes'),
    }));
  }
}

interface Entry {
  position: number;
  writer: string;
  changes: string;
}

/**
 * Returns whether a line of the Redis change stream describes its change completely. Lines about stored alerts and
 * about rows only identify them, and `readBodies` loads their content.
 */
function isComplete(line: ChangeLine): line is Exclude<ChangeLine, { kind: 'store' } | RowLine> & StreamedChange {
  return line.kind !== 'store' && !isAboutRow(line);
}

function isAboutRow(line: ChangeLine): line is RowLine {
  return line.kind === 'row stored' || line.kind === 'row deleted';
}

/** IDs of the rows of a table that were stored or deleted. */
function listRowIds(lines: readonly RowLine[], kind: RowLine['kind'], { names }: FollowedTable): string[] {
  return lines.filter((line) => line.kind === kind && line.table === names.table).map(({ id }) => id);
}

/**
 * One line of a change stream entry, as `commitAlerts` and `writeRows` write it. It never contains an alert's or row's
 * body.
 */
type ChangeLine =
  | { kind: 'store'; fingerprint: string }
  | { kind: 'touch'; fingerprint: string; version: number; endsAtMs: number; updatedAtMs: number }
  | Extract<StreamedChange, { kind: 'settle' | 'forget' }>
  | RowLine;

interface RowLine {
  readonly kind: 'row stored' | 'row deleted';
  /** The stored name of the table. */
  readonly table: string;
  readonly id: string;
}

/**
 * Parses an entry. It ignores lines of unknown kinds and of tables other than `tables`, which a newer version may
 * write.
 */
export function parseChangeLines(text: string, tables: readonly Pick<FollowedTable, 'names'>[]): ChangeLine[] {
  return text.split('\n').flatMap((line) => {
    const words = line.split(' ');
    return parseAlertLine(words) ?? parseRowLine(words, tables) ?? [];
  });
}

function parseRowLine(
  [word, key = '']: readonly string[],
  tables: readonly Pick<FollowedTable, 'names'>[],
): RowLine | null {
  for (const { names } of tables) {
    if (word === names.lines.stored) return { kind: 'row stored', table: names.table, id: fromRowKey(key) };
    if (word === names.lines.deleted) return { kind: 'row deleted', table: names.table, id: fromRowKey(key) };
  }
  return null;
}

function parseAlertLine([
  kind = '',
  name = '',
  first = '',
  second = '',
  third = '',
]: readonly string[]): ChangeLine | null {
  switch (kind) {
    case 's':
      return { kind: 'store', fingerprint: name };
    case 't':
      return {
        kind: 'touch',
        fingerprint: name,
        version: Number(first),
        endsAtMs: Number(second),
        updatedAtMs: Number(third),
      };
    case 'd':
      return { kind: 'settle', fingerprint: name, version: Number(first), groupId: second };
    case 'f':
      return { kind: 'forget', fingerprint: name };
    default:
      return null;
  }
}
