import { uncompress, readUncompressedLength } from '@tocsin/common/snappy/snappy';

const COMPRESSED = 0x00;
const UNCOMPRESSED = 0x01;
/** Chunks from this type on may be skipped, such as padding. */
const SKIPPABLE = 0x80;
const STREAM_IDENTIFIER = 0xff;
const IDENTIFIER = 'sNaPpY';

const CHECKSUM_BYTES = 4;
const MAX_CHUNK_BYTES = 65_536;

/** The decompressed contents of a framed Snappy stream, or the reason why it was rejected. */
type FramesRead =
  | { readonly ok: true; readonly bytes: Uint8Array }
  | { readonly ok: false; readonly reason: 'invalid' | 'too long' };

/**
 * Reads a snappy stream: chunks in the block format, each with its type, length and checksum. Source:
 * `framing_format.txt` of google/snappy.
 */
export function readSnappyFrames(stream: Uint8Array, maxBytes: number): FramesRead {
  const texts: Uint8Array[] = [];
  let length = 0;
  for (let at = 0; at < stream.length;) {
    const type = stream[at]!;
    const start = at + 4;
    const end = start + stream[at + 1]! + stream[at + 2]! * 256 + stream[at + 3]! * 65_536;
    // This also rejects a stream that ends inside a header, where `end` is NaN.
    if (!(end <= stream.length)) return INVALID;
    const chunk = stream.subarray(start, end);
    if (at === 0 || type === STREAM_IDENTIFIER) {
      if (type !== STREAM_IDENTIFIER || Buffer.from(chunk).toString('latin1') !== IDENTIFIER) return INVALID;
    } else if (type < SKIPPABLE) {
      const text = readChunk(type, chunk);
      if (text === null) return INVALID;
      length += text.length;
      if (length > maxBytes) return { ok: false, reason: 'too long' };
      texts.push(text);
    }
    at = end;
  }
  return { ok: true, bytes: Buffer.concat(texts) };
}

const INVALID: FramesRead = { ok: false, reason: 'invalid' };

function readChunk(type: number, chunk: Uint8Array): Uint8Array | null {
  if (chunk.length < CHECKSUM_BYTES) return null;
  const data = chunk.subarray(CHECKSUM_BYTES);
  const text = type === COMPRESSED ? uncompressChunk(data) : type === UNCOMPRESSED ? data : null;
  if (text === null || text.length > MAX_CHUNK_BYTES) return null;
  const expected = Buffer.from(chunk.subarray(0, CHECKSUM_BYTES)).readUInt32LE();
  return maskedCrc32c(text) === expected ? text : null;
}

function uncompressChunk(data: Uint8Array): Uint8Array | null {
  return (readUncompressedLength(data) ?? Infinity) <= MAX_CHUNK_BYTES ? uncompress(data) : null;
}

const CRC_TABLE = Uint32Array.from({ length: 256 }, (_, byte) => {
  let crc = byte;
  for (let bit = 0; bit < 8; bit++) crc = crc & 1 ? (crc >>> 1) ^ 0x82f63b78 : crc >>> 1;
  return crc;
});

/** CRC-32C, rotated and with a constant added, as the format asks for. */
export function maskedCrc32c(bytes: Uint8Array): number {
  let crc = 0xffffffff;
  for (const byte of bytes) crc = (crc >>> 8) ^ CRC_TABLE[(crc ^ byte) & 255]!;
  crc = ~crc;
  return (((crc >>> 15) | (crc << 17)) + 0xa282ead8) >>> 0;
}
