import { isUtf8 } from 'node:buffer';
import type { TextMap } from '@tocsin/go/maps';

// Byte-level scanning helpers for Prometheus's text format and OpenMetrics. All end offsets are exclusive.

export const LINE_FEED = 10;
export const BLANK = 32;
export const QUOTE = 34;
export const HASH = 35;
export const COMMA = 44;
export const EQUALS = 61;
export const BACKSLASH = 92;
export const BRACE_OPEN = 123;
export const BRACE_CLOSE = 125;
const TAB = 9;
const COLON = 58;

/** For each byte, where an unquoted name may contain it: 1 for anywhere, 2 for anywhere but first, 0 for nowhere. */
const LABEL_NAME = new Uint8Array(256);
for (let byte = 0; byte < 128; byte++) {
  if (/[a-zA-Z_]/.test(String.fromCharCode(byte))) LABEL_NAME[byte] = 1;
  if (/[0-9]/.test(String.fromCharCode(byte))) LABEL_NAME[byte] = 2;
}
const METRIC_NAME = LABEL_NAME.slice();
METRIC_NAME[COLON] = 1;

/** Skips blanks and tabs. */
export function skipBlanks(bytes: Uint8Array, from: number): number {
  let at = from;
  while (bytes[at] === BLANK || bytes[at] === TAB) at++;
  return at;
}

/** Returns the end of the metric name that starts at `from`, or `from` itself if there is none. */
export function findMetricNameEnd(bytes: Uint8Array, from: number): number {
  return nameEnd(METRIC_NAME, bytes, from);
}

/** Returns the end of the label name that starts at `from`, or `from` itself if there is none. */
export function findLabelNameEnd(bytes: Uint8Array, from: number): number {
  return nameEnd(LABEL_NAME, bytes, from);
}

function nameEnd(allowed: Uint8Array, bytes: Uint8Array, from: number): number {
  if (from >= bytes.length || allowed[bytes[from]!] !== 1) return from;
  let at = from + 1;
  while (at < bytes.length && allowed[bytes[at]!] !== 0) at++;
  return at;
}

/**
 * Returns the offset just past the closing quote of the string that opens at `from`. Returns -1 if the string is
 * unterminated or has a line feed after a backslash. Source: Prometheus's lexers.
 */
export function findQuotedEnd(bytes: Uint8Array, from: number): number {
  for (let at = from + 1; at < bytes.length; at++) {
    const byte = bytes[at];
    if (byte === QUOTE) return at + 1;
    if (byte === BACKSLASH && bytes[++at] === LINE_FEED) return -1;
  }
  return -1;
}

/** Returns the offset of the next space, tab, or line feed. */
export function findWordEnd(bytes: Uint8Array, from: number): number {
  let at = from;
  while (at < bytes.length && bytes[at] !== BLANK && bytes[at] !== LINE_FEED && bytes[at] !== TAB) at++;
  return at;
}

/** Returns the offset of the next line feed, or the end of the input. */
export function findLineEnd(bytes: Uint8Array, from: number): number {
  const at = bytes.indexOf(LINE_FEED, from);
  return at < 0 ? bytes.length : at;
}

/** Whether these bytes are UTF-8. */
export function isText(bytes: Uint8Array, start: number, end: number): boolean {
  let all = 0;
  for (let at = start; at < end; at++) all |= bytes[at]!;
  return all < 128 || isUtf8(bytes.subarray(start, end));
}

/** Decodes a range of bytes as UTF-8. Returns null if they are invalid. */
export function decodeUtf8(bytes: Uint8Array, start: number, end: number): string | null {
  if (!isText(bytes, start, end)) return null;
  return Buffer.from(bytes.buffer, bytes.byteOffset + start, end - start).toString();
}

/** Returns whether the bytes at offset `start` begin with this ASCII string. */
export function startsWith(bytes: Uint8Array, start: number, text: string): boolean {
  for (let at = 0; at < text.length; at++) if (bytes[start + at] !== text.charCodeAt(at)) return false;
  return true;
}

/** Replaces `\\`, `\"` and `\n` in names and values of labels, and in HELP of OpenMetrics. Other backslashes stay. */
export function unescapeLabel(text: string): string {
  return text.replace(/\\([\\"n])/g, unescaped);
}

/** Quotes and escapes a label name or value; the inverse of `unescapeLabel`. */
export function quoteLabel(text: string): string {
  return `"${text.replace(/[\\\n"]/g, (char) => ESCAPES[char] ?? char)}"`;
}

const ESCAPES: TextMap = { '\\': '\\\\', '\n': '\\n', '"': '\\"' };

/** Replaces `\\` and `\n` in HELP of Prometheus's text format. Other backslashes stay. */
export function unescapeHelp(text: string): string {
  return text.replace(/\\([\\n])/g, unescaped);
}

function unescaped(_: string, char: string): string {
  return char === 'n' ? '\n' : char;
}
