/**
 * Reads the pages of an LMDB file without LMDB, which crashes the process on a truncated or overwritten file. Files are
 * therefore checked before they are opened, and the readable rows of a damaged one are salvaged.
 *
 * The first two pages each describe a snapshot: the last two transactions. The second half of the first page describes
 * the last one that was flushed to disk. A snapshot consists of a tree of tables by name, each of which is a tree of
 * rows, and a tree of free pages.
 */

/** Returns consecutive pages; null beyond the end of the file. */
export type ReadPages = (first: number, count: number) => Buffer | null;

/** A row as it is stored. */
export interface RawRow {
  table: Buffer;
  key: Buffer;
  value: Buffer;
}

/** Smallest possible page. The first one contains the actual size. */
export const MIN_PAGE_BYTES = 4_096;

interface Snapshot {
  transaction: number;
  /** The last page that is or was used. */
  lastPage: number;
  free: Tree;
  tables: Tree;
}

interface Tree {
  flags: number;
  entries: number;
  root: bigint;
}

interface Node {
  flags: number;
  key: Buffer;
  value: Buffer;
}

const PAGE_HEADER = 24;
const NODE_HEADER = 8;
const BRANCH = 1;
const LEAF = 2;
const OVERFLOW = 4;
const SNAPSHOT_PAGE = 8;
const VALUE_ON_OTHER_PAGES = 1;
const IS_TABLE = 2;
const NO_ROOT = 0xffff_ffff_ffff_ffffn;
const MAGIC = 0xbeef_c0de;
const ADDED_FLAG = 0x1000;
const TREE_BYTES = 48;
/** Offsets in the description of a snapshot. */
const SNAPSHOT = { magic: 24, flags: 52, free: 48, tables: 48 + TREE_BYTES, lastPage: 144, transaction: 152 };
/** More levels than a tree can have: a damaged one may contain a cycle. */
const MAX_DEPTH = 32;

/** Page size of a file that starts with these bytes. */
export function pageBytesOf(start: Buffer): number {
  const bytes = start.length < 52 ? 0 : start.readUInt32LE(48);
  return bytes >= MIN_PAGE_BYTES && bytes <= 65_536 && (bytes & (bytes - 1)) === 0 ? bytes : MIN_PAGE_BYTES;
}

/** Whether LMDB can read and write the file. Damage inside of keys and values is not recognised. */
export function isSound(read: ReadPages, pageBytes: number): boolean {
  const [first, second] = [read(0, 1), read(1, 1)];
  const areDescribed = [first, second].every(
    (page) => page?.readUInt16LE(18) === SNAPSHOT_PAGE && page.readUInt32LE(SNAPSHOT.magic) === MAGIC,
  );
  const [newest] = snapshotsOf(read, pageBytes);
  if (!areDescribed || !first || !second || newest === undefined) return false;
  // Version, size of the map, page size and flags are the same in both. The first transaction adds a flag to one of
  // them.
  const { magic, flags } = SNAPSHOT;
  if (!first.subarray(magic, flags).equals(second.subarray(magic, flags))) return false;
  if ((first.readUInt16LE(flags) | ADDED_FLAG) !== (second.readUInt16LE(flags) | ADDED_FLAG)) return false;
  const reader = new SnapshotReader(read, pageBytes, newest);
  reader.readTables(null);
  reader.readFreePages();
  return reader.lost === 0 && reader.isConsistent;
}

/** The rows of the snapshot with the most readable ones, and how many it has lost. */
export function salvageRows(read: ReadPages, pageBytes: number): { rows: RawRow[]; lost: number } {
  let best: { rows: RawRow[]; lost: number } = { rows: [], lost: 0 };
  for (const snapshot of snapshotsOf(read, pageBytes)) {
    const rows: RawRow[] = [];
    const reader = new SnapshotReader(read, pageBytes, snapshot);
    reader.readTables((row) => rows.push(row));
    if (rows.length > best.rows.length) best = { rows, lost: reader.lost };
  }
  return best;
}

/** Newest first. */
function snapshotsOf(read: ReadPages, pageBytes: number): Snapshot[] {
  const found: Snapshot[] = [];
  for (const [page, offset] of [
    [0, 0],
    [0, pageBytes / 2],
    [1, 0],
  ] as const) {
    const bytes = read(page, 1)?.subarray(offset);
    if (bytes?.readUInt32LE(SNAPSHOT.free) !== pageBytes) continue;
    found.push({
      transaction: Number(bytes.readBigUInt64LE(SNAPSHOT.transaction)),
      lastPage: Number(bytes.readBigUInt64LE(SNAPSHOT.lastPage)),
      free: treeAt(bytes, SNAPSHOT.free),
      tables: treeAt(bytes, SNAPSHOT.tables),
    });
  }
  return found.sort((a, b) => b.transaction - a.transaction);
}

function treeAt(bytes: Buffer, at: number): Tree {
  return {
    flags: bytes.readUInt16LE(at + 4),
    entries: Number(bytes.readBigUInt64LE(at + 32)),
    root: bytes.readBigUInt64LE(at + 40),
  };
}

/** Reads a snapshot and checks what LMDB takes for granted. */
class SnapshotReader {
  /** Number of unreadable rows; a page whose rows are unknown counts as one. */
  lost = 0;
  /** False if LMDB could crash or overwrite rows, although they are readable. */
  isConsistent = true;
  private readonly used = new Set<number>();

  constructor(
    private readonly read: ReadPages,
    private readonly pageBytes: number,
    private readonly snapshot: Snapshot,
  ) {}

