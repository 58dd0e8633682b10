import { descending } from '@tocsin/common/order';
import { escapeJson } from '@tocsin/go/encoding/json';
import { queryEscape, tryDecodeUriComponent } from '@tocsin/go/net/url';
import { quoteMeta } from '@tocsin/go/text/quote';

const HIDDEN = '<redacted>';

/** URL segments shorter than this are assumed to be ordinary words rather than secrets, and aren't redacted. */
const MIN_URL_PART = 8;

/** Shorter secrets are only replaced if they are whole words. */
const MIN_PART_OF_WORD = 4;

/** Replaces secrets in a text. The longest come first, because one secret can contain another. */
export function redact(text: string, secrets: readonly string[]): string {
  let redacted = text;
  for (const secret of new Set(secrets.flatMap(spellings).sort(descending('length')))) {
    if (secret !== '')
      redacted = redacted.replaceAll(secret.length < MIN_PART_OF_WORD ? toWordPattern(secret) : secret, HIDDEN);
  }
  return redacted;
}

/** Matches percent escapes and long words. Escapes act as separators, so that a word is found whatever its encoding. */
const LONG_WORD = /%[\da-f]{2}|[\w-]{8,}/gi;

/**
 * Redacts from `text` every word of 8 or more characters that occurs in the URL components in `parts`, in a single
 * pass. Use it for redirect URLs, which a malicious server could craft to make `redact` take seconds.
 */
export function redactWords(text: string, parts: readonly string[]): string {
  const found = parts.flatMap((part) => part.match(LONG_WORD) ?? []);
  const words = new Set(found.filter((word) => word.length >= MIN_URL_PART));
  return words.size === 0 ? text : text.replace(LONG_WORD, (word) => (words.has(word) ? HIDDEN : word));
}

/** Returns a pattern that matches the secret only as a whole word. */
function toWordPattern(secret: string): RegExp {
  return new RegExp(
    `${/^\w/.test(secret) ? '(?<!\\w)' : ''}${quoteMeta(secret)}${/\w$/.test(secret) ? '(?!\\w)' : ''}`,
    'g',
  );
}

/** Lists the encodings in which a request may contain a secret, or a server may echo it. */
function spellings(secret: string): string[] {
  const json = JSON.stringify(secret).slice(1, -1);
  return [secret, encodeURIComponent(secret.toWellFormed()), queryEscape(secret), json, escapeJson(json)];
}

/** Lists the parts of a URL that may be secret: its credentials, path, and query, both whole and in segments. */
export function listUrlSecrets(url: URL): string[] {
  const words = [url.username, ...url.pathname.split('/'), ...url.searchParams.values()];
  const long = words.filter((word) => word.length >= MIN_URL_PART);
  const whole = [url.href, url.pathname + url.search, url.pathname, url.search].filter((part) => part.length > 1);
  return [url.password, ...whole, ...long].flatMap((secret) => [secret, decodePercent(secret)]);
}

/**
 * Formats a redirect target for messages, without its credentials and query. Long path segments are redacted if they
 * look like a key or also occur in the `first` URL.
 */
export function formatRedirectTarget(url: URL, first: URL): string {
  const isSecret = (word: string): boolean =>
    word.length >= MIN_URL_PART && (/[\dA-Z%]/.test(word) || first.href.includes(word));
  return `${url.protocol}//${url.host}${url.pathname.replace(/[^/]+/g, (word) => (isSecret(word) ? HIDDEN : word))}`;
}

/** Decodes percent-encoded characters. Other `%` stay unchanged: passwords can contain them. */
export function decodePercent(text: string): string {
  return text.replace(/(?:%[0-9a-f]{2})+/gi, tryDecodeUriComponent);
}
