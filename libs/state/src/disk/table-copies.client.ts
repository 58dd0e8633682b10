import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { rename, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { type Log, onReasonChange } from '@tocsin/common/log/log';
import { checkedLine, readCheckedLine } from './checked-line';
import { makeFolder } from './folder-lock.client';

/** Delay between the last change of a table and its copy, ms. */
export type CopyDelayMs = number;

/** For tables that change rarely, and whose latest rows matter. */
export const COPY_SOON_MS: CopyDelayMs = 5_000;

/** For tables that change all the time. */
export const COPY_LATER_MS: CopyDelayMs = 60_000;

/** Delay after the first change of a table that changes again and again, ms. */
const LONGEST_DELAY_MS = 60_000;

/** Larger tables are not copied, bytes. */
const MAX_BYTES = 64 * 1_024 * 1_024;

/** Free space that a copy must leave for the state itself, bytes. */
const SPARE_BYTES = 16 * 1_024 * 1_024;

/** Number of rows that are encoded without a pause. */
const ROWS_AT_ONCE = 32;

const ENDING = '.rows';

export interface TextRow {
  readonly key: string;
  readonly value: string;
}

export interface TableCopiesOptions {
  readonly folder: string;
  /** The committed rows of a table. */
  readonly rowsOf: (table: string) => Iterable<TextRow>;
  readonly freeBytes: () => number;
  readonly log: Log;
}

/**
 * Second copies of small, valuable tables, in one file each: the state file can be damaged or emptied.
 *
 * A file is written some time after its table has changed, flushed to disk, and then renamed, so that it is always
 * complete. Each line has its own checksum, so that a damaged copy loses only the damaged rows.
 */
export class TableCopies {
  private readonly waiting = new Map<string, { readonly timer: NodeJS.Timeout; readonly latestMs: number }>();
  private readonly failure;
  private writing: Promise<void> = Promise.resolve();
  private isClosed = false;

  constructor(private readonly options: TableCopiesOptions) {
    this.failure = onReasonChange(options.log);
  }

  /** Copies the table after this delay. Further changes start the delay again, because each copy contains the whole table. */
  changed(table: string, delayMs: CopyDelayMs): void {
    if (this.isClosed) return;
    const nowMs = performance.now();
    const waiting = this.waiting.get(table);
    if (waiting === undefined) {
      const timer = setTimeout(() => this.copy(table), delayMs).unref();
      this.waiting.set(table, { timer, latestMs: nowMs + LONGEST_DELAY_MS });
    } else if (nowMs + delayMs < waiting.latestMs) waiting.timer.refresh();
  }

  /** Copies all waiting tables now. Later changes are ignored. */
  async close(): Promise<void> {
    this.isClosed = true;
    await this.copyAll();
  }

  async copyAll(): Promise<void> {
    for (const table of [...this.waiting.keys()]) this.copy(table);
    await this.writing;
  }

  private copy(table: string): void {
    clearTimeout(this.waiting.get(table)?.timer);
    this.waiting.delete(table);
    this.writing = this.writing
      .then(() => this.write(table))
      .then(() => this.failure.recovered('The state is copied again'))
      .catch((error: unknown) => this.failure.failed('Could not copy a part of the state', error, { table }));
  }

  private async write(table: string): Promise<void> {
    const { folder, rowsOf, freeBytes } = this.options;
    const lines: string[] = [];
    let bytes = 0;
    for (const { key, value } of rowsOf(table)) {
      const line = `${checkedLine([key, value])}\n`;
      bytes += line.length;
      if (bytes > MAX_BYTES) throw new Error(`it is larger than ${MAX_BYTES} bytes`);
      if (lines.push(line) % ROWS_AT_ONCE === 0) await nextTurn();
    }
    if (freeBytes() < bytes + SPARE_BYTES) throw new Error('there is too little disk space');
    makeFolder(folder);
    const file = fileOf(folder, table);
    await writeFile(`${file}.new`, lines.join(''), { flush: true });
    await rename(`${file}.new`, file);
  }
}

/** The copied rows by table and key. Damaged lines are left out. */
export function readCopies(folder: string): ReadonlyMap<string, ReadonlyMap<string, string>> {
  if (!existsSync(folder)) return new Map();
  const tables = readdirSync(folder).flatMap((name) => (name.endsWith(ENDING) ? name.slice(0, -ENDING.length) : []));
  return new Map(tables.map((table) => [table, readCopy(folder, table)]));
}

/** The copied rows of a table by key. */
export function readCopy(folder: string, table: string): ReadonlyMap<string, string> {
  try {
    return new Map(readFileSync(fileOf(folder, table), 'utf8').split('\n').flatMap(readLine));
  } catch {
    return new Map();
  }
}

function fileOf(folder: string, table: string): string {
  return join(folder, `${table}${ENDING}`);
}

function readLine(line: string): [key: string, value: string][] {
  const row = readCheckedLine(line);
  return row === undefined ? [] : [row as [string, string]];
}
