// How Go values are represented in templates. A JavaScript number is a `float64`, and a bigint is an `int`. Other
// number types, and named types such as `time.Duration`, are wrapped in a `Scalar`. Strings can contain invalid UTF-8;
// see `@tocsin/go/text/strings`. Templates can never reach properties of JavaScript prototypes.
//
// Only the kinds of values that Alertmanager and Prometheus pass to templates exist: there are no functions, errors, or
// channels, and map keys are always strings. Types are compared by identity; `basic-types.ts` has the built-in ones.
import { compareBytes } from '@tocsin/go/text/strings';
import type { Budget } from './budget';

/** Any Go value that a template can work with. `null` stands for Go's `nil`. */
export type Value = null | boolean | string | number | bigint | TypedValue;

/** A value with an explicit type. */
export type TypedValue = Scalar | GoList | GoMap | GoStruct;

/** The error of a function. The template fails with `error calling NAME: MESSAGE`. */
export class FunctionFailure {
  constructor(readonly message: string) {}
}

export interface Signature {
  readonly params: readonly GoType[];
  /** Whether the last parameter can be repeated. Its type is that of one element. */
  readonly isVariadic: boolean;
  readonly result: GoType;
}

/** A method of a Go type. `self` is the receiver, or for a struct, its underlying data. */
export interface Method<Self = unknown> extends Signature {
  call(self: Self, args: readonly Value[], budget: Budget): Value | FunctionFailure;
}

interface Type {
  /** The name as `%T` prints it, such as `int64`, `template.KV`, or `map[string]string`. */
  readonly name: string;
  /** Whether it is a declared type such as `template.KV`, and not one such as `[]string`. */
  readonly isNamed: boolean;
}

/** A basic type, or one declared from it. */
export interface ScalarType extends Type {
  readonly kind: 'int' | 'int64' | 'uint8' | 'bool' | 'float64' | 'string';
  readonly methods: ReadonlyMap<string, Method<Scalar>>;
}

/** A Go slice type, with its element type and the methods that templates can call on it. */
export interface ListType extends Type {
  readonly kind: 'slice';
  readonly elem: GoType;
  readonly methods: ReadonlyMap<string, Method<GoList>>;
}

/** A Go map type. Keys are always strings, and `elem` is the type of the values. */
export interface MapType extends Type {
  readonly kind: 'map';
  readonly elem: GoType;
  readonly methods: ReadonlyMap<string, Method<GoMap>>;
}

/** A field of a struct. Its value is computed when it is used. */
export interface Field<Self = unknown> {
  readonly name: string;
  /** Name in JSON. Defaults to `name`. */
  readonly jsonName?: string;
  readonly type: GoType;
  get(self: Self): Value;
}

/** A struct type. `Self`: the JavaScript object that contains the data. */
export interface StructType<Self = unknown> extends Type {
  readonly kind: 'struct';
  readonly fields: readonly Field<Self>[];
  /** Whether values are pointers to a struct. */
  readonly isPointer: boolean;
  /** Indexes in `fields` by name. */
  readonly places: ReadonlyMap<string, number>;
  readonly methods: ReadonlyMap<string, Method<Self>>;
  /** Go's `==`. By default, it compares all fields. */
  equals?(left: Self, right: Self): boolean;
}

/** `interface {}`, and `reflect.Value` of built-in functions. */
export interface InterfaceType extends Type {
  readonly kind: 'interface';
  readonly methods: ReadonlyMap<string, Method<Value>>;
}

export type GoType = ScalarType | ListType | MapType | StructType | InterfaceType;

/** A value of a type such as `int64`, `time.Duration` or `template.HTML`. */
export class Scalar {
  constructor(
    readonly type: ScalarType,
    readonly value: bigint | number | string | boolean,
  ) {}
}

/** A Go slice. */
export class GoList {
  constructor(
    readonly type: ListType,
    readonly items: readonly Value[],
    /** Whether it is a nil slice. Only `eq` and `%#v` distinguish it from an empty one. */
    readonly isNil = false,
  ) {}
}

/** A Go map with string keys. */
export abstract class GoMap {
  constructor(
    readonly type: MapType,
    /** Whether it is a nil map. Only `eq` and `%#v` distinguish it from an empty one. */
    readonly isNil = false,
  ) {}
  abstract get size(): number;
  abstract get(key: string): Value | undefined;
  /** Returns the keys in no particular order. */
  abstract keys(): Iterable<string>;
}

