import { countEdits } from '@tocsin/common/errors/input-errors';

/**
 * How two texts differ that probably mean the same thing.
 *
 * - `port`: `db1` and `db1:9100`.
 * - `address`: `db1` and `db1.example.com`, or `example.com` and `https://example.com/`.
 * - `abbreviation`: `prod` and `production`.
 */
export type ValueDifference = 'case' | 'spaces' | 'quotes' | 'port' | 'address' | 'abbreviation' | 'typo';

/** Longer words are not checked for typos, because comparing them takes quadratic time. */
const MAX_WORD_LENGTH = 60;

/**
 * Returns how two different label values or names differ if they probably mean the same thing, and null otherwise.
 * Texts with different numbers or short suffixes, such as `db1` and `db2`, or `team-a` and `team-b`, name different
 * things.
 */
export function compareValues(a: string, b: string): ValueDifference | null {
  if (a === b || a === '' || b === '') return null;
  if (a.toLowerCase() === b.toLowerCase()) return 'case';
  if (a.trim() === b.trim()) return 'spaces';
  if (removeQuotes(a) === removeQuotes(b)) return 'quotes';
  if (removePort(a) === removePort(b)) return 'port';
  if (isSameHost(a, b) || isSameHost(b, a)) return 'address';
  if (isTypo(a, b)) return 'typo';
  return isAbbreviation(a, b) || isAbbreviation(b, a) ? 'abbreviation' : null;
}

/** Returns other ways to write a value, for testing against a pattern. */
export function listSpellings(value: string): { value: string; difference: ValueDifference }[] {
  const lowercase = value.toLowerCase();
  const cases = [lowercase, value.toUpperCase(), value.slice(0, 1).toUpperCase() + lowercase.slice(1)];
  return [
    ...cases.map((one) => ({ value: one, difference: 'case' as const })),
    { value: value.trim(), difference: 'spaces' },
    { value: removePort(value), difference: 'port' },
    { value: removeDomain(toHost(value)), difference: 'address' },
  ];
}

function removeQuotes(text: string): string {
  return text.replace(/^(["'`])(.*)\1$/s, '$2');
}

function removePort(text: string): string {
  return text.replace(/:\d{1,5}$/, '');
}

function toHost(address: string): string {
  const [hostAndPort = ''] = address.replace(/^[a-z]+:\/\//, '').split('/');
  return address.includes('://') ? removePort(hostAndPort) : removePort(address);
}

/** Returns the first part of a host name. An IP address stays as it is. */
function removeDomain(host: string): string {
  return host.replace(/\.[a-z].*/is, '');
}

/** Returns whether `short` is the host of `long`, with or without its domain. */
function isSameHost(short: string, long: string): boolean {
  const host = removePort(short);
  return host === toHost(long) || host === removeDomain(toHost(long));
}

function isAbbreviation(short: string, long: string): boolean {
  return /^[a-z]{3}/i.test(short) && long.startsWith(short) && /^[a-z]+$/.test(long.slice(short.length));
}

/** Returns whether the texts differ only in their separators, or in the spelling of one word. */
function isTypo(a: string, b: string): boolean {
  const [wordsOfA, wordsOfB] = [splitWords(a), splitWords(b)];
  if (wordsOfA.length === 0) return false;
  // Numbers must be the same, too: `10.0.1.12` is not a typo of `10.0.11.2`.
  if (wordsOfA.join('') === wordsOfB.join('')) return a.match(/\d+/g)?.join() === b.match(/\d+/g)?.join();
  if (wordsOfA.length !== wordsOfB.length) return false;
  const differing = wordsOfA.flatMap((word, at) => (word === wordsOfB[at] ? [] : [[word, wordsOfB[at] ?? '']]));
  const [[word = '', other = ''] = []] = differing;
  return differing.length === 1 && isMisspelledWord(word, other);
}

/** Splits a text into lowercase words and numbers, at separators and at the capitals of camel case. */
function splitWords(text: string): string[] {
  return (text.match(/[A-Z]?[a-z]+|[A-Z]+|\d+|[^\p{ASCII}]+/gu) ?? []).map((word) => word.toLowerCase());
}

function isMisspelledWord(a: string, b: string): boolean {
  const length = Math.max(a.length, b.length);
  if (length < 3 || length > MAX_WORD_LENGTH || /\d/.test(a + b)) return false;
  // Many short words differ in one letter, so only swapped letters count for them.
  if (length === 3 && [...a].sort().join() !== [...b].sort().join()) return false;
  return countEdits(a, b) <= (length < 10 ? 1 : 2);
}
