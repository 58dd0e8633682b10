import type { RedisClient } from '@tocsin/state/redis/lua-command.loader';
import { redisKeys } from '@tocsin/state/redis/redis-keys';
import { describe, expect, it } from 'vitest';
import { RedisEpoch } from './redis-epoch.store';

describe('RedisEpoch', () => {
  it('treats Redis as unavailable while it must not be used', async () => {
    let problem: string | null = 'its time is unknown';
    const redis = {
      mget: async () => ['epoch', '7'],
      incr: async () => 1,
      expire: async () => 1,
    } as unknown as RedisClient;
    const epoch = new RedisEpoch(redis, redisKeys(), 'self', () => problem);
    await expect(epoch.check()).rejects.toThrow('its time');
    problem = null;
    expect(await epoch.check()).toEqual({ epoch: 'epoch', position: 7, checks: 1 });
  });
});
