import { createRequire } from 'node:module';

/** What is used of the package `snappy`. */
interface Snappy {
  compressSync(bytes: Uint8Array): Uint8Array;
  uncompressSync(bytes: Uint8Array): string | Uint8Array;
}

/** Null where the package cannot be loaded: its native code does not exist for every machine. */
let loaded: Snappy | null | undefined;

function native(): Snappy | null {
  if (loaded !== undefined) return loaded;
  try {
    loaded = createRequire(import.meta.url)('snappy') as Snappy;
  } catch {
    loaded = null;
  }
  return loaded;
}

/** Compresses to Snappy's block format. */
export function compress(bytes: Uint8Array): Uint8Array {
  return native()?.compressSync(bytes) ?? literalBlock(bytes);
}

/** Reads Snappy's block format; null if the bytes are something else. It reserves as much memory as the block says: check
 *  `uncompressedLength` first. */
export function uncompress(block: Uint8Array): Uint8Array | null {
  const snappy = native();
  if (snappy === null) return decodeBlock(block);
  try {
    return snappy.uncompressSync(block) as Uint8Array;
  } catch {
    return null;
  }
}

// Snappy's block format: the length of the text as a varint, then literals and copies of what was before.
// Source: `format_description.txt` of google/snappy.

const LITERAL = 0;
const SHORT_COPY = 1;
const COPY = 2;

/** The longest text that a block may contain. */
const MAX_LENGTH = 2 ** 32 - 1;

/** How many bytes the block says that it contains; null if it does not begin with a length. */
export function uncompressedLength(block: Uint8Array): number | null {
  return readLength(block)?.length ?? null;
}

/** Reads a block; null if it is not valid. */
export function decodeBlock(block: Uint8Array): Uint8Array | null {
  const header = readLength(block);
  // Three bytes make at most 64.
  if (header === null || header.length > block.length * 22) return null;
  const text = new Uint8Array(header.length);
  let from = header.end;
  let to = 0;
  while (from < block.length) {
    const tag = block[from++]!;
    const kind = tag & 3;
    let length = (tag >> 2) + 1;
    if (kind === LITERAL) {
      if (length > 60) {
        const size = length - 60;
        length = littleEndian(block, from, size) + 1;
        from += size;
      }
      if (from + length > block.length || to + length > text.length) return null;
      text.set(block.subarray(from, from + length), to);
      from += length;
      to += length;
      continue;
    }
    let distance: number;
    if (kind === SHORT_COPY) {
      length = ((tag >> 2) & 7) + 4;
      distance = ((tag >> 5) << 8) | (block[from++] ?? 0);
    } else {
      const size = kind === COPY ? 2 : 4;
      distance = littleEndian(block, from, size);
      from += size;
    }
    if (from > block.length || distance === 0 || distance > to || to + length > text.length) return null;
    // One by one, because the copy may include what it writes.
    for (const end = to + length; to < end; to++) text[to] = text[to - distance]!;
  }
  return to === text.length ? text : null;
}

/** A valid block that is not shorter than the text. */
export function literalBlock(text: Uint8Array): Uint8Array {
  const header: number[] = [];
  let rest = text.length;
  for (; rest > 127; rest = Math.floor(rest / 128)) header.push((rest % 128) + 128);
  header.push(rest);
  if (text.length === 0) return Uint8Array.from(header);
  // The tag of a literal with four bytes of length.
  header.push((63 << 2) | LITERAL, 0, 0, 0, 0);
  const block = new Uint8Array(header.length + text.length);
  block.set(header);
  new DataView(block.buffer).setUint32(header.length - 4, text.length - 1, true);
  block.set(text, header.length);
  return block;
}

function readLength(block: Uint8Array): { readonly length: number; readonly end: number } | null {
  let length = 0;
  for (let at = 0; at < 5; at++) {
    const byte = block[at];
    if (byte === undefined) return null;
    length += (byte & 127) * 128 ** at;
    if (byte < 128) return length <= MAX_LENGTH ? { length, end: at + 1 } : null;
  }
  return null;
}

/** 0 for bytes behind the end. */
function littleEndian(bytes: Uint8Array, at: number, size: number): number {
  let value = 0;
  for (let byte = size - 1; byte >= 0; byte--) value = value * 256 + (bytes[at + byte] ?? 0);
  return value;
}