/** A map backed by the own properties of an object. */
export class RecordMap extends GoMap {
  constructor(
    type: MapType,
    readonly record: Readonly<Record<string, Value>>,
  ) {
    super(type);
  }
  override get size(): number {
    return Object.keys(this.record).length;
  }
  override get(key: string): Value | undefined {
    return Object.hasOwn(this.record, key) ? this.record[key] : undefined;
  }
  override keys(): string[] {
    return Object.keys(this.record);
  }
}

/** A map backed by a JavaScript `Map`. */
export class EntryMap extends GoMap {
  constructor(
    type: MapType,
    readonly entries: ReadonlyMap<string, Value>,
    isNil = false,
  ) {
    super(type, isNil);
  }
  override get size(): number {
    return this.entries.size;
  }
  override get(key: string): Value | undefined {
    return this.entries.get(key);
  }
  override keys(): Iterable<string> {
    return this.entries.keys();
  }
}

/** A Go struct or a pointer to one. `self` is the JavaScript object that its fields are read from. */
export class GoStruct<Self = unknown> {
  private readonly known: (Value | undefined)[] = [];

  constructor(
    readonly type: StructType<Self>,
    readonly self: Self,
  ) {}

  /** Whether the value of a field has been computed. */
  isRead(place: number): boolean {
    return this.known[place] !== undefined;
  }

  /** The value of a field by its index. Computed once. */
  field(place: number): Value {
    const known = this.known[place];
    if (known !== undefined) return known;
    const value = this.type.fields[place]?.get(this.self) ?? null;
    this.known[place] = value;
    return value;
  }
}

/** A function that templates can call. Its arguments are checked against the signature before `call` runs. */
export interface GoFunc extends Signature {
  readonly call: (args: readonly Value[], budget: Budget) => Value | FunctionFailure;
}

/** Returns the plain value of a `Scalar`, without its Go type. Other values are returned as they are. */
export function unwrapScalar<Other>(value: Scalar | Other): Scalar['value'] | Other {
  return value instanceof Scalar ? value.value : value;
}

/** Returns the content of a string value, or `''` for any other value. */
export function getString(value: Value | undefined): string {
  const plain = unwrapScalar(value);
  return typeof plain === 'string' ? plain : '';
}

/** Returns a numeric value as a number, or NaN for any other value. Large integers lose precision. */
export function getNumber(value: Value | undefined): number {
  const plain = unwrapScalar(value);
  return typeof plain === 'number' ? plain : typeof plain === 'bigint' ? Number(plain) : NaN;
}

/** Returns the items of a slice. Empty for any other value. */
export function getItems(value: Value | undefined): readonly Value[] {
  return value instanceof GoList ? value.items : [];
}

/** The content of a `[]byte`. */
export function getBytes(list: GoList): Uint8Array {
  return Uint8Array.from(list.items, (item) => Number(unwrapScalar(item)));
}

/** Returns what a method of this value receives as `self`. */
export function getReceiver(value: Value): unknown {
  return value instanceof GoStruct ? value.self : value;
}

/**
 * A wrapper for a value that came from a variable or field declared as `interface {}`. It exists because Go's error
 * messages name that declared type instead of the value's own type. The result of a pipeline is never wrapped.
 */
export class Boxed {
  constructor(readonly value: Value) {}
}

/** The content of dot, a variable, or a field: a Go value, wrapped in `Boxed` if it was declared as `interface {}`. */
export type Slot = Value | Boxed;

export function unbox(slot: Slot): Value {
  return slot instanceof Boxed ? slot.value : slot;
}

/** Whether a value is not empty, as for `{{if}}`. */
export function isTrue(value: Value): boolean {
  switch (typeof value) {
    case 'string':
      return value !== '';
    case 'boolean':
      return value;
    case 'bigint':
      return value !== 0n;
    case 'number':
      return value !== 0;
    default:
      if (value instanceof Scalar) return isTrue(value.value);
      if (value instanceof GoList) return value.items.length > 0;
      return value instanceof GoMap ? value.size > 0 : value !== null;
  }
}

/** The keys of a map in the order of `{{range}}` and of printed maps. */
export function sortedKeys(map: GoMap): string[] {
  return [...map.keys()].sort(compareBytes);
}
