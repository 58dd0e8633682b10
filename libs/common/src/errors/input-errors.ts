import { quote } from '@tocsin/go/text/quote';
import type { z } from 'zod';
import { reasonOf } from '../log/log';

/** An error in a JSON or YAML value. */
export interface InputError {
  /** Empty: the value as a whole. */
  readonly path: readonly (string | number)[];
  readonly message: string;
}

/** The errors reported by zod, with the messages that Tocsin uses. */
export function inputErrors(error: z.ZodError): InputError[] {
  return error.issues.flatMap((issue): InputError[] => {
    const path = issue.path.map((step) => (typeof step === 'symbol' ? String(step) : step));
    if (issue.code !== 'unrecognized_keys') return [{ path, message: typeMessage(issue.message) }];
    return issue.keys.map((key) => ({ path: [...path, key], message: 'unknown field' }));
  });
}

/** Replaces zod's message for a value of the wrong type. */
function typeMessage(message: string): string {
  const [, expected, received] = /^Invalid input: expected (\w+), received (\w+)$/.exec(message) ?? [];
  if (expected === undefined || received === undefined) return message;
  return `expected ${TYPES[expected] ?? expected}, got ${TYPES[received] ?? received}`;
}

const TYPES: Readonly<Record<string, string>> = {
  object: 'an object',
  array: 'a list',
  string: 'a string',
  number: 'a number',
  boolean: 'true or false',
  undefined: 'nothing',
};

/** `alerts[0].labels: expected an object, got a list`. */
export function inputErrorText({ path, message }: InputError): string {
  return path.length === 0 ? message : `${pathText(path)}: ${message}`;
}

/** One line for each error, see `firstLines`. */
export function inputErrorLines(errors: readonly InputError[]): string {
  return firstLines(errors.map(inputErrorText));
}

const MAX_LINES = 100;

/** The first 100 errors, and how many more there are. */
export function firstLines(errors: readonly string[]): string {
  const more = errors.length - MAX_LINES;
  return more > 0 ? [...errors.slice(0, MAX_LINES), `and ${more} more errors`].join('\n') : errors.join('\n');
}

export function pathText(path: InputError['path']): string {
  return path.reduce<string>((text, step) => {
    if (typeof step === 'number') return `${text}[${step}]`;
    return text === '' ? step : `${text}.${step}`;
  }, '');
}

const REASONS: Readonly<Record<string, string>> = {
  ENOENT: 'no such file',
  EISDIR: 'it is a folder',
  ENOTDIR: 'part of the path is not a folder',
  EACCES: 'permission denied',
};

/** Why a file could not be read, without its path. */
export function fileReason(error: unknown): string {
  const code = error instanceof Error && 'code' in error ? String(error.code) : '';
  return REASONS[code] ?? reasonOf(error);
}

/** `, did you mean "receiver"?`, or nothing if no known name is similar. */
export function didYouMean(written: string, known: Iterable<string>): string {
  const name = similarName(written, known);
  return name === null ? '' : `, did you mean ${quote(name)}?`;
}

/** The name that was probably meant, for `did you mean …`; null: none is similar enough. */
export function similarName(written: string, names: Iterable<string>): string | null {
  const wanted = plain(written);
  let best: { readonly name: string; readonly distance: number } | null = null;
  for (const name of names) {
    const distance = distanceOf(wanted, plain(name));
    if (distance < (best?.distance ?? Infinity)) best = { name, distance };
  }
  return best !== null && best.distance <= Math.max(1, Math.floor(wanted.length / 4)) ? best.name : null;
}

/** Longer names are cut: comparing takes quadratic time. */
const MAX_LENGTH = 50;

function plain(name: string): string {
  return name
    .toLowerCase()
    .replace(/[_\s-]/g, '')
    .slice(0, MAX_LENGTH);
}

/** Number of letters to insert, remove, replace or swap. A name that contains the other one counts as similar. */
function distanceOf(a: string, b: string): number {
  if (a.length > 3 && b.length > 3 && (a.includes(b) || b.includes(a)))
    return Math.min(1, Math.abs(a.length - b.length));
  let beforePrevious: number[] = [];
  let previous = Array.from({ length: b.length + 1 }, (_, at) => at);
  for (let i = 1; i <= a.length; i++) {
    const row = [i];
    for (let j = 1; j <= b.length; j++) {
      const isEqual = a[i - 1] === b[j - 1];
      const isSwapped = i > 1 && j > 1 && a[i - 1] === b[j - 2] && a[i - 2] === b[j - 1];
      row[j] = Math.min(
        previous[j]! + 1,
        row[j - 1]! + 1,
        previous[j - 1]! + (isEqual ? 0 : 1),
        isSwapped ? beforePrevious[j - 2]! + 1 : Infinity,
      );
    }
    beforePrevious = previous;
    previous = row;
  }
  return previous[b.length]!;
}
