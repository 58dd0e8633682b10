import { firstRunes } from '@tocsin/go/text/strings';
import { quote } from '@tocsin/go/text/quote';
/** The first index at or after `from` with one of the characters, or -1. */
export function indexOfAny(text: string, characters: string, from = 0): number {
  for (let i = from; i < text.length; i++) {
    if (characters.includes(text.charAt(i))) return i;
  }
  return -1;
}

/** White space in tags and in CSS. */
export const htmlSpaces = ' \t\n\f\r';

/** The first index at or after `from` that is not white space, or the end of the text. */
export function skipSpaces(text: string, from: number): number {
  let i = from;
  while (i < text.length && htmlSpaces.includes(text.charAt(i))) i++;
  return i;
}

/** Whether `word` is at index `at`, ignoring the case of ASCII letters. */
export function hasWordAt(text: string, word: string, at: number): boolean {
  return at >= 0 && asciiLower(text.slice(at, at + word.length)) === word;
}

/** Lower case of ASCII letters only; others must not turn into ASCII letters. */
function asciiLower(text: string): string {
  return text.replace(/[A-Z]+/g, (letters) => letters.toLowerCase());
}

const shown = 32;

/** Quotes the start of a text for an error message. */
export function quotedStart(text: string): string {
  return quote(firstRunes(text, shown));
}
