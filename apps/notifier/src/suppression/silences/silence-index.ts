import { addCount, appendTo, getOrAdd } from '@tocsin/common/collections';
import { ascending } from '@tocsin/common/order';
import { type Labels, labelValue } from '@tocsin/labels/label-set';
import { type RegexShape, analyzeRegexLiterals } from '@tocsin/labels/matchers/label-regex';
import { createMatcher, type Matcher } from '@tocsin/labels/matchers/matcher';
import type { SilenceMatcher } from './silence';

/** A matcher set of a silence. */
export interface IndexedSet<Owner> {
  readonly owner: Owner;
  /** Sorted by cost, lowest first. */
  readonly matchers: readonly LazyMatcher[];
  /** Null if the set is not indexed, and so is tested for every alert. */
  readonly key: IndexKey | null;
}

/**
 * The key under which a matcher set is indexed: exact values, a prefix, a suffix, or a regex from one of its matchers.
 */
type IndexKey =
  | { readonly kind: 'values' | 'prefixes' | 'suffixes'; readonly name: string; readonly texts: Iterable<string> }
  | { readonly kind: 'tested'; readonly name: string; readonly matcher: LazyMatcher };

/**
 * The extra cost of indexing a matcher set by a regex. A regex is chosen only if every other key is already shared by
 * at least this many sets.
 */
const TEST_PENALTY = 16;

/**
 * The cost of testing one regex during a lookup, relative to checking one candidate matcher set. It is low because
 * regex results are cached.
 */
const TEST_COST = 1 / 16;

/** A regex with more literal alternatives (`a|b|c`) than this isn't indexed by its individual values. */
const MAX_KEYS = 64;

/**
 * Finds the matcher sets that match an alert without testing all of them.
 *
 * Each set is stored under its most selective matcher: a value (`=`, or a regex of literal alternatives), a prefix or
 * suffix, or a regex that is tested once for each value of the label. A set whose matchers can all match a missing
 * label, such as a set of negative matchers, can't be indexed and is tested for every alert.
 */
export class SilenceIndex<Owner> {
  private readonly labels = new Map<string, LabelIndex<IndexedSet<Owner>>>();
  private readonly notIndexed = new Set<IndexedSet<Owner>>();
  private readonly pool = new MatcherPool();

  add(owner: Owner, written: readonly SilenceMatcher[]): IndexedSet<Owner> {
    const matchers = written.map((matcher) => this.pool.acquire(matcher)).sort(ascending('cost'));
    const key = this.bestKey(matchers);
    const set = { owner, matchers, key };
    if (key === null) this.notIndexed.add(set);
    else {
      getOrAdd(this.labels, key.name, () => new LabelIndex()).add(key, set);
    }
    return set;
  }

  remove(set: IndexedSet<Owner>): void {
    for (const matcher of set.matchers) this.pool.release(matcher);
    if (set.key === null) return void this.notIndexed.delete(set);
    const index = this.labels.get(set.key.name);
    index?.remove(set.key, set);
    if (index?.isEmpty) this.labels.delete(set.key.name);
  }

  /** Returns the owners of the sets that match these labels. */
  owners(labels: Labels): Set<Owner> {
    const owners = new Set<Owner>();
    const test = (set: IndexedSet<Owner>): void => {
      if (!owners.has(set.owner) && matchesSet(set, labels)) owners.add(set.owner);
    };
    const testAll = (sets: readonly IndexedSet<Owner>[]): void => sets.forEach(test);
    for (const name in labels) this.labels.get(name)?.find(labels[name]!, testAll);
    this.notIndexed.forEach(test);
    return owners;
  }

  private bestKey(matchers: readonly LazyMatcher[]): IndexKey | null {
    let best: { key: IndexKey; load: number } | null = null;
    for (const key of matchers.flatMap(possibleKeys)) {
      const load = (key.kind === 'tested' ? TEST_PENALTY : 0) + (this.labels.get(key.name)?.estimateCost(key) ?? 0);
      if (best === null || load < best.load) best = { key, load };
    }
    return best?.key ?? null;
  }
}

/** Returns whether all matchers of a set match. */
export function matchesSet({ matchers }: Pick<IndexedSet<unknown>, 'matchers'>, labels: Labels): boolean {
  for (const matcher of matchers) if (!matcher.test(labelValue(labels, matcher.name) ?? '')) return false;
  return true;
}

/**
 * Returns the keys under which a matcher can be indexed. There are none if it also matches alerts without the label.
 */
function possibleKeys(matcher: LazyMatcher): IndexKey[] {
  const { name, op, value, shape } = matcher;
  if (op === '=') return value === '' ? [] : [{ kind: 'values', name, texts: [value] }];
  if (shape === null) return [];
  const { literals, prefix, suffix } = shape;
  if (literals !== null && literals.size <= MAX_KEYS) {
    return literals.has('') ? [] : [{ kind: 'values', name, texts: literals }];
  }
  const tested: IndexKey[] = matcher.test('') ? [] : [{ kind: 'tested', name, matcher }];
  if (suffix !== '') tested.push({ kind: 'suffixes', name, texts: [suffix] });
  return prefix === '' ? tested : [{ kind: 'prefixes', name, texts: [prefix] }, ...tested];
}

/** Maximum number of label values with cached results. */
const MAX_CACHED_VALUES = 50_000;

/**
 * Finds entries by the value of one label.
 *
 * Entries are stored under a value, a prefix or a suffix. Those that have none of these are found by testing their
 * matcher, once for each distinct value.
 */
