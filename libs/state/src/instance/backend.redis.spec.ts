import { nullLog } from '@tocsin/common/log/log';
import { testDirectory } from '@tocsin/common/testing/test-directory';
import { machineClock } from '@tocsin/common/time/clock';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { DiskStore } from '../disk/disk-store';
import { getStateFilePath } from '../disk/state-file.store';
import { RedisServer } from '../testing/redis-server';
import { openBackend } from './backend';

describe('openBackend with Redis', () => {
  it('warns only if the storage directory has a state, which it ignores', async () => {
    const redis = await RedisServer.start();
    onTestFinished(() => redis.stop());
    const storagePath = testDirectory();
    const listIgnoredFiles = async (): Promise<unknown[]> => {
      const warn = vi.fn(nullLog.warn);
      const options = { redisUrl: redis.url, redisPrefix: 'test', storagePath, clock: machineClock };
      const backend = await openBackend({ ...options, log: { ...nullLog, warn } });
      await backend.close();
      return warn.mock.calls
        .filter(([message]) => message.startsWith('Ignoring'))
        .map(([, fields]) => fields?.['file']);
    };
    expect(await listIgnoredFiles()).toEqual([]);

    const store = await DiskStore.open(storagePath);
    store.textTable('silences').put('a', 'A');
    await store.close();
    expect(await listIgnoredFiles()).toEqual([getStateFilePath(storagePath)]);
  });
});
