import { closeSync, fsyncSync, openSync, readdirSync, renameSync, rmSync, statfsSync, statSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { makeFilesPrivate } from '@tocsin/state/disk/private-files.store';
import { AppendedFile } from './appended-file.store';

/** The kind of a part's file, which is also its extension. */
export type PartKind = 'log' | 'chunks';

const FILE = /^(\d{8,})\.(log|chunks)$/;

/**
 * The data files in the directory of a store. Each part has a log, which a chunk file replaces once the part is full.
 */
export class PartFiles {
  constructor(private readonly directory: string) {}

  /** The files of all parts, in their order. */
  list(): { readonly number: number; readonly kind: PartKind }[] {
    return readdirSync(this.directory)
      .flatMap((name) => {
        const [, number, kind] = FILE.exec(name) ?? [];
        return number === undefined ? [] : [{ number: Number(number), kind: kind as PartKind }];
      })
      .sort((a, b) => a.number - b.number);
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

  /** Writes a chunk file, which exists only if all of it is on disk. */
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
