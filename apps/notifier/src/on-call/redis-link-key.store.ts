import type { RedisClient } from '@tocsin/state/redis/lua-command.loader';
import type { RedisKeys } from '@tocsin/state/redis/redis-keys';
import type { LinkKeyStore } from './link-key-store';

/** The key of an installation, in Redis. */
export class RedisLinkKey implements LinkKeyStore {
  private readonly key: string;

  constructor(
    private readonly redis: RedisClient,
    keys: RedisKeys,
  ) {
    this.key = keys.linkKey();
  }

  async keepFirst(key: string): Promise<string> {
    await this.redis.set(this.key, key, 'NX');
    return (await this.redis.get(this.key)) ?? key;
  }
}