  readTables(onRow: ((row: RawRow) => void) | null): void {
    const { tables } = this.snapshot;
    this.check(tables.flags === 0);
    new TreeReader(this, ({ flags, key: table, value }) => {
      if ((flags & IS_TABLE) === 0 || value.length !== TREE_BYTES) return void this.lost++;
      const tree = treeAt(value, 0);
      this.check(tree.flags === 0);
      const { lost } = this;
      const rows = new TreeReader(this, ({ key, value }) => onRow?.({ table, key, value })).read(tree);
      if (rows !== tree.entries) this.lost = lost + Math.abs(tree.entries - rows);
    }).read(tables);
  }

  /** Call it after `readTables`: a page cannot be both used and free. */
  readFreePages(): void {
    const { free, lastPage } = this.snapshot;
    new TreeReader(
      this,
      ({ value }) => {
        // A negative number is the length of the run of pages that starts with the next number. Zeros are placeholders.
        let length = 1;
        for (let at = 8; at + 8 <= value.length; at += 8) {
          const number = Number(value.readBigInt64LE(at));
          if (number > 0) {
            this.check(number + length - 1 <= lastPage);
            for (let page = number; page < number + length && page <= lastPage; page++) this.use(page);
          }
          length = number < 0 ? -number : 1;
        }
      },
      'integers',
    ).read(free);
  }

  check(isRight: boolean): void {
    if (!isRight) this.isConsistent = false;
  }

  /** Consecutive pages. Null if they do not exist, or do not start with their own number. */
  pages(first: number, count: number): Buffer | null {
    const pages = this.read(first, count);
    // LMDB ends the process if any of the eight bytes is wrong.
    if (pages?.readUIntLE(0, 6) !== first || pages.readUInt16LE(6) !== 0) return null;
    this.check(pages.readBigUInt64LE(8) <= this.snapshot.transaction);
    for (let page = first; page < first + count; page++) this.use(page);
    return pages;
  }

  overflow(first: number, bytes: number): Buffer | null {
    const count = Math.ceil((PAGE_HEADER + bytes) / this.pageBytes);
    const pages = this.pages(first, count);
    if (pages?.readUInt16LE(18) !== OVERFLOW) return null;
    this.check(pages.readUInt32LE(20) === count);
    return pages.subarray(PAGE_HEADER, PAGE_HEADER + bytes);
  }

  private use(page: number): void {
    this.check(page > 1 && page <= this.snapshot.lastPage && !this.used.has(page));
    this.used.add(page);
  }
}

class TreeReader {
  private rows = 0;
  private lastKey: Buffer | null = null;
  private isAfterBranch = false;

  constructor(
    private readonly file: SnapshotReader,
    private readonly visit: (node: Node) => void,
    private readonly keys: 'texts' | 'integers' = 'texts',
  ) {}

  /** Returns the number of readable rows. */
  read({ root }: Tree): number {
    if (root !== NO_ROOT) this.page(Number(root), 0);
    return this.rows;
  }

  private page(number: number, depth: number): void {
    const { file } = this;
    const page = depth > MAX_DEPTH ? null : file.pages(number, 1);
    const kind = page?.readUInt16LE(18);
    if (!page || (kind !== BRANCH && kind !== LEAF)) return void file.lost++;
    const [nodesEnd, rowsStart] = [page.readUInt16LE(20), page.readUInt16LE(22)];
    const nodes = nodesEnd >> 1;
    if (PAGE_HEADER + 2 * nodes > page.length) return void file.lost++;
    let firstStart = page.length - PAGE_HEADER;
    for (let index = 0; index < nodes; index++) {
      const start = page.readUInt16LE(PAGE_HEADER + 2 * index);
      firstStart = Math.min(firstStart, start);
      this.node(page, PAGE_HEADER + start, kind === LEAF ? null : { isFirst: index === 0, depth });
    }
    file.check(nodesEnd % 2 === 0 && nodesEnd <= rowsStart && rowsStart === firstStart);
  }

  /** `branch`: null for a row. */
  private node(page: Buffer, start: number, branch: { isFirst: boolean; depth: number } | null): void {
    const keyStart = start + NODE_HEADER;
    const keyEnd = keyStart > page.length ? Infinity : keyStart + page.readUInt16LE(start + 6);
    if (keyEnd > page.length) return void this.file.lost++;
    const key = page.subarray(keyStart, keyEnd);
    if (branch === null) {
      this.checkOrder(key, false);
      return this.row(page, start, key, keyEnd);
    }
    // The first key of a branch has no meaning.
    if (!branch.isFirst) this.checkOrder(key, true);
    this.page(page.readUIntLE(start, 6), branch.depth + 1);
  }

  private row(page: Buffer, start: number, key: Buffer, keyEnd: number): void {
    const bytes = page.readUInt32LE(start);
    const flags = page.readUInt16LE(start + 4);
    const isElsewhere = (flags & VALUE_ON_OTHER_PAGES) !== 0;
    const valueEnd = keyEnd + (isElsewhere ? 8 : bytes);
    if (valueEnd > page.length) return void this.file.lost++;
    const value = isElsewhere
      ? this.file.overflow(Number(page.readBigUInt64LE(keyEnd)), bytes)
      : page.subarray(keyEnd, valueEnd);
    if (value === null) return void this.file.lost++;
    this.rows++;
    this.visit({ flags, key, value });
  }

  private checkOrder(key: Buffer, isBranch: boolean): void {
    if (this.keys === 'integers') return;
    const order = this.lastKey?.compare(key) ?? -1;
    // The first row below a branch may have its key.
    this.file.check(order < 0 || (order === 0 && this.isAfterBranch));
    this.lastKey = key;
    this.isAfterBranch = isBranch;
  }
}
