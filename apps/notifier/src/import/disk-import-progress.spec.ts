import { MemoryStore } from '@tocsin/state/disk/disk-table';
import { beforeEach } from 'vitest';
import { DiskImportProgress } from './disk-import-progress.store';
import { describeImportProgress } from './import-progress.contract';

let store = new MemoryStore();
beforeEach(() => {
  store = new MemoryStore();
});

describeImportProgress('embedded', () => new DiskImportProgress(store));
