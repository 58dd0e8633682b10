import { isRecord } from './json';

/**
 * A runtime type check for stored data. It returns null if the value is valid, and otherwise the path of the first
 * invalid field, which is `''` for the value itself.
 *
 * Checking is cheap compared with parsing the JSON, even for thousands of rows. Unknown fields are ignored, because a
 * newer version may have written them.
 */
export type Shape<T> = (value: unknown, type?: T) => string | null;

const RIGHT = null;
const WRONG = '';

/** The latest time that `Date` supports, in epoch ms. */
const MAX_TIME_MS = 8.64e15;

function createShape<T>(isRight: (value: unknown) => boolean): Shape<T> {
  return (value) => (isRight(value) ? RIGHT : WRONG);
}

export const text = createShape<string>((value) => typeof value === 'string');
export const flag = createShape<boolean>((value) => typeof value === 'boolean');
export const number = createShape<number>((value) => Number.isFinite(value));
/** Accepts a non-negative number, such as a count, a version, or a position. */
export const count = createShape<number>(
  (value) => typeof value === 'number' && value >= 0 && value <= Number.MAX_SAFE_INTEGER,
);
/** Accepts a time in epoch ms or a duration in ms. */
export const time = createShape<number>((value) => typeof value === 'number' && Math.abs(value) <= MAX_TIME_MS);

/** Returns a shape that accepts only the given values. */
export function oneOf<T>(...values: readonly T[]): Shape<T> {
  return createShape((value) => values.includes(value as T));
}

/** Returns a shape that also accepts null. */
export function nullable<T>(shape: Shape<T>): Shape<T | null> {
  return (value) => (value === null ? RIGHT : shape(value));
}

/** Returns a shape that also accepts a missing value. */
export function optional<T>(shape: Shape<T>): Shape<T | undefined> {
  return (value) => (value === undefined ? RIGHT : shape(value));
}

/** Returns the shape of an array whose items all have `shape`. */
export function listOf<T>(shape: Shape<T>): Shape<readonly T[]> {
  return (value) => {
    if (!Array.isArray(value)) return WRONG;
    for (let at = 0; at < value.length; at++) {
      const wrong = shape(value[at]);
      if (wrong !== null) return joinPath(String(at), wrong);
    }
    return RIGHT;
  };
}

/** Returns the shape of an object with arbitrary keys whose values all have `shape`. */
export function mapOf<T>(shape: Shape<T>): Shape<Readonly<Record<string, T>>> {
  return (value) => {
    if (!isRecord(value)) return WRONG;
    for (const name in value) {
      const wrong = shape(value[name]);
      if (wrong !== null) return joinPath(name, wrong);
    }
    return RIGHT;
  };
}

export const labels = mapOf(text);

/** One shape for each property of `T`, including the optional ones. */
export type Shapes<T> = { readonly [Name in keyof T]-?: Shape<T[Name]> };

/** Returns the shape of an object with these fields. Other fields are ignored. */
export function fields<T extends object>(shapes: Shapes<T>): Shape<T> {
  const all = Object.entries(shapes) as [string, Shape<unknown>][];
  return (value) => {
    if (!isRecord(value)) return WRONG;
    for (const [name, shape] of all) {
      const wrong = shape(value[name]);
      if (wrong !== null) return joinPath(name, wrong);
    }
    return RIGHT;
  };
}

/** Returns the shape of a fixed-length array. */
export function tuple<T extends readonly unknown[]>(...shapes: { readonly [At in keyof T]: Shape<T[At]> }): Shape<T> {
  return (value) => {
    if (!Array.isArray(value) || value.length !== shapes.length) return WRONG;
    const at = shapes.findIndex((shape, at) => shape(value[at]) !== null);
    return at === -1 ? RIGHT : String(at);
  };
}

/** Parses stored JSON. Throws if it is malformed or doesn't have the expected shape. */
export function parseStored<T>(json: string, shape: Shape<T>): T {
  return checkStored(JSON.parse(json), shape);
}

/** Returns `value` with the type of `shape`. Throws an error that names the invalid field if it doesn't match. */
export function checkStored<T>(value: unknown, shape: Shape<T>): T {
  const wrong = shape(value);
  if (wrong === null) return value as T;
  throw new Error(wrong === WRONG ? 'it has an unexpected type' : `"${wrong}" has an unexpected type`);
}

function joinPath(name: string, inner: string): string {
  return inner === WRONG ? name : `${name}.${inner}`;
}
