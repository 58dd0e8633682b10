/// <reference lib="es2024.string" />
// A Go string holds any bytes. Here it is a JavaScript string in which each byte that is not part of valid UTF-8 is the
// unpaired surrogate U+DC00 + byte. Other unpaired surrogates stand for U+FFFD, the replacement character.

/** Returns the bytes of a Go string. They are plain UTF-8 unless the string has lone surrogates. */
export function toBytes(text: string): Uint8Array {
  if (text.isWellFormed()) return encoder.encode(text);
  const bytes: number[] = [];
  for (const char of text) {
    const byte = getInvalidByte(char);
    if (byte === null) bytes.push(...encoder.encode(char));
    else bytes.push(byte);
  }
  return Uint8Array.from(bytes);
}

/** Decodes bytes into a Go string, preserving each invalid byte as a lone surrogate. */
export function fromBytes(bytes: Uint8Array): string {
  try {
    return strictUtf8.decode(bytes);
  } catch {
    let text = '';
    for (let at = 0; at < bytes.length;) {
      const length = charLength(bytes, at);
      text += length === 0 ? byteChar(bytes[at] ?? 0) : strictUtf8.decode(bytes.subarray(at, at + length));
      at += length || 1;
    }
    return text;
  }
}

const encoder = new TextEncoder();
const strictUtf8 = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });

/** Length in bytes of the character that starts at a position; 0 if the bytes there are not valid UTF-8. */
function charLength(bytes: Uint8Array, at: number): number {
  const first = bytes[at] ?? 0;
  if (first < 0x80) return 1;
  const length = first < 0xc2 ? 0 : first < 0xe0 ? 2 : first < 0xf0 ? 3 : first < 0xf5 ? 4 : 0;
  if (length === 0 || at + length > bytes.length) return 0;
  const second = bytes[at + 1] ?? 0;
  const lowest = first === 0xe0 ? 0xa0 : first === 0xf0 ? 0x90 : 0x80;
  const highest = first === 0xed ? 0x9f : first === 0xf4 ? 0x8f : 0xbf;
  if (second < lowest || second > highest) return 0;
  for (let next = 2; next < length; next++) if ((bytes[at + next] ?? 0) >> 6 !== 2) return 0;
  return length;
}

/** The byte represented by a lone surrogate; null for other characters. */
export function getInvalidByte(char: string): number | null {
  if (char.length !== 1) return null;
  const code = char.charCodeAt(0);
  return code >= 0xdc80 && code <= 0xdcff ? code - 0xdc00 : null;
}

/** Converts one byte to a string. Bytes from 0x80 up aren't valid UTF-8 alone, so they become lone surrogates. */
export function byteChar(byte: number): string {
  return String.fromCharCode(byte < 0x80 ? byte : 0xdc00 + byte);
}

/**
 * Combines adjacent raw bytes, which are stored as lone surrogates, into characters wherever they form valid UTF-8.
 * This is needed after concatenating strings that were split in the middle of a character.
 */
export function decodeSplitUtf8(text: string): string {
  return text.isWellFormed() ? text : fromBytes(toBytes(text));
}

/** Replaces invalid bytes by U+FFFD. */
export function toWellFormed(text: string): string {
  return text.isWellFormed() ? text : decodeSplitUtf8(text).toWellFormed();
}

const beyondAscii = /[^\0-\x7f]/;

/** Returns a string's length in bytes, like Go's `len`. */
export function byteLength(text: string): number {
  return beyondAscii.test(text) ? toBytes(text).length : text.length;
}

/** The byte at an index, which must be within the string. */
export function byteAt(text: string, index: number): number {
  return (beyondAscii.test(text) ? toBytes(text)[index] : text.charCodeAt(index)) ?? 0;
}

/** The bytes between two indexes. They may split a character. */
export function sliceBytes(text: string, from: number, to: number): string {
  return beyondAscii.test(text) ? fromBytes(toBytes(text).subarray(from, to)) : text.slice(from, to);
}

/** Number of characters; each invalid byte counts as one. Source: Go `utf8.RuneCountInString`. */
export function runeCount(text: string): number {
  if (!beyondAscii.test(text)) return text.length;
  let count = 0;
  for (const _ of text) count++;
  return count;
}

/** Returns the first `count` code points. */
export function firstRunes(text: string, count: number): string {
  if (text.length <= count) return text;
  let end = 0;
  for (let taken = 0; taken < count && end < text.length; taken++) end += (text.codePointAt(end) ?? 0) > 0xffff ? 2 : 1;
  return text.slice(0, end);
}

/** Orders strings by their bytes, as Go does. JavaScript's order differs for surrogates. */
export function compareBytes(a: string, b: string): number {
  const length = Math.min(a.length, b.length);
  for (let at = 0; at < length; at++) {
    const unitA = a.charCodeAt(at);
    const unitB = b.charCodeAt(at);
    if (unitA === unitB) continue;
    return unitA < 0xd800 && unitB < 0xd800 ? unitA - unitB : compareEncoded(a, b, at);
  }
  return a.length - b.length;
}

/** Compares strings whose first difference is at `at`. */
function compareEncoded(a: string, b: string, at: number): number {
  const previous = a.charCodeAt(at - 1);
  const isWithinPair = previous >= 0xd800 && previous < 0xdc00;
  const start = isWithinPair ? at - 1 : at;
  const bytesA = toBytes(a.slice(start));
  const bytesB = toBytes(b.slice(start));
  const different = bytesA.findIndex((byte, index) => byte !== bytesB[index]);
  if (different === -1) return bytesA.length - bytesB.length;
  return different < bytesB.length ? bytesA[different]! - bytesB[different]! : 1;
}
