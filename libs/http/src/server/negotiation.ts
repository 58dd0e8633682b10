import Negotiator from 'negotiator';
import type { Problem } from './http.errors';

/** How much of an `Accept` or `Accept-Encoding` header is read. Parsing a whole megabyte can take half a second. */
const MAX_ACCEPT_LENGTH = 4_096;

const TOKEN = "[!#$%&'*+.^_`|~\\w-]+";
const firstToken = new RegExp(`^${TOKEN}`);
const subtype = new RegExp(`^/${TOKEN}`);
const parameter = new RegExp(`^\\s*;\\s*(${TOKEN})\\s*=\\s*(?:${TOKEN}|"(?:[^"\\\\\\r\\n]|\\\\.)*")`);

/** Returns why a `Content-Type` is invalid, or null if it is valid. Source: Go `mime.ParseMediaType`. */
export function findMediaTypeError(header: string): string | null {
  const [base = ''] = header.split(';', 1);
  const type = base.trim();
  const afterType = type.replace(firstToken, '');
  if (afterType === type) return 'mime: no media type';
  if (afterType === '') return `mediatype: malformed: "${type}" has no subtype`;
  if (!afterType.startsWith('/')) return 'mime: expected slash after first token';
  const afterSubtype = afterType.replace(subtype, '');
  if (afterSubtype === afterType) return 'mime: expected token after slash';
  if (afterSubtype !== '') return 'mime: unexpected content after media subtype';
  return parametersError(header.slice(base.length));
}

function parametersError(text: string): string | null {
  const names = new Set<string>();
  for (let rest = text; rest.trim() !== '';) {
    const [whole, name = ''] = parameter.exec(rest) ?? [];
    // The list can end with a semicolon.
    if (whole === undefined) return rest.trim() === ';' ? null : 'mime: invalid media parameter';
    if (names.has(name.toLowerCase())) return 'mime: duplicate parameter name';
    names.add(name.toLowerCase());
    rest = rest.slice(whole.length);
  }
  return null;
}

/**
 * Returns the problem for a body whose content type isn't JSON. Without a type, Go assumes `application/octet-stream`.
 */
export function toContentTypeProblem(header: string | undefined): Problem {
  const type = header === undefined || header === '' ? 'application/octet-stream' : header;
  const reason = findMediaTypeError(type);
  if (reason !== null) return { kind: 'unreadable-type', header: type, reason };
  return { kind: 'body-type', met: type.split(';', 1)[0]?.trim().toLowerCase() ?? '' };
}

/** Whether an `Accept` header allows JSON. */
export function acceptsJson(accept: string | undefined): boolean {
  if (accept === undefined || accept.trim() === '') return true;
  return listsMediaType(accept, ['*/*', 'application/*', 'application/json']);
}

/** Returns whether an `Accept` header names one of these lowercase types. As in Go, parameters other than `q` don't count. */
export function listsMediaType(accept: string | undefined, types: readonly string[]): boolean {
  return createNegotiator('accept', accept)
    .mediaTypes()
    .some((type) => types.includes(type.toLowerCase()));
}

/** Returns the lowercase encodings that an `Accept-Encoding` header names, except those with `q=0`. */
export function listAcceptedEncodings(header: string | undefined): string[] {
  return createNegotiator('accept-encoding', header)
    .encodings()
    .map((name) => name.toLowerCase());
}

/** Returns whether an `Accept-Encoding` header allows gzip. */
export function acceptsGzip(header: string | undefined): boolean {
  return listAcceptedEncodings(header).includes('gzip');
}

function createNegotiator(name: string, value: string | undefined): Negotiator {
  return new Negotiator({ headers: { [name]: value?.slice(0, MAX_ACCEPT_LENGTH) } });
}
