import type { RedisClient } from '@tocsin/state/redis/lua-command.loader';
import type { RedisKeys } from '@tocsin/state/redis/redis-keys';
import { parseStored } from '@tocsin/state/stored/shape';
import type { UnreadableRows } from '@tocsin/state/stored/unreadable-rows';
import { type UsedConfig, usedConfig, type UsedConfigs } from './used-configs';

/** The configurations that an installation has used, in Redis. */
export class RedisUsedConfigs implements UsedConfigs {
  private readonly key: string;

  constructor(
    private readonly redis: RedisClient,
    keys: RedisKeys,
    private readonly unreadable: UnreadableRows,
  ) {
    this.key = keys.usedConfigs();
  }

  async all(): Promise<readonly UsedConfig[]> {
    const texts = Object.entries(await this.redis.hgetall(this.key));
    return texts.flatMap(
      ([hash, text]) => this.unreadable.read('used-configs', hash, () => parseStored(text, usedConfig)) ?? [],
    );
  }

  async remember(config: UsedConfig): Promise<void> {
    await this.redis.hset(this.key, String(config.hash), JSON.stringify(config));
  }

  async forget(hash: number): Promise<void> {
    await this.redis.hdel(this.key, String(hash));
  }
}
