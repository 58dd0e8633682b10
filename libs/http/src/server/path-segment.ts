// Keeps a client's value inside its path segment in a request to an evaluator or datasource. Otherwise the client could
// reach other paths of that server with Tocsin's credentials.
import { ProblemError } from './http.errors';

/** Matches text that could leave its segment. Percent-encoding isn't enough, because a proxy may decode the path. */
const UNSAFE = /^\.{0,2}$|[/\\?#%;\s\p{C}]/u;

/** Encodes one path segment, such as an ID. Throws a 404 if the text could leave the segment. */
export function encodePathSegment(text: string): string {
  if (UNSAFE.test(text)) throw new ProblemError({ kind: 'not-found', message: 'no such path' });
  return encodeURIComponent(text);
}

/**
 * Encodes a label name as one path segment. A name that could leave the segment is escaped, so `a/b` becomes
 * `U__a_2f_b`. Other names aren't, because older servers don't know the escaping. Source: Prometheus's `model.EscapeName`.
 */
export function encodeLabelName(name: string): string {
  if (!UNSAFE.test(name)) return encodeURIComponent(name);
  const escape = (char: string) => (char === '_' ? '__' : `_${char.codePointAt(0)!.toString(16)}_`);
  return `U__${name.replace(/[^a-zA-Z\d]/gu, escape)}`;
}
