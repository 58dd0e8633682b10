// `eq`, `ne`, `lt`, `le`, `gt`, `ge`. Source: Go `text/template`.
import { compareBytes } from '@tocsin/go/text/strings';
import { getGoType } from './basic-types';
import type { Budget } from './budget';
import { sprintf } from './fmt/sprintf';
import { FunctionFailure, GoList, GoMap, GoStruct, Scalar, unwrapScalar, type Value } from './value';

/** A value of a basic type. */
type Comparable = boolean | bigint | number | string;

/** Implements the template function `eq`: returns whether the first argument equals any of the other arguments. */
export function isEqual([first = null, ...others]: readonly Value[], budget: Budget): boolean | FunctionFailure {
  if (others.length === 0) return new FunctionFailure('missing argument for comparison');
  const left = comparable(first);
  for (const other of others) {
    const right = comparable(other);
    const same =
      left !== null && right !== null ? sameBasic(left, right) : sameOther(first, left, other, right, budget);
    if (same === null) return incompatible(first, other);
    if (same !== false) return same;
  }
  return false;
}

/** Whether the first is less than the second. */
export function isLess([first = null, second = null]: readonly Value[]): boolean | FunctionFailure {
  const left = comparable(first);
  const right = comparable(second);
  if (left === null || right === null) return BAD_TYPE;
  if (typeof left !== typeof right) return incompatible(first, second);
  if (typeof left === 'string' && typeof right === 'string') return compareBytes(left, right) < 0;
  return typeof left === 'boolean' ? BAD_TYPE : left < right;
}

/** `<=`: less or equal. */
export function isAtMost(args: readonly Value[], budget: Budget): boolean | FunctionFailure {
  const less = isLess(args);
  return less === false ? isEqual(args, budget) : less;
}

export function negated(result: boolean | FunctionFailure): boolean | FunctionFailure {
  return typeof result === 'boolean' ? !result : result;
}

const BAD_TYPE = new FunctionFailure('invalid type for comparison');

function comparable(value: Value): Comparable | null {
  const plain = unwrapScalar(value);
  return typeof plain === 'object' ? null : plain;
}

function sameBasic(left: Comparable, right: Comparable): boolean | null {
  return typeof left === typeof right ? left === right : null;
}

/** Compares two values that are not both of basic types; null if that is impossible. */
function sameOther(
  first: Value,
  left: Comparable | null,
  other: Value,
  right: Comparable | null,
  budget: Budget,
): boolean | FunctionFailure | null {
  if (left !== null || right !== null) return first === null || other === null ? false : null;
  if (first !== null && other !== null && getGoType(first).kind !== getGoType(other).kind) {
    const args = [first, getGoType(first).name, getGoType(other).name, other];
    return new FunctionFailure(sprintf('non-comparable types %s: %v, %s: %v', args, budget));
  }
  if (isNil(first) || isNil(other)) return isNil(first) === isNil(other);
  if (other !== null && !isComparable(other)) {
    return new FunctionFailure(sprintf('non-comparable type %s: %v', [other, getGoType(other).name], budget));
  }
  return identical(first, other);
}

function isNil(value: Value): boolean {
  return value === null || ((value instanceof GoList || value instanceof GoMap) && value.isNil);
}

function isComparable(value: Value): boolean {
  if (value instanceof GoList || value instanceof GoMap) return false;
  if (!(value instanceof GoStruct) || value.type.isPointer) return true;
  return value.type.fields.every((field) => !/^(?:slice|map)$/.test(field.type.kind));
}

/** Go's `==` of two values of interface type. */
function identical(left: Value, right: Value): boolean {
  if (left instanceof Scalar && right instanceof Scalar) return left.type === right.type && left.value === right.value;
  if (!(left instanceof GoStruct) || !(right instanceof GoStruct)) return left === right;
  if (left.type !== right.type) return false;
  if (left.self === right.self) return true;
  const { equals, fields, isPointer } = left.type;
  if (equals !== undefined) return equals(left.self, right.self);
  if (isPointer || fields.length === 0) return false;
  return fields.every((_, place) => identical(left.field(place), right.field(place)));
}

function incompatible(left: Value, right: Value): FunctionFailure {
  const names = [left, right].map((value) => (value === null ? '<nil>' : getGoType(value).name));
  return new FunctionFailure(`incompatible types for comparison: ${names.join(' and ')}`);
}
