// The built-in functions of templates. Source: Go `text/template`.
import { queryEscape } from '@tocsin/go/net/url';
import { escapeHtml, escapeJs } from '@tocsin/go/text/escape';
import { byteAt, byteLength, sliceBytes } from '@tocsin/go/text/strings';
import {
  ANY,
  BOOL,
  goFunc,
  INT,
  pointeeName,
  REFLECT,
  scalar,
  signature,
  STRING,
  getGoType,
  UINT8,
  getZeroValue,
} from './basic-types';
import type { Budget } from './budget';
import { isAtMost, isEqual, isLess, negated } from './compare';
import { indirect } from './fmt/print-value';
import { sprint, sprintf, sprintln } from './fmt/sprintf';
import {
  Boxed,
  FunctionFailure,
  getString,
  GoList,
  GoMap,
  isTrue,
  Scalar,
  unbox,
  unwrapScalar,
  type GoFunc,
  type Slot,
  type Value,
} from './value';

const variadic = { isVariadic: true };
const anyNumber = signature([REFLECT, REFLECT], REFLECT, variadic);
const compared = signature([REFLECT, REFLECT], BOOL);
const printed = signature([ANY], STRING, variadic);

/**
 * Go's built-in template functions, by name. For `and`, `or`, `call`, `len`, and `slice`, only the signature here is
 * used, because `evaluate-pipeline.ts` handles their calls specially.
 */
export const BUILTINS: ReadonlyMap<string, GoFunc> = new Map([
  ['and', goFunc(anyNumber, unreachable)],
  ['or', goFunc(anyNumber, unreachable)],
  ['call', goFunc(anyNumber, unreachable)],
  ['len', goFunc(signature([REFLECT], INT), unreachable)],
  ['not', goFunc(signature([REFLECT], BOOL), ([value = null]) => !isTrue(value))],
  ['index', goFunc(anyNumber, indexValue)],
  ['slice', goFunc(anyNumber, unreachable)],
  ['print', goFunc(printed, sprint)],
  ['println', goFunc(printed, sprintln)],
  [
    'printf',
    goFunc(signature([STRING, ANY], STRING, variadic), ([format, ...args], budget) =>
      sprintf(getString(format), args, budget),
    ),
  ],
  ['html', goFunc(printed, escaping(escapeHtml, 5))],
  ['js', goFunc(printed, escaping(escapeJs, 6))],
  ['urlquery', goFunc(printed, escaping(queryEscape, 9))],
  ['eq', goFunc(signature([REFLECT, REFLECT], BOOL, variadic), isEqual)],
  ['ne', goFunc(compared, (args, budget) => negated(isEqual(args, budget)))],
  ['lt', goFunc(compared, isLess)],
  ['le', goFunc(compared, isAtMost)],
  ['gt', goFunc(compared, (args, budget) => negated(isAtMost(args, budget)))],
  ['ge', goFunc(compared, (args) => negated(isLess(args)))],
]);

function unreachable(): FunctionFailure {
  return new FunctionFailure('unreachable');
}

function escaping(escape: (text: string) => string, longest: number) {
  return (args: readonly Value[], budget: Budget): string => {
    const text = sprint(
      args.map((arg) => (arg === null ? '<no value>' : indirect(arg))),
      budget,
    );
    budget.allowLength(text.length * longest);
    return escape(text);
  };
}

/** Implements the built-in `len`. */
export function builtinLen(slot: Slot): Value | FunctionFailure {
  const value = slot instanceof Boxed ? slot.value : slot;
  if (value === null) {
    return new FunctionFailure(
      slot === null ? 'reflect: call of reflect.Value.Type on zero Value' : 'len of nil pointer',
    );
  }
  if (value instanceof GoList) return BigInt(value.items.length);
  if (value instanceof GoMap) return BigInt(value.size);
  const plain = unwrapScalar(value);
  return typeof plain === 'string'
    ? BigInt(byteLength(plain))
    : new FunctionFailure(`len of type ${pointeeName(value)}`);
}

