import { isRecord } from './json';

/**
 * The expected type of stored data. Returns null if a value has it, otherwise the path of the first wrong field.
 *
 * Checking costs little compared with parsing the JSON, also for thousands of rows. Unknown fields are ignored: newer
 * versions may have written them.
 */
export type Shape<T> = (value: unknown, type?: T) => string | null;

const RIGHT = null;
const WRONG = '';

/** The latest time that `Date` supports, epoch ms. */
const MAX_TIME_MS = 8.64e15;

function shapeOf<T>(isRight: (value: unknown) => boolean): Shape<T> {
  return (value) => (isRight(value) ? RIGHT : WRONG);
}

export const text = shapeOf<string>((value) => typeof value === 'string');
export const flag = shapeOf<boolean>((value) => typeof value === 'boolean');
export const number = shapeOf<number>((value) => Number.isFinite(value));
/** A number of something, a version or a position. */
export const count = shapeOf<number>(
  (value) => typeof value === 'number' && value >= 0 && value <= Number.MAX_SAFE_INTEGER,
);
/** Epoch ms, or a duration. */
export const time = shapeOf<number>((value) => typeof value === 'number' && Math.abs(value) <= MAX_TIME_MS);

export function oneOf<T>(...values: readonly T[]): Shape<T> {
  return shapeOf((value) => values.includes(value as T));
}

export function nullable<T>(shape: Shape<T>): Shape<T | null> {
  return (value) => (value === null ? RIGHT : shape(value));
}

export function optional<T>(shape: Shape<T>): Shape<T | undefined> {
  return (value) => (value === undefined ? RIGHT : shape(value));
}

export function listOf<T>(shape: Shape<T>): Shape<readonly T[]> {
  return (value) => {
    if (!Array.isArray(value)) return WRONG;
    for (let at = 0; at < value.length; at++) {
      const wrong = shape(value[at]);
      if (wrong !== null) return pathOf(String(at), wrong);
    }
    return RIGHT;
  };
}

/** An object with any names. */
export function mapOf<T>(shape: Shape<T>): Shape<Readonly<Record<string, T>>> {
  return (value) => {
    if (!isRecord(value)) return WRONG;
    for (const name in value) {
      const wrong = shape(value[name]);
      if (wrong !== null) return pathOf(name, wrong);
    }
    return RIGHT;
  };
}

export const labels = mapOf(text);

export type Shapes<T> = { readonly [Name in keyof T]-?: Shape<T[Name]> };

export function fields<T extends object>(shapes: Shapes<T>): Shape<T> {
  const all = Object.entries(shapes) as [string, Shape<unknown>][];
  return (value) => {
    if (!isRecord(value)) return WRONG;
    for (const [name, shape] of all) {
      const wrong = shape(value[name]);
      if (wrong !== null) return pathOf(name, wrong);
    }
    return RIGHT;
  };
}

/** A list of fixed length. */
export function tuple<T extends readonly unknown[]>(...shapes: { readonly [At in keyof T]: Shape<T[At]> }): Shape<T> {
  return (value) => {
    if (!Array.isArray(value) || value.length !== shapes.length) return WRONG;
    const at = shapes.findIndex((shape, at) => shape(value[at]) !== null);
    return at === -1 ? RIGHT : String(at);
  };
}

/** Parses stored JSON. Throws if it has another shape. */
export function parseStored<T>(json: string, shape: Shape<T>): T {
  return checkStored(JSON.parse(json), shape);
}

/** Throws if parsed data has another shape. */
export function checkStored<T>(value: unknown, shape: Shape<T>): T {
  const wrong = shape(value);
  if (wrong === null) return value as T;
  throw new Error(wrong === WRONG ? 'it has an unexpected type' : `"${wrong}" has an unexpected type`);
}

function pathOf(name: string, inner: string): string {
  return inner === WRONG ? name : `${name}.${inner}`;
}
