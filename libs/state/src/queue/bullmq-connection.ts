import { type QueueOptions, RedisConnection as BullmqConnection } from 'bullmq';
import type { RedisClient } from '../redis/lua-command.loader';
import type { RedisKeys } from '../redis/redis-keys';

// BullMQ assumes this version when it skips its version check, which needs INFO. Some servers deny that command.
BullmqConnection.minimumVersion = '6.2.0';

/** Returns the options that make BullMQ use one of Tocsin's connections, and its key prefix. */
export function getConnectionOptions(connection: RedisClient, keys: RedisKeys): QueueOptions {
  return { connection, prefix: keys.jobs(), skipVersionCheck: true };
}
