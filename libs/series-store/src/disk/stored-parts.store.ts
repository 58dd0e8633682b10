import {
  closeSync,
  fdatasync,
  fstatSync,
  fsyncSync,
  ftruncateSync,
  openSync,
  readdirSync,
  renameSync,
  rmSync,
  statfsSync,
  statSync,
  writeSync,
} from 'node:fs';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { runInSlices } from '@tocsin/common/time/slices';
import { makeFilesPrivate, PRIVATE_FILE_MODE } from '@tocsin/state/disk/private-files.store';
import { packLog } from './pack-log';

/** About 15 minutes of samples on disk: a log, a chunk file, or both while a follower still needs the log. */
export interface Part {
  readonly number: number;
  readonly kinds: Set<PartKind>;
  /** When it began, epoch ms. */
  startMs: number;
  /** Epoch ms of the newest sample. */
  lastMs: number;
  /** False if the disk failed to read it. */
  isReadable: boolean;
}

/** The parts on disk, in their order. */
export class StoredParts {
  private readonly parts: Part[] = [];
  /** The number of the next new part. */
  nextNumber = 1;
  private isClosed = false;

  constructor(readonly files: PartFiles) {
    for (const { number, kind } of files.list()) {
      const last = this.parts.at(-1);
      if (last?.number === number) last.kinds.add(kind);
      else this.parts.push(newPart(number, kind));
      this.nextNumber = number + 1;
    }
  }

  get all(): readonly Part[] {
    return this.parts;
  }

  /** Adds a part with an empty log. */
  begin(): { readonly part: Part; readonly file: AppendedFile } {
    const file = this.files.openLog(this.nextNumber);
    const part = newPart(this.nextNumber++, 'log');
    this.parts.push(part);
    return { part, file };
  }

  /** Bytes on disk. */
  getSize(kind: PartKind): number {
    const parts = this.parts.filter(({ kinds }) => kinds.has(kind));
    return parts.reduce((sum, { number }) => sum + this.files.getSize(number, kind), 0);
  }

  /**
   * Writes the chunk files of full parts. Logs from `neededPart` on stay for their followers. Rejects if one of them
   * cannot be read, but writes the others.
   */
  async pack(current: Part | null, neededPart: number): Promise<void> {
    let failure: Error | null = null;
    for (const part of [...this.parts]) {
      if (part === current || !part.isReadable) continue;
      if (!part.kinds.has('chunks')) {
        const content = await this.files.read(part.number, 'log').catch((error: Error) => (failure = error));
        if (content instanceof Error) part.isReadable = isShortage(content);
        else await this.packPart(part, content);
      }
      if (part.kinds.has('chunks') && part.number < neededPart) this.removeFile(part, 'log');
    }
    if (failure !== null) throw failure;
  }

  /** Removes parts without newer samples. */
  removeBefore(startMs: number, current: Part | null): void {
    for (const part of [...this.parts]) if (part.lastMs < startMs && part !== current) this.remove(part);
  }

  remove(part: Part): void {
    for (const kind of part.kinds) this.removeFile(part, kind);
    this.parts.splice(this.parts.indexOf(part), 1);
    // A missing number means that samples are missing.
    if (part.lastMs === -Infinity && part.number === this.nextNumber - 1) this.nextNumber--;
  }

  /** Aborts any compaction in progress. */
  close(): void {
    this.isClosed = true;
  }

  private async packPart({ number, kinds }: Part, content: Buffer): Promise<void> {
    await this.files.writeChunks(number, (append) => {
      const write = (bytes: Buffer): void => {
        if (this.isClosed) throw new Error('the store is closed');
        append(bytes);
      };
      return runInSlices(packLog(content, write));
    });
    kinds.add('chunks');
  }

  private removeFile({ number, kinds }: Part, kind: PartKind): void {
    this.files.remove(number, kind);
    kinds.delete(kind);
  }
}

/** Returns whether a read failed for lack of memory or file descriptors, in which case the file itself may be fine. */
function isShortage(error: Error): boolean {
  return ['EMFILE', 'ENFILE', 'ENOMEM', 'EAGAIN'].includes((error as NodeJS.ErrnoException).code ?? '');
}

function newPart(number: number, kind: PartKind): Part {
  return { number, kinds: new Set([kind]), startMs: -Infinity, lastMs: -Infinity, isReadable: true };
}

type PartKind = 'log' | 'chunks';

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

const syncData = promisify(fdatasync);

/** A file that only grows. */
export class AppendedFile {
  private readonly file: number;
  private readonly inode: bigint;
  private writtenBytes: number;
  private synced = Promise.resolve();

  constructor(private readonly path: string) {
    this.file = openSync(path, 'a', PRIVATE_FILE_MODE);
    this.inode = fstatSync(this.file, { bigint: true }).ino;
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

  /**
   * Throws if another program has deleted, moved, replaced, or overwritten the file. The next start would not read what
   * was appended.
   */
  checkUnchanged(): void {
    const found = statSync(this.path, { bigint: true, throwIfNoEntry: false });
    if (found?.ino === this.inode && found.size === BigInt(this.writtenBytes)) return;
    throw new Error(`another program has changed ${this.path}`);
  }

  /** Truncates a partly written record, which readers would otherwise have to skip. */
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
