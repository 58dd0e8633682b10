import { waitForCommitIfPossible, type DiskTable, type TableStore } from '../disk/disk-table';
import type { RedisClient } from '../redis/lua-command.loader';

/** A small map that all instances of an installation share. It isn't cached, so each read goes to the store. */
export interface StoredMap<Value> {
  all(): Promise<ReadonlyMap<string, Value>>;
  change(written: ReadonlyMap<string, Value>, removed: readonly string[]): Promise<void>;
}

/** Returns a `StoredMap` in a table of the embedded store. Changes succeed in memory even if the disk is full. */
export function createDiskMap<Value>(store: Pick<TableStore, 'committed'>, table: DiskTable<Value>): StoredMap<Value> {
  return {
    all: async () => new Map(Array.from(table.entries(), ({ key, value }) => [key, value])),
    async change(written, removed) {
      for (const [key, value] of written) table.put(key, value);
      for (const key of removed) table.remove(key);
      await waitForCommitIfPossible(store);
    },
  };
}

/** Returns a `StoredMap` of strings in a Redis hash. */
export function createRedisMap(redis: RedisClient, key: string): StoredMap<string> {
  return {
    all: async () => new Map(Object.entries(await redis.hgetall(key))),
    async change(written, removed) {
      // ioredis sends both in one batch.
      await Promise.all([
        written.size > 0 && redis.hset(key, written as Map<string, string>),
        removed.length > 0 && redis.hdel(key, ...removed),
      ]);
    },
  };
}
