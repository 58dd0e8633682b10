/** The protobuf wire types. A tag is `field number * 8 + wire type`. */
export const WIRE_TYPE = { varint: 0, fixed64: 1, bytes: 2, fixed32: 5 } as const;

/** Returns the tag of a length-delimited field: a message, a string, or bytes. */
export function bytesTag(field: number): number {
  return field * 8 + WIRE_TYPE.bytes;
}

/**
 * A cursor that reads protobuf in place, without allocating an object per message. Its methods throw a `WireError` on
 * malformed input. Use `decodeMessage` for everything but remote write's samples.
 */
export class WireCursor {
  at = 0;
  private readonly view: DataView;

  constructor(readonly bytes: Uint8Array) {
    this.view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  }

  /** Reads an unsigned varint. Loses precision above 2^53. */
  varint(): number {
    const { bytes } = this;
    let value = 0;
    let unit = 1;
    for (const end = this.at + 10; this.at < end && this.at < bytes.length; unit *= 128) {
      const byte = bytes[this.at++]!;
      if (byte < 128) return value + byte * unit;
      value += (byte - 128) * unit;
    }
    throw new WireError(this.at === bytes.length ? 'the message ends too early' : 'a number is longer than ten bytes');
  }

  /** Reads a signed `int64`. Loses precision beyond ±2^53. */
  int64(): number {
    const start = this.at;
    const value = this.varint();
    return this.at - start < 10 ? value : Number(BigInt.asIntN(64, this.uint64(start)));
  }

  /** Reads an unsigned varint at offset `start` without losing precision. */
  private uint64(start: number): bigint {
    this.at = start;
    this.varint();
    let bits = 0n;
    for (let at = this.at - 1; at >= start; at--) bits = (bits << 7n) | BigInt(this.bytes[at]! & 127);
    return BigInt.asUintN(64, bits);
  }

  /**
   * Reads the length prefix of a field, and returns the offset where its value ends. Throws if that is past `limit`.
   */
  block(limit: number): number {
    const length = this.varint();
    const end = this.at + length;
    if (end > limit) throw new WireError('the message ends too early');
    return end;
  }

  /** Skips eight bytes, and returns the offset where they start. */
  fixed64(): number {
    const start = this.at;
    this.at += 8;
    if (this.at > this.bytes.length) throw new WireError('the message ends too early');
    return start;
  }

  double(at: number): number {
    return this.view.getFloat64(at, true);
  }

  uint32(at: number): number {
    return this.view.getUint32(at, true);
  }

  /** Skips the value of a field. */
  skip(tag: number, limit: number): void {
    switch (tag % 8) {
      case WIRE_TYPE.varint:
        this.varint();
        break;
      case WIRE_TYPE.fixed64:
        this.at += 8;
        break;
      case WIRE_TYPE.bytes:
        this.at = this.block(limit);
        break;
      case WIRE_TYPE.fixed32:
        this.at += 4;
        break;
      default:
        throw new WireError(`unknown wire type ${tag % 8}`);
    }
    if (this.at > limit) throw new WireError('the message ends too early');
  }
}

/** The error for bytes that are not valid protobuf. */
export class WireError extends Error {}
