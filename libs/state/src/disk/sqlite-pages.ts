/**
 * Recovers rows from a file that SQLite can't read, by parsing its pages. With SQL, one corrupt page can hide a whole
 * table.
 * Source: the section "Database File Format" of SQLite's documentation.
 */
import { rowId, Tables } from './disk-table';

export const PAGE_BYTES = 4_096;

/** Returns a page by its number, starting at 1. Undefined if the page is missing or unreadable. */
export type ReadPage = (number: number) => Buffer | undefined;

/** The layout of one type of B-tree page. */
interface PageKind {
  readonly isIndex: boolean;
  /** The offset of the cell pointer array. */
  readonly cellsAt: number;
  /** The number of bytes that precede the payload size in a cell. */
  readonly skipped: number;
  /** The largest payload that doesn't spill onto overflow pages. */
  readonly maxBytes: number;
}

/** The layouts by page type: table leaf, index leaf, and index interior. Interior index pages contain entries, too. */
const PAGE_KINDS: Readonly<Record<number, PageKind>> = {
  13: { isIndex: false, cellsAt: 8, skipped: 0, maxBytes: 4_061 },
  10: { isIndex: true, cellsAt: 8, skipped: 0, maxBytes: 1_002 },
  2: { isIndex: true, cellsAt: 12, skipped: 4, maxBytes: 1_002 },
};

/** The minimum part of a payload that stays in its cell when the rest spills onto overflow pages. */
const MIN_BYTES = 489;
const OVERFLOW_BYTES = PAGE_BYTES - 4;

const LOG_HEADER = 32;
const FRAME_HEADER = 24;

/** Returns all readable rows, and for each table the number of lost rows: those that appear only in the index. */
export function readPages(read: ReadPage, count: number): { tables: Tables; lost: Map<string, number> } {
  const tables = new Tables();
  const indexed = new Map<string, readonly [table: string, key: string]>();
  for (let number = 2; number <= count; number++) {
    const page = read(number);
    const kind = PAGE_KINDS[page?.[0] ?? 0];
    if (!page || !kind) continue;
    const end = Math.min(kind.cellsAt + 2 * page.readUInt16BE(3), PAGE_BYTES);
    for (let at = kind.cellsAt; at < end; at += 2) {
      const [table, key, value] = readTextColumns(readCellRecord(page, page.readUInt16BE(at), kind, read));
      if (table === undefined || key === undefined) continue;
      if (kind.isIndex) indexed.set(rowId(table, key), [table, key]);
      else if (value !== undefined) tables.apply([table, key, value]);
    }
  }
  const lost = new Map<string, number>();
  for (const [table, key] of indexed.values()) {
    if (!tables.getRows(table).has(key)) lost.set(table, (lost.get(table) ?? 0) + 1);
  }
  return { tables, lost };
}

/**
 * Returns the committed pages of a write-ahead log by page number, up to the first bad checksum. These pages override
 * those of the main file. `isCorrupt` is true if the header is invalid or a commit follows the bad checksum, because a
 * crash can only leave the end of the log incomplete.
 */
export function readLog(log: Buffer): { pages: Map<number, Buffer>; isCorrupt: boolean } {
  const pages = new Map<number, Buffer>();
  if (log.length < LOG_HEADER) return { pages, isCorrupt: false };
  const isLittleEndian = log.readUInt8(3) % 2 === 0;
  const word = (at: number): number => (isLittleEndian ? log.readUInt32LE(at) : log.readUInt32BE(at));
  let first = 0;
  let second = 0;
  const addToChecksum = (start: number, bytes: number): void => {
    for (let at = start; at < start + bytes; at += 8) {
      first = (first + word(at) + second) >>> 0;
      second = (second + word(at + 4) + first) >>> 0;
    }
  };
  addToChecksum(0, LOG_HEADER - 8);
  const hasChecksum = (at: number): boolean => first === log.readUInt32BE(at) && second === log.readUInt32BE(at + 4);
  let isCorrupt = !hasChecksum(LOG_HEADER - 8);
  let hasEnded = false;
  const transaction: [number, Buffer][] = [];
  for (let at = LOG_HEADER; at + FRAME_HEADER + PAGE_BYTES <= log.length; at += FRAME_HEADER + PAGE_BYTES) {
    addToChecksum(at, 8);
    addToChecksum(at + FRAME_HEADER, PAGE_BYTES);
    const isCommit = log.readUInt32BE(at + 4) !== 0;
    // Frames whose salt differs from the header's are left over from an earlier use of the file.
    isCorrupt ||= hasEnded && isCommit && log.readBigUInt64BE(at + 8) === log.readBigUInt64BE(16);
    hasEnded ||= !hasChecksum(at + 16);
    if (hasEnded) continue;
    transaction.push([log.readUInt32BE(at), log.subarray(at + FRAME_HEADER, at + FRAME_HEADER + PAGE_BYTES)]);
    if (isCommit) for (const [number, page] of transaction.splice(0)) pages.set(number, page);
  }
  return { pages, isCorrupt };
}

/** Returns the record in a cell, or null if part of it is missing. */
function readCellRecord(
  page: Buffer,
  cell: number,
  { isIndex, skipped, maxBytes }: PageKind,
  read: ReadPage,
): Buffer | null {
  const [bytes, afterSize] = varint(page, cell + skipped);
  // In a table cell, the row ID comes next.
  const start = isIndex ? afterSize : varint(page, afterSize)[1];
  if (bytes <= maxBytes) return start + bytes <= PAGE_BYTES ? page.subarray(start, start + bytes) : null;
  const rest = MIN_BYTES + ((bytes - MIN_BYTES) % OVERFLOW_BYTES);
  const end = start + (rest <= maxBytes ? rest : MIN_BYTES);
  if (end + 4 > PAGE_BYTES) return null;
  // The parts are keyed by page number to detect a cycle, which corruption can create.
  const parts = new Map([[0, page.subarray(start, end)]]);
  let next = page.readUInt32BE(end);
  for (let left = bytes - (end - start); left > 0; left -= OVERFLOW_BYTES) {
    const overflow = parts.has(next) ? undefined : read(next);
    if (!overflow) return null;
    parts.set(next, overflow.subarray(4, 4 + left));
    next = overflow.readUInt32BE(0);
  }
  return next === 0 ? Buffer.concat([...parts.values()]) : null;
}

/** Returns the columns of a record, up to the first one that isn't a string. */
function readTextColumns(record: Buffer | null): string[] {
  const texts: string[] = [];
  if (record === null) return texts;
  const [headerBytes, firstType] = varint(record, 0);
  for (let at = firstType, start = headerBytes; at < headerBytes;) {
    const [type, nextType] = varint(record, at);
    const end = start + (type - 13) / 2;
    if (type < 13 || type % 2 === 0 || end > record.length) break;
    texts.push(record.toString('utf8', start, end));
    at = nextType;
    start = end;
  }
  return texts;
}

/** Decodes one of SQLite's variable-length integers. Returns its value and the offset after it. */
function varint(bytes: Buffer, start: number): [value: number, end: number] {
  let value = 0;
  for (let at = start; ; at++) {
    const byte = bytes[at] ?? 0;
    value = value * 128 + (byte & 127);
    if (byte < 128 || at === start + 7) return [value, at + 1];
  }
}
