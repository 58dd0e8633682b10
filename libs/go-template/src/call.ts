// Calls of functions and methods. Source: Go `text/template`.
import { type AnyNode, type BoolNode, nodeText, type NumberNode, type StringNode } from './ast';
import { ANY, isAssignable, REFLECT, scalar, STRING, typeOf, zeroOf } from './basic-types';
import { type Budget, LimitExceeded } from './budget';
import { type Execution, ExecutionFailure } from './execution';
import {
  Boxed,
  Failure,
  GoList,
  GoMap,
  GoStruct,
  type GoType,
  type Method,
  receiverOf,
  Scalar,
  type Signature,
  type Slot,
  unbox,
  type Value,
} from './value';

/** Evaluates an argument for a parameter of this type. */
export type ArgEval = (execution: Execution, dot: Slot, type: GoType) => Value;

export interface CallSite {
  readonly name: string;
  /** For errors of the function. */
  readonly node: AnyNode;
  readonly args: readonly ArgEval[];
}

/** Checks the number of arguments, including a piped value. */
export function checkCount(execution: Execution, of: Signature, { name, args }: CallSite, isPiped: boolean): void {
  const given = args.length + (isPiped ? 1 : 0);
  const wanted = of.params.length;
  if (of.isVariadic) {
    // Go does not include the piped value in this message.
    if (given < wanted - 1)
      execution.fail(`wrong number of args for ${name}: want at least ${wanted - 1} got ${args.length}`);
  } else if (given !== wanted) {
    execution.fail(`wrong number of args for ${name}: want ${wanted} got ${given}`);
  }
}

/** Evaluates the arguments of a call. */
export function callArgs(
  execution: Execution,
  dot: Slot,
  of: Signature,
  { args }: CallSite,
  piped: Value | undefined,
): Value[] {
  const values: Value[] = [];
  for (const arg of args) values.push(arg(execution, dot, paramType(of, values.length)));
  if (piped !== undefined) values.push(validateArg(execution, piped, paramType(of, values.length)));
  spendReading(execution.budget, values);
  return values;
}

/** Counts what a function can read of its arguments. Must be called before it. */
export function spendReading(budget: Budget, values: readonly Slot[]): void {
  let steps = 0;
  for (const value of values) steps += readingSteps(unbox(value));
  budget.spend(steps);
}

function readingSteps(value: Value): number {
  const plain = value instanceof Scalar ? value.value : value;
  if (typeof plain === 'string') return plain.length >> 4;
  return plain instanceof GoList ? plain.items.length >> 4 : 0;
}

function paramType({ params, isVariadic }: Signature, place: number): GoType {
  return params[isVariadic ? Math.min(place, params.length - 1) : place] ?? ANY;
}

/** Calls a function. Exceptions are treated like Go's panics: they end the execution with an error. */
export function invoke(
  execution: Execution,
  of: Signature,
  { name, node }: CallSite,
  call: () => Value | Failure,
): Slot {
  let result: Value | Failure;
  try {
    result = call();
  } catch (error) {
    if (error instanceof LimitExceeded || error instanceof ExecutionFailure) throw error;
    result = new Failure(error instanceof Error ? error.message : String(error));
  }
  if (result instanceof Failure) {
    execution.node = node;
    return execution.fail(`error calling ${name}: ${result.message}`);
  }
  return of.result === ANY ? new Boxed(result) : result;
}

// Converts arguments to the types of parameters. Source: Go `text/template`.

/** Converts a value to the type of a parameter. Fails if that is impossible. */
export function validateArg(execution: Execution, slot: Slot, type: GoType): Value {
  if (typeof slot === 'string' && type === STRING) return slot;
  const boxed = slot instanceof Boxed;
  const value = boxed ? slot.value : slot;
  if (type === ANY || type === REFLECT) return value;
  if (value === null) {
    if (boxed) return execution.fail(`wrong type for value; expected ${type.name}; got interface {}`);
    return canBeNil(type) ? zeroOf(type) : execution.fail(`invalid value; expected ${type.name}`);
  }
  const from = typeOf(value);
  if (isAssignable(from, type)) return value;
  return execution.fail(`wrong type for value; expected ${type.name}; got ${from.name}`);
}

/** Whether nil is valid for a type. */
export function canBeNil(type: GoType): boolean {
  return /^(?:interface|map|slice)$/.test(type.kind) || (type.kind === 'struct' && type.isPointer);
}

