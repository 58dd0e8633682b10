/// <reference lib="es2024.string" />

/** Converts to upper case without changing the number of characters, so `ß` stays. Source: Go's `strings.ToUpper`. */
export function toUpper(text: string): string {
  return plainAscii.test(text) ? text.toUpperCase() : mapChars(text, upperChar);
}

/** Converts each character to lower case, regardless of its context. Source: Go's `strings.ToLower`. */
export function toLower(text: string): string {
  return plainAscii.test(text) ? text.toLowerCase() : mapChars(text, lowerChar);
}

/** Trims white space as Go's `strings.TrimSpace` does. JavaScript's `trim` uses a different set of characters. */
export function trimSpace(text: string): string {
  let end = text.length;
  while (end > 0 && space.test(text.charAt(end - 1))) end--;
  let start = 0;
  while (start < end && space.test(text.charAt(start))) start++;
  return text.slice(start, end);
}

/**
 * Capitalizes each word; `lowerRest` puts the rest of it in lower case. Source: Go `cases.Title` of golang.org/x/text,
 * for English, with and without `NoLower`.
 */
export function titleWords(text: string, lowerRest: boolean): string {
  return text.replace(word, (whole, first: string) => {
    // `ß` becomes `Ss`.
    const [capital = '', ...others] = georgian.test(first)
      ? first
      : (digraphs.get(first.toLowerCase()) ?? first.toUpperCase());
    const rest = lowerRest ? whole.toLowerCase().slice(first.toLowerCase().length) : whole.slice(first.length);
    return capital + others.join('').toLowerCase() + rest;
  });
}

/**
 * Matches a word, starting at its first letter that has case. One punctuation mark between letters, as in `don't`, is
 * part of the word. Two marks in a row end the word, and so does a character of a script such as Chinese or Thai. The
 * length limit prevents a stack overflow in the regex engine.
 */
const word =
  /(\p{Cased})(?:['’‘:.·]?(?![\p{Ideographic}\p{sc=Hiragana}\p{sc=Katakana}\p{sc=Thai}])[\p{Alphabetic}\p{Nd}\p{M}\p{Pc}]){0,10000}/gu;

/**
 * The title case of characters that combine two letters, such as `ǆ`, in which only the first letter is capitalized.
 */
const digraphs = new Map(['ǅ', 'ǈ', 'ǋ', 'ǲ'].map((title) => [title.toLowerCase(), title]));

/** Georgian words are never capitalized, because the script uses its capitals only for all-caps text. */
const georgian = /\p{sc=Georgian}/u;

const space = /\p{White_Space}/u;
const plainAscii = /^[\0-\x7f]*$/;

function mapChars(text: string, map: (char: string) => string): string {
  let mapped = '';
  for (const char of text.toWellFormed()) mapped += map(char);
  return mapped;
}

function upperChar(char: string): string {
  const upper = char.toUpperCase();
  return upper.length === char.length ? upper : char;
}

function lowerChar(char: string): string {
  return char === '\u0130' ? 'i' : char.toLowerCase();
}
