import type { Log } from '@tocsin/common/log/log';
import type { Clock } from '@tocsin/common/time/clock';
import type { RedisClient } from '@tocsin/state/redis/lua-command.loader';
import { RedisRowStore, type WriteEntry } from '../shared-rows/redis-row.store';
import type { RedisSource } from '../shared-rows/redis-stream';
import type { RowKind, RowStore } from '../shared-rows/row-store';
import { AlertReplica, getWriteFingerprint, listRetryableFingerprints } from './alert-replica';
import type { AlertChange, AlertCommit, AlertStore, AlertView, AlertWrite } from './alert-store';
import { toRejectedState, runCommit } from './redis-alert-commands';
import { type FollowedTable, RedisChangeFollower } from './redis-change-follower';

/**
 * The minimum retention of entries in the change stream, ms. A notifier that falls further behind reloads all alerts.
 */
const CHANGES_KEPT_MS = 180_000;

interface RedisAlertStoreOptions extends RedisSource {
  /** A connection for the change stream only, because it blocks. */
  blocking: RedisClient;
  clock: Clock;
  log: Log;
  /** Unique among the processes of the installation. */
  instance: string;
}

/**
 * The alert store in Redis. It keeps a copy of all alerts in memory, which it updates from a Redis stream of changes.
 */
export class RedisAlertStore implements AlertStore {
  private readonly tables: FollowedTable[] = [];
  private readonly replica: AlertReplica;
  private readonly follower: RedisChangeFollower;
  private readonly running = new Set<Promise<unknown>>();

  constructor(private readonly options: RedisAlertStoreOptions) {
    this.replica = new AlertReplica(options.clock);
    this.follower = new RedisChangeFollower({
      ...options,
      redis: options.blocking,
      replica: this.replica,
      tables: this.tables,
      ownWritesDone: () => Promise.allSettled(this.running),
    });
  }

  get alerts(): AlertView {
    return this.replica;
  }

  /** The position in the change stream up to which all changes have been applied to the alerts in memory. */
  get position(): number {
    return this.replica.position;
  }

  /** Opens a table that shares the change stream of the alerts. Call it before `load`. */
  table<Row>(kind: RowKind<Row>): RowStore<Row> {
    const table = new RedisRowStore(kind, {
      appliedTo: () => this.replica.position,
      writeEntry: (write) => this.writeEntry(write),
    });
    this.tables.push(table);
    return table;
  }

  /**
   * Loads all alerts and tables from Redis, and resolves when the in-memory copy is complete. The first call also
   * starts following the change stream.
   */
  load(onProgress?: () => void): Promise<void> {
    return this.follower.load(onProgress);
  }

  /** Stops following the change stream. Commits still work. */
  async stop(): Promise<void> {
    await this.follower.stop();
  }

  async commit(commit: AlertCommit): Promise<readonly string[]> {
    if (commit.writes.length === 0 && commit.arms.length === 0) return [];
    return this.track(this.write(commit));
  }

  reached(position: number, timeoutMs: number): Promise<boolean> {
    return this.replica.reached(position, timeoutMs);
  }

  onChange(listener: (changes: readonly AlertChange[]) => void): void {
    this.replica.onChange(listener);
  }

  private writeEntry(write: WriteEntry): Promise<void> {
    const { redis, keys, unreadable, clock, instance } = this.options;
    const stream = { redis, keys, unreadable, nowMs: clock.nowMs(), writer: instance, keepMs: CHANGES_KEPT_MS };
    const writeAndAdvance = async (): Promise<void> => {
      const position = await write(stream);
      if (position !== null) this.replica.apply(position, []);
    };
    return this.track(writeAndAdvance());
  }

  /**
   * Tracks a write in progress, so that the reader of the change stream can wait for it instead of applying the same
   * change first.
   */
  private async track<Result>(run: Promise<Result>): Promise<Result> {
    this.running.add(run);
    try {
      return await run;
    } finally {
      this.running.delete(run);
    }
  }

  private async write(commit: AlertCommit): Promise<readonly string[]> {
    const { redis, keys, clock, instance } = this.options;
    const { position, written, refused } = await runCommit(redis, keys, {
      ...commit,
      nowMs: clock.nowMs(),
      writer: instance,
      keepMs: CHANGES_KEPT_MS,
    });
    const fingerprints = new Set(refused.map(({ fingerprint }) => fingerprint));
    const isRejected = (write: AlertWrite): boolean => fingerprints.has(getWriteFingerprint(write));
    if (written) {
      const accepted = refused.length === 0 ? commit.writes : commit.writes.filter((write) => !isRejected(write));
      this.replica.apply(position, accepted);
    }
    const states = refused.flatMap(
      (alert) => toRejectedState(this.options, alert, this.replica.get(alert.fingerprint)) ?? [],
    );
    this.replica.applyStates(position, states);
    return refused.length === 0 ? [] : listRetryableFingerprints(commit.writes.filter(isRejected));
  }
}
