import { type Labels, labelValue } from '@tocsin/labels/label-set';
import { LabelIndex } from './label-index';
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
