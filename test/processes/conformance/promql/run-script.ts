import { type Labels, formatLabelSet, createLabels, labelValue } from '@tocsin/labels/label-set';
import { evaluateInstant, type Query } from '@tocsin/promql-engine/evaluate-query';
import { MemorySeries } from '@tocsin/promql-engine/memory-series';
import type { QueryOptions } from '@tocsin/promql-engine/query-options';
import type { QueryResult } from '@tocsin/promql-engine/query-result';
import { compileSeriesMatcher } from '@tocsin/promql-engine/series-source';
import { evaluateRange } from '@tocsin/promql-engine/testing/evaluate-text';
import type { Expression } from '@tocsin/promql/ast';
import { listSelectors } from '@tocsin/promql/expressions';
import { ALL_FEATURES } from '@tocsin/promql/features';
import { parseExpression } from '@tocsin/promql/parse-expression';
import type { SeriesValue } from '@tocsin/promql/parse-series';
import { printExpression } from '@tocsin/promql/print-expression';
import { findDifference } from './compare-result';
import { type Evaluation, type Load, parseScript } from './parse-script';
import { withFixedTime } from './with-fixed-time';

/** What became of an evaluation in a script. */
export type Outcome =
  | { readonly kind: 'passed' }
  | { readonly kind: 'failed'; readonly line: number; readonly expression: string; readonly reason: string }
  | { readonly kind: 'skipped'; readonly reason: SkipReason };

export type SkipReason = 'experimental' | 'native histogram';

/** Settings for which the scripts are written. */
const OPTIONS: Partial<QueryOptions> = { maxSamples: 10_000, delayedNameRemoval: true };
/** Instant queries that also run as range queries need more samples. */
const RANGE_OPTIONS = { ...OPTIONS, maxSamples: 20_000 };
const MINUTE = 60_000;

/** Runs a script and returns the outcome of each evaluation. Throws a `ScriptError` if the script is invalid. */
export function runScript(text: string): Outcome[] {
  let storage = new Storage();
  return parseScript(text).flatMap((command): Outcome[] => {
    switch (command.kind) {
      case 'clear':
        storage = new Storage();
        return [];
      case 'load':
        storage.load(command);
        return [];
      case 'evaluation':
        return [evaluate(command, storage)];
    }
  });
}

/** Experimental functions that the engine rejects. */
const unsupported = /\b(?:limit_ratio|start_timestamp)\b/;

function evaluate(evaluation: Evaluation, storage: Storage): Outcome {
  const { line, expression: text } = evaluation;
  const parsed = parseExpression(text, ALL_FEATURES);
  if (!parsed.ok) return { kind: 'failed', line, expression: text, reason: parsed.error };
  if (unsupported.test(text)) return { kind: 'skipped', reason: 'experimental' };
  const skipped = storage.reasonToSkip(parsed.expression) ?? (expectsHistogram(evaluation) ? 'native histogram' : null);
  if (skipped !== null) return { kind: 'skipped', reason: skipped };
  const query = { text, expression: parsed.expression };
  const reason =
    evaluation.mode === 'range'
      ? differenceOf(evaluation, () => evaluateRange(query, storage.series, evaluation.range, OPTIONS))
      : evaluateVariants(evaluation, query, storage);
  return reason === null ? { kind: 'passed' } : { kind: 'failed', line, expression: text, reason };
}

function expectsHistogram({ expected: { value } }: Evaluation): boolean {
  return value.type === 'series' && value.series.some(({ values }) => values.includes('histogram'));
}

function differenceOf({ expected, range }: Evaluation, run: () => QueryResult): string | null {
  try {
    return findDifference(expected, run(), range);
  } catch (error) {
    return `threw ${error instanceof Error ? (error.stack ?? '').split('\n').slice(0, 3).join(' ') : String(error)}`;
  }
}

/** Evaluates an instant query also as a range query, and with `@` at other times. All must have the same result. */
function evaluateVariants(evaluation: Evaluation, query: Query, storage: Storage): string | null {
  const { endMs } = evaluation.range;
  const difference = evaluateBothWays(evaluation, query, endMs, storage);
  if (difference !== null) return difference;
  const fixed = withFixedTime(query.expression, endMs);
  if (fixed === null) return null;
  const text = printExpression(fixed);
  const parsed = parseExpression(text, ALL_FEATURES);
  if (!parsed.ok) return `cannot read ${text}: ${parsed.error}`;
  const times = endMs === 0 ? [-1_000, 0, 1_000] : [-10 * endMs, 0, endMs / 5, endMs, 10 * endMs];
  for (const atMs of times) {
    const found = evaluateBothWays(evaluation, { text, expression: parsed.expression }, Math.trunc(atMs), storage);
    if (found !== null) return `${text} at ${atMs} ms: ${found}`;
  }
  return null;
}

