import { getHeapStatistics } from 'node:v8';
import { deflateRawSync, inflateRawSync } from 'node:zlib';
import { getOrAdd } from '@tocsin/common/collections';

/** Compressing a shorter value takes long and saves little. */
const MIN_PACKED_LENGTH = 2_048;

/** The share of the heap that long values may fill before the following ones are compressed. */
const PLAIN_HEAP_SHARE = 1 / 64;

/**
 * The long rows of a large state file, compressed and outside the heap until their table is opened.
 *
 * The file can be many times larger than the state that a running process holds: logs contain outdated lines, equal
 * texts are stored once for each alert, and queued samples stay on disk. Without this class, such a
 * state would not fit at startup.
 */
export class PackedRows {
  private readonly rowsByTable = new Map<string, Map<string, Uint8Array>>();

  /** `plainLength` is the number of characters that long values may have in total before they are compressed. */
  constructor(private plainLength = getHeapStatistics().heap_size_limit * PLAIN_HEAP_SHARE) {}

  /**
   * Compresses and stores a row if it is long and the heap budget is used up. Returns false if the caller must keep the
   * row.
   */
  offer(table: string, key: string, value: string): boolean {
    if (value.length < MIN_PACKED_LENGTH) return false;
    this.plainLength -= value.length;
    if (this.plainLength >= 0) return false;
    // The result is a view of a much larger buffer, so it is copied.
    const bytes = new Uint8Array(deflateRawSync(value, { level: 1 }));
    getOrAdd(this.rowsByTable, table, () => new Map()).set(key, bytes);
    return true;
  }

  /** Removes and returns the rows of a table, in no particular order. Each read of `value` decompresses it again. */
  take(table: string): { key: string; value: string }[] {
    const rows = this.rowsByTable.get(table) ?? [];
    this.rowsByTable.delete(table);
    return Array.from(rows, ([key, bytes]) => new PackedRow(key, bytes));
  }

  clear(): void {
    this.rowsByTable.clear();
  }
}

class PackedRow {
  constructor(
    readonly key: string,
    private readonly bytes: Uint8Array,
  ) {}

  get value(): string {
    return inflateRawSync(this.bytes).toString();
  }
}
