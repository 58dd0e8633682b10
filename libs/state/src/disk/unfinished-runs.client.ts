import { readFileSync, rmSync, writeFileSync } from 'node:fs';

/** After this many processes in a row the state is suspected to crash them. */
const MAX_RUNS = 3;

/** A process that ran for longer was not crashed by a damaged state, ms. */
const STABLE_AFTER_MS = 600_000;

/**
 * Counts processes in a row that ended early without closing the state. LMDB maps its file into memory, so that damage
 * which the check of the file does not recognise can end the process without an error, after each start again.
 */
export class UnfinishedRuns {
  private readonly stable: NodeJS.Timeout;

  private constructor(
    private readonly file: string,
    /** The last processes ended early. */
    readonly areMany: boolean,
  ) {
    this.stable = setTimeout(() => this.finish(), STABLE_AFTER_MS).unref();
  }

  /** Counts this process until it calls `finish`. */
  static begin(file: string): UnfinishedRuns {
    const runs = read(file);
    const areMany = runs >= MAX_RUNS;
    try {
      writeFileSync(file, String(areMany ? 1 : runs + 1));
    } catch {
      // Without disk space, processes are not counted.
    }
    return new UnfinishedRuns(file, areMany);
  }

  finish(): void {
    clearTimeout(this.stable);
    try {
      rmSync(this.file, { force: true });
    } catch {
      // The disk has become read-only: this process counts as one that ended early.
    }
  }
}

function read(file: string): number {
  try {
    return Number(readFileSync(file, 'utf8')) || 0;
  } catch {
    return 0;
  }
}
