import { quote } from '@tocsin/go/text/quote';
import { compareSeriesLabels, labelSetsEqual } from '@tocsin/labels/label-set';
import { numberOfSample } from '@tocsin/promql/native-histogram';
import { parseMetric } from '@tocsin/promql/parse-series';
import type { Sample } from '../datasource/datasource';
import type { ExpressionTest } from './rule-test';
import type { ComparedSample, SampleDifference } from './rule-test-failure';

/** Null if the samples are as expected, in any order. A text: why the expected samples cannot be read. */
export function compareSamples(
  written: ExpressionTest['expected'],
  samples: readonly Sample[],
  isFuzzy: boolean,
): SampleDifference | string | null {
  const expected: ComparedSample[] = [];
  for (const { labels: text, value, histogram } of written) {
    const metric = parseMetric(text);
    if (!metric.ok) return `labels ${quote(text)}: ${metric.error}`;
    if (histogram !== '') return `labels ${quote(text)}: native histograms are not supported`;
    expected.push({ labels: metric.labels, value });
  }
  const actual = samples.map(({ labels, value }) => ({ labels, value: numberOfSample(value) }));
  for (const list of [expected, actual]) list.sort((a, b) => compareSeriesLabels(a.labels, b.labels));
  const isSame =
    expected.length === actual.length &&
    expected.every(({ labels, value }, at) => {
      const other = actual[at]!;
      return labelSetsEqual(labels, other.labels) && areEqual(value, other.value, isFuzzy);
    });
  return isSame ? null : { expected, actual };
}

/** NaN equals nothing, as in promtool. */
function areEqual(a: number, b: number, isFuzzy: boolean): boolean {
  if (a === b) return true;
  if (!isFuzzy || Number.isNaN(a) || Number.isNaN(b)) return false;
  const distance = placeOf(a) - placeOf(b);
  return distance === 1n || distance === -1n;
}

/** The place of a number in the order of all floats. */
function placeOf(value: number): bigint {
  const bits = new BigInt64Array(Float64Array.of(value).buffer)[0]!;
  return bits < 0n ? -(2n ** 63n) - bits : bits;
}
