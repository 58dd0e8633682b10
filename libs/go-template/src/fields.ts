// Fields, keys and methods of values. Source: Go `text/template`.
import type { AnyNode } from './ast';
import { typeOf, zeroOf } from './basic-types';
import { type ArgEval, callArgs, checkCount, invoke, spendReading } from './call';
import type { Execution } from './execution';
import { Boxed, GoList, GoMap, GoStruct, type GoType, type Method, receiverOf, type Slot, type Value } from './value';

/** What a missing key of a map returns: no value, or the zero value of its elements. */
export type MissingKey = 'default' | 'zero';

/** The arguments of the last field of a chain. */
export interface FieldCall {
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
