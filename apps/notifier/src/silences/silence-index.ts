import { type Labels, labelValue } from '@tocsin/labels/label-set';
import { type LazyMatcher, MatcherPool } from './lazy-matcher';
import type { SilenceMatcher } from './silence';

/** A matcher set of a silence. */
export interface IndexedSet<Owner> {
  readonly owner: Owner;
  /** By cost, lowest first. */
  readonly matchers: readonly LazyMatcher[];
  /** Null: the set is tested for every alert. */
  readonly key: IndexKey | null;
}

/** The part of one matcher under which a set is stored. */
type IndexKey =
  | { readonly kind: 'values'; readonly name: string; readonly texts: Iterable<string> }
  | { readonly kind: 'prefixes'; readonly name: string; readonly texts: Iterable<string> }
  | { readonly kind: 'suffix'; readonly name: string; readonly text: string }
  | { readonly kind: 'tested'; readonly name: string; readonly matcher: LazyMatcher };

/** A regex is tested only if every look-up key returns at least this many sets. */
const TEST_PENALTY = 16;

/** Cost of testing one regex compared with one set returned by a look-up: results are cached for each label value. */
const TEST_COST = 1 / 16;

/** A matcher with more alternatives is not used as a key. */
const MAX_KEYS = 64;

/**
 * Finds the matcher sets that match an alert without testing all of them.
 *
 * Each set is stored under its most selective matcher: a value (`=`, or a regex of literal alternatives), a prefix or suffix, or a
 * regex that is tested once for each value of the label. Sets that an alert without any of their labels may match, such as sets
 * of negative matchers, are tested for every alert.
 */
export class SilenceIndex<Owner> {
  private readonly labels = new Map<string, LabelIndex<IndexedSet<Owner>>>();
  private readonly notIndexed = new Set<IndexedSet<Owner>>();
  private readonly pool = new MatcherPool();

  add(owner: Owner, written: readonly SilenceMatcher[]): IndexedSet<Owner> {
    const matchers = written.map((matcher) => this.pool.acquire(matcher)).sort((a, b) => a.cost - b.cost);
    const set = { owner, matchers, key: this.bestKey(matchers) };
    if (set.key === null) this.notIndexed.add(set);
    else this.addUnder(set.key, set);
    return set;
  }

  remove(set: IndexedSet<Owner>): void {
    for (const matcher of set.matchers) this.pool.release(matcher);
    if (set.key === null) this.notIndexed.delete(set);
    else this.removeUnder(set.key, set);
  }

  /** The owners of matching sets. */
  owners(labels: Labels): Set<Owner> {
    const owners = new Set<Owner>();
    const test = (set: IndexedSet<Owner>): void => {
      if (!owners.has(set.owner) && isMatch(set, labels)) owners.add(set.owner);
    };
    const testAll = (sets: readonly IndexedSet<Owner>[]): void => sets.forEach(test);
    for (const name in labels) this.labels.get(name)?.find(labels[name]!, testAll);
    this.notIndexed.forEach(test);
    return owners;
  }

  private bestKey(matchers: readonly LazyMatcher[]): IndexKey | null {
    let best: { key: IndexKey; load: number } | null = null;
    for (const key of matchers.flatMap(possibleKeys)) {
      const load = this.loadOf(key);
      if (best === null || load < best.load) best = { key, load };
    }
    return best?.key ?? null;
  }

  /** Estimated cost of a look-up if the set is stored under this key. */
  private loadOf(key: IndexKey): number {
    const index = this.labels.get(key.name);
    switch (key.kind) {
      case 'values':
        return index?.loadOfValues(key.texts) ?? 0;
      case 'prefixes':
        return index?.loadOfPrefixes(key.texts) ?? 0;
      case 'suffix':
        return index?.loadOfSuffix(key.text) ?? 0;
      case 'tested':
        return TEST_PENALTY + (index?.loadOfTests ?? 0) * TEST_COST;
    }
  }

