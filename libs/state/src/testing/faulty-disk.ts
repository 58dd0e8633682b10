import { type Disk, REAL_DISK } from '../disk/disk-store';
import { Tables, type Write } from '../disk/disk-table';

/** A real disk that a test can make look full, slow or read-only. */
export class FaultyDisk implements Disk {
  isFull = false;
  isReadOnly = false;
  /** The writes of each transaction that has begun. */
  readonly transactions: (readonly Write[])[] = [];
  /** The rows that were committed since it was opened. */
  readonly committed = new Tables();
  private answering = Promise.resolve();

  constructor(faults: Partial<Pick<FaultyDisk, 'isFull' | 'isReadOnly'>> = {}) {
    Object.assign(this, faults);
  }

  /** Transactions wait until the returned function is called. */
  hang(): () => void {
    const { promise, resolve } = Promise.withResolvers<void>();
    this.answering = promise;
    return resolve;
  }

  readonly lock: Disk['lock'] = async (path) => {
    if (this.isReadOnly) throw Object.assign(new Error('EROFS: read-only file system, symlink'), { code: 'EROFS' });
    return REAL_DISK.lock(path);
  };

  readonly writer: Disk['writer'] = (file, isNew) => {
    const real = REAL_DISK.writer(file, isNew);
    let unwritten: Write[] = [];
    const write = async (writes: readonly Write[]): Promise<void> => {
      this.transactions.push(writes);
      await this.answering;
      const all = (unwritten = [...unwritten, ...writes]);
      if (this.isFull) throw new Error('the disk of --storage.path is full');
      unwritten = [];
      await real.write(all);
      for (const one of all) this.committed.apply(one);
    };
    return {
      write,
      read: (table, keys) => real.read(table, keys),
      requestBlocks: (request) => real.requestBlocks(request),
      close: (writes) => write(writes).finally(() => real.close([])),
    };
  };
}
