import { InvalidQueryError } from '@tocsin/common/errors/app-error';
import type { Result } from '@tocsin/go/failure';
import { quote } from '@tocsin/go/text/quote';
import { compareBytes } from '@tocsin/go/text/strings';
import { type Labels, labelValue, sortedNames } from '../label-set';
import { compileLabelRegex, type LabelRegex, type PatternSource, checkMatcherSize } from './label-regex';

/** The operator of a label matcher. As in Alertmanager, `=~` and `!~` match against the whole value. */
export type MatchOp = '=' | '!=' | '=~' | '!~';

/** A condition on one label. */
export interface Matcher {
  readonly name: string;
  readonly op: MatchOp;
  readonly value: string;
  /** Null for `=` and `!=`. */
  readonly regex: LabelRegex | null;
  /** Returns whether a label value satisfies the matcher. Pass `''` for a missing label. */
  matches(value: string): boolean;
}

export type CreatedMatcher = Result<{ matcher: Matcher }>;

/**
 * Where a matcher comes from. An `unchecked` matcher is parsed but not compiled, and matches nothing until it is passed
 * to `compileQueryMatchers`.
 */
export type MatcherSource = PatternSource | 'unchecked';

/** Creates a matcher. Regexes are anchored and use RE2 syntax; an invalid one returns Go's error text. */
export function createMatcher(name: string, op: MatchOp, value: string, source?: MatcherSource): CreatedMatcher {
  if (source === 'unchecked') return { ok: true, matcher: { name, op, value, regex: null, matches: () => false } };
  switch (op) {
    case '=':
      return { ok: true, matcher: { name, op, value, regex: null, matches: (actual) => actual === value } };
    case '!=':
      return { ok: true, matcher: { name, op, value, regex: null, matches: (actual) => actual !== value } };
    case '=~':
    case '!~': {
      const compiled = compileLabelRegex(value, source);
      if (!compiled.ok) return compiled;
      const { regex } = compiled;
      const wanted = op === '=~';
      return {
        ok: true,
        matcher: { name, op, value, regex, matches: (actual) => regex.test(actual, !wanted) === wanted },
      };
    }
  }
}

/**
 * Compiles the matchers of a client's query. Throws a `InvalidQueryError`, whose message starts with `prefix`, if they
 * are invalid or too large.
 */
export function compileQueryMatchers(
  written: readonly Pick<Matcher, 'name' | 'op' | 'value'>[],
  prefix = '',
): Matcher[] {
  const tooLarge = checkMatcherSize(written);
  if (tooLarge !== null) throw new InvalidQueryError(prefix + tooLarge);
  return written.map(({ name, op, value }) => {
    const created = createMatcher(name, op, value, 'query');
    if (!created.ok) throw new InvalidQueryError(prefix + created.error);
    return created.matcher;
  });
}

/** Whether labels satisfy all matchers. */
export function matchesLabels(matchers: readonly Matcher[], labels: Labels): boolean {
  for (const matcher of matchers) {
    if (!matcher.matches(labelValue(labels, matcher.name) ?? '')) return false;
  }
  return true;
}

/** Formats a matcher as `name="value"`. If the name needs quotes, both sides are quoted as in Go. */
export function formatMatcher(matcher: Pick<Matcher, 'name' | 'op' | 'value'>): string {
  const { name, op, value } = matcher;
  if (reservedChar.test(name)) return `${quote(name)}${op}${quote(value)}`;
  return `${name}${op}"${value.replace(/[\\\n"]/g, (char) => (char === '\n' ? '\\n' : `\\${char}`))}"`;
}

/** Formats matchers as `{a="1",b="2"}`, keeping their order. */
export function formatMatchers(matchers: readonly Pick<Matcher, 'name' | 'op' | 'value'>[]): string {
  return `{${matchers.map(formatMatcher).join(',')}}`;
}

/**
 * Formats labels as equality matchers, such as `{alertname="DiskFull",team="storage"}`. Empty if there are no labels.
 */
export function formatLabelMatchers(labels: Labels): string {
  const matchers = sortedNames(labels).map((name) => ({ name, op: '=' as const, value: labels[name] ?? '' }));
  return matchers.length === 0 ? '' : formatMatchers(matchers);
}

/** Orders the matchers of a route or rule by name, value and operator. */
export function compareMatchers(a: Matcher, b: Matcher): number {
  return compareBytes(a.name, b.name) || compareBytes(a.value, b.value) || opOrder[a.op] - opOrder[b.op];
}

const opOrder: Readonly<Record<MatchOp, number>> = { '=': 0, '!=': 1, '=~': 2, '!~': 3 };

const spaces = '\\t-\\r \\u0085\\u00a0\\u1680\\u2000-\\u200a\\u2028\\u2029\\u202f\\u205f\\u3000';

/** White space. Source: Go `unicode.IsSpace`. */
export const goSpace = new RegExp(`[${spaces}]`);

/** Characters that need quotes in names and values of the UTF-8 grammar. */
export const reservedChar = new RegExp(`[${spaces}{}!=~,\\\\"'\`]`);
