import { MemoryStore } from '@tocsin/state/disk/memory.store';
import { DiskUsedConfigs } from './disk-used-configs.store';
import { describeUsedConfigs } from './used-configs.contract';

const store = new MemoryStore();
describeUsedConfigs('embedded', () => new DiskUsedConfigs(store));