/** Converts a literal to the type of a parameter. */
export function literalArg(execution: Execution, node: BoolNode | NumberNode | StringNode, type: GoType): Value {
  execution.node = node;
  switch (type.kind) {
    case 'bool':
      return node.kind === 'bool' ? scalar(type, node.value) : wanted(execution, 'bool', node);
    case 'string':
      return node.kind === 'string' ? scalar(type, node.text) : wanted(execution, 'string', node);
    case 'float64':
      return node.kind === 'number' && node.float !== null
        ? scalar(type, node.float)
        : wanted(execution, 'float', node);
    case 'int':
    case 'int64':
      return node.kind === 'number' && node.int !== null ? scalar(type, node.int) : wanted(execution, 'integer', node);
    case 'interface':
      return literal(execution, node);
  }
  return execution.fail(`can't handle ${nodeText(node)} for arg of type ${type.name}`);
}

/** The value of a literal without an expected type. */
export function literal(execution: Execution, node: BoolNode | NumberNode | StringNode): Value {
  if (node.kind === 'bool') return node.value;
  if (node.kind === 'string') return node.text;
  execution.node = node;
  const { text, float, int } = node;
  const isHex = /^0x/i.test(text) && text.length > 2 && !/p/i.test(text);
  if (float !== null && !isHex && !text.startsWith("'") && /[.eEpP]/.test(text)) return float;
  return int ?? execution.fail(`${text} overflows int`);
}

function wanted(execution: Execution, what: string, node: BoolNode | NumberNode | StringNode): never {
  return execution.fail(`expected ${what}; found ${nodeText(node)}`);
}

// Fields, keys and methods of values. Source: Go `text/template`.

/** What a missing key of a map returns: no value, or the zero value of its elements. */
export type MissingKey = 'default' | 'zero';

/** The arguments of the last field of a chain. */
interface FieldCall {
  readonly node: AnyNode;
  readonly args: readonly ArgEval[];
  readonly missingKey: MissingKey;
}

/** Returns a field or the value of a key, or calls a method. */
export function fieldOf(
  execution: Execution,
  dot: Slot,
  receiver: Slot,
  name: string,
  site: FieldCall,
  piped: Value | undefined,
): Slot {
  if (receiver === null) return null;
  const value = receiver instanceof Boxed ? receiver.value : receiver;
  if (value === null) return execution.fail(`nil pointer evaluating interface {}.${name}`);
  const type = typeOf(value);
  const method: Method | undefined = type.methods.get(name);
  if (method !== undefined) {
    const call = { name, node: site.node, args: site.args };
    checkCount(execution, method, call, piped !== undefined);
    const args = callArgs(execution, dot, method, call, piped);
    spendReading(execution.budget, [value]);
    // Most methods of maps sort their keys.
    if (value instanceof GoMap) execution.budget.spend(value.size);
    return invoke(execution, method, call, () => method.call(receiverOf(value), args, execution.budget));
  }
  const hasArgs = site.args.length > 0 || piped !== undefined;
  if (value instanceof GoStruct) {
    const place = value.type.places.get(name);
    if (place !== undefined) {
      if (hasArgs) execution.fail(`${name} has arguments but cannot be invoked as function`);
      const isFirst = !value.isRead(place);
      const field = value.field(place);
      // Lists are created when they are first read.
      if (isFirst && field instanceof GoList) spendReading(execution.budget, [field]);
      return slotOf(value.type.fields[place]?.type, field);
    }
  }
  if (value instanceof GoMap) {
    if (hasArgs) execution.fail(`${name} is not a method but has arguments`);
    return entryOf(value, name, site.missingKey);
  }
  const shown = receiver instanceof Boxed ? 'interface {}' : type.name;
  return execution.fail(`can't evaluate field ${name} in type ${shown}`);
}

function entryOf(map: GoMap, name: string, missingKey: MissingKey): Slot {
  const entry = map.get(name);
  if (entry !== undefined) return slotOf(map.type.elem, entry);
  return missingKey === 'zero' ? slotOf(map.type.elem, zeroOf(map.type.elem)) : null;
}

/** The value of a variable or field with this type. */
export function slotOf(type: GoType | undefined, value: Value): Slot {
  return type?.kind === 'interface' ? new Boxed(value) : value;
}
