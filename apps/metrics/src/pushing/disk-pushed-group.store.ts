import { describeError } from '@tocsin/common/log/log';
import { readRow, type TableStore, type TextTable } from '@tocsin/state/disk/disk-table';
import {
  type GroupWriteResult,
  type PushedGroupRow,
  type PushedGroupRows,
  type PushedGroupStore,
  parseGroupRow,
} from './pushed-group.store';

/** Stores pushed groups on the local disk, for installations without Redis. */
export class DiskPushedGroupStore implements PushedGroupStore {
  readonly isShared = false;
  private readonly table: TextTable;
  private readonly revisions = new Map<string, number>();
  private lastRevision = 0;
  private unreadable = 0;

  /** `check` validates each serialized group at startup. If it throws, the group is skipped as unreadable. */
  constructor(
    private readonly store: Pick<TableStore, 'textTable' | 'committed'>,
    check: (text: string) => void = () => {},
  ) {
    this.table = store.textTable('pushed-groups');
    for (const { key, value } of this.table.entries()) {
      const revision = readRow(this.table, key, value, (row) => {
        const { revision, text } = parseGroupRow(key, row);
        check(text ?? '');
        return revision;
      });
      if (revision === undefined) {
        this.unreadable++;
        continue;
      }
      this.revisions.set(key, revision);
      this.lastRevision = Math.max(this.lastRevision, revision);
    }
  }

  async read(position: number | null): Promise<PushedGroupRows> {
    if (position !== null) return { kind: 'changed', groups: [], position };
    const groups = Array.from(this.revisions.keys(), (id) => this.stored(id)).filter((group) => group !== null);
    const { lastRevision, unreadable } = this;
    return { kind: 'all', groups, position: lastRevision, ...(unreadable > 0 && { unreadable }) };
  }

  async write(id: string, revision: number, text: string | null): Promise<GroupWriteResult> {
    if ((this.revisions.get(id) ?? 0) !== revision) return { kind: 'outdated', stored: this.stored(id) };
    const next = ++this.lastRevision;
    if (text === null) {
      this.revisions.delete(id);
      this.table.remove(id);
    } else {
      this.revisions.set(id, next);
      this.table.put(id, `${next} ${text}`);
    }
    const problem = await this.store.committed().then(() => null, describeError);
    return { kind: 'written', revision: next, problem };
  }

  private stored(id: string): PushedGroupRow | null {
    const row = this.revisions.has(id) ? this.table.get(id) : undefined;
    return row === undefined ? null : parseGroupRow(id, row);
  }
}
