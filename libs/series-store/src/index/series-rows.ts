import { ensureLength } from '../columns';
import type { PackedIntLists } from './number-lists';

/** An open-addressing hash table from a series' label pair IDs to its row (its index in the per-series arrays). */
export class IdentityTable {
  /** The hash table's buckets. Each holds a series' row index plus 1, or 0 if empty. At most half are in use. */
  private places = new Uint32Array(1024);
  private count = 0;
  /** The hash of each series' label pairs, indexed by row. */
  private hashes = new Uint32Array(1024);

  /** `labels` holds the label pair IDs of each series, indexed by row. */
  constructor(private readonly labels: PackedIntLists) {}

  get bytes(): number {
    return 4 * (this.places.length + this.hashes.length);
  }

  find(pairs: ArrayLike<number>): number {
    const hash = hashPairs(pairs);
    const mask = this.places.length - 1;
    for (let place = hash & mask; this.places[place] !== 0; place = (place + 1) & mask) {
      const row = this.places[place]! - 1;
      if (this.hashes[row] === hash && this.hasPairs(row, pairs)) return row;
    }
    return NO_ROW;
  }

  /** Adds a row with these pairs, which must be new. */
  add(row: number, pairs: ArrayLike<number>): void {
    this.hashes = ensureLength(this.hashes, row + 1);
    this.hashes[row] = hashPairs(pairs);
    if (2 * ++this.count > this.places.length) this.grow();
    this.insert(row);
  }

  remove(row: number): void {
    const mask = this.places.length - 1;
    let place = this.hashes[row]! & mask;
    while (this.places[place] !== row + 1) place = (place + 1) & mask;
    this.places[place] = 0;
    this.count--;
    // Reinsert the rows after the freed slot, which lookups would no longer reach.
    for (place = (place + 1) & mask; this.places[place] !== 0; place = (place + 1) & mask) {
      const moved = this.places[place]! - 1;
      this.places[place] = 0;
      this.insert(moved);
    }
  }

  private hasPairs(row: number, pairs: ArrayLike<number>): boolean {
    const { numbers, starts, lengths } = this.labels;
    if (lengths[row] !== pairs.length) return false;
    const start = starts[row]!;
    for (let at = 0; at < pairs.length; at++) if (numbers[start + at] !== pairs[at]) return false;
    return true;
  }

  private insert(row: number): void {
    const mask = this.places.length - 1;
    let place = this.hashes[row]! & mask;
    while (this.places[place] !== 0) place = (place + 1) & mask;
    this.places[place] = row + 1;
  }

  private grow(): void {
    const rows = this.places;
    this.places = new Uint32Array(2 * rows.length);
    for (const row of rows) if (row !== 0) this.insert(row - 1);
  }
}

function hashPairs(pairs: ArrayLike<number>): number {
  let hash = pairs.length;
  for (let at = 0; at < pairs.length; at++) {
    hash = Math.imul(hash ^ pairs[at]!, 0x9e3779b1);
    hash ^= hash >>> 15;
  }
  return hash >>> 0;
}

/** The base-2 logarithm of the number of series per page. */
const PAGE_BITS = 10;
const PAGE_SERIES = 1 << PAGE_BITS;

interface Page {
  /** The row of each series plus 1, and 0 for those that were removed. */
  readonly rows: Uint32Array;
  count: number;
}

export const NO_ROW = -1;

/** Maps series IDs to data rows. Rows are reused, but IDs never are. */
export class SeriesRowMap {
  /** The ID of the next new series. */
  next = 0;
  /** Pages without series are removed. */
  private readonly pages: (Page | undefined)[] = [];

  add(row: number): number {
    const series = this.next++;
    const page = (this.pages[series >>> PAGE_BITS] ??= { rows: new Uint32Array(PAGE_SERIES), count: 0 });
    page.rows[series % PAGE_SERIES] = row + 1;
    page.count++;
    return series;
  }

  /** `NO_ROW` if the series does not exist. */
  getRow(series: number): number {
    const page = this.pages[series >>> PAGE_BITS];
    return page === undefined ? NO_ROW : page.rows[series % PAGE_SERIES]! - 1;
  }

  remove(series: number): void {
    const index = series >>> PAGE_BITS;
    const page = this.pages[index]!;
    page.rows[series % PAGE_SERIES] = 0;
    page.count--;
    // Free an empty page of the ID table, unless future series IDs will still fall into that page.
    if (page.count === 0 && this.next >= (index + 1) * PAGE_SERIES) this.pages[index] = undefined;
  }
}
