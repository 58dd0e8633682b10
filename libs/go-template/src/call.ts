// Calls of functions and methods. Source: Go `text/template`.
import { type AnyNode, type BoolNode, printNode, type NumberNode, type StringNode } from './ast';
import { ANY, isAssignable, REFLECT, scalar, STRING, getGoType, getZeroValue } from './basic-types';
import { type Budget, LimitExceeded } from './budget';
import { type Execution, ExecutionFailure } from './execution';
import {
  Boxed,
  FunctionFailure,
  GoList,
  unbox,
  unwrapScalar,
  type GoType,
  type Signature,
  type Slot,
  type Value,
} from './value';

/** Charges the execution's step budget for the size of a function's arguments. Call it before running the function. */
export function chargeForArguments(budget: Budget, values: readonly Slot[]): void {
  let steps = 0;
  for (const value of values) steps += readingSteps(unbox(value));
  budget.spend(steps);
}

function readingSteps(value: Value): number {
  const plain = unwrapScalar(value);
  if (typeof plain === 'string') return plain.length >> 4;
  return plain instanceof GoList ? plain.items.length >> 4 : 0;
}

/**
 * Calls a function. Exceptions are treated like Go's panics: they end the execution with an error at `node`. Throws
 * that error as an `ExecutionFailure`, and rethrows `LimitExceeded`.
 */
export function invoke(
  execution: Execution,
  of: Signature,
  name: string,
  node: AnyNode,
  call: () => Value | FunctionFailure,
): Slot {
  let result: Value | FunctionFailure;
  let thrown: unknown;
  try {
    result = call();
  } catch (error) {
    if (error instanceof LimitExceeded || error instanceof ExecutionFailure) throw error;
    thrown = error;
    result = new FunctionFailure(error instanceof Error ? error.message : String(error));
  }
  if (result instanceof FunctionFailure) {
    execution.node = node;
    return execution.fail(`error calling ${name}: ${result.message}`, thrown);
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
    return canBeNil(type) ? getZeroValue(type) : execution.fail(`invalid value; expected ${type.name}`);
  }
  const from = getGoType(value);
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
  return execution.fail(`can't handle ${printNode(node)} for arg of type ${type.name}`);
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
  return execution.fail(`expected ${what}; found ${printNode(node)}`);
}

/** Wraps a value in `Boxed` if its declared type is an interface type, so that errors can name that type as Go does. */
export function toSlot(type: GoType | undefined, value: Value): Slot {
  return type?.kind === 'interface' ? new Boxed(value) : value;
}
