import { isUtf8 } from 'node:buffer';

/** The error for a file that is neither UTF-8 nor UTF-16. Line and column start at 1. */
export class EncodingError extends Error {
  constructor(
    readonly line: number,
    readonly column: number,
  ) {
    super(`line ${line} is not UTF-8: save the file with the encoding UTF-8`);
  }
}

/** Decodes a file as UTF-8, or as UTF-16 if it has that byte order mark. Strips the mark. Throws an `EncodingError`. */
export function decodeFileText(bytes: Uint8Array): string {
  const utf16 = detectUtf16(bytes);
  try {
    return new TextDecoder(utf16 ?? 'utf-8', { fatal: true }).decode(bytes);
  } catch {
    throw utf16 === null ? firstError(bytes) : new EncodingError(1, 1);
  }
}

function detectUtf16([first, second]: Uint8Array): 'utf-16le' | 'utf-16be' | null {
  if (first === 0xff && second === 0xfe) return 'utf-16le';
  return first === 0xfe && second === 0xff ? 'utf-16be' : null;
}

function firstError(bytes: Uint8Array): EncodingError {
  // The decoder substitutes U+FFFD for invalid bytes, but the file may also contain that character legitimately.
  const lines = new TextDecoder().decode(bytes).split('\n');
  // Latin-1 has one character for each byte.
  const written = Buffer.from(bytes).toString('latin1').split('\n');
  const at = written.findIndex((line) => !isUtf8(Buffer.from(line, 'latin1')));
  return new EncodingError(at + 1, (lines[at] ?? '').indexOf('\ufffd') + 1);
}