/** Functions whose result depends on the range of the query. */
const readsRange = /\b(?:start|end|range|step)\(\)/;

function evaluateBothWays(evaluation: Evaluation, query: Query, atMs: number, storage: Storage): string | null {
  const { expected, range } = evaluation;
  const difference = differenceOf(evaluation, () => evaluateInstant(query, storage.series, atMs, OPTIONS));
  const isInstantOnly = expected.failure !== null || expected.value.type === 'string' || range.stepMs !== 1;
  if (difference !== null || isInstantOnly || readsRange.test(query.text)) return difference;
  const around = { startMs: atMs - MINUTE, endMs: atMs + MINUTE, stepMs: MINUTE };
  const inRange = differenceOf(
    // Series are always sorted. Annotations of the other steps are not expected.
    { ...evaluation, expected: { ...expected, isOrdered: false, warnings: 'any', infos: 'any' } },
    () => atMiddle(evaluateRange(query, storage.series, around, RANGE_OPTIONS), atMs, range.endMs, expected.value.type),
  );
  return inRange && `as a range query: ${inRange}`;
}

/** The values of a range query at one time, as the result of an instant query. */
function atMiddle(
  result: QueryResult,
  atMs: number,
  shownMs: number,
  type: 'scalar' | 'string' | 'series',
): QueryResult {
  if (!result.ok || result.value.type !== 'matrix') return result;
  const found = result.value.series.flatMap(({ labels, timesMs, values }) => {
    const at = timesMs.indexOf(atMs);
    return at === -1 ? [] : [{ labels, value: values[at]! }];
  });
  const values = Float64Array.from(found, ({ value }) => value);
  const value =
    type === 'scalar'
      ? ({ type: 'scalar', timeMs: shownMs, value: values[0] ?? NaN } as const)
      : ({ type: 'vector', timeMs: shownMs, labels: found.map(({ labels }) => labels), values } as const);
  return { ...result, value };
}

/** The series that a script has loaded. */
class Storage {
  readonly series = new MemorySeries();
  /** Labels of series that the engine cannot read, with the reason. */
  private readonly unreadable: { readonly labels: Labels; readonly reason: SkipReason }[] = [];

  load({ series, stepMs, addsNativeHistograms, withStartTimes }: Load): void {
    // If a series is listed twice, the second one counts.
    const unique = new Map(series.map((one) => [formatLabelSet(one.labels), one]));
    for (const { labels, values } of unique.values()) {
      if (values.includes('histogram')) this.unreadable.push({ labels, reason: 'native histogram' });
      this.append(labels, values, stepMs);
      const native = addsNativeHistograms ? nativeOf(labels) : null;
      if (native !== null) this.unreadable.push({ labels: native, reason: 'native histogram' });
    }
    for (const labels of withStartTimes) this.unreadable.push({ labels, reason: 'experimental' });
  }

  /** Why an expression cannot be evaluated: it may select a series that the engine cannot read. */
  reasonToSkip(expression: Expression): SkipReason | null {
    if (this.unreadable.length === 0) return null;
    for (const { matchers } of listSelectors(expression)) {
      const tests = matchers.map((matcher) => ({ name: matcher.name, matches: compileSeriesMatcher(matcher) }));
      const found = this.unreadable.find(({ labels }) => {
        return tests.every(({ name, matches }) => matches(labelValue(labels, name) ?? ''));
      });
      if (found !== undefined) return found.reason;
    }
    return null;
  }

  private append(labels: Labels, values: readonly SeriesValue[], stepMs: number): void {
    const samples = this.series.getOrCreateSamples(labels);
    for (const [at, value] of values.entries()) {
      const timeMs = at * stepMs;
      // A script may load a series again, with more samples.
      const isKnown = samples.length > 0 && samples.timesMs[samples.length - 1]! >= timeMs;
      if (isKnown || value === 'none' || value === 'histogram') continue;
      if (value === 'stale') samples.appendStale(timeMs);
      else samples.append(timeMs, value);
    }
  }
}

/** The native histogram that `load_with_nhcb` makes of a series of a classic one; null if it is none. */
function nativeOf(labels: Labels): Labels | null {
  const [, name] = /^(.*)_(?:bucket|count|sum)$/.exec(labels['__name__'] ?? '') ?? [];
  if (name === undefined) return null;
  return createLabels(Object.entries({ ...labels, __name__: name }).filter(([label]) => label !== 'le'));
}
