import { parsePrometheusDuration } from '@tocsin/common/time/prometheus-duration';
import type { Result } from '@tocsin/go/failure';
import { quote } from '@tocsin/go/text/quote';
import { parseDurationMs } from '@tocsin/go/time/duration';
import { isMap, isScalar, isSeq } from 'yaml';
import { Secret } from './secret';
import {
  comparePositions,
  getSourceText,
  type InvalidYaml,
  type YamlDocument,
  type YamlEntry,
  type YamlFinding,
  type YamlLocation,
  type YamlNode,
  type YamlPath,
} from './yaml-document';
import { describeUnknownField, describeWrongValue } from './yaml-mistakes';

/** Reads a value from YAML. Returns undefined after reporting an error to the context. */
export interface Decoder<T> {
  /** Marks the value as secret, so that error messages leave it out. */
  readonly hides?: true;
  /** Marks a Tocsin extension, which Alertmanager would reject. */
  readonly isTocsinOnly?: true;
  /** The value's structure, used for JSON Schemas. Without it, the schema accepts any value. */
  readonly shape?: Shape;
  /** Decodes a value. As in Go, YAML null becomes the zero value (0, `''`, an empty list) rather than the default. */
  decode(place: YamlLocation, context: DecodeContext): T | undefined;
  /** Returns the value of a missing field. Without this method, the field is required. */
  absent?(place: YamlLocation, context: DecodeContext): T | undefined;
}

/** The structure that a decoder accepts, used to generate JSON Schemas and to walk documents. */
export type Shape =
  | { readonly kind: 'text' | 'yes or no' | 'number' | 'whole number' | 'duration' }
  | { readonly kind: 'list' | 'map'; readonly of: Decoder<unknown> }
  | { readonly kind: 'object'; readonly fields: Fields }
  | { readonly kind: 'one of'; readonly of: readonly Decoder<unknown>[] }
  /** A decoder that is looked up lazily, for recursive types such as routes. */
  | { readonly kind: 'later'; readonly of: () => Decoder<unknown> };

/** Returns a decoder's `shape` property, for spreading into a decoder that wraps it. */
export function copyShape(of: Decoder<unknown>): { readonly shape?: Shape } {
  return of.shape ? { shape: of.shape } : {};
}

/** The type of the value that a decoder returns. */
export type Decoded<D> = D extends Decoder<infer T> ? T : never;

export type DecodeResult<T> = Result<{ value: T }, InvalidYaml>;

interface DecodedList {
  readonly of: Decoder<unknown>;
  readonly path: YamlPath;
  readonly values: readonly unknown[];
  /** How many errors decoding the list added to `DecodeContext.count`. */
  readonly errors: number;
}

/** Collects the errors of a document. */
export class DecodeContext {
  private readonly found: { readonly offset: number; readonly path: YamlPath; readonly message: string }[] = [];
  private unknownValues = 0;

  constructor(
    readonly document: YamlDocument,
    /** Lists that were decoded in advance: see `decodeInSlices`. */
    private readonly lists = new Map<YamlNode, DecodedList>(),
  ) {}

  /** Returns a context with no errors that shares this one's decoded lists. */
  again(): DecodeContext {
    return new DecodeContext(this.document, this.lists);
  }

  keepList(list: YamlNode, decoded: DecodedList): void {
    this.lists.set(list, decoded);
  }

  /** Returns the values of a list that was decoded in advance, or undefined if it was not. */
  listAt({ node, path }: YamlLocation, of: Decoder<unknown>): readonly unknown[] | undefined {
    const decoded = node === null ? undefined : this.lists.get(node);
    // Compare the path too, because YAML aliases can make the same list node appear at several paths.
    if (decoded?.of !== of || JSON.stringify(decoded.path) !== JSON.stringify(path)) return undefined;
    this.unknownValues += decoded.errors;
    return decoded.values;
  }

  /** The number of invalid values reported so far. Unknown and duplicate keys don't count. */
  get count(): number {
    return this.unknownValues;
  }

  /** Reports an invalid value. */
  report(offset: number, path: YamlPath, message: string): undefined {
    this.unknownValues++;
    this.found.push({ offset, path, message });
  }

