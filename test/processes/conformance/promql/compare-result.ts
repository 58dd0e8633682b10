import { compareBytes } from '@tocsin/go/text/strings';
import { type Labels, formatLabelSet, sortedNames } from '@tocsin/labels/label-set';
import type { MatrixSeries, QueryResult, QueryValue } from '@tocsin/promql-engine/query-result';
import type { SeriesDescription, SeriesValue } from '@tocsin/promql/parse-series';
import type { QueryTimes } from '@tocsin/promql-engine/selectors/time-spans';
import type { Expected, ExpectedTexts, TextPattern } from './parse-script';

/** How a result differs from the expected one; null: not at all. */
export function findDifference(expected: Expected, result: QueryResult, range: QueryTimes): string | null {
  const { failure, value } = expected;
  if (!result.ok) {
    if (failure === null) return `failed: ${result.error}`;
    return matches(failure, result.error) ? null : `failed with ${result.error}, expected ${patternText(failure)}`;
  }
  if (failure !== null) return 'succeeded, expected a failure';
  const { warnings, infos } = result.annotations;
  return (
    textDifference('warning', expected.warnings, warnings) ??
    textDifference('info', expected.infos, infos) ??
    valueDifference(value, result.value, range, expected.isOrdered)
  );
}

function textDifference(kind: string, expected: ExpectedTexts, actual: readonly string[]): string | null {
  if (expected === 'any') return null;
  const patterns = expected === 'none' ? [] : expected;
  const missing = patterns.find((pattern) => !actual.some((text) => matches(pattern, text)));
  if (missing !== undefined) return `no ${kind} matches ${patternText(missing)}; got ${JSON.stringify(actual)}`;
  const extra = actual.find((text) => !patterns.some((pattern) => matches(pattern, text)));
  return extra === undefined ? null : `unexpected ${kind}: ${extra}`;
}

function matches({ text, regex }: TextPattern, actual: string): boolean {
  return regex === null ? text === null || text === actual : regex.test(actual);
}

function patternText({ text, regex }: TextPattern): string {
  return text ?? regex?.source ?? 'any';
}

function valueDifference(
  expected: Expected['value'],
  actual: QueryValue,
  range: QueryTimes,
  isOrdered: boolean,
): string | null {
  if (expected.type === 'scalar' || expected.type === 'string') {
    const isSame =
      actual.type === expected.type &&
      (actual.type === 'string' ? actual.value === expected.value : isNear(actual.value, Number(expected.value)));
    return isSame ? null : `expected ${expected.type} ${expected.value}, got ${valueText(actual)}`;
  }
  if (actual.type === 'scalar' || actual.type === 'string') return `expected series, got ${valueText(actual)}`;
  const series =
    actual.type === 'matrix'
      ? actual.series
      : actual.labels.map((labels, at) => {
          return { labels, timesMs: Float64Array.of(range.endMs), values: actual.values.subarray(at, at + 1) };
        });
  const isSorted = series.every((one, at) => at === 0 || compareSeries(series[at - 1]!.labels, one.labels) <= 0);
  if (actual.type === 'matrix' && !isSorted) return `series are not sorted: ${valueText(actual)}`;
  return seriesDifference(expected.series, series, range, isOrdered);
}

function seriesDifference(
  expected: readonly SeriesDescription[],
  actual: readonly MatrixSeries[],
  range: QueryTimes,
  isOrdered: boolean,
): string | null {
  const wanted = new Map(expected.map((series, at) => [formatLabelSet(series.labels), { at, ...series }]));
  for (const [at, { labels, timesMs, values }] of actual.entries()) {
    const name = formatLabelSet(labels);
    const one = wanted.get(name);
    const got = `got ${pointsText(timesMs, values)}`;
    if (one === undefined) return `unexpected series ${name}: ${got}`;
    if (isOrdered && one.at !== at) return `${name} is at position ${at + 1}, expected ${one.at + 1}`;
    wanted.delete(name);
    const points = pointsOf(one.values, range);
    const isSame =
      points.length === values.length &&
      points.every(([timeMs, value], index) => timeMs === timesMs[index] && isNear(value, values[index]!));
    if (!isSame) return `${name}: expected ${points.map(([timeMs, value]) => `${value} @${timeMs}`).join(' ')}, ${got}`;
  }
  const [missing] = wanted.keys();
  return missing === undefined ? null : `missing series ${missing}`;
}

function pointsOf(values: readonly SeriesValue[], { startMs, stepMs }: QueryTimes): [timeMs: number, value: number][] {
  return values.flatMap((value, at) => (typeof value === 'number' ? [[startMs + at * stepMs, value]] : []));
}

const TOLERANCE = 1e-6;
const MIN_NORMAL = 2 ** -1022;

/** Equal but for rounding. Source: Prometheus `util/almost`. */
function isNear(a: number, b: number): boolean {
  if (Object.is(a, b) || a === b) return true;
  const sum = Math.abs(a) + Math.abs(b);
  const difference = Math.abs(a - b);
  if (a === 0 || b === 0 || sum < MIN_NORMAL) return difference < TOLERANCE * MIN_NORMAL;
  return difference / Math.min(sum, Number.MAX_VALUE) < TOLERANCE;
}

/** By names and values. Source: Prometheus `labels.Compare`. */
function compareSeries(a: Labels, b: Labels): number {
  const [ofA, ofB] = [a, b].map((labels) => sortedNames(labels).flatMap((name) => [name, labels[name]!]));
  for (const [at, text] of ofA!.entries()) {
    if (at >= ofB!.length) return 1;
    const order = compareBytes(text, ofB![at]!);
    if (order !== 0) return order;
  }
  return ofA!.length - ofB!.length;
}

function valueText(value: QueryValue): string {
  switch (value.type) {
    case 'scalar':
    case 'string':
      return `${value.type} ${value.value}`;
    case 'vector':
      return value.labels.map((labels, at) => `${formatLabelSet(labels)} ${value.values[at]}`).join(', ') || 'nothing';
    case 'matrix':
      return value.series
        .map(({ labels, timesMs, values }) => `${formatLabelSet(labels)} ${pointsText(timesMs, values)}`)
        .join(', ');
  }
}

function pointsText(timesMs: Float64Array, values: Float64Array): string {
  return Array.from(values, (value, at) => `${value} @${timesMs[at]}`).join(' ') || 'no values';
}