/** Implements the built-in `call`, which always fails because no value is a function. `name` is used in the error. */
export function callValue(name: string, [value = null]: readonly Value[]): FunctionFailure {
  return new FunctionFailure(value === null ? 'call of nil' : `non-function ${name} of type ${getGoType(value).name}`);
}

// `index` and `slice`. Source: Go `text/template`.

/** Implements the built-in `index`. Several indexes are applied one after another. */
function indexValue([item = null, ...indexes]: readonly Value[]): Value | FunctionFailure {
  if (item === null) return new FunctionFailure('index of untyped nil');
  let found: Value = item;
  for (const index of indexes) {
    const next = indexOnce(found, index);
    if (next instanceof FunctionFailure) return next;
    found = next;
  }
  return found;
}

function indexOnce(item: Value, index: Value): Value | FunctionFailure {
  if (item === null) return new FunctionFailure('index of nil pointer');
  const text = tryGetString(item);
  if (item instanceof GoMap) return mapItem(item, index);
  if (text === null && !(item instanceof GoList))
    return new FunctionFailure(`can't index item of type ${pointeeName(item)}`);
  const length = item instanceof GoList ? item.items.length : byteLength(text ?? '');
  const place = toIndex(index, length);
  if (place instanceof FunctionFailure) return place;
  if (item instanceof GoList) {
    return place < length ? (item.items[place] ?? null) : new FunctionFailure('reflect: slice index out of range');
  }
  if (place >= length) return new FunctionFailure('reflect: string index out of range');
  return scalar(UINT8, BigInt(byteAt(text ?? '', place)));
}

function mapItem(map: GoMap, key: Value): Value | FunctionFailure {
  if (key === null) return new FunctionFailure('value is nil; should be of type string');
  if (typeof key !== 'string') return new FunctionFailure(`value has type ${getGoType(key).name}; should be string`);
  return map.get(key) ?? getZeroValue(map.type.elem);
}

/**
 * Implements the built-in `slice`. As in Go, an index of type `interface {}` is an error. A third index is only
 * validated.
 */
export function sliceValue([slot = null, ...indexes]: readonly Slot[]): Value | FunctionFailure {
  const item = unbox(slot);
  if (item === null) return new FunctionFailure('slice of untyped nil');
  if (indexes.length > 3) return new FunctionFailure(`too many slice indexes: ${indexes.length}`);
  const text = tryGetString(item);
  if (text !== null && indexes.length === 3) return new FunctionFailure('cannot 3-index slice a string');
  if (text === null && !(item instanceof GoList))
    return new FunctionFailure(`can't slice item of type ${pointeeName(item)}`);
  const length = item instanceof GoList ? item.items.length : byteLength(text ?? '');
  const places = [0, length];
  for (const [position, index] of indexes.entries()) {
    const place = index instanceof Boxed ? badIndex('interface {}') : toIndex(index, length);
    if (place instanceof FunctionFailure) return place;
    places[position] = place;
  }
  const [from = 0, to = length, capacity] = places;
  if (from > to) return new FunctionFailure(`invalid slice index: ${from} > ${to}`);
  if (capacity !== undefined && to > capacity) return new FunctionFailure(`invalid slice index: ${to} > ${capacity}`);
  if (item instanceof GoList) return new GoList(item.type, item.items.slice(from, to));
  const part = sliceBytes(text ?? '', from, to);
  return item instanceof Scalar ? scalar(item.type, part) : part;
}

function toIndex(index: Value, length: number): number | FunctionFailure {
  if (index === null) return new FunctionFailure('cannot index slice/array with nil');
  const plain = unwrapScalar(index);
  if (typeof plain !== 'bigint') return badIndex(getGoType(index).name);
  return plain < 0n || plain > length ? new FunctionFailure(`index out of range: ${plain}`) : Number(plain);
}

function badIndex(type: string): FunctionFailure {
  return new FunctionFailure(`cannot index slice/array with type ${type}`);
}

/** The text of a string value; null for others. */
function tryGetString(item: Value): string | null {
  const plain = unwrapScalar(item);
  return typeof plain === 'string' ? plain : null;
}