  private addUnder(key: IndexKey, set: IndexedSet<Owner>): void {
    let index = this.labels.get(key.name);
    if (index === undefined) this.labels.set(key.name, (index = new LabelIndex()));
    if (key.kind === 'values') index.addValues(key.texts, set);
    else if (key.kind === 'prefixes') index.addPrefixes(key.texts, set);
    else if (key.kind === 'suffix') index.addSuffix(key.text, set);
    else index.addTested(key.matcher, set);
  }

  private removeUnder(key: IndexKey, set: IndexedSet<Owner>): void {
    const index = this.labels.get(key.name);
    if (index === undefined) return;
    if (key.kind === 'values') index.removeValues(key.texts, set);
    else if (key.kind === 'prefixes') index.removePrefixes(key.texts, set);
    else if (key.kind === 'suffix') index.removeSuffix(key.text, set);
    else index.removeTested(key.matcher, set);
    if (index.isEmpty) this.labels.delete(key.name);
  }
}

/** Whether all matchers of a set match. */
export function isMatch({ matchers }: Pick<IndexedSet<unknown>, 'matchers'>, labels: Labels): boolean {
  for (const matcher of matchers) if (!matcher.test(labelValue(labels, matcher.name) ?? '')) return false;
  return true;
}

/** None for a matcher that also matches alerts without the label. */
function possibleKeys(matcher: LazyMatcher): IndexKey[] {
  const { name, op, value, shape } = matcher;
  if (op === '=') return value === '' ? [] : [{ kind: 'values', name, texts: [value] }];
  if (shape === null) return [];
  const { literals, prefix, suffix } = shape;
  if (literals !== null && literals.size <= MAX_KEYS) {
    return literals.has('') ? [] : [{ kind: 'values', name, texts: literals }];
  }
  const tested: IndexKey[] = matcher.test('') ? [] : [{ kind: 'tested', name, matcher }];
  if (suffix !== '') tested.push({ kind: 'suffix', name, text: suffix });
  return prefix === '' ? tested : [{ kind: 'prefixes', name, texts: [prefix] }, ...tested];
}

/** Maximum number of label values with cached results. */
const MAX_CACHED_VALUES = 50_000;

/**
 * Finds entries by the value of one label.
 *
 * Entries are stored under a value, a prefix or a suffix. Those that have none of these are found by testing their matcher, once
 * for each distinct value.
 */
class LabelIndex<Entry> {
  private readonly byValue = new Map<string, Entry[]>();
  private readonly byPrefix = new Map<string, Entry[]>();
  /** Number of prefixes by length. */
  private readonly prefixLengths = new Map<number, number>();
  private readonly bySuffix = new Map<string, Entry[]>();
  private readonly suffixLengths = new Map<number, number>();
  private tested: Tested<Entry>[] = [];
  private readonly testedBy = new Map<LazyMatcher, Tested<Entry>>();
  private removed = 0;
  /** Results by label value. `upTo`: how many of `tested` they include. */
  private results = new Map<string, { upTo: number; hits: Tested<Entry>[] }>();

  get isEmpty(): boolean {
    return this.byValue.size === 0 && this.byPrefix.size === 0 && this.bySuffix.size === 0 && this.testedBy.size === 0;
  }

  /** How many entries a look-up of one of these values returns at most. */
  loadOfValues(values: Iterable<string>): number {
    return longest(this.byValue, values);
  }

  loadOfPrefixes(prefixes: Iterable<string>): number {
    return longest(this.byPrefix, prefixes);
  }

  loadOfSuffix(suffix: string): number {
    return this.bySuffix.get(suffix)?.length ?? 0;
  }

  get loadOfTests(): number {
    return this.tested.length;
  }

  addValues(values: Iterable<string>, entry: Entry): void {
    for (const value of values) addTo(this.byValue, value, entry);
  }

  removeValues(values: Iterable<string>, entry: Entry): void {
    for (const value of values) removeFrom(this.byValue, value, entry);
  }

