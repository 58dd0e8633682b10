import { closeSync, fsyncSync, openSync, readdirSync, renameSync, rmSync, statfsSync, statSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { ascending } from '@tocsin/common/order';
import { makeFilesPrivate } from '@tocsin/state/disk/private-files.store';
import { AppendedFile } from './appended-file.store';

/** A data file's type and extension: a write-ahead log, or the compressed chunks that the log is compacted into. */
export type PartKind = 'log' | 'chunks';

const FILE = /^(\d{8,})\.(log|chunks)$/;

/**
 * The files in the store's data directory. Samples are split by time into numbered parts, like Prometheus blocks. Each
 * part starts as a write-ahead log, and is compacted into a chunk file once it is full.
 */
export class PartFiles {
  constructor(private readonly directory: string) {}

  /** Lists all log and chunk files, sorted by their sequence number. */
  list(): { readonly number: number; readonly kind: PartKind }[] {
    return readdirSync(this.directory)
      .flatMap((name) => {
        const [, number, kind] = FILE.exec(name) ?? [];
        return number === undefined ? [] : [{ number: Number(number), kind: kind as PartKind }];
      })
      .sort(ascending('number'));
  }

  getPath(number: number, kind: PartKind): string {
    return join(this.directory, `${String(number).padStart(8, '0')}.${kind}`);
  }

  read(number: number, kind: PartKind): Promise<Buffer> {
    return readFile(this.getPath(number, kind));
  }

  getSize(number: number, kind: PartKind): number {
    return statSync(this.getPath(number, kind)).size;
  }

  /** Epoch ms of the last change. */
  changedMs(number: number, kind: PartKind): number {
    return statSync(this.getPath(number, kind)).mtimeMs;
  }

  remove(number: number, kind: PartKind): void {
    rmSync(this.getPath(number, kind), { force: true });
  }

  /** Opens a log for appending. */
  openLog(number: number): AppendedFile {
    return new AppendedFile(this.getPath(number, 'log'));
  }

  /** Writes a chunk file atomically: it gets its final name only after all of its data has been synced to disk. */
  async writeChunks(number: number, write: (append: (bytes: Buffer) => void) => Promise<void>): Promise<void> {
    const path = this.getPath(number, 'chunks');
    const unfinished = `${path}.unfinished`;
    rmSync(unfinished, { force: true });
    const file = new AppendedFile(unfinished);
    try {
      await write((bytes) => file.append(bytes));
      await file.sync();
      renameSync(unfinished, path);
      this.syncDirectory();
    } catch (error) {
      rmSync(unfinished, { force: true });
      throw error;
    } finally {
      file.close();
    }
  }

  makePrivate(): void {
    makeFilesPrivate(this.directory, FILE);
  }

  /** Removes the temporary files of an interrupted compaction. */
  removeUnfinished(): void {
    for (const name of readdirSync(this.directory)) {
      if (name.endsWith('.unfinished')) rmSync(join(this.directory, name), { force: true });
    }
  }

  private syncDirectory(): void {
    const directory = openSync(this.directory, 'r');
    try {
      fsyncSync(directory);
    } finally {
      closeSync(directory);
    }
  }
}

/** Returns the free space, in bytes, on the file system that holds this directory. */
export function getFreeBytes(directory: string): number {
  const { bavail, bsize } = statfsSync(directory);
  return bavail * bsize;
}
