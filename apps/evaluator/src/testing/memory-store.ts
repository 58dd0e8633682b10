import type { DiskStore } from '@tocsin/state/disk/disk-store';
import { MemoryStore } from '@tocsin/state/disk/disk-table';

/** An in-memory store whose commits succeed immediately, unless `failing` is set. */
class FailingStore extends MemoryStore {
  failing = false;

  override async committed(): Promise<void> {
    if (this.failing) throw new Error('disk full');
  }
}

/** An in-memory replacement for the disk. It can be reused, like a disk after a restart. */
export function memoryStore(): DiskStore & Pick<FailingStore, 'failing'> {
  return new FailingStore() as unknown as DiskStore & Pick<FailingStore, 'failing'>;
}
