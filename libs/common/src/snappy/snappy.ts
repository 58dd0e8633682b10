import { createRequire } from 'node:module';
import type * as Snappy from 'snappy';

let loaded: typeof Snappy | undefined;

/** Loads the native module on first use, because only remote write and some pushes need it. */
function snappy(): typeof Snappy {
  return (loaded ??= createRequire(import.meta.url)('snappy') as typeof Snappy);
}

/** Compresses to Snappy's block format. */
export function compress(bytes: Uint8Array): Uint8Array {
  return snappy().compressSync(bytes);
}

/**
 * Decompresses Snappy's block format, or returns null if the block is invalid. Allocates as much memory as the block
 * declares, so check `readUncompressedLength` first.
 */
export function uncompress(block: Uint8Array): Uint8Array | null {
  const { uncompressSync } = snappy();
  try {
    return uncompressSync(block) as Uint8Array;
  } catch {
    return null;
  }
}

/** Returns the uncompressed size that a block declares, or null if it doesn't start with a varint of up to 32 bits. */
export function readUncompressedLength(block: Uint8Array): number | null {
  let length = 0;
  for (const [at, byte] of block.subarray(0, 5).entries()) {
    length += (byte & 127) * 128 ** at;
    if (byte < 128) return length < 2 ** 32 ? length : null;
  }
  return null;
}
