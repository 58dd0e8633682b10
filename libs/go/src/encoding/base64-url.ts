import { toFailure } from '../failure';
import { fromBytes, toBytes } from '../text/strings';
import type { DecodedText } from '../net/url';

/** Encodes a text with the URL-safe alphabet and padding. Source: Go `base64.URLEncoding`. */
export function encodeBase64Url(text: string): string {
  const unpadded = Buffer.from(toBytes(text)).toString('base64url');
  return unpadded.padEnd(Math.ceil(unpadded.length / 4) * 4, '=');
}

/**
 * Decodes URL-safe base64, ignoring line breaks. Invalid input returns Go's error text. Source: Go's
 * `base64.URLEncoding`.
 */
export function decodeBase64Url(text: string): DecodedText {
  const bytes = toBytes(text);
  const errorAt = errorPosition(bytes);
  if (errorAt !== null) return toFailure(`illegal base64 data at input byte ${errorAt}`);
  return { ok: true, text: fromBytes(Buffer.from(text, 'base64url')) };
}

/** The position that Go reports for an invalid character or invalid padding; null if there is none. */
function errorPosition(bytes: Uint8Array): number | null {
  let inQuantum = 0;
  for (const [place, byte] of bytes.entries()) {
    if (isLineBreak(byte)) continue;
    if (byte === padding) return paddingErrorPosition(bytes, place, inQuantum);
    if (!/[A-Za-z0-9\-_]/.test(String.fromCharCode(byte))) return place;
    inQuantum = (inQuantum + 1) % 4;
  }
  return inQuantum === 0 ? null : bytes.length - inQuantum;
}

function paddingErrorPosition(bytes: Uint8Array, place: number, inQuantum: number): number | null {
  if (inQuantum < 2) return place;
  let next = afterLineBreaks(bytes, place + 1);
  if (inQuantum === 2) {
    if (next === bytes.length) return bytes.length;
    if (bytes[next] !== padding) return next - 1;
    next = afterLineBreaks(bytes, next + 1);
  }
  return next < bytes.length ? next : null;
}

const padding = 0x3d;

function isLineBreak(byte: number | undefined): boolean {
  return byte === 0x0a || byte === 0x0d;
}

function afterLineBreaks(bytes: Uint8Array, from: number): number {
  let place = from;
  while (isLineBreak(bytes[place])) place++;
  return place;
}
