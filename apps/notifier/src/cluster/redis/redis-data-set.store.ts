import { Injectable } from '@nestjs/common';
import { RedisBackend } from '@tocsin/state/instance/backend';
import { Platform } from '@tocsin/state/instance/platform';
import { MemoryCheckService } from '../../storage/alerts/memory-check.service';
import { RedisEpoch } from './redis-epoch.store';
import { RedisState } from './redis-state.store';
import type { SharedDataSet } from '../outage-mode/shared-data-set';

@Injectable()
export class RedisDataSet extends RedisEpoch implements SharedDataSet {
  constructor(
    backend: RedisBackend,
    { instance }: Platform,
    private readonly state: RedisState,
    private readonly memoryCheck: MemoryCheckService,
  ) {
    super(backend.redis.commands, backend.keys, instance, () => backend.unusableBecause());
  }

  load(onProgress: () => void): Promise<void> {
    // The check needs one round trip, so it finishes long before a large state has filled the heap.
    void this.memoryCheck.checkSaved();
    return this.state.alertStore.load(onProgress);
  }
}
