import { getOrAdd } from '../collections';
import { WIRE_TYPE, WireCursor, WireError } from './wire-cursor';

/** Bounds the time that parsing one message can block the event loop. */
const MAX_FIELDS = 2_000_000;

/** A parsed protobuf message whose fields are read by number, without a schema. */
export class WireMessage {
  private constructor(private readonly fields: ReadonlyMap<number, readonly WireValue[]>) {}

  /** Throws a `WireError` if the bytes are not a message. */
  static parse(bytes: Uint8Array): WireMessage {
    const fields = new Map<number, WireValue[]>();
    const reader = new WireCursor(bytes);
    for (let count = 1; reader.at < bytes.length; count++) {
      if (count > MAX_FIELDS) throw new WireError(`a message has more than ${MAX_FIELDS} fields`);
      const tag = reader.varint();
      const field = Math.floor(tag / 8);
      getOrAdd(fields, field, () => []).push(readValue(reader, tag));
    }
    return new WireMessage(fields);
  }

  /** Returns a string field, or `''` if it is missing. As with all singular fields, the last occurrence wins. */
  text(field: number): string {
    const bytes = this.bytes(field);
    if (bytes === undefined) return '';
    try {
      return utf8.decode(bytes);
    } catch {
      throw new WireError(`field ${field} is not UTF-8`);
    }
  }

  /** Returns a varint field, or 0 if it is missing. */
  integer(field: number): bigint {
    const value = this.fields.get(field)?.at(-1) ?? 0n;
    if (typeof value === 'bigint') return value;
    throw new WireError(`field ${field} is not a number`);
  }

  /** Returns a double field, or 0 if it is missing. */
  double(field: number): number {
    const bytes = this.fixed(field);
    return new DataView(bytes.buffer, bytes.byteOffset, 8).getFloat64(0, true);
  }

  /** Returns the little-endian bytes of a double field. Converting them to a number could change the bits of a NaN. */
  fixed(field: number): Uint8Array {
    const bytes = this.bytes(field) ?? new Uint8Array(8);
    if (bytes.length !== 8) throw new WireError(`field ${field} is not a double`);
    return bytes;
  }

  message(field: number): WireMessage | undefined {
    const bytes = this.bytes(field);
    return bytes && WireMessage.parse(bytes);
  }

  messages(field: number): WireMessage[] {
    return (this.fields.get(field) ?? []).map((value) => WireMessage.parse(expectBytes(value, field)));
  }

  /** Returns a repeated integer field, whether it is packed or not. */
  integers(field: number): bigint[] {
    return (this.fields.get(field) ?? []).flatMap((value) => (typeof value === 'bigint' ? value : unpack(value)));
  }

  /** Returns a repeated double field, whether it is packed or not. */
  doubles(field: number): number[] {
    const bytes = Buffer.concat((this.fields.get(field) ?? []).map((value) => expectBytes(value, field)));
    if (bytes.length % 8 !== 0) throw new WireError(`field ${field} is not a list of doubles`);
    return Array.from({ length: bytes.length / 8 }, (_, at) => bytes.readDoubleLE(8 * at));
  }

  has(field: number): boolean {
    return this.fields.has(field);
  }

  private bytes(field: number): Uint8Array | undefined {
    const value = this.fields.get(field)?.at(-1);
    return value === undefined ? undefined : expectBytes(value, field);
  }
}

/** Splits a file of length-prefixed messages. `isCut` is true if the file ends in the middle of a message. */
export function splitMessages(file: Uint8Array): { messages: Uint8Array[]; isCut: boolean } {
  const messages: Uint8Array[] = [];
  const reader = new WireCursor(file);
  try {
    while (reader.at < file.length) messages.push(readBlock(reader));
  } catch (error) {
    if (error instanceof WireError) return { messages, isCut: true };
    throw error;
  }
  return { messages, isCut: false };
}

/** The value of a field: a `bigint` for a varint, and the raw bytes for all other wire types. */
type WireValue = bigint | Uint8Array;

const utf8 = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });

function expectBytes(value: WireValue, field: number): Uint8Array {
  if (typeof value !== 'bigint') return value;
  throw new WireError(`field ${field} is a number`);
}

function unpack(bytes: Uint8Array): bigint[] {
  const values: bigint[] = [];
  const reader = new WireCursor(bytes);
  while (reader.at < bytes.length) values.push(reader.uint64());
  return values;
}

function readValue(reader: WireCursor, tag: number): WireValue {
  if (tag % 8 === WIRE_TYPE.varint) return reader.uint64();
  if (tag % 8 === WIRE_TYPE.bytes) return readBlock(reader);
  const start = reader.at;
  reader.skip(tag, reader.bytes.length);
  return reader.bytes.subarray(start, reader.at);
}

function readBlock(reader: WireCursor): Uint8Array {
  const end = reader.block(reader.bytes.length);
  return reader.bytes.subarray(reader.at, (reader.at = end));
}
