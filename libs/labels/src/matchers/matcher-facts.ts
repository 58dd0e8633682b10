import type { Matcher } from './matcher';

interface LabelFacts {
  readonly own: Matcher[];
  /** Possible values of the label. Null: too many to list. */
  possible: readonly string[] | null;
}

/**
 * Logical conclusions about alerts that match all of the given matchers.
 *
 * `true` is always correct; `false` may also mean "unknown". Regexes are only compared as text and tested on literal
 * values.
 */
export class MatcherFacts {
  private readonly labels = new Map<string, LabelFacts>();

  constructor(matchers: readonly Matcher[]) {
    for (const matcher of matchers) {
      const facts = this.labels.get(matcher.name);
      if (facts) facts.own.push(matcher);
      else this.labels.set(matcher.name, { own: [matcher], possible: null });
    }
    for (const facts of this.labels.values()) facts.possible = possibleValues(facts.own);
  }

  /** Whether no alert can match all matchers. */
  contradict(): boolean {
    return [...this.labels.values()].some(({ own, possible }) =>
      possible === null ? own.some((matcher) => isNegated(own, matcher)) : possible.length === 0,
    );
  }

  /** Whether each alert that matches also matches `matchers`. */
  imply(matchers: readonly Matcher[]): boolean {
    return matchers.every((matcher) => {
      const { own, possible } = this.labels.get(matcher.name) ?? NO_FACTS;
      if (possible !== null) return possible.every((value) => matcher.matches(value));
      return matchesEverything(matcher) || own.some((other) => isSame(other, matcher)) || excludesTheSame(own, matcher);
    });
  }

  /** Keys of `ImpliedIndex` that can contain implied matchers. */
  indexKeys(): string[] {
    return [...this.labels].flatMap(([name, { own, possible }]) => {
      if (possible !== null) return [`${name}=${possible[0] ?? ''}`, `${name} listed`];
      return [`${name} unlisted`, ...own.map(({ op, value }) => `${name}${op}${value}`)];
    });
  }
}

/** Finds lists of matchers that facts imply, without comparing the facts with every list. */
export class ImpliedIndex<T> {
  private readonly entries = new Map<
    string,
    { readonly at: number; readonly matchers: readonly Matcher[]; item: T }[]
  >();
  private size = 0;

  add(matchers: readonly Matcher[], item: T): void {
    const entry = { at: this.size++, matchers, item };
    // One matcher is enough. Many lists may share `severity="critical"`, so the rarest one is chosen.
    const countOf = ([first = '']: readonly string[]): number => this.entries.get(first)?.length ?? 0;
    const choices = matchers.map(indexKeysOf).filter((keys) => keys.length > 0);
    const keys = choices.reduce((best, other) => (countOf(other) < countOf(best) ? other : best), choices[0] ?? ['']);
    for (const key of keys) {
      const list = this.entries.get(key);
      if (list === undefined) this.entries.set(key, [entry]);
      else list.push(entry);
    }
  }

  /** The item that was added first and fulfils the condition. The facts must not contradict each other. */
  first(facts: MatcherFacts, condition: (item: T) => boolean = () => true): T | null {
    let found: { readonly at: number; readonly item: T } | null = null;
    for (const key of ['', ...facts.indexKeys()]) {
      for (const entry of this.entries.get(key) ?? []) {
        if (found !== null && entry.at >= found.at) break;
        if (facts.imply(entry.matchers) && condition(entry.item)) found = entry;
      }
    }
    return found?.item ?? null;
  }
}

/** Facts that imply the matcher have one of these keys. The first is the rarest. None: any facts may imply it. */
function indexKeysOf({ name, op, value, regex }: Matcher): readonly string[] {
  if (op === '=') return [`${name}=${value}`];
  const literals = regex?.literals ?? null;
  if (literals?.size === 0 || value === '.*') return [];
  if (op === '=~' && literals !== null) return Array.from(literals, (literal) => `${name}=${literal}`);
  return op === '=~' && value !== '.+'
    ? [`${name}=~${value}`, `${name} listed`]
    : [`${name} unlisted`, `${name} listed`];
}

const NO_FACTS: LabelFacts = { own: [], possible: null };

/** Anybody can send a silence with a long list and slow patterns for the same label. */
const MAX_COMPARISONS = 256;

function possibleValues(own: readonly Matcher[]): readonly string[] | null {
  for (const { op, value, regex } of own) {
    const listed = op === '=' ? [value] : op === '=~' ? regex?.literals : null;
    if (!listed) continue;
    const candidates = [...listed];
    if (candidates.length * (own.length - 1) > MAX_COMPARISONS) return null;
    return candidates.filter((candidate) => own.every((matcher) => matcher.matches(candidate)));
  }
  return null;
}

/** Whether the opposite of a matcher is among `own`: `=~"x"` and `!~"x"`. */
function isNegated(own: readonly Matcher[], { op, value }: Matcher): boolean {
  return op === '=~' && own.some((other) => other.op === '!~' && other.value === value);
}

function isSame(a: Matcher, b: Matcher): boolean {
  return a.op === b.op && a.value === b.value;
}

function matchesEverything({ op, value }: Matcher): boolean {
  return op === '=~' && value === '.*';
}

/** Whether the matcher excludes only a few literal values, and `own` excludes each of them, too. */
function excludesTheSame(own: readonly Matcher[], { op, value, regex }: Matcher): boolean {
  const excluded = op === '!=' ? [value] : op === '!~' ? regex?.literals : value === '.+' && op === '=~' ? [''] : null;
  return excluded ? [...excluded].every((candidate) => own.some((other) => !other.matches(candidate))) : false;
}
