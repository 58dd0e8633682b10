import type { RedisConnection } from '@tocsin/state/redis/redis-connection.client';
import type { RedisKeys } from '@tocsin/state/redis/redis-keys';
import type { RuleTexts, ValidRulesStore } from './valid-rules.service';

/** Valid rules in Redis, shared by all evaluators. */
export class RedisValidRules implements ValidRulesStore {
  private readonly key: string;

  constructor(
    private readonly redis: RedisConnection,
    keys: RedisKeys,
    source: string,
  ) {
    this.key = keys.validRules(source);
  }

  async all(): Promise<RuleTexts> {
    return new Map(Object.entries(await this.redis.commands.hgetall(this.key)));
  }

  async change(written: RuleTexts, removed: readonly string[]): Promise<void> {
    const { commands } = this.redis;
    // ioredis sends both in one batch.
    await Promise.all([
      written.size > 0 && commands.hset(this.key, written as Map<string, string>),
      removed.length > 0 && commands.hdel(this.key, ...removed),
    ]);
  }
}
