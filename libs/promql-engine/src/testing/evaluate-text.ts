import { runToCompletion } from '@tocsin/common/time/slices';
import type { Labels } from '@tocsin/labels/label-set';
import { ALL_FEATURES } from '@tocsin/promql/features';
import { parseExpression } from '@tocsin/promql/parse-expression';
import { parseSeries } from '@tocsin/promql/parse-series';
import { evaluateInstant, type Query, startRange } from '../evaluate-query';
import { MemorySeries } from '../memory-series';
import type { QueryOptions } from '../query-options';
import type { QueryResult, QueryValue } from '../query-result';
import type { QueryTimes } from '../selectors/time-spans';
import type { SeriesSource } from '../series-source';
import { formatSeriesLabels, METRIC_NAME, SeriesLabels } from '../vectors/series-labels';

/** Series from descriptions such as `up{job="a"} 1+2x5 _ stale`. Their values are a minute apart, from time 0. */
export function minutely(...descriptions: readonly string[]): MemorySeries {
  const series = new MemorySeries();
  for (const description of descriptions) {
    const parsed = parseSeries(description);
    if (!parsed.ok) throw new Error(`${description}: ${parsed.error}`);
    const samples = series.getOrCreateSamples(parsed.labels);
    for (const [at, value] of parsed.values.entries()) {
      if (value === 'stale') samples.appendStale(at * 60_000);
      else if (typeof value === 'number') samples.append(at * 60_000, value);
    }
  }
  return series;
}

/** Parses a query with all experimental PromQL features enabled. Throws if it is invalid. */
export function parseTestQuery(text: string): Query {
  const parsed = parseExpression(text, ALL_FEATURES);
  if (!parsed.ok) throw new Error(parsed.error);
  return { text, expression: parsed.expression };
}

/** The result of an instant query as text: `up{job="a"} 1` for each series, or the error. */
export function resultAt(
  source: SeriesSource,
  text: string,
  minute: number,
  options: Partial<QueryOptions> = {},
): readonly string[] {
  return describe(evaluateInstant(parseTestQuery(text), source, minute * 60_000, options));
}

/** The result of a range query as text: `up{job="a"} 1@0 3@1` for each series, or the error. All times are minutes. */
export function resultOver(
  source: SeriesSource,
  text: string,
  [from, to, step]: readonly [from: number, to: number, step: number],
  options: Partial<QueryOptions> = {},
): readonly string[] {
  const range = { startMs: from * 60_000, endMs: to * 60_000, stepMs: step * 60_000 };
  return describe(evaluateRange(parseTestQuery(text), source, range, options));
}

function describe(result: QueryResult): readonly string[] {
  return result.ok ? describeValue(result.value) : [`${result.reason}: ${result.error}`];
}

function describeValue(value: QueryValue): readonly string[] {
  switch (value.type) {
    case 'scalar':
    case 'string':
      return [String(value.value)];
    case 'vector':
      return value.labels.map((labels, at) => `${metricText(labels)} ${value.values[at]}`);
    case 'matrix':
      return value.series.map(({ labels, timesMs, values }) => {
        return [metricText(labels), ...Array.from(values, (one, at) => `${one}@${timesMs[at]! / 60_000}`)].join(' ');
      });
  }
}

function metricText({ [METRIC_NAME]: name = '', ...labels }: Labels): string {
  return name + (Object.keys(labels).length === 0 && name !== '' ? '' : formatSeriesLabels(SeriesLabels.of(labels)));
}

/** Runs a range query to completion and returns its result, unlike `startRange`, which returns a generator. */
export function evaluateRange(
  query: Query,
  source: SeriesSource,
  range: QueryTimes,
  options: Partial<QueryOptions> = {},
): QueryResult {
  return runToCompletion(startRange(query, source, range, options));
}