  /** Reports an unknown or duplicate key. The map that contains the key can still be decoded. */
  reportKey(offset: number, path: YamlPath, message: string): undefined {
    this.found.push({ offset, path, message });
  }

  /**
   * Returns the errors in file order. An error inside an anchor is reported once, no matter how often the anchor is
   * used.
   */
  findings(): YamlFinding[] {
    const once = new Map(this.found.map((one) => [`${one.offset} ${one.message}`, one]));
    const findings = [...once.values()].map(({ offset, path, message }) =>
      this.document.findingAt({ offset, path }, message),
    );
    return findings.sort(comparePositions);
  }
}

/** Decodes a document, and returns either the typed value or all of its errors. */
export function decodeDocument<T>(document: YamlDocument, decoder: Decoder<T>): DecodeResult<T> {
  const context = new DecodeContext(document);
  const value = decoder.decode(document.root, context);
  const findings = context.findings();
  return findings.length > 0 ? { ok: false, findings } : { ok: true, value: value as T };
}

/** Decodes any scalar as its source text, so `1.50` stays `"1.50"`. */
export const string: Decoder<string> = {
  shape: { kind: 'text' },
  decode: (place, context) => {
    if (place.node === null) return '';
    return isScalar(place.node) ? getSourceText(place.node) : wrongType(place, context, 'a text');
  },
};

/**
 * Creates a decoder for scalars. Null decodes to `zero`, and `read` returns undefined for a value of the wrong type.
 */
function scalar<T>(expected: string, shape: Shape, zero: T, read: (value: unknown) => T | undefined): Decoder<T> {
  return {
    shape,
    decode: (place, context) =>
      place.node === null ? zero : (read(scalarValue(place)) ?? wrongType(place, context, expected)),
  };
}

export const bool = scalar('true or false', { kind: 'yes or no' }, false, (value) =>
  typeof value === 'boolean' ? value : undefined,
);

/** Decodes an integer. As in Go, a fraction is truncated. */
export const int: Decoder<number> = wholeNumber('a whole number', Number.MIN_SAFE_INTEGER);

/** Decodes a non-negative integer. As in Go, a fraction is truncated. */
export const uint: Decoder<number> = wholeNumber('a whole number from 0', 0);

/** Decodes a non-negative integer and rejects fractions. Use it for Tocsin's own settings. */
export const count: Decoder<number> = {
  shape: { kind: 'whole number' },
  decode: (place, context) => {
    const value = scalarValue(place);
    const isFraction = typeof value === 'number' && !Number.isInteger(value);
    return isFraction ? wrongType(place, context, 'a whole number from 0') : uint.decode(place, context);
  },
};

function wholeNumber(expected: string, least: number): Decoder<number> {
  return scalar(expected, { kind: 'number' }, 0, (value) => {
    const whole = typeof value === 'number' ? Math.trunc(value) : Number.NaN;
    return Number.isSafeInteger(whole) && whole >= least ? whole : undefined;
  });
}

/** Decodes a number, including infinity and NaN. */
export const float = scalar('a number', { kind: 'number' }, 0, (value) =>
  typeof value === 'number' ? value : undefined,
);

/** Decodes a Prometheus duration, such as `1h30m`, into ms. */
export const duration: Decoder<number> = {
  shape: { kind: 'duration' },
  decode: (place, context) => {
    if (place.node === null) return 0;
    if (!isScalar(place.node)) return wrongType(place, context, 'a text');
    const text = getSourceText(place.node);
    const parsed = parsePrometheusDuration(text);
    if (parsed.ok) return parsed.ms;
    const advice = /^\d+$/.test(text) ? `, write ${text}s for seconds` : '';
    return context.report(place.offset, place.path, parsed.error + advice);
  },
};

/** Decodes a Go duration, such as `1.5s` or a number of nanoseconds, into ms, rounding up. */
export const goDuration = scalar('a duration such as 1m30s', { kind: 'text' }, 0, (value) => {
  const parsed = parseDurationMs(typeof value === 'number' ? `${Math.trunc(value)}ns` : String(value));
  return parsed.ok ? parsed.ms : undefined;
});

