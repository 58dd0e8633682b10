import { getOrAdd } from '@tocsin/common/collections';
import { type Labels, labelValue } from '../label-set';
import type { Matcher } from './matcher';

/**
 * Finds the matcher lists that may match a label set without testing all of them: lists that require certain values of
 * a label are found by the value.
 */
export class MatcherLookup {
  /** Positions of lists by label name and value, ascending. */
  private readonly byLabel = new Map<string, Map<string, number[]>>();
  /** Lists that may match any label set, ascending. */
  private readonly others: number[] = [];

  constructor(lists: readonly (readonly Matcher[])[]) {
    const uses = countUses(lists);
    for (const [position, list] of lists.entries()) {
      const condition = mostSelective(list, uses);
      if (condition === null) this.others.push(position);
      else for (const value of condition.values) this.positions(condition.name, value).push(position);
    }
  }

  /** Positions of the lists that may match, ascending. */
  candidates(labels: Labels): readonly number[] {
    const found = this.others.length === 0 ? [] : [this.others];
    for (const [name, byValue] of this.byLabel) {
      const positions = byValue.get(labelValue(labels, name) ?? '');
      if (positions !== undefined) found.push(positions);
    }
    // Each list is stored once, so there are no duplicates.
    return found.length > 1 ? found.flat().sort((a, b) => a - b) : (found[0] ?? NONE);
  }

  private positions(name: string, value: string): number[] {
    const byValue = getOrAdd(this.byLabel, name, () => new Map<string, number[]>());
    return getOrAdd(byValue, value, () => []);
  }
}

const NONE: readonly number[] = [];

/** A label and all values that satisfy its matcher. */
interface Condition {
  readonly name: string;
  readonly values: readonly string[];
}

function toCondition({ name, op, value, regex }: Matcher): Condition | null {
  if (op === '=') return { name, values: [value] };
  return op === '=~' && regex?.literals ? { name, values: [...regex.literals] } : null;
}

/** How many lists require a label value: `severity="critical"` is less selective than `alertname="NodeDown"`. */
function countUses(lists: readonly (readonly Matcher[])[]): ReadonlyMap<string, number> {
  const uses = new Map<string, number>();
  for (const matcher of lists.flat()) {
    const condition = toCondition(matcher);
    for (const value of condition?.values ?? []) {
      const use = useKey(matcher.name, value);
      uses.set(use, (uses.get(use) ?? 0) + 1);
    }
  }
  return uses;
}

function mostSelective(list: readonly Matcher[], uses: ReadonlyMap<string, number>): Condition | null {
  let best: Condition | null = null;
  let fewest = Infinity;
  for (const matcher of list) {
    const condition = toCondition(matcher);
    if (condition === null) continue;
    // The empty value matches all alerts without the label.
    const cost = condition.values.includes('')
      ? Number.MAX_VALUE
      : condition.values.reduce((sum, value) => sum + uses.get(useKey(condition.name, value))!, 0);
    if (cost < fewest) [best, fewest] = [condition, cost];
  }
  return best;
}

function useKey(name: string, value: string): string {
  return `${name.length}:${name}${value}`;
}
