import { memoize } from '@tocsin/common/collections';
import { compileRegex } from '@tocsin/go/text/regex';
import type { Labels } from '@tocsin/labels/label-set';
import { compileLabelRegex } from '@tocsin/labels/matchers/label-regex';
import type { LabelMatcher } from '@tocsin/promql/ast';
import type { SampleColumns } from './sample-columns';

/**
 * The storage that the engine reads from. All methods are synchronous. While an evaluation yields, series may get new
 * samples, and old series may be removed, after which they have no samples or labels.
 */
export interface SeriesSource {
  /**
   * Returns the IDs of the series that match all matchers, without duplicates. Series without samples in the time range
   * (both ends inclusive) may be left out. Regexes match the whole value, and `.` matches a line break.
   */
  select(matchers: readonly LabelMatcher[], fromMs: number, toMs: number): ArrayLike<number>;

  /**
   * Appends the samples of a series in the time range, both ends included, ordered by time. Stale markers are samples,
   * too.
   */
  read(series: number, fromMs: number, toMs: number, into: SampleColumns): void;

  /** The value of a label, '' if the series does not have it. */
  label(series: number, name: string): string;

  /** All labels including `__name__`. Only called for series that are part of a result. */
  labels(series: number): Labels;
}

/** Returns all values that a matcher accepts if it lists them literally, and null otherwise. */
export function getLiteralValues({ operator, value }: LabelMatcher): ReadonlySet<string> | null {
  if (operator === '=') return new Set([value]);
  return operator === '=~' ? knownPattern(value).literals : null;
}

/** Compiles a matcher into a test for a label value. Pass `''` for a missing label. */
export function compileSeriesMatcher({ operator, value }: LabelMatcher): (value: string) => boolean {
  if (operator === '=') return (actual) => actual === value;
  if (operator === '!=') return (actual) => actual !== value;
  const { test } = knownPattern(value);
  return operator === '=~' ? test : (actual) => !test(actual);
}

interface SeriesPattern {
  readonly test: (value: string) => boolean;
  /** All values, if the pattern consists of literal alternatives; otherwise null. */
  readonly literals: ReadonlySet<string> | null;
}

/** Compiled patterns are cached, because rules use the same regex matchers at every evaluation. */
const knownPattern = memoize(1_000, compileDotAll);

/**
 * Compiles a PromQL regex, in which `.` also matches a line break. Label values rarely contain line breaks, so only
 * those that do use the full regex engine. All other values use the faster matcher from `libs/labels`.
 */
function compileDotAll(pattern: string): SeriesPattern {
  const compiled = compileLabelRegex(pattern);
  if (!compiled.ok) throw new Error(compiled.error);
  const { regex } = compiled;
  return {
    test: (value) => (value.includes('\n') ? matchesLines(pattern, value) : regex.test(value)),
    literals: regex.literals,
  };
}

function matchesLines(pattern: string, value: string): boolean {
  const compiled = compileRegex(`^(?s:${pattern})$`);
  return compiled.ok && compiled.regex.matches(value);
}
