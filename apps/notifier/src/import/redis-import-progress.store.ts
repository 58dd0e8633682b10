import type { RedisClient } from '@tocsin/state/redis/lua-command.loader';
import type { RedisKeys } from '@tocsin/state/redis/redis-keys';
import type { ImportProgress, ImportProgressStore } from './import-progress';

/** Import progress of an installation, in Redis. */
export class RedisImportProgress implements ImportProgressStore {
  private readonly key: string;

  constructor(
    private readonly redis: RedisClient,
    keys: RedisKeys,
  ) {
    this.key = keys.importProgress();
  }

  async read(): Promise<ImportProgress> {
    const state = await this.redis.get(this.key);
    return state === null ? 'no' : (state as ImportProgress);
  }

  async write(state: ImportProgress): Promise<void> {
    await this.redis.set(this.key, state);
  }
}
