import { addCount, getOrAdd, sumBy } from '@tocsin/common/collections';
import { type Labels, labelValue } from '../label-set';
import type { Matcher } from './matcher';

/**
 * An index over many matcher lists, such as those of routes, that finds the lists that may match a label set without
 * testing them all. A list with a matcher such as `team="db"` is indexed under that label and value, and
 * one with `pod=~"db-.*"` under that label and prefix.
 */
export class MatcherLookup {
  /** The indexes of the matcher lists that require a label value, in ascending order, by label name and value. */
  private readonly byLabel = new Map<string, Map<string, number[]>>();
  /** The same for lists that require a prefix, by label name, length of the prefix, and prefix. */
  private readonly byPrefix = new Map<string, Map<number, Map<string, number[]>>>();
  /** The indexes of the matcher lists that require no specific value, and so are candidates for every label set. */
  private readonly others: number[] = [];

  constructor(lists: readonly (readonly Matcher[])[]) {
    const uses = countUses(lists);
    for (const [position, list] of lists.entries()) {
      const condition = mostSelective(list, uses);
      if (condition === null) this.others.push(position);
      else for (const value of condition.values) this.positions(condition, value).push(position);
    }
  }

  /** Returns the indexes of the matcher lists that may match these labels, in ascending order. */
  candidates(labels: Labels): readonly number[] {
    const found = this.others.length === 0 ? [] : [this.others];
    for (const [name, byValue] of this.byLabel) {
      const positions = byValue.get(labelValue(labels, name) ?? '');
      if (positions !== undefined) found.push(positions);
    }
    for (const [name, byLength] of this.byPrefix) {
      const value = labelValue(labels, name) ?? '';
      for (const [length, byText] of byLength) {
        const positions = byText.get(value.slice(0, length));
        if (positions !== undefined) found.push(positions);
      }
    }
    // Each list is stored once, so there are no duplicates.
    return found.length > 1 ? found.flat().sort((a, b) => a - b) : (found[0] ?? NONE);
  }

  private positions({ name, isPrefix }: Condition, value: string): number[] {
    if (isPrefix) {
      const byLength = getOrAdd(this.byPrefix, name, () => new Map<number, Map<string, number[]>>());
      const byText = getOrAdd(byLength, value.length, () => new Map<string, number[]>());
      return getOrAdd(byText, value, () => []);
    }
    const byValue = getOrAdd(this.byLabel, name, () => new Map<string, number[]>());
    return getOrAdd(byValue, value, () => []);
  }
}

const NONE: readonly number[] = [];

/** A label and all values that satisfy its matcher, or the one prefix that they all have. */
interface Condition {
  readonly name: string;
  readonly values: readonly string[];
  readonly isPrefix: boolean;
}

function toCondition({ name, op, value, regex }: Matcher): Condition | null {
  if (op === '=') return { name, values: [value], isPrefix: false };
  if (op !== '=~' || !regex) return null;
  if (regex.literals) return { name, values: [...regex.literals], isPrefix: false };
  return regex.prefix === '' ? null : { name, values: [regex.prefix], isPrefix: true };
}

/** Counts the matcher lists that require each label value. A rarely required value makes a better index key. */
function countUses(lists: readonly (readonly Matcher[])[]): ReadonlyMap<string, number> {
  const uses = new Map<string, number>();
  for (const matcher of lists.flat()) {
    const condition = toCondition(matcher);
    for (const value of condition?.values ?? []) {
      const use = useKey(matcher.name, value);
      addCount(uses, use);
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
    // Avoid indexing by the empty value, because it matches every alert that lacks the label.
    const cost = condition.values.includes('')
      ? Number.MAX_VALUE
      : sumBy(condition.values, (value) => uses.get(useKey(condition.name, value))!);
    if (cost < fewest) [best, fewest] = [condition, cost];
  }
  return best;
}

function useKey(name: string, value: string): string {
  return `${name.length}:${name}${value}`;
}
