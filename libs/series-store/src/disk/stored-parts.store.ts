import { sumBy } from '@tocsin/common/collections';
import { getErrorCode } from '@tocsin/common/errors/error-code';
import { runInSlices } from '@tocsin/common/time/slices';
import type { AppendedFile } from './appended-file.store';
import { packLog } from './pack-log';
import type { PartFiles, PartKind } from './part-files.store';

/**
 * About 15 minutes of samples on disk, like a Prometheus block: a write-ahead log file, a compacted chunk file, or both
 * while remote write forwarding still needs the log.
 */
export interface Part {
  readonly number: number;
  readonly kinds: Set<PartKind>;
  /** When the part's time span began, epoch ms. */
  startMs: number;
  /** Epoch ms of the newest sample. */
  lastMs: number;
  /** False if the disk failed to read it. */
  isReadable: boolean;
}

/** The parts on disk, in order. A part holds the samples of one time span, like a Prometheus block. */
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
    return sumBy(parts, ({ number }) => this.files.getSize(number, kind));
  }

  /**
   * Compacts every write-ahead log except the current one into a chunk file. Logs numbered `neededPart` or higher are
   * kept for remote write forwarding. If a log can't be read, compacts the remaining logs and then rejects.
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

  /** Removes the parts whose samples are all older than `startMs`, except for `current`. */
  removeBefore(startMs: number, current: Part | null): void {
    for (const part of [...this.parts]) if (part.lastMs < startMs && part !== current) this.remove(part);
  }

  remove(part: Part): void {
    for (const kind of part.kinds) this.removeFile(part, kind);
    this.parts.splice(this.parts.indexOf(part), 1);
    // Reuse the sequence number of an empty last file, because log readers treat a gap in the numbers as lost samples.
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
  return ['EMFILE', 'ENFILE', 'ENOMEM', 'EAGAIN'].includes(getErrorCode(error));
}

function newPart(number: number, kind: PartKind): Part {
  return { number, kinds: new Set([kind]), startMs: -Infinity, lastMs: -Infinity, isReadable: true };
}
