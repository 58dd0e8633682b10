import type { Log } from '@tocsin/common/log/log';
import { gauge } from '@tocsin/common/metrics/metric-definition';

/** Maximum number of rows that are remembered, so that reading them again is not reported again. */
const REMEMBERED_ROWS = 10_000;

/**
 * The tables of notification records, on disk and in Redis. The next flush replaces such a record and repeats its
 * notification, so an operator has nothing to repair.
 */
const SELF_REPAIRING_TABLES: readonly string[] = ['notification-log', 'notification-records'];

/** Counts and logs rows of the state that cannot be read. */
export class UnreadableRows {
  /** The number of unreadable rows found since startup, except those that Tocsin replaces by itself. */
  count = 0;
  private readonly known = new Set<string>();
  private readonly loggedTables = new Set<string>();

  constructor(private readonly log: Log) {}

  /** Counts an unreadable row once, and logs the first one of each table. `fields` are added to the log line. */
  add(table: string, key: string, error: unknown, fields: { readonly [name: string]: string } = {}): void {
    const row = `${table}\0${key}`;
    if (this.known.has(row)) return;
    if (this.known.size < REMEMBERED_ROWS) this.known.add(row);
    if (!SELF_REPAIRING_TABLES.includes(table)) this.count++;
    if (this.loggedTables.has(table)) return;
    this.loggedTables.add(table);
    this.log.warn('Skipped unreadable rows of the state', {
      table,
      firstKey: key,
      err: error,
      ...fields,
    });
  }

  /** Returns the result of `read`. If it throws, reports the row and returns null. */
  read<T>(table: string, key: string, read: () => T): T | null {
    try {
      return read();
    } catch (error) {
      this.add(table, key, error);
      return null;
    }
  }

  /** Counts lost rows whose keys are unknown. */
  addLost(count: number): void {
    this.count += count;
  }
}

/** The gauge for `UnreadableRows.count`, which both the notifier and the evaluator expose. */
export const unreadableRowsGauge = gauge(
  'tocsin_state_unreadable_rows',
  'Stored records that were lost or skipped since startup because they are corrupt, except notification records.',
);
