import { cpSync, mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { FakeClock } from '@tocsin/common/testing/fake-clock';
import { MemoryStore } from '../disk/memory.store';
import { TableJournal } from '../disk/table-journal.store';

const MOVE_MS = 1_000;

/** A store that loses what was not committed when the process is killed. */
class Disk extends MemoryStore {
  isFull = false;
  private committedRows: readonly (readonly [key: string, value: string])[] = [];

  constructor(private readonly stored: string) {
    super();
  }

  override async committed(): Promise<void> {
    if (this.isFull) throw new Error('the disk is full');
    this.committedRows = this.rows();
  }

  rows(): [key: string, value: string][] {
    return Array.from(this.textTable(this.stored).entries(), ({ key, value }) => [key, value]);
  }

  /** What a killed process leaves. */
  left(): Disk {
    const disk = new Disk(this.stored);
    for (const [key, value] of this.committedRows) disk.textTable(this.stored).put(key, value);
    disk.committedRows = this.committedRows;
    return disk;
  }
}

/** A process that stores a table with a journal. */
export class JournalProcess {
  readonly clock = new FakeClock();
  readonly journal: TableJournal;

  constructor(
    private readonly table: string,
    readonly folder = mkdtempSync(join(tmpdir(), 'tocsin-journal-')),
    readonly disk = new Disk(table),
  ) {
    this.journal = new TableJournal({ folder, name: 'changes', store: disk, clock: this.clock, moveMs: MOVE_MS });
  }

  /** Kills it. The next one continues with what is on disk at this moment. */
  async kill(): Promise<JournalProcess> {
    const [folder, disk] = [mkdtempSync(join(tmpdir(), 'tocsin-journal-')), this.disk.left()];
    cpSync(this.folder, folder, { recursive: true });
    await this.close();
    return new JournalProcess(this.table, folder, disk);
  }

  async close(): Promise<void> {
    await this.journal.close();
    rmSync(this.folder, { recursive: true });
  }

  /** Paths of the journal's files. */
  get files(): string[] {
    return readdirSync(this.folder).map((name) => join(this.folder, name));
  }
}
