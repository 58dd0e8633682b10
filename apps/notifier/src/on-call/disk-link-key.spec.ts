import { MemoryStore } from '@tocsin/state/disk/memory.store';
import { beforeEach } from 'vitest';
import { DiskLinkKey } from './disk-link-key.store';
import { describeLinkKeyStore } from './link-key-store.contract';

let store = new MemoryStore();
beforeEach(() => {
  store = new MemoryStore();
});

describeLinkKeyStore('embedded', () => new DiskLinkKey(store));