/** Decodes any YAML value into plain JavaScript values. */
export const any: Decoder<unknown> = {
  decode: (place, context) => {
    const { node } = place;
    if (isScalar(node)) return node.value;
    if (isSeq(node)) return context.document.items(node, place.path).map((item) => any.decode(item, context));
    if (isMap(node)) return mapOfAny.decode(place, context);
    return null;
  },
};

/** Returns a decoder for a list of `of`. */
export function list<T>(of: Decoder<T>): Decoder<T[]> {
  const { hides } = of;
  return {
    ...(hides && { hides }),
    shape: { kind: 'list', of },
    decode: (place, context) => {
      if (place.node === null) return [];
      if (!isSeq(place.node)) return wrongType(place, context, 'a list', hides);
      const known = context.listAt(place, of) as readonly T[] | undefined;
      if (known !== undefined) return [...known];
      return context.document.items(place.node, place.path).map((item) => of.decode(item, context) as T);
    },
  };
}

/** Returns a decoder for a map with arbitrary keys. */
export function map<T>(of: Decoder<T>): Decoder<Record<string, T>> {
  const { hides } = of;
  return {
    ...(hides && { hides }),
    shape: { kind: 'map', of },
    decode: (place, context) => {
      const entries = uniqueEntries(place, context, hides);
      if (entries === undefined) return undefined;
      const pairs = [...entries].map(([key, entry]) => [key, of.decode(entry.value, context) as T] as const);
      return Object.fromEntries(pairs);
    },
  };
}

const mapOfAny = map(any);

type Fields = Readonly<Record<string, Decoder<unknown>>>;

/**
 * Returns a decoder for a map with these fields. It reports unknown keys, duplicate keys, and missing required fields.
 * `adviceByKey` says what to write instead of the unknown keys that people often try.
 */
export function object<F extends Fields>(
  fields: F,
  adviceByKey?: ReadonlyMap<string, string>,
): Decoder<{ [K in keyof F]: Decoded<F[K]> }> {
  const known = new Map(Object.entries(fields));
  // A string written in place of the map may be the secret itself, as in `authorization: Bearer …`.
  const hides = Object.values(fields).find((field) => field.hides)?.hides;
  return {
    shape: { kind: 'object', fields },
    decode: (place, context) => {
      const entries = uniqueEntries(place, context, hides);
      if (entries === undefined) return undefined;
      for (const [key, { keyOffset, value }] of entries) {
        if (known.has(key)) continue;
        const advice = adviceByKey?.get(key.toLowerCase());
        context.reportKey(
          keyOffset,
          value.path,
          advice
            ? `unknown field ${quote(key)}; ${advice}`
            : describeUnknownField(key, [...known.keys()], findParentFields(key, fields)),
        );
      }
      const values: Record<string, unknown> = {};
      for (const [key, decoder] of known) {
        const written = entries.get(key);
        if (written !== undefined) values[key] = decoder.decode(written.value, context);
        else if (decoder.absent)
          values[key] = decoder.absent({ node: null, offset: place.offset, path: [...place.path, key] }, context);
        else context.report(place.offset, [...place.path, key], `missing field ${quote(key)}`);
      }
      return values as { [K in keyof F]: Decoded<F[K]> };
    },
  };
}

/** Returns the fields that contain a nested field called `name`, directly or in a list. */
function findParentFields(name: string, fields: Fields): string[] {
  return Object.keys(fields).filter((key) => {
    const shape = fields[key]?.shape;
    const inner = shape?.kind === 'list' ? shape.of.shape : shape;
    return inner?.kind === 'object' && Object.hasOwn(inner.fields, name);
  });
}

/** Returns a decoder that reads YAML null as `value`. */
export function nullAs<T, U>(value: U, of: Decoder<T>): Decoder<T | U> {
  return {
    ...copyShape(of),
    decode: (place, context) => (place.node === null ? value : of.decode(place, context)),
  };
}

/** Makes a field optional: a missing or null value decodes to undefined. */
export function optional<T>(of: Decoder<T>): Decoder<T | undefined> {
  return withDefault(nullAs(undefined, of), undefined);
}