class LabelIndex<Entry> {
  private readonly values = new TextIndex<Entry>();
  private readonly prefixes = new TextIndex<Entry>();
  private readonly suffixes = new TextIndex<Entry>();
  private tested: Tested<Entry>[] = [];
  private readonly testedBy = new Map<LazyMatcher, Tested<Entry>>();
  private removed = 0;
  /** Cached results by label value. `upTo` is how many entries of `tested` they cover. */
  private results = new Map<string, { upTo: number; hits: Tested<Entry>[] }>();

  get isEmpty(): boolean {
    return this.values.isEmpty && this.prefixes.isEmpty && this.suffixes.isEmpty && this.testedBy.size === 0;
  }

  /** Estimated cost of a look-up for the entries that are stored under this key. */
  estimateCost(key: IndexKey): number {
    return key.kind === 'tested' ? this.tested.length * TEST_COST : this[key.kind].estimateCost(key.texts);
  }

  add(key: IndexKey, entry: Entry): void {
    if (key.kind === 'tested') this.addTested(key.matcher, entry);
    else for (const text of key.texts) this[key.kind].add(text, entry);
  }

  remove(key: IndexKey, entry: Entry): void {
    if (key.kind === 'tested') this.removeTested(key.matcher, entry);
    else for (const text of key.texts) this[key.kind].remove(text, entry);
  }

  private addTested(matcher: LazyMatcher, entry: Entry): void {
    const known = this.testedBy.get(matcher);
    if (known !== undefined) {
      known.entries.push(entry);
      return;
    }
    const tested = { matcher, entries: [entry] };
    this.testedBy.set(matcher, tested);
    this.tested.push(tested);
  }

  private removeTested(matcher: LazyMatcher, entry: Entry): void {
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
    this.values.find(value, found);
    for (const length of this.prefixes.lengths.keys()) {
      if (length <= value.length) this.prefixes.find(value.slice(0, length), found);
    }
    for (const length of this.suffixes.lengths.keys()) {
      if (length <= value.length) this.suffixes.find(value.slice(value.length - length), found);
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

class TextIndex<Entry> {
  private readonly byText = new Map<string, Entry[]>();
  /** Number of entries by the length of their text. */
  readonly lengths = new Map<number, number>();

  get isEmpty(): boolean {
    return this.byText.size === 0;
  }

  /** How many entries a look-up of one of these texts returns at most. */
  estimateCost(texts: Iterable<string>): number {
    return Math.max(0, ...Array.from(texts, (text) => this.byText.get(text)?.length ?? 0));
  }

  add(text: string, entry: Entry): void {
    appendTo(this.byText, text, entry);
    this.count(text.length, 1);
  }

  remove(text: string, entry: Entry): void {
    const left = this.byText.get(text)?.filter((other) => other !== entry) ?? [];
    if (left.length > 0) this.byText.set(text, left);
    else this.byText.delete(text);
    this.count(text.length, -1);
  }

  find(text: string, found: (entries: readonly Entry[]) => void): void {
    const entries = this.byText.get(text);
    if (entries !== undefined) found(entries);
  }

  private count(length: number, more: number): void {
    if (addCount(this.lengths, length, more) <= 0) this.lengths.delete(length);
  }
}

/**
 * A matcher that compiles its regex on first use, because compiling those of thousands of silences would delay the
 * start.
 */
export class LazyMatcher {
  readonly name: string;
  readonly op: SilenceMatcher['op'];
  readonly value: string;
  /** Null unless the operator is `=~`. */
  readonly shape: RegexShape | null;
  /** Matchers with lower cost are tested first: equality, then prefixes and suffixes, then regexes. */
  readonly cost: number;
  /** Undefined until compiled. Null if the regex is invalid, in which case it matches nothing. */
  private compiled: Matcher | null | undefined;

  constructor({ name, op, value }: SilenceMatcher) {
    this.name = name;
    this.op = op;
    this.value = value;
    this.shape = op === '=~' ? analyzeRegexLiterals(value) : null;
    this.cost = this.shape === null ? (op === '!~' ? 3 : 0) : this.shape.literals === null ? 2 : 1;
  }

  /** Returns whether a label value matches. Pass '' for a missing label. */
  test(value: string): boolean {
    if (this.op === '=') return value === this.value;
    if (this.op === '!=') return value !== this.value;
    const { shape } = this;
    if (shape !== null) {
      if (shape.literals !== null) return shape.literals.has(value);
      if (!value.endsWith(shape.suffix) || !value.startsWith(shape.prefix)) return false;
    }
    if (this.compiled === undefined) {
      const created = createMatcher(this.name, this.op, this.value, 'silence');
      this.compiled = created.ok ? created.matcher : null;
    }
    return this.compiled?.matches(value) ?? false;
  }
}

/** Shares equal matchers between silences. */
class MatcherPool {
  private readonly byText = new Map<string, { matcher: LazyMatcher; uses: number }>();

  acquire(written: SilenceMatcher): LazyMatcher {
    const text = toMatcherKey(written);
    const known = getOrAdd(this.byText, text, () => ({ matcher: new LazyMatcher(written), uses: 0 }));
    known.uses++;
    return known.matcher;
  }

  release(matcher: LazyMatcher): void {
    const text = toMatcherKey(matcher);
    const known = this.byText.get(text);
    if (known !== undefined && --known.uses === 0) this.byText.delete(text);
  }
}

function toMatcherKey({ name, op, value }: SilenceMatcher): string {
  return `${name}\0${op}\0${value}`;
}
