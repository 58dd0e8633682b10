// Evaluates pipelines, commands and operands. Source: Go `text/template`.
import { quote } from '@tocsin/go/text/quote';
import { type AnyNode, printNode, type Operand, type PipeNode } from './ast';
import { ANY, REFLECT, getGoType, getZeroValue } from './basic-types';
import { BUILTINS, callValue, builtinLen, sliceValue } from './builtins';
import { canBeNil, invoke, literal, literalArg, toSlot, chargeForArguments, validateArg } from './call';
import type { Execution } from './execution';
import {
  Boxed,
  getReceiver,
  GoList,
  GoMap,
  GoStruct,
  isTrue,
  unbox,
  unwrapScalar,
  type GoType,
  type Method,
  type Signature,
  type Slot,
  type Value,
} from './value';

/** The arguments of a function, method, or field access. */
interface Given {
  readonly args: readonly Operand[];
  /** The result of the previous command. */
  readonly piped?: Value | undefined;
}

const NOTHING: Given = { args: [] };

/** Evaluates a pipeline, and declares or assigns its variables. */
export function evaluatePipeline(execution: Execution, dot: Slot, pipe: PipeNode): Value {
  execution.node = pipe;
  let piped: Value | undefined;
  for (const command of pipe.cmds) {
    piped = unbox(evaluate(execution, dot, command.args[0]!, { args: command.args.slice(1), piped }, command));
  }
  const value = piped ?? null;
  for (const { ident } of pipe.decl) {
    if (pipe.isAssign) execution.set(ident[0], value);
    else execution.push(ident[0], value);
  }
  return value;
}

/** Evaluates a command that begins with `node`, or a single operand. Function errors are reported at `whole`. */
function evaluate(execution: Execution, dot: Slot, node: Operand, given = NOTHING, whole: AnyNode = node): Slot {
  if (node.kind !== 'pipe') execution.node = node;
  switch (node.kind) {
    case 'identifier':
      return callFunction(execution, dot, node.name, given, whole);
    case 'field':
      return followFields(execution, dot, dot, node.ident, given, node);
    case 'chain':
      if (node.node.kind === 'nil') execution.fail(`indirection through explicit nil in ${printNode(node)}`);
      return followFields(execution, dot, evaluate(execution, dot, node.node), node.fields, given, node);
    case 'variable':
      if (node.ident.length === 1) break;
      return followFields(execution, dot, execution.get(node.ident[0]), node.ident.slice(1), given, node);
  }
  if (hasArgs(given)) execution.fail(`can't give argument to non-function ${printNode(node)}`);
  switch (node.kind) {
    case 'variable':
      return execution.get(node.ident[0]);
    case 'pipe':
      return evaluatePipeline(execution, dot, node);
    case 'dot':
      return dot;
    case 'nil':
      return execution.fail('nil is not a command');
    default:
      return literal(execution, node);
  }
}

function hasArgs({ args, piped }: Given): boolean {
  return args.length > 0 || piped !== undefined;
}

function callFunction(execution: Execution, dot: Slot, name: string, given: Given, node: AnyNode): Slot {
  const own = execution.options.functions.get(name);
  const func = own ?? BUILTINS.get(name) ?? execution.fail(`${quote(name)} is not a defined function`);
  execution.budget.spend(1);
  checkCount(execution, func, name, given);
  const { args, piped } = given;
  const builtin = own === undefined ? name : null;
  if (builtin === 'and' || builtin === 'or') return shortCircuit(execution, dot, given, builtin === 'or');
  if (builtin === 'len' || builtin === 'slice') {
    // `len` and `slice` get their arguments still boxed, because in Go their errors differ for `interface {}` values.
    const slots = args.map((arg) => (arg.kind === 'nil' ? null : evaluate(execution, dot, arg)));
    if (piped !== undefined) slots.push(piped);
    chargeForArguments(execution.budget, slots);
    return invoke(execution, func, name, node, () =>
      builtin === 'len' ? builtinLen(slots[0] ?? null) : sliceValue(slots),
    );
  }
  const values = evaluateArgs(execution, dot, func, given);
  if (builtin !== 'call') return invoke(execution, func, name, node, () => func.call(values, execution.budget));
  const callee = args[0] === undefined ? calleeText(piped ?? null) : printNode(args[0]);
  return invoke(execution, func, name, node, () => callValue(callee, values));
}

/**
 * Implements `and` and `or`: returns the first argument whose truth value is `stopsAt`, without evaluating the rest.
 */