/** Gives a field a default, which applies when the key is missing but not when it is null. */
export function withDefault<T, U>(of: Decoder<T>, value: U): Decoder<T | U> {
  return { ...of, absent: () => value };
}

/** Returns a decoder for a list that is empty if its key is missing. */
export function listOrEmpty<T>(of: Decoder<T>): Decoder<T[]> {
  return withDefault(list(of), []);
}

/** Returns a decoder for a map that is empty if its key is missing. */
export function mapOrEmpty<T>(of: Decoder<T>): Decoder<Record<string, T>> {
  return withDefault(map(of), {});
}

/** Marks a field as a Tocsin extension that Alertmanager would reject. */
export function tocsinOnly<T>(of: Decoder<T>): Decoder<T> {
  return { ...of, isTocsinOnly: true };
}

/** Makes a missing field decode as an empty object, so that the defaults of its own fields apply. */
export function orEmpty<T>(of: Decoder<T>): Decoder<T> {
  return { ...of, absent: (place, context) => of.decode(place, context) };
}

/** A function that reports an error in the value being decoded, or in the part of it at `subPath`. */
export type Report = (message: string, subPath?: YamlPath) => undefined;

/** Returns a decoder that validates and converts the result of `of`. `convert` runs only if `of` reported no errors. */
export function custom<T, U>(of: Decoder<T>, convert: (value: T, report: Report) => U | undefined): Decoder<U> {
  const read = (from: Decoder<T>['decode']): Decoder<U>['decode'] => {
    return (place, context) => {
      const before = context.count;
      const value = from(place, context);
      if (context.count > before) return undefined;
      return convert(value as T, (message, subPath) => {
        if (subPath === undefined) return context.report(place.offset, place.path, message);
        const path = [...place.path, ...subPath];
        return context.report(context.document.findOffset(path), path, message);
      });
    };
  };
  const { absent } = of;
  return {
    ...copyShape(of),
    decode: read((place, context) => of.decode(place, context)),
    ...(absent && { absent: read((place, context) => absent.call(of, place, context)) }),
  };
}

/** Returns a map's entries by key. Reports non-string keys and duplicates; the first of several duplicates is used. */
function uniqueEntries(place: YamlLocation, context: DecodeContext, hides?: true): Map<string, YamlEntry> | undefined {
  if (place.node === null) return new Map();
  if (!isMap(place.node)) return wrongType(place, context, 'a map', hides);
  const entries = new Map<string, YamlEntry>();
  for (const entry of context.document.entries(place.node, place.path)) {
    const { key, keyNode, keyOffset, value } = entry;
    if (key === null) {
      wrongType({ node: keyNode, offset: keyOffset, path: place.path }, context, 'a text');
      continue;
    }
    const first = entries.get(key);
    if (first === undefined) entries.set(key, entry);
    else {
      const { line } = context.document.position(first.keyOffset);
      context.reportKey(keyOffset, value.path, `${quote(key)} is already set in line ${line}`);
    }
  }
  return entries;
}

function scalarValue({ node }: YamlLocation): unknown {
  return isScalar(node) ? node.value : undefined;
}

function wrongType(place: YamlLocation, context: DecodeContext, expected: string, hides?: true): undefined {
  return context.report(
    place.offset,
    place.path,
    describeWrongValue(place, expected, context.document, hides === true),
  );
}

/** Decodes a string into a `Secret`. Defaults to an empty secret. */
export const secret: Decoder<Secret> = {
  ...withDefault(
    custom(string, (value) => new Secret(value)),
    new Secret(''),
  ),
  hides: true,
};

/** Returns the error message for a valid Alertmanager or Prometheus setting that Tocsin does not support. */
export function notSupportedYet(what: string): string {
  return `${what} is not supported yet by this version of Tocsin`;
}

/** Returns the field decoders of an object or a list of objects. Empty for any other decoder. */
export function getFieldDecoders(decoder: Decoder<unknown> | undefined): Fields {
  const shape = decoder?.shape;
  if (shape?.kind === 'object') return shape.fields;
  if (shape?.kind === 'list') return getFieldDecoders(shape.of);
  return shape?.kind === 'later' ? getFieldDecoders(shape.of()) : {};
}
