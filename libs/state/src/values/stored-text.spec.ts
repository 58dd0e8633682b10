import { beforeEach } from 'vitest';
import { MemoryStore } from '../disk/disk-table';
import { describeStoredText } from './stored-text.contract';
import { DiskText } from './stored-text.store';

let store = new MemoryStore();
beforeEach(() => {
  store = new MemoryStore();
});

describeStoredText('on disk', () => new DiskText(store, 'table', 'key'));
