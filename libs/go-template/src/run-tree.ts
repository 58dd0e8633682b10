// Executes syntax trees. Source: Go `text/template`.
import { quote } from '@tocsin/go/text/quote';
import type { ActionNode, BranchNode, ListNode, Node, TemplateNode, Tree } from './ast';
import { scalar } from './basic-types';
import { toSlot } from './call';
import { evaluatePipeline } from './evaluate-pipeline';
import type { Execution } from './execution';
import { indirect } from './fmt/print-value';
import { sprint } from './fmt/sprintf';
import { GoList, GoMap, isTrue, Scalar, sortedKeys, unwrapScalar, type Slot, type Value } from './value';

/** How a statement ended. `break` and `continue` are handled by the surrounding range. */
type Signal = 'next' | 'break' | 'continue';

export function runTree(execution: Execution, tree: Tree, dot: Slot): void {
  execution.within(tree, dot, () => runList(execution, dot, tree.root));
}

function runList(execution: Execution, dot: Slot, list: ListNode | null): Signal {
  for (const node of list?.nodes ?? []) {
    const signal = runNode(execution, dot, node);
    if (signal !== 'next') return signal;
  }
  return 'next';
}

function runNode(execution: Execution, dot: Slot, node: Node): Signal {
  execution.budget.spend(1);
  switch (node.kind) {
    case 'text':
      execution.write(node.text);
      return 'next';
    case 'action':
      runAction(execution, dot, node);
      return 'next';
    case 'template':
      runTemplate(execution, dot, node);
      return 'next';
    case 'break':
    case 'continue':
      return node.kind;
    default: {
      const mark = execution.mark();
      const signal = runBranch(execution, dot, node);
      execution.pop(mark);
      return signal;
    }
  }
}

function runAction(execution: Execution, dot: Slot, node: ActionNode): void {
  const value = evaluatePipeline(execution, dot, node.pipe);
  if (node.pipe.decl.length > 0) return;
  execution.node = node;
  if (typeof value === 'string') execution.write(value);
  else execution.write(value === null ? '<no value>' : sprint([indirect(value)], execution.budget));
}

function runTemplate(execution: Execution, dot: Slot, node: TemplateNode): void {
  execution.node = node;
  const tree = execution.options.lookup(node.name) ?? execution.fail(`template ${quote(node.name)} not defined`);
  execution.checkDepth(tree);
  runTree(execution, tree, node.pipe && evaluatePipeline(execution, dot, node.pipe));
}

function runBranch(execution: Execution, dot: Slot, node: BranchNode): Signal {
  const value = evaluatePipeline(execution, dot, node.pipe);
  if (node.kind !== 'range') {
    if (!isTrue(value)) return runList(execution, dot, node.elseList);
    return runList(execution, node.kind === 'with' ? value : dot, node.list);
  }
  const mark = execution.mark();
  const hasItems = eachItem(execution, node, value, (index, item) => {
    execution.budget.spend(1);
    setVariables(execution, node, index, item);
    const signal = runList(execution, item, node.list);
    execution.pop(mark);
    return signal !== 'break';
  });
  const signal = hasItems ? 'next' : runList(execution, dot, node.elseList);
  // A `break` in the else branch has no further effect.
  return signal === 'break' ? 'next' : signal;
}

/** A callback that runs one iteration of a `{{range}}` body. It returns false to end the loop. */
type Iteration = (index: Slot, item: Slot) => boolean;

function setVariables(execution: Execution, { pipe }: BranchNode, index: Slot, item: Slot): void {
  const [first, second] = pipe.decl;
  if (first === undefined) return;
  if (!pipe.isAssign) {
    execution.setTop(1, item);
    if (second !== undefined) execution.setTop(2, index);
    return;
  }
  execution.set(first.ident[0], second === undefined ? item : index);
  if (second !== undefined) execution.set(second.ident[0], item);
}

/** Calls `iterate` for each item of a slice, map, or integer range. Returns false if there were no items. */
function eachItem(execution: Execution, node: BranchNode, value: Value, iterate: Iteration): boolean {
  if (value === null) return false;
  if (value instanceof GoList) {
    const { items, type } = value;
    for (let place = 0; place < items.length; place++) {
      if (!iterate(BigInt(place), toSlot(type.elem, items[place] ?? null))) break;
    }
    return items.length > 0;
  }
  if (value instanceof GoMap) {
    const keys = sortedKeys(value);
    execution.budget.spend(keys.length);
    for (const key of keys) {
      if (!iterate(key, toSlot(value.type.elem, value.get(key) ?? null))) break;
    }
    return keys.length > 0;
  }
  const count = unwrapScalar(value);
  if (typeof count !== 'bigint') {
    return execution.fail(`range can't iterate over ${sprint([indirect(value)], execution.budget)}`);
  }
  if (node.pipe.decl.length > 1) {
    execution.fail(`can't use ${sprint([value], execution.budget)} to iterate over more than one variable`);
  }
  for (let index = 0n; index < count; index++) {
    const item = value instanceof Scalar ? scalar(value.type, index) : index;
    if (!iterate(null, item)) break;
  }
  return count > 0n;
}
