import type { TextMap } from '@tocsin/go/maps';
import { quote } from '@tocsin/go/text/quote';
import type { z } from 'zod';
import { describeError } from '../log/log';
import { getErrorCode } from './error-code';

/** An error in a JSON or YAML value. */
export interface InputError {
  /** The keys and list indexes that lead to the invalid part. Empty if the error concerns the whole value. */
  readonly path: readonly (string | number)[];
  readonly message: string;
}

/** Converts a zod error into one `InputError` per problem, with Tocsin's wording for wrong types and unknown fields. */
export function toInputErrors(error: z.ZodError): InputError[] {
  return error.issues.flatMap((issue): InputError[] => {
    const path = issue.path.map((step) => (typeof step === 'symbol' ? String(step) : step));
    if (issue.code !== 'unrecognized_keys') return [{ path, message: rewordTypeError(issue.message) }];
    return issue.keys.map((key) => ({ path: [...path, key], message: 'unknown field' }));
  });
}

/** Replaces zod's message for a value of the wrong type. */
function rewordTypeError(message: string): string {
  const [, expected, received] = /^Invalid input: expected (\w+), received (\w+)$/.exec(message) ?? [];
  if (expected === undefined || received === undefined) return message;
  return `expected ${TYPES[expected] ?? expected}, got ${TYPES[received] ?? received}`;
}

const TYPES: TextMap = {
  object: 'an object',
  array: 'a list',
  string: 'a string',
  number: 'a number',
  boolean: 'true or false',
  undefined: 'nothing',
};

/** Formats an error with its path, such as `alerts[0].labels: expected an object, got a list`. */
export function formatInputError({ path, message }: InputError): string {
  return path.length === 0 ? message : `${formatInputPath(path)}: ${message}`;
}

/** Formats one error per line, up to the limit of `joinErrorLines`. */
export function formatInputErrors(errors: readonly InputError[]): string {
  return joinErrorLines(errors.map(formatInputError));
}

const MAX_LINES = 100;

/** Joins the first 100 errors with newlines, and adds a line that counts the rest. */
export function joinErrorLines(errors: readonly string[]): string {
  const more = errors.length - MAX_LINES;
  return more > 0 ? [...errors.slice(0, MAX_LINES), `and ${more} more errors`].join('\n') : errors.join('\n');
}

/** Formats a path such as `alerts[0].labels`. */
export function formatInputPath(path: InputError['path']): string {
  return path.reduce<string>((text, step) => {
    if (typeof step === 'number') return `${text}[${step}]`;
    return text === '' ? step : `${text}.${step}`;
  }, '');
}

const REASONS: TextMap = {
  ENOENT: 'no such file',
  EISDIR: 'it is a directory',
  ENOTDIR: 'part of the path is not a directory',
  EACCES: 'permission denied',
};

/** Returns why a file could not be read, such as `no such file`. Common reasons leave out the path. */
export function describeFileError(error: unknown): string {
  const code = getErrorCode(error);
  return REASONS[code] ?? describeError(error);
}

/** Returns a suffix for an error message, such as `, did you mean "receiver"?`. Empty if no known name is similar. */
export function didYouMean(written: string, known: Iterable<string>): string {
  const name = findSimilarName(written, known);
  return name === null ? '' : `, did you mean ${quote(name)}?`;
}

/** Returns the name that the user probably meant, or null if none is close. Ignores case, `_`, `-`, and spaces. */
export function findSimilarName(written: string, names: Iterable<string>): string | null {
  const wanted = normalizeName(written);
  let best: { readonly name: string; readonly distance: number } | null = null;
  for (const name of names) {
    const distance = getEditDistance(wanted, normalizeName(name));
    if (distance < (best?.distance ?? Infinity)) best = { name, distance };
  }
  return best !== null && best.distance <= Math.max(1, Math.floor(wanted.length / 4)) ? best.name : null;
}

/** Longer names are truncated, because comparing them takes quadratic time. */
const MAX_LENGTH = 50;

function normalizeName(name: string): string {
  return name
    .toLowerCase()
    .replace(/[_\s-]/g, '')
    .slice(0, MAX_LENGTH);
}

/** Returns `countEdits`, but at most 1 if one name contains the other. */
function getEditDistance(a: string, b: string): number {
  const isContained = a.length > 3 && b.length > 3 && (a.includes(b) || b.includes(a));
  return isContained ? Math.min(1, Math.abs(a.length - b.length)) : countEdits(a, b);
}

/** Returns the number of insertions, deletions, substitutions, and swaps that turn `a` into `b`, in quadratic time. */
export function countEdits(a: string, b: string): number {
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
