import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Clock, Timer } from '@tocsin/common/time/clock';
import { AppendedFile } from './appended-file.store';
import { checkedLine, readCheckedLine } from './checked-line';
import type { Journal, TableStore, TextTable } from './disk-table';
import { isReadOnlyError } from './folder-lock.client';

export interface TableJournalOptions {
  readonly folder: string;
  /** Its files are `NAME-1.log` and `NAME-2.log`. */
  readonly name: string;
  readonly store: Pick<TableStore, 'textTable' | 'committed'>;
  readonly clock: Clock;
  /** Longest time until a change is in the table, ms. */
  readonly moveMs: number;
}

/** A new text of a row, or null: it is removed. The numbers grow. */
type Change = readonly [number: number, key: string, text: string | null];

/**
 * Stores changes of a table in a file at once, and in the table later, many together. A transaction for each change
 * would take longer than the rest of a request.
 *
 * There are two files. While the changes in one are moved to the table, new ones go to the other.
 */
export class TableJournal implements Journal {
  /** Changes that may not be in the table yet, by key. */
  private readonly changes = new Map<string, Change>();
  private last = 0;
  /** Gets new changes. */
  private current: JournalFile;
  /** Is empty, or has changes that are being moved. */
  private other: JournalFile;
  private table: TextTable | null = null;
  private timer: Timer | null = null;
  private moving = Promise.resolve();
  /** Whether the last move failed, for example because the disk is full. Then nothing is written to the files, so that
   *  they do not fill the disk. */
  private isFailing = false;
  /** Changes since the last call of `committed`. They are stored together or not at all. */
  private new: Change[] = [];

  /** Reads what an earlier process has left. */
  constructor(private readonly options: TableJournalOptions) {
    const paths = [1, 2].map((number) => join(options.folder, `${options.name}-${number}.log`));
    const files = paths.map((path) => ({ changes: readChanges(path), file: new JournalFile(path) }));
    files.sort((a, b) => numberOfLast(a.changes) - numberOfLast(b.changes));
    this.other = files[0]!.file;
    this.current = files[1]!.file;
    for (const change of files.flatMap(({ changes }) => changes)) this.changes.set(change[1], change);
    this.last = numberOfLast(files[1]!.changes);
  }

  /** There can be only one table. */
  textTable(name: string, copyAfterMs?: number): TextTable {
    const table = (this.table = this.options.store.textTable(name, copyAfterMs));
    if (this.changes.size > 0) this.moveLater();
    return {
      ...table,
      get: (key) => {
        const change = this.changes.get(key);
        return change ? (change[2] ?? undefined) : table.get(key);
      },
      put: (key, text) => this.change(key, text),
      setAside: (key, text, error) => {
        this.changes.delete(key);
        return table.setAside(key, text, error);
      },
      remove: (key) => this.change(key, null),
      entries: () => {
        const unchanged = [...table.entries()].filter(({ key }) => !this.changes.has(key));
        const changed = [...this.changes.values()].flatMap(([, key, text]) =>
          text === null ? [] : { key, value: text },
        );
        return [...unchanged, ...changed];
      },
    };
  }

  /** Resolves when the new changes are stored. */
  async committed(): Promise<void> {
    const changes = this.new;
    this.new = [];
    if (changes.length === 0 || (!this.isFailing && this.current.append(changes))) return;
    // Empties both files: after a restart, an older change in them would replace this one.
    await this.move();
    await this.move();
  }

  async close(): Promise<void> {
    this.timer?.cancel();
    await this.move().catch(ignore);
    this.other.close();
    this.current.close();
  }

  private change(key: string, text: string | null): void {
    const change: Change = [++this.last, key, text];
    this.changes.set(key, change);
    this.new.push(change);
    this.moveLater();
  }

  private moveLater(): void {
    this.timer ??= this.options.clock.setTimer(this.options.moveMs, () => {
      this.timer = null;
      void this.move().catch(ignore);
    });
  }

  /** Moves all changes to the table, after earlier moves. Rejects if that is not possible now. */
  private move(): Promise<void> {
    const move = (): Promise<void> => this.moveNow();
    return (this.moving = this.moving.then(move, move));
  }

  private async moveNow(): Promise<void> {
    if (this.other.isEmpty) [this.current, this.other] = [this.other, this.current];
    const changes = [...this.changes.values()];
    for (const [, key, text] of changes) {
      if (text === null) this.table?.remove(key);
      else this.table?.put(key, text);
    }
    try {
      await this.options.store.committed();
      this.isFailing = false;
    } catch (error) {
      this.isFailing = true;
      throw error;
    }
    for (const change of changes) {
      const [, key] = change;
      if (this.changes.get(key) === change) this.changes.delete(key);
    }
    this.other.clear();
  }
}

class JournalFile {
  /** Null: it is closed, or the disk is read-only. */
  private file: AppendedFile | null;

  constructor(path: string) {
    try {
      this.file = new AppendedFile(path);
    } catch (error) {
      if (!isReadOnlyError(error)) throw error;
      this.file = null;
    }
  }

  get isEmpty(): boolean {
    return this.file === null || this.file.size === 0;
  }

  /** Returns false if that is not possible. */
  append(changes: readonly Change[]): boolean {
    try {
      // The line break comes first, so that the next line does not continue one that was cut off.
      this.file?.append(Buffer.from(`\n${checkedLine(changes)}`));
      return this.file !== null;
    } catch {
      return false;
    }
  }

  clear(): void {
    this.file?.clear();
  }

  close(): void {
    this.file?.close();
    this.file = null;
  }
}

/** The changes in a file, in order. The last ones are missing if the process ended while writing them. */
function readChanges(path: string): Change[] {
  if (!existsSync(path)) return [];
  const lines = readFileSync(path, 'utf8').split('\n');
  return lines.flatMap((line) => (readCheckedLine(line) ?? []) as Change[]);
}

function numberOfLast(changes: readonly Change[]): number {
  return changes.at(-1)?.[0] ?? 0;
}

const ignore = (): void => undefined;
