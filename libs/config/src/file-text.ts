/** A file that is not text in UTF-8 or UTF-16. Line and column start at 1. */
export class EncodingError extends Error {
  constructor(
    readonly line: number,
    readonly column: number,
  ) {
    super(`line ${line} is not UTF-8: save the file with the encoding UTF-8`);
  }
}

/** The text of a file: UTF-8, or UTF-16 with a byte order mark, which is removed. Throws an `EncodingError`. */
export function fileText(bytes: Uint8Array): string {
  const utf16 = utf16Of(bytes);
  try {
    return new TextDecoder(utf16 ?? 'utf-8', { fatal: true }).decode(bytes);
  } catch {
    throw utf16 === null ? firstError(bytes) : new EncodingError(1, 1);
  }
}

function utf16Of([first, second]: Uint8Array): 'utf-16le' | 'utf-16be' | null {
  if (first === 0xff && second === 0xfe) return 'utf-16le';
  return first === 0xfe && second === 0xff ? 'utf-16be' : null;
}

function firstError(bytes: Uint8Array): EncodingError {
  // The decoder writes this character for invalid bytes, and for the three bytes that are its own encoding.
  const lines = new TextDecoder().decode(bytes).split('\n');
  const own = new TextDecoder('utf-8', { fatal: true });
  let start = 0;
  for (const [at, line] of lines.entries()) {
    const end = bytes.indexOf(0x0a, start);
    const part = bytes.subarray(start, end < 0 ? bytes.length : end);
    try {
      own.decode(part);
    } catch {
      return new EncodingError(at + 1, line.indexOf('\ufffd') + 1);
    }
    start = end + 1;
  }
  return new EncodingError(1, 1);
}
