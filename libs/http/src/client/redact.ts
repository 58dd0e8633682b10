import { tryDecodeUriComponent } from '@tocsin/go/net/url';
import { quoteMeta } from '@tocsin/go/text/quote';

const HIDDEN = '<redacted>';

/** Shorter parts of a URL are words, not secrets. */
const MIN_URL_PART = 8;

/** Shorter secrets are only replaced if they are whole words. */
const MIN_PART_OF_WORD = 4;

/** Replaces secrets in a text. The longest come first, because one secret can contain another. */
export function redact(text: string, secrets: readonly string[]): string {
  let redacted = text;
  for (const secret of new Set(secrets.flatMap(spellings).sort((a, b) => b.length - a.length))) {
    if (secret !== '')
      redacted = redacted.replaceAll(secret.length < MIN_PART_OF_WORD ? asWord(secret) : secret, HIDDEN);
  }
  return redacted;
}

/** Encoded characters separate words, so that these are the same in a URL and in a text that repeats it in another encoding. */
const LONG_WORD = /%[\da-f]{2}|[\w-]{8,}/gi;

/** Replaces the long words of these parts of URLs in a text. For URLs that a server chose: with `redact`, thousands of parts, or a long one
 *  that nearly matches everywhere, would take seconds. This reads the text once. */
export function redactWords(text: string, parts: readonly string[]): string {
  const found = parts.flatMap((part) => part.match(LONG_WORD) ?? []);
  const words = new Set(found.filter((word) => word.length >= MIN_URL_PART));
  return words.size === 0 ? text : text.replace(LONG_WORD, (word) => (words.has(word) ? HIDDEN : word));
}

/** Matches a secret that is not part of a longer word. */
function asWord(secret: string): RegExp {
  return new RegExp(
    `${/^\w/.test(secret) ? '(?<!\\w)' : ''}${quoteMeta(secret)}${/\w$/.test(secret) ? '(?!\\w)' : ''}`,
    'g',
  );
}

/** Forms in which a server may repeat a secret. */
function spellings(secret: string): string[] {
  return [secret, encodeURIComponent(secret.toWellFormed()), JSON.stringify(secret).slice(1, -1)];
}

/** The parts of a URL that may be secret: credentials, path and query, and their parts. */
export function secretsOfUrl(url: URL): string[] {
  const words = [url.username, ...url.pathname.split('/'), ...url.searchParams.values()];
  const long = words.filter((word) => word.length >= MIN_URL_PART);
  const whole = [url.href, url.pathname + url.search, url.pathname, url.search].filter((part) => part.length > 1);
  return [url.password, ...whole, ...long].flatMap((secret) => [secret, percentDecoded(secret)]);
}

/** Where a request to `first` was redirected to, for messages: without credentials, parameters, and words of the path that may be
 *  secret. These are long and look like a key, or are also in the first URL. */
export function redirectTarget(url: URL, first: URL): string {
  const isSecret = (word: string): boolean =>
    word.length >= MIN_URL_PART && (/[\dA-Z%]/.test(word) || first.href.includes(word));
  return `${url.protocol}//${url.host}${url.pathname.replace(/[^/]+/g, (word) => (isSecret(word) ? HIDDEN : word))}`;
}

/** Decodes percent-encoded characters. Other `%` stay unchanged: passwords can contain them. */
export function percentDecoded(text: string): string {
  return text.replace(/(?:%[0-9a-f]{2})+/gi, tryDecodeUriComponent);
}
