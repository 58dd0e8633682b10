import type { TextMap } from '../maps';
import { compareBytes } from '../text/strings';

/**
 * Serializes a value as Go's `json.Encoder` does, including the final newline. An object acts as a Go struct: its
 * members keep their order, and undefined ones are left out. A `Map` acts as a Go map, with keys sorted by bytes.
 */
export function encodeJson(value: unknown): string {
  return `${escapeJson(encode(value))}\n`;
}

function encode(value: unknown): string {
  if (typeof value === 'bigint') return value.toString();
  if (value instanceof Map) {
    const keys = [...value.keys()].map(String).sort(compareBytes);
    return `{${keys.map((key) => `${JSON.stringify(key)}:${encode(value.get(key))}`).join(',')}}`;
  }
  if (Array.isArray(value)) return `[${value.map(encode).join(',')}]`;
  if (typeof value === 'object' && value !== null) {
    const members = Object.entries(value).filter(([, member]) => member !== undefined);
    return `{${members.map(([key, member]) => `${JSON.stringify(key)}:${encode(member)}`).join(',')}}`;
  }
  return JSON.stringify(value ?? null);
}

/** Returns the value, or undefined if Go's `omitempty` would leave it out. */
export function omitEmpty<T>(value: T): T | undefined {
  if (value === '' || value === 0 || value === false || value === null) return undefined;
  return Array.isArray(value) && value.length === 0 ? undefined : value;
}

/** Returns `,"name":value`, which continues the text of a JSON object, or '' if `value` is undefined. Not HTML-safe. */
export function formatOptionalMember(name: string, value: unknown): string {
  return value === undefined ? '' : `,"${name}":${JSON.stringify(value)}`;
}

/** Adds Go's escapes to the output of `JSON.stringify`. Replaces unpaired surrogates by `invalid`. */
export function escapeJson(json: string, invalid = '\ufffd'): string {
  if (!special.test(json)) return replaceSurrogates(json, invalid);
  if (json.length > MAX_REPLACED_LENGTH) return escapeJsonToBytes(json, invalid).toString();
  return replaceSurrogates(json.replace(specials, escapeChar), invalid);
}

/** Longer texts are escaped as bytes, because `replace` takes many times their size if most characters match. */
const MAX_REPLACED_LENGTH = 16 * 1024;

/** Returns the UTF-8 of what `escapeJson` returns. The result can be six times as long, and is outside the heap. */
export function escapeJsonToBytes(json: string, invalid = '\ufffd'): Buffer {
  const wellFormed = replaceSurrogates(json, invalid);
  if (!special.test(wellFormed)) return Buffer.from(wellFormed);
  const plain = Buffer.from(wellFormed.replace(/\u2028/g, '\\u2028').replace(/\u2029/g, '\\u2029'));
  let length = 0;
  for (let at = 0; at < plain.length; at++) length += escapesByByte[plain[at]!]?.length ?? 1;
  const escaped = Buffer.alloc(length);
  let end = 0;
  for (let at = 0; at < plain.length; at++) {
    const escape = escapesByByte[plain[at]!];
    if (escape === undefined) escaped[end++] = plain[at]!;
    else for (let index = 0; index < escape.length; index++) escaped[end++] = escape.charCodeAt(index);
  }
  return escaped;
}

function replaceSurrogates(json: string, invalid: string): string {
  if (!json.includes('\\ud')) return json;
  return json.replace(escapes, (escape, surrogate?: string) => (surrogate === undefined ? escape : invalid));
}

const special = /[<>&\u2028\u2029]/;
const specials = /[<>&\u2028\u2029]/g;
/** Matches every escape, so that an escaped backslash followed by `ud800` is not taken for a surrogate. */
const escapes = /\\(?:u(d[89a-f][0-9a-f]{2})|.)/g;

const escapesByByte = Array.from({ length: 256 }, (_, byte) => {
  const char = String.fromCharCode(byte);
  return special.test(char) ? escapeChar(char) : undefined;
});

function escapeChar(char: string): string {
  return `\\u${char.charCodeAt(0).toString(16).padStart(4, '0')}`;
}

/**
 * Serializes a `map[string]string` with sorted keys, faster than `encodeJson`. Pass the result through `escapeJson`.
 */
export function encodeStringMap(map: TextMap): string {
  const keys = Object.keys(map);
  if (isSorted(keys)) return JSON.stringify(map);
  // Build the JSON by hand. Copying into a sorted object wouldn't work, because JavaScript puts numeric keys first.
  const pairs = keys.sort(compareBytes).map((key) => `${stringJson(key)}:${stringJson(map[key]!)}`);
  return `{${pairs.join(',')}}`;
}

/** Most texts need no escapes, and testing for that is faster than `JSON.stringify`. */
function stringJson(text: string): string {
  return escapedInJson.test(text) ? JSON.stringify(text) : `"${text}"`;
}

/** Control characters, quotes, backslashes and surrogates. */
const escapedInJson = /[^ !#-[\]-\ud7ff\ue000-\uffff]/;

function isSorted(keys: readonly string[]): boolean {
  for (let at = 1; at < keys.length; at++) {
    if (compareBytes(keys[at - 1]!, keys[at]!) > 0) return false;
  }
  return true;
}
