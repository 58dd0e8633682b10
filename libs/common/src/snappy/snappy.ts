import { createRequire } from 'node:module';
import type * as Snappy from 'snappy';

let loaded: typeof Snappy | undefined;

/** Loaded at its first use: it has native code, and only remote write and some pushes need it. */
function snappy(): typeof Snappy {
  return (loaded ??= createRequire(import.meta.url)('snappy') as typeof Snappy);
}

/** Compresses to Snappy's block format. */
export function compress(bytes: Uint8Array): Uint8Array {
  return snappy().compressSync(bytes);
}

/** Reads Snappy's block format; null if the bytes are something else. It reserves as much memory as the block says: check
 *  `uncompressedLength` first. */
export function uncompress(block: Uint8Array): Uint8Array | null {
  const { uncompressSync } = snappy();
  try {
    return uncompressSync(block) as Uint8Array;
  } catch {
    return null;
  }
}

/** How many bytes the block says that it contains; null if it does not begin with a length: a varint of at most 32 bits. */
export function uncompressedLength(block: Uint8Array): number | null {
  let length = 0;
  for (const [at, byte] of block.subarray(0, 5).entries()) {
    length += (byte & 127) * 128 ** at;
    if (byte < 128) return length < 2 ** 32 ? length : null;
  }
  return null;
}
