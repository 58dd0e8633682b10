// Go's built-in types, and functions that create other types.
import {
  EntryMap,
  type Field,
  type GoFunc,
  GoList,
  type GoMap,
  GoStruct,
  type GoType,
  type InterfaceType,
  type ListType,
  type MapType,
  type Method,
  Scalar,
  type ScalarType,
  type Signature,
  type StructType,
  type Value,
} from './value';

type Methods<Self> = Readonly<Record<string, Method<Self>>>;

/** Declares a named basic type, such as `type Duration int64`. */
export function scalarType(name: string, kind: ScalarType['kind'], methods: Methods<Scalar> = {}): ScalarType {
  return { kind, name, isNamed: true, methods: methodTable(methods) };
}

export const BOOL = scalarType('bool', 'bool');
export const STRING = scalarType('string', 'string');
export const INT = scalarType('int', 'int');
export const INT64 = scalarType('int64', 'int64');
/** Go's `uint8`, which is the same type as `byte`. */
export const UINT8 = scalarType('uint8', 'uint8');
export const FLOAT64 = scalarType('float64', 'float64');

/** `interface {}`. */
export const ANY: InterfaceType = { kind: 'interface', name: 'interface {}', isNamed: false, methods: new Map() };
/** A parameter of type `reflect.Value`, as in Go's built-in functions. Accepts any value including nil. */
export const REFLECT: InterfaceType = { kind: 'interface', name: 'reflect.Value', isNamed: true, methods: new Map() };

/** Types that mark a string as trusted HTML or a trusted URL, which html/template doesn't escape in that context. */
export const HTML = scalarType('template.HTML', 'string');
export const URL = scalarType('template.URL', 'string');

/** Declares the type `[]elem`, or a named slice type if `name` is given. */
export function listType(elem: GoType, name?: string, methods: Methods<GoList> = {}): ListType {
  const isNamed = name !== undefined;
  return { kind: 'slice', name: name ?? `[]${elem.name}`, isNamed, elem, methods: methodTable(methods) };
}

/** Declares the type `map[string]elem`, or a named map type if `name` is given. */
export function mapType(elem: GoType, name?: string, methods: Methods<GoMap> = {}): MapType {
  const isNamed = name !== undefined;
  return { kind: 'map', name: name ?? `map[string]${elem.name}`, isNamed, elem, methods: methodTable(methods) };
}

/**
 * Declares a struct type, whose values are pointers if `name` starts with `*`. Fields are printed in the given order.
 */
export function structType<Self>(
  name: string,
  fields: Readonly<Record<string, Omit<Field<Self>, 'name'>>>,
  methods: Methods<Self> = {},
  equals?: (left: Self, right: Self) => boolean,
): StructType<Self> {
  const named = Object.entries(fields).map(([field, of]) => ({ ...of, name: field }));
  return {
    kind: 'struct',
    name,
    isNamed: true,
    fields: named,
    isPointer: name.startsWith('*'),
    places: new Map(named.map((field, place) => [field.name, place])),
    methods: methodTable(methods),
    ...(equals && { equals }),
  };
}

export const STRINGS = listType(STRING);
export const ANYS = listType(ANY);
export const STRING_MAP = mapType(STRING);
export const ANY_MAP = mapType(ANY);

/** Declares the parameter and result types of a function. With `isVariadic`, the last parameter can be repeated. */
export function signature(params: readonly GoType[], result: GoType, { isVariadic = false } = {}): Signature {
  return { params, result, isVariadic };
}

/** Creates a function for templates. */
export function goFunc(of: Signature, call: GoFunc['call']): GoFunc {
  return { ...of, call };
}

/** Creates a method that templates can call on values of a type. */
export function method<Self>(of: Signature, call: Method<Self>['call']): Method<Self> {
  return { ...of, call };
}

/** Returns the Go type of a non-nil value. */
export function getGoType(value: Exclude<Value, null>): GoType {
  switch (typeof value) {
    case 'string':
      return STRING;
    case 'bigint':
      return INT;
    case 'number':
      return FLOAT64;
    case 'boolean':
      return BOOL;
    default:
      return value.type;
  }
}

/** The name of a value's type, without the star of a pointer. */
export function pointeeName(value: Exclude<Value, null>): string {
  return getGoType(value).name.replace(/^\*/, '');
}

/** Creates a value of a basic type. */
export function scalar(type: ScalarType, value: bigint | number | string | boolean): Value {
  return type === STRING || type === INT || type === FLOAT64 || type === BOOL ? value : new Scalar(type, value);
}

/** The zero value of a type. */
export function getZeroValue(type: GoType): Value {
  switch (type.kind) {
    case 'string':
      return scalar(type, '');
    case 'bool':
      return scalar(type, false);
    case 'float64':
      return scalar(type, 0);
    case 'slice':
      return new GoList(type, [], true);
    case 'map':
      return new EntryMap(type, new Map(), true);
    case 'struct':
      return type.isPointer ? null : zeroStruct(type);
    case 'interface':
      return null;
    default:
      return scalar(type, 0n);
  }
}

function zeroStruct({ name, fields }: StructType): GoStruct {
  const zeros = Object.fromEntries(
    fields.map((field) => [field.name, { type: field.type, get: () => getZeroValue(field.type) }]),
  );
  return new GoStruct<unknown>(structType(name, zeros), null);
}

/** Whether a value of type `from` can be assigned to type `to`. */
export function isAssignable(from: GoType, to: GoType): boolean {
  if (from === to || to === ANY || to === REFLECT) return true;
  if (from.isNamed && to.isNamed) return false;
  return 'elem' in from && 'elem' in to && from.kind === to.kind && from.elem === to.elem;
}

function methodTable<Self>(methods: Methods<Self>): ReadonlyMap<string, Method<Self>> {
  return new Map(Object.entries(methods));
}
