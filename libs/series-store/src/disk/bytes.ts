import { writeVarint, withoutSign, withSign } from '../chunks/whole-numbers';

/** Writes numbers and texts into a buffer that grows and is used again. */
export class ByteWriter {
  bytes: Buffer;
  length = 0;

  constructor(capacity = 65_536) {
    this.bytes = Buffer.allocUnsafe(capacity);
  }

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

  /** A whole number. Small ones take one byte, negative or not. */
  signed(value: number): void {
    this.varint(withoutSign(value));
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
    return withSign(this.varint());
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
