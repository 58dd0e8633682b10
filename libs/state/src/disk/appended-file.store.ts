import { closeSync, fdatasync, fstatSync, ftruncateSync, openSync, statSync, writeSync } from 'node:fs';
import { promisify } from 'node:util';

const syncData = promisify(fdatasync);

/** A file that only grows. */
export class AppendedFile {
  private readonly file: number;
  private writtenBytes: number;
  private synced = Promise.resolve();

  constructor(path: string) {
    this.file = openSync(path, 'a');
    this.writtenBytes = statSync(path).size;
  }

  get size(): number {
    return this.writtenBytes;
  }

  /** Appends all of it or nothing. Throws if the disk is full or fails. */
  append(bytes: Buffer): void {
    try {
      for (let written = 0; written < bytes.length;) {
        written += writeSync(this.file, bytes, written, bytes.length - written);
      }
      this.writtenBytes += bytes.length;
    } catch (error) {
      this.removeRest();
      throw error;
    }
  }

  /** Removes everything that was appended. */
  clear(): void {
    ftruncateSync(this.file, 0);
    this.writtenBytes = 0;
  }

  /** Removes the half of a record, which readers would have to skip. */
  private removeRest(): void {
    try {
      ftruncateSync(this.file, this.writtenBytes);
    } catch {
      this.writtenBytes = fstatSync(this.file).size;
    }
  }

  /** Resolves when everything that was appended before is on disk, not only in the memory of the operating system. */
  sync(): Promise<void> {
    const next = (): Promise<void> => syncData(this.file);
    // One after the other, so that none is running when the file is closed.
    return (this.synced = this.synced.then(next, next));
  }

  close(): void {
    closeSync(this.file);
  }
}
