// The built-in functions of templates. Source: Go `text/template`.
import { queryEscape } from '@tocsin/go/net/url';
import { escapeHtml, escapeJs } from '@tocsin/go/text/escape';
import { byteLength } from '@tocsin/go/text/strings';
import { ANY, BOOL, goFunc, INT, pointeeName, REFLECT, signature, STRING, typeOf } from './basic-types';
import type { Budget } from './budget';
import { isAtMost, isEqual, isLess, negated } from './compare';
import { indirect } from './fmt/print-value';
import { sprint, sprintln } from './fmt/sprint';
import { sprintf } from './fmt/sprintf';
import { indexValue } from './index-slice';
import { Boxed, Failure, type GoFunc, GoList, GoMap, isTrue, Scalar, type Slot, textOf, type Value } from './value';

const variadic = { isVariadic: true };
const anyNumber = signature([REFLECT, REFLECT], REFLECT, variadic);
const compared = signature([REFLECT, REFLECT], BOOL);
const printed = signature([ANY], STRING, { isVariadic: true });

/** By name. `and`, `or`, `call`, `len` and `slice` are implemented by `PipelineCompiler` and have only types here. */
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

/** Source: Go `len`. */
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

/** `call` always fails, because no value is a function. `name`: that of the value in the template. */
export function callValue(name: string, [value = null]: readonly Value[]): Failure {
  return new Failure(value === null ? 'call of nil' : `non-function ${name} of type ${typeOf(value).name}`);
}
