import { type TextResult, toFailure } from '../failure';
import type { TextMap } from '../maps';
import { quote } from '../text/quote';
import { fromBytes, toBytes, toWellFormed } from '../text/strings';

/**
 * Appends a path and query parameters to a URL, escaping characters such as `?` in the path. An invalid URL is returned
 * unchanged. Source: Go's `URL.JoinPath`, but without cleaning the path.
 */
export function joinUrl(base: string, path: string, parameters: TextMap = {}): string {
  if (!URL.canParse(base)) return base;
  const url = new URL(base);
  // `pathEscape` is meant for a single segment, so undo its escaping of `/`, `,`, and `;`.
  url.pathname += pathEscape(path).replace(/%(?:2C|2F|3B)/g, decodeURIComponent);
  const entries = Object.entries(parameters);
  if (entries.length === 0) return url.href;
  url.search = encodeQuery(Object.fromEntries([...url.searchParams, ...entries]));
  return url.href;
}

/** Encodes parameters as a query string, sorted by name. Source: Go's `url.Values.Encode`. */
export function encodeQuery(parameters: TextMap): string {
  const names = Object.keys(parameters).sort();
  return names.map((name) => `${queryEscape(name)}=${queryEscape(parameters[name] ?? '')}`).join('&');
}

/** Query parameters; repeated ones are lists. */
export type QueryParameters = Readonly<Record<string, string | readonly string[]>>;

/** The most parameters to parse, which is also Go's limit. */
const MAX_PARAMETERS = 10_000;

/**
 * Reads a query string. Pairs with a `;` or an invalid escape are left out. Source: Go `url.ParseQuery`, whose errors
 * Alertmanager ignores.
 */
export function parseQuery(query: string): QueryParameters {
  const found = new Map<string, string[]>();
  for (const pair of query.split('&', MAX_PARAMETERS)) {
    if (pair === '' || pair.includes(';')) continue;
    const at = pair.indexOf('=');
    const name = queryUnescape(at < 0 ? pair : pair.slice(0, at));
    const value = queryUnescape(at < 0 ? '' : pair.slice(at + 1));
    if (!name.ok || !value.ok) continue;
    const key = toWellFormed(name.text);
    const values = found.get(key);
    if (values) values.push(toWellFormed(value.text));
    else found.set(key, [toWellFormed(value.text)]);
  }
  const entries = [...found].map(([name, values]) => [name, values.length === 1 ? values[0]! : values] as const);
  return Object.fromEntries(entries);
}

/** Escapes a text for a query, spaces as `+`. Source: Go `url.QueryEscape`. */
export function queryEscape(text: string): string {
  return escapeAll(text).replaceAll('%20', '+');
}

/** Escapes a text for one segment of a path. Source: Go `url.PathEscape`. */
export function pathEscape(text: string): string {
  return escapeAll(text).replace(/%(?:24|26|2B|3A|3D|40)/g, decodeURIComponent);
}

/** Decodes percent escapes, or returns the text unchanged if they are malformed. */
export function tryDecodeUriComponent(text: string): string {
  try {
    return decodeURIComponent(text);
  } catch {
    return text;
  }
}

/** Escapes everything but letters, digits and `-_.~`. */
function escapeAll(text: string): string {
  const escaped = text.isWellFormed()
    ? encodeURIComponent(text)
    : Array.from(toBytes(text), (byte) =>
        byte < 0x80 ? encodeURIComponent(String.fromCharCode(byte)) : hex(byte),
      ).join('');
  return escaped.replace(/[!'()*]/g, (char) => hex(char.charCodeAt(0)));
}

function hex(byte: number): string {
  return `%${byte.toString(16).toUpperCase()}`;
}

/** A decoded string, or Go's error text. */
export type DecodedText = TextResult;

/** Undoes `queryEscape`. Source: Go `url.QueryUnescape`. */
export function queryUnescape(text: string): DecodedText {
  const spaced = text.replaceAll('+', ' ');
  if (!spaced.includes('%')) return { ok: true, text: spaced };
  const invalid = /%(?![0-9a-fA-F]{2})/.exec(text);
  if (invalid !== null) {
    const shown = fromBytes(toBytes(text.slice(invalid.index, invalid.index + 4)).subarray(0, 3));
    return toFailure(`invalid URL escape ${quote(shown)}`);
  }
  const bytes = spaced.split(/%([0-9a-fA-F]{2})/).flatMap((part, place) => {
    return place % 2 === 1 ? Number.parseInt(part, 16) : [...toBytes(part)];
  });
  return { ok: true, text: fromBytes(Uint8Array.from(bytes)) };
}
