import { type ContentType, failsafe } from './content-types';

/** Whether the text is safe as a URL: its scheme, if there is one, cannot run code. */
function isSafeUrl(text: string): boolean {
  const colon = text.indexOf(':');
  const scheme = colon === -1 ? '' : text.slice(0, colon);
  return colon === -1 || scheme.includes('/') || /^(?:https?|mailto)$/iu.test(scheme);
}

/** Allows a text at the start of a URL only if its scheme is safe. */
export function filterUrl(text: string, type: ContentType): string {
  return type === 'url' || isSafeUrl(text) ? text : `#${failsafe}`;
}

const reserved = '!#$&*+,/:;=?@[]';

/** Encodes the UTF-8 bytes of a character. A lone surrogate represents one invalid byte. */
function percentEncoded(character: string): string {
  const code = character.codePointAt(0) ?? 0;
  if (code < 0x80) return `%${code.toString(16).padStart(2, '0')}`;
  if (code >= 0xdc80 && code <= 0xdcff) return `%${(code - 0xdc00).toString(16)}`;
  return encodeURIComponent(/\p{Surrogate}/u.test(character) ? '\ufffd' : character).toLowerCase();
}

/** Encodes all characters that are not allowed in URLs. Keeps reserved characters and existing percent codes. */
export function normalizeUrl(text: string): string {
  return text.replace(/%[0-9a-fA-F]{2}|[^-A-Za-z0-9._~]/gu, (found) =>
    found.length === 3 || reserved.includes(found) ? found : percentEncoded(found),
  );
}

/** Encodes a text in the query of a URL, including reserved characters, unless its type is `url`. */
export function escapeUrl(text: string, type: ContentType): string {
  return type === 'url' ? normalizeUrl(text) : text.replace(/[^-A-Za-z0-9._~]/gu, percentEncoded);
}

/** Filters the URLs of a `srcset`: they are separated by commas and may have a width or density. */
export function filterSrcset(text: string, type: ContentType): string {
  return type === 'url' ? normalizeUrl(text).replaceAll(',', '%2c') : text.split(',').map(filterSource).join(',');
}

function filterSource(source: string): string {
  const [, before = '', url = '', after = ''] = /^([\t\n\f\r ]*)([^\t\n\f\r ]*)([^]*)$/.exec(source) ?? [];
  const isSafe = isSafeUrl(url) && /^[\t\n\f\r 0-9A-Za-z]*$/.test(after);
  return isSafe ? before + normalizeUrl(url) + after : `#${failsafe}`;
}
