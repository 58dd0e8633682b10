import { MemoryStore } from '@tocsin/state/disk/disk-table';
import { beforeEach } from 'vitest';
import { describeLinkKeyStore } from './link-key-store.contract';
import { DiskLinkKey } from './link-key.store';

let store = new MemoryStore();
beforeEach(() => {
  store = new MemoryStore();
});

describeLinkKeyStore('embedded', () => new DiskLinkKey(store));
