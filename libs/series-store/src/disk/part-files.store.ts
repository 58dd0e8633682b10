import { closeSync, fsyncSync, openSync, readdirSync, renameSync, rmSync, statfsSync, statSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { AppendedFile } from '@tocsin/state/disk/appended-file.store';

export type PartKind = 'log' | 'chunks';

const FILE = /^(\d{8,})\.(log|chunks)$/;

/** The data files in the folder of a store. Each part has a log, which a chunk file replaces once the part is full. */
export class PartFiles {
  constructor(private readonly folder: string) {}

  /** The files of all parts, in their order. */
  list(): { readonly number: number; readonly kind: PartKind }[] {
    return readdirSync(this.folder)
      .flatMap((name) => {
        const [, number, kind] = FILE.exec(name) ?? [];
        return number === undefined ? [] : [{ number: Number(number), kind: kind as PartKind }];
      })
      .sort((a, b) => a.number - b.number);
  }

  pathOf(number: number, kind: PartKind): string {
    return join(this.folder, `${String(number).padStart(8, '0')}.${kind}`);
  }

  read(number: number, kind: PartKind): Promise<Buffer> {
    return readFile(this.pathOf(number, kind));
  }

  sizeOf(number: number, kind: PartKind): number {
    return statSync(this.pathOf(number, kind)).size;
  }

  /** Epoch ms of the last change. */
  changedMs(number: number, kind: PartKind): number {
    return statSync(this.pathOf(number, kind)).mtimeMs;
  }

  remove(number: number, kind: PartKind): void {
    rmSync(this.pathOf(number, kind), { force: true });
  }

  /** Opens a log for appending. */
  openLog(number: number): AppendedFile {
    return new AppendedFile(this.pathOf(number, 'log'));
  }

  /** Writes a chunk file, which exists only if all of it is on disk. */
  async writeChunks(number: number, write: (append: (bytes: Buffer) => void) => Promise<void>): Promise<void> {
    const path = this.pathOf(number, 'chunks');
    const unfinished = `${path}.unfinished`;
    rmSync(unfinished, { force: true });
    const file = new AppendedFile(unfinished);
    try {
      await write((bytes) => file.append(bytes));
      await file.sync();
      renameSync(unfinished, path);
      this.syncFolder();
    } catch (error) {
      rmSync(unfinished, { force: true });
      throw error;
    } finally {
      file.close();
    }
  }

  /** Removes what an interrupted process left. */
  removeUnfinished(): void {
    for (const name of readdirSync(this.folder)) {
      if (name.endsWith('.unfinished')) rmSync(join(this.folder, name), { force: true });
    }
  }

  private syncFolder(): void {
    const folder = openSync(this.folder, 'r');
    try {
      fsyncSync(folder);
    } finally {
      closeSync(folder);
    }
  }
}

/** Free space of the disk with this folder. */
export function freeBytesOf(folder: string): number {
  const { bavail, bsize } = statfsSync(folder);
  return bavail * bsize;
}
