/**
 * Codes 0 to 15 stand for a run of 1 to 16 zeros, and higher codes for nonzero integers. Code 15 is followed by the
 * count of additional zeros.
 */
const ZERO_CODES = 16;

/** Encodes integers between −2^51 and 2^51. A small integer takes one byte, and so does a run of up to 15 zeros. */
export class WholeNumberWriter {
  /** Zeros that are not written yet. */
  private zeros = 0;

  constructor(
    readonly bytes: Uint8Array,
    /** Where the next byte is written. */
    public at: number,
  ) {}

  write(number: number): void {
    if (number === 0) {
      this.zeros++;
      return;
    }
    this.finish();
    this.at = writeVarint(this.bytes, this.at, encodeZigzag(number) - 1 + ZERO_CODES);
  }

  /** Writes out the pending run of zeros. Call this after writing the last number. */
  finish(): void {
    const zeros = this.zeros;
    if (zeros === 0) return;
    this.at = writeVarint(this.bytes, this.at, Math.min(zeros, ZERO_CODES) - 1);
    if (zeros >= ZERO_CODES) this.at = writeVarint(this.bytes, this.at, zeros - ZERO_CODES);
    this.zeros = 0;
  }
}

/** Reads what `WholeNumberWriter` has written. */
export class WholeNumberReader {
  /** The zeros left in the current run. */
  private zeros = 0;

  constructor(
    readonly bytes: Uint8Array,
    public at: number,
  ) {}

  read(): number {
    if (this.zeros > 0) {
      this.zeros--;
      return 0;
    }
    const code = this.readVarint();
    if (code >= ZERO_CODES) return decodeZigzag(code + 1 - ZERO_CODES);
    this.zeros = code === ZERO_CODES - 1 ? code + this.readVarint() : code;
    return 0;
  }

  /** Reads a number that `writeVarint` has written. */
  readVarint(): number {
    const { bytes } = this;
    let byte = bytes[this.at++]!;
    if (byte < 128) return byte;
    let number = byte & 127;
    for (let factor = 128; ; factor *= 128) {
      byte = bytes[this.at++]!;
      number += (byte & 127) * factor;
      if (byte < 128) return number;
    }
  }
}

/** Writes a whole number from 0 to 2^53. Returns where the next byte is written. */
export function writeVarint(bytes: Uint8Array, at: number, number: number): number {
  let rest = number;
  // Bit operations are faster, but only have 32 bits.
  for (; rest > 0x7fffffff; rest = Math.floor(rest / 128)) bytes[at++] = (rest % 128) | 128;
  for (; rest > 127; rest >>>= 7) bytes[at++] = (rest & 127) | 128;
  bytes[at++] = rest;
  return at;
}

/** Maps 0, −1, 1, −2, 2 … to 0, 1, 2, 3, 4 …, so that small negative numbers take few bytes, too. */
export function encodeZigzag(number: number): number {
  return number < 0 ? -2 * number - 1 : 2 * number;
}

/** Undoes `encodeZigzag`. */
export function decodeZigzag(number: number): number {
  return number % 2 === 0 ? number / 2 : -(number + 1) / 2;
}
