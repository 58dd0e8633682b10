import { crc32 } from 'node:zlib';
import { encodeZigzag, decodeZigzag, writeVarint } from '../chunks/whole-numbers';

/** Encodes numbers and strings into a reusable buffer that grows as needed. */
export class ByteWriter {
  bytes: Buffer = Buffer.allocUnsafe(65_536);
  length = 0;

  clear(): void {
    this.length = 0;
  }

  /** What was written. Valid until the next change. */
  written(): Buffer {
    return this.bytes.subarray(0, this.length);
  }

  /** Makes room. `bytes` may be replaced by a larger buffer. */
  reserve(count: number): void {
    if (this.length + count <= this.bytes.length) return;
    const larger = Buffer.allocUnsafe(Math.max(this.length + count, this.bytes.length * 2));
    this.bytes.copy(larger, 0, 0, this.length);
    this.bytes = larger;
  }

  byte(value: number): void {
    this.reserve(1);
    this.bytes[this.length++] = value;
  }

  uint32(value: number): void {
    this.reserve(4);
    this.length = this.bytes.writeUInt32LE(value, this.length);
  }

  /** A whole number from 0 to 2⁵³, in one byte for each seven bits. */
  varint(value: number): void {
    this.reserve(8);
    this.length = writeVarint(this.bytes, this.length, value);
  }

  /** Writes a signed integer as a zigzag varint, so that values near zero take one byte. */
  signed(value: number): void {
    this.varint(encodeZigzag(value));
  }

  text(value: string): void {
    const { length } = value;
    this.reserve(3 * length + 8);
    const start = this.length;
    // Most texts are short and ASCII, which this loop copies faster than the buffer's own method.
    if (length < 64) {
      this.bytes[this.length++] = length;
      for (let at = 0; at < length; at++) {
        const code = value.charCodeAt(at);
        if (code >= 0x80) break;
        this.bytes[this.length++] = code;
      }
      if (this.length === start + 1 + length) return;
      this.length = start;
    }
    this.varint(Buffer.byteLength(value));
    this.length += this.bytes.write(value, this.length);
  }

  append(bytes: Uint8Array): void {
    this.reserve(bytes.length);
    this.bytes.set(bytes, this.length);
    this.length += bytes.length;
  }
}

/** Reads what a `ByteWriter` wrote. Past the end it returns 0 and empty texts; check `isOverrun` at the end. */
export class ByteReader {
  constructor(
    readonly bytes: Buffer,
    public at = 0,
  ) {}

  get isOverrun(): boolean {
    return this.at > this.bytes.length;
  }

  byte(): number {
    return this.bytes[this.at++] ?? 0;
  }

  uint32(): number {
    const { bytes, at } = this;
    this.at += 4;
    return this.isOverrun ? 0 : bytes.readUInt32LE(at);
  }

  varint(): number {
    let byte = this.byte();
    if (byte < 0x80) return byte;
    let value = byte & 0x7f;
    for (let factor = 128; byte >= 0x80; factor *= 128) {
      byte = this.byte();
      value += (byte & 0x7f) * factor;
    }
    return value;
  }

  signed(): number {
    return decodeZigzag(this.varint());
  }

  text(): string {
    const length = this.varint();
    const start = this.at;
    this.at += length;
    return this.bytes.toString('utf8', start, this.at);
  }

  take(length: number): Buffer {
    const start = this.at;
    this.at += length;
    return this.bytes.subarray(start, this.at);
  }
}

/**
 * The four-byte marker that starts each record, giving the file type and format version. 0xff never occurs in UTF-8.
 */
export const RECORD_MARKERS = {
  log: Buffer.from([0xff, 0x54, 0x4c, 2]),
  chunks: Buffer.from([0xff, 0x54, 0x43, 1]),
} as const;

/** The size of a record's header: the marker, the content's length, and its CRC32. */
const HEAD_LENGTH = 12;

/** Appends a framed record: a header with the marker, length, and checksum, followed by whatever `write` appends. */
export function writeRecord(into: ByteWriter, marker: Buffer, write: () => void): void {
  const start = into.length;
  into.append(marker);
  into.uint32(0);
  into.uint32(0);
  write();
  const content = into.bytes.subarray(start + HEAD_LENGTH, into.length);
  into.bytes.writeUInt32LE(content.length, start + 4);
  into.bytes.writeUInt32LE(crc32(content), start + 8);
}

/** A byte range of a data file: either one valid record with its content, or corrupt bytes (`content` is null). */
export interface FileByteRange {
  readonly content: Buffer | null;
  readonly start: number;
  readonly end: number;
}

/**
 * Returns the record at `start`, or null at the end of the file. If the data there is corrupt, returns the byte range
 * up to the next valid record, with null as its content.
 */
export function readRecord(file: Buffer, marker: Buffer, start: number): FileByteRange | null {
  if (start >= file.length) return null;
  let next = start;
  let content = contentAt(file, marker, next);
  while (content === null) {
    next = file.indexOf(marker, next + 1);
    if (next < 0) return { content: null, start, end: file.length };
    content = contentAt(file, marker, next);
  }
  return next > start
    ? { content: null, start, end: next }
    : { content, start, end: start + HEAD_LENGTH + content.length };
}

function contentAt(file: Buffer, marker: Buffer, start: number): Buffer | null {
  const contentStart = start + HEAD_LENGTH;
  if (contentStart > file.length || file.compare(marker, 0, 4, start, start + 4) !== 0) return null;
  const end = contentStart + file.readUInt32LE(start + 4);
  // Reject empty records: a disk often leaves zeros where it lost data, and zero is a valid checksum for no content.
  if (end > file.length || end === contentStart) return null;
  const content = file.subarray(contentStart, end);
  return crc32(content) === file.readUInt32LE(start + 8) ? content : null;
}

/** Returns all records of a file in order, and the corrupt ranges between them. */
export function* readRecords(file: Buffer, marker: Buffer): Generator<FileByteRange> {
  for (let part = readRecord(file, marker, 0); part; part = readRecord(file, marker, part.end)) yield part;
}
