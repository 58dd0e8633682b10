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
  typeOf,
  UINT8,
  zeroOf,
} from './basic-types';
import type { Budget } from './budget';
import { isAtMost, isEqual, isLess, negated } from './compare';
import { indirect } from './fmt/print-value';
import { sprint, sprintf, sprintln } from './fmt/sprintf';
import {
  Boxed,
  Failure,
  type GoFunc,
  GoList,
  GoMap,
  isTrue,
  Scalar,
  type Slot,
  textOf,
  unbox,
  type Value,
} from './value';

const variadic = { isVariadic: true };
const anyNumber = signature([REFLECT, REFLECT], REFLECT, variadic);
const compared = signature([REFLECT, REFLECT], BOOL);
const printed = signature([ANY], STRING, { isVariadic: true });

/** By name. `and`, `or`, `call`, `len` and `slice` are implemented in `evaluate-pipeline.ts` and have only types here. */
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
    goFunc(signature([STRING, ANY], STRING, { isVariadic: true }), ([format, ...args], budget) =>
      sprintf(textOf(format), args, budget),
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

function unreachable(): Failure {
  return new Failure('unreachable');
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
export function lengthOf(slot: Slot): Value | Failure {
  const value = slot instanceof Boxed ? slot.value : slot;
  if (value === null) {
    return new Failure(slot === null ? 'reflect: call of reflect.Value.Type on zero Value' : 'len of nil pointer');
  }
  if (value instanceof GoList) return BigInt(value.items.length);
  if (value instanceof GoMap) return BigInt(value.size);
  const plain = value instanceof Scalar ? value.value : value;
  return typeof plain === 'string' ? BigInt(byteLength(plain)) : new Failure(`len of type ${pointeeName(value)}`);
}

/** Implements the built-in `call`, which always fails because no value is a function. `name` is used in the error. */
export function callValue(name: string, [value = null]: readonly Value[]): Failure {
  return new Failure(value === null ? 'call of nil' : `non-function ${name} of type ${typeOf(value).name}`);
}

// `index` and `slice`. Source: Go `text/template`.

/** Implements the built-in `index`. Several indexes are applied one after another. */
function indexValue([item = null, ...indexes]: readonly Value[]): Value | Failure {
  if (item === null) return new Failure('index of untyped nil');
  let found: Value = item;
  for (const index of indexes) {
    const next = indexOnce(found, index);
    if (next instanceof Failure) return next;
    found = next;
  }
  return found;
}

function indexOnce(item: Value, index: Value): Value | Failure {
  if (item === null) return new Failure('index of nil pointer');
  const text = textIn(item);
  if (item instanceof GoMap) return mapItem(item, index);
  if (text === null && !(item instanceof GoList)) return new Failure(`can't index item of type ${pointeeName(item)}`);
  const length = item instanceof GoList ? item.items.length : byteLength(text ?? '');
  const place = placeOf(index, length);
  if (place instanceof Failure) return place;
  if (item instanceof GoList) {
    return place < length ? (item.items[place] ?? null) : new Failure('reflect: slice index out of range');
  }
  if (place >= length) return new Failure('reflect: string index out of range');
  return scalar(UINT8, BigInt(byteAt(text ?? '', place)));
}

function mapItem(map: GoMap, key: Value): Value | Failure {
  if (key === null) return new Failure('value is nil; should be of type string');
  if (typeof key !== 'string') return new Failure(`value has type ${typeOf(key).name}; should be string`);
  return map.get(key) ?? zeroOf(map.type.elem);
}

/**
 * Implements the built-in `slice`. As in Go, an index of type `interface {}` is an error. A third index is only
 * validated.
 */
export function sliceValue([slot = null, ...indexes]: readonly Slot[]): Value | Failure {
  const item = unbox(slot);
  if (item === null) return new Failure('slice of untyped nil');
  if (indexes.length > 3) return new Failure(`too many slice indexes: ${indexes.length}`);
  const text = textIn(item);
  if (text !== null && indexes.length === 3) return new Failure('cannot 3-index slice a string');
  if (text === null && !(item instanceof GoList)) return new Failure(`can't slice item of type ${pointeeName(item)}`);
  const length = item instanceof GoList ? item.items.length : byteLength(text ?? '');
  const places = [0, length];
  for (const [position, index] of indexes.entries()) {
    const place = index instanceof Boxed ? badIndex('interface {}') : placeOf(index, length);
    if (place instanceof Failure) return place;
    places[position] = place;
  }
  const [from = 0, to = length, capacity] = places;
  if (from > to) return new Failure(`invalid slice index: ${from} > ${to}`);
  if (capacity !== undefined && to > capacity) return new Failure(`invalid slice index: ${to} > ${capacity}`);
  if (item instanceof GoList) return new GoList(item.type, item.items.slice(from, to));
  const part = sliceBytes(text ?? '', from, to);
  return item instanceof Scalar ? scalar(item.type, part) : part;
}

function placeOf(index: Value, length: number): number | Failure {
  if (index === null) return new Failure('cannot index slice/array with nil');
  const plain = index instanceof Scalar ? index.value : index;
  if (typeof plain !== 'bigint') return badIndex(typeOf(index).name);
  return plain < 0n || plain > length ? new Failure(`index out of range: ${plain}`) : Number(plain);
}

function badIndex(type: string): Failure {
  return new Failure(`cannot index slice/array with type ${type}`);
}

/** The text of a string value; null for others. */
function textIn(item: Value): string | null {
  const plain = item instanceof Scalar ? item.value : item;
  return typeof plain === 'string' ? plain : null;
}
