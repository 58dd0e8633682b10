import { closeSync, fdatasync, fstatSync, ftruncateSync, openSync, statSync, writeSync } from 'node:fs';
import { promisify } from 'node:util';
import { PRIVATE_FILE_MODE } from '@tocsin/state/disk/private-files.store';

const syncData = promisify(fdatasync);

/** A file that only grows. */
export class AppendedFile {
  private readonly file: number;
  private readonly inode: bigint;
  size: number;
  private synced = Promise.resolve();

  constructor(private readonly path: string) {
    this.file = openSync(path, 'a', PRIVATE_FILE_MODE);
    this.inode = fstatSync(this.file, { bigint: true }).ino;
    this.size = statSync(path).size;
  }

  /** Appends either all of the bytes or none of them. Throws if the disk is full or fails. */
  append(bytes: Buffer): void {
    try {
      for (let written = 0; written < bytes.length;) {
        written += writeSync(this.file, bytes, written, bytes.length - written);
      }
      this.size += bytes.length;
    } catch (error) {
      this.removeRest();
      throw error;
    }
  }

  /**
   * Throws if another program has deleted, moved, replaced, or overwritten the file. The next start would not read what
   * was appended.
   */
  checkUnchanged(): void {
    const found = statSync(this.path, { bigint: true, throwIfNoEntry: false });
    if (found?.ino === this.inode && found.size === BigInt(this.size)) return;
    throw new Error(`another program has changed ${this.path}`);
  }

  /** Truncates a partly written record, which readers would otherwise have to skip. */
  private removeRest(): void {
    try {
      ftruncateSync(this.file, this.size);
    } catch {
      this.size = fstatSync(this.file).size;
    }
  }

  /** Resolves when everything that was appended before is on disk, not only in the memory of the operating system. */
  sync(): Promise<void> {
    const next = (): Promise<void> => syncData(this.file);
    // Syncs run in sequence, so a caller that awaits the last sync can safely close the file.
    return (this.synced = this.synced.then(next, next));
  }

  close(): void {
    closeSync(this.file);
  }
}
