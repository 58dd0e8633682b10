import { nullLog } from '@tocsin/common/log/log';
import { RedisConnection } from '@tocsin/state/redis/redis-connection';
import { RedisServer } from '@tocsin/state/testing/redis-server';
import { describe, expect, it } from 'vitest';
import { openBudget } from './open-budget.client';

describe('openBudget', () => {
  it("lets a rule take a third of Redis's maxmemory, even if the heap has more room", async () => {
    const server = await RedisServer.start(['maxmemory 300m']);
    const redis = new RedisConnection({ url: server.url, log: nullLog });
    try {
      const budget = openBudget(1_000_000_000, redis);
      const fits = (bytes: number): boolean => {
        budget.forget('group');
        return budget.reserve('group', 'rule', bytes);
      };
      await expect.poll(() => fits(101_000_000)).toBe(false);
      expect(fits(99_000_000)).toBe(true);
    } finally {
      redis.close();
      await server.stop();
    }
  });
});