  addPrefixes(prefixes: Iterable<string>, entry: Entry): void {
    for (const prefix of prefixes) if (addTo(this.byPrefix, prefix, entry)) count(this.prefixLengths, prefix.length, 1);
  }

  removePrefixes(prefixes: Iterable<string>, entry: Entry): void {
    for (const prefix of prefixes)
      if (removeFrom(this.byPrefix, prefix, entry)) count(this.prefixLengths, prefix.length, -1);
  }

  addSuffix(suffix: string, entry: Entry): void {
    if (addTo(this.bySuffix, suffix, entry)) count(this.suffixLengths, suffix.length, 1);
  }

  removeSuffix(suffix: string, entry: Entry): void {
    if (removeFrom(this.bySuffix, suffix, entry)) count(this.suffixLengths, suffix.length, -1);
  }

  addTested(matcher: LazyMatcher, entry: Entry): void {
    const known = this.testedBy.get(matcher);
    if (known !== undefined) {
      known.entries.push(entry);
      return;
    }
    const tested = { matcher, entries: [entry] };
    this.testedBy.set(matcher, tested);
    this.tested.push(tested);
  }

  removeTested(matcher: LazyMatcher, entry: Entry): void {
    const known = this.testedBy.get(matcher);
    if (known === undefined) return;
    known.entries = known.entries.filter((other) => other !== entry);
    if (known.entries.length > 0) return;
    this.testedBy.delete(matcher);
    if (++this.removed * 2 <= this.tested.length) return;
    this.tested = [...this.testedBy.values()];
    this.removed = 0;
    this.results = new Map();
  }

  /** Calls `found` with the entries that may match an alert with this label value. */
  find(value: string, found: (entries: readonly Entry[]) => void): void {
    const same = this.byValue.get(value);
    if (same !== undefined) found(same);
    for (const length of this.prefixLengths.keys()) {
      const entries = value.length < length ? undefined : this.byPrefix.get(value.slice(0, length));
      if (entries !== undefined) found(entries);
    }
    for (const length of this.suffixLengths.keys()) {
      const entries = value.length < length ? undefined : this.bySuffix.get(value.slice(value.length - length));
      if (entries !== undefined) found(entries);
    }
    if (this.testedBy.size > 0) for (const { entries } of this.hits(value)) found(entries);
  }

  private hits(value: string): readonly Tested<Entry>[] {
    let result = this.results.get(value);
    if (result === undefined) {
      if (this.results.size >= MAX_CACHED_VALUES) this.results.clear();
      this.results.set(value, (result = { upTo: 0, hits: [] }));
    }
    for (; result.upTo < this.tested.length; result.upTo++) {
      const tested = this.tested[result.upTo]!;
      if (tested.matcher.test(value)) result.hits.push(tested);
    }
    return result.hits;
  }
}

interface Tested<Entry> {
  readonly matcher: LazyMatcher;
  entries: Entry[];
}

/** Whether it is the first entry of the key. */
function addTo<Entry>(map: Map<string, Entry[]>, key: string, entry: Entry): boolean {
  const entries = map.get(key);
  if (entries !== undefined) entries.push(entry);
  else map.set(key, [entry]);
  return entries === undefined;
}

/** Whether it was the last entry of the key. */
function removeFrom<Entry>(map: Map<string, Entry[]>, key: string, entry: Entry): boolean {
  const left = map.get(key)?.filter((other) => other !== entry) ?? [];
  if (left.length > 0) map.set(key, left);
  else map.delete(key);
  return left.length === 0;
}

function count(counts: Map<number, number>, length: number, more: number): void {
  const left = (counts.get(length) ?? 0) + more;
  if (left > 0) counts.set(length, left);
  else counts.delete(length);
}

function longest(map: ReadonlyMap<string, readonly unknown[]>, keys: Iterable<string>): number {
  let most = 0;
  for (const key of keys) most = Math.max(most, map.get(key)?.length ?? 0);
  return most;
}
