import { committedIfPossible, type DiskTable, type TableStore } from '../disk/disk-table';
import type { RedisClient } from '../redis/lua-command.loader';

/** A few values by key that all instances of an installation share. They are read from the store each time. */
export interface StoredMap<Value> {
  all(): Promise<ReadonlyMap<string, Value>>;
  change(written: ReadonlyMap<string, Value>, removed: readonly string[]): Promise<void>;
}

export function diskMap<Value>(store: Pick<TableStore, 'committed'>, table: DiskTable<Value>): StoredMap<Value> {
  return {
    all: async () => new Map(Array.from(table.entries(), ({ key, value }) => [key, value])),
    async change(written, removed) {
      for (const [key, value] of written) table.put(key, value);
      for (const key of removed) table.remove(key);
      await committedIfPossible(store);
    },
  };
}

/** Texts in a hash. */
export function redisMap(redis: RedisClient, key: string): StoredMap<string> {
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
