import { committedIfPossible, type TableStore, type TextTable } from '@tocsin/state/disk/disk-table';
import type { RuleTexts, ValidRulesStore } from './valid-rules.service';

/** Valid rules on disk. */
export class DiskValidRules implements ValidRulesStore {
  private readonly table: TextTable;

  constructor(
    private readonly store: Pick<TableStore, 'textTable' | 'committed'>,
    source: string,
  ) {
    this.table = store.textTable(`valid-rules-${source}`);
  }

  async all(): Promise<RuleTexts> {
    return new Map(Array.from(this.table.entries(), ({ key, value }) => [key, value]));
  }

  async change(written: RuleTexts, removed: readonly string[]): Promise<void> {
    for (const [name, text] of written) this.table.put(name, text);
    for (const name of removed) this.table.remove(name);
    await committedIfPossible(this.store);
  }
}
