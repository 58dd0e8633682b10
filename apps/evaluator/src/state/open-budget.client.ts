import type { RedisConnection } from '@tocsin/state/redis/redis-connection';
import { watchMaxMemory } from '@tocsin/state/redis/redis-server';
import { RuleBudget } from './rule-budget';

/** The option that limits the state of rules. */
export abstract class StateOptions {
  /** How much of the heap the rules may use, in bytes. Default: unlimited. */
  abstract readonly ruleHeapBytes?: number;
}

/** The share of Redis's `maxmemory` that rules may use. An alert takes about as much in Redis as on the heap. */
const REDIS_SHARE = 0.5;

/** Creates a budget that fits into the heap, and into Redis if there is one that has a `maxmemory`. */
export function openBudget(ruleHeapBytes: number, redis: RedisConnection | null): RuleBudget {
  const getRedisBytes = redis === null ? () => Infinity : watchMaxMemory(redis);
  return new RuleBudget(() => Math.min(ruleHeapBytes, REDIS_SHARE * getRedisBytes()));
}