function shortCircuit(execution: Execution, dot: Slot, { args, piped }: Given, stopsAt: boolean): Value {
  let value: Value = null;
  for (const arg of args) {
    value = evaluateArg(execution, dot, arg, REFLECT);
    if (isTrue(value) === stopsAt) return value;
  }
  return piped === undefined ? value : piped;
}

/** Describes a value that was piped into `call`, for the error message. Source: Go's `reflect.Value.String`. */
function calleeText(value: Value): string {
  const plain = unwrapScalar(value);
  if (typeof plain === 'string') return plain;
  return value === null ? '<invalid Value>' : `<${getGoType(value).name} Value>`;
}

/** Checks the number of arguments, including a piped value. */
function checkCount(execution: Execution, of: Signature, name: string, { args, piped }: Given): void {
  const count = args.length + (piped === undefined ? 0 : 1);
  const wanted = of.params.length;
  if (of.isVariadic ? count >= wanted - 1 : count === wanted) return;
  // As in Go, the "at least" message for variadic functions doesn't count the piped value.
  const counts = of.isVariadic ? `at least ${wanted - 1} got ${args.length}` : `${wanted} got ${count}`;
  execution.fail(`wrong number of args for ${name}: want ${counts}`);
}

function evaluateArgs(execution: Execution, dot: Slot, { params }: Signature, { args, piped }: Given): Value[] {
  // The last parameter may be repeated.
  const typeAt = (place: number): GoType => params[Math.min(place, params.length - 1)] ?? ANY;
  const values = args.map((arg, place) => evaluateArg(execution, dot, arg, typeAt(place)));
  if (piped !== undefined) values.push(validateArg(execution, piped, typeAt(values.length)));
  chargeForArguments(execution.budget, values);
  return values;
}

/** Evaluates an argument for a parameter of this type. */
function evaluateArg(execution: Execution, dot: Slot, node: Operand, type: GoType): Value {
  if (node.kind === 'bool' || node.kind === 'number' || node.kind === 'string')
    return literalArg(execution, node, type);
  if (node.kind !== 'nil') return validateArg(execution, evaluate(execution, dot, node), type);
  execution.node = node;
  return canBeNil(type) ? validateArg(execution, null, type) : execution.fail(`cannot assign nil to ${type.name}`);
}

/** Evaluates a chain such as `.a.b` on `start`. Only the last field or method in the chain receives the arguments. */
function followFields(
  execution: Execution,
  dot: Slot,
  start: Slot,
  names: readonly string[],
  given: Given,
  node: Operand,
): Slot {
  let value = start;
  for (let place = 0; place < names.length; place++) {
    value = evaluateField(execution, dot, value, names[place]!, place === names.length - 1 ? given : NOTHING, node);
  }
  return value;
}

/** Returns a field or the value of a key, or calls a method. */
function evaluateField(
  execution: Execution,
  dot: Slot,
  receiver: Slot,
  name: string,
  given: Given,
  node: Operand,
): Slot {
  if (receiver === null) return null;
  const { budget, options } = execution;
  const value = unbox(receiver) ?? execution.fail(`nil pointer evaluating interface {}.${name}`);
  const type = getGoType(value);
  const method: Method | undefined = type.methods.get(name);
  if (method !== undefined) {
    checkCount(execution, method, name, given);
    const args = evaluateArgs(execution, dot, method, given);
    chargeForArguments(budget, [value]);
    // Most map methods sort the keys, so charge the budget one step per key.
    if (value instanceof GoMap) budget.spend(value.size);
    return invoke(execution, method, name, node, () => method.call(getReceiver(value), args, budget));
  }
  const place = value instanceof GoStruct ? value.type.places.get(name) : undefined;
  if (value instanceof GoStruct && place !== undefined) {
    if (hasArgs(given)) execution.fail(`${name} has arguments but cannot be invoked as function`);
    const isFirst = !value.isRead(place);
    const field = value.field(place);
    // A struct's fields are computed on first access, so that is when a list is charged to the budget.
    if (isFirst && field instanceof GoList) chargeForArguments(budget, [field]);
    return toSlot(value.type.fields[place]?.type, field);
  }
  if (value instanceof GoMap) {
    if (hasArgs(given)) execution.fail(`${name} is not a method but has arguments`);
    const entry = value.get(name);
    if (entry !== undefined) return toSlot(value.type.elem, entry);
    return options.missingKey === 'zero' ? toSlot(value.type.elem, getZeroValue(value.type.elem)) : null;
  }
  return execution.fail(
    `can't evaluate field ${name} in type ${receiver instanceof Boxed ? 'interface {}' : type.name}`,
  );
}
