import { countIf } from '@tocsin/common/collections';
import { quote } from '@tocsin/go/text/quote';
import { compareSeriesLabels, type Labels, labelSetsEqual } from '@tocsin/labels/label-set';
import { toSampleNumber } from '@tocsin/promql/native-histogram';
import { parseMetric } from '@tocsin/promql/parse-series';
import type { Sample } from '../../datasource/datasource';
import type { AlertTexts, ExpressionTest } from './rule-test.schema';

/** Why a test failed. `evalTimeMs` counts from the start of the test. */
export type RuleTestFailure =
  /** The test cannot run. */
  | { readonly kind: 'invalid'; readonly reason: string }
  /** A rule failed at `atMs`, epoch ms. */
  | { readonly kind: 'rule'; readonly rule: string; readonly atMs: number; readonly reason: string }
  | ({ readonly kind: 'alerts'; readonly alertname: string; readonly evalTimeMs: number } & AlertDifference & {
        readonly reasons: readonly MissingAlertReason[];
      })
  | {
      readonly kind: 'expression-failed';
      readonly expression: string;
      readonly evalTimeMs: number;
      readonly reason: string;
    }
  | ({ readonly kind: 'samples'; readonly expression: string; readonly evalTimeMs: number } & SampleDifference);

/** The expected and the actual alerts of a failed test, each sorted by labels. */
interface AlertDifference {
  readonly expected: readonly AlertTexts[];
  readonly actual: readonly AlertTexts[];
  /** The mismatches: each expected alert that isn't firing, paired with the most similar unexpected alert. */
  readonly pairs: readonly AlertPair[];
}

/** An expected alert and the firing alert that is most like it. One side is null if there is no counterpart. */
export type AlertPair =
  | { readonly expected: AlertTexts; readonly actual: AlertTexts }
  | { readonly expected: AlertTexts; readonly actual: null }
  | { readonly expected: null; readonly actual: AlertTexts };

/** The expected and the actual samples of a failed test, each sorted by labels. */
export interface SampleDifference {
  readonly expected: readonly ComparedSample[];
  readonly actual: readonly ComparedSample[];
}

export interface ComparedSample {
  readonly labels: Labels;
  readonly value: number;
}

/** Why an expected alert does not fire, for one of the rules with its name. */
export interface MissingAlertReason {
  readonly alert: Labels;
  /** When the alert became pending, and its rule's `for`. Null if it isn't pending. */
  readonly pending: { readonly sinceMs: number; readonly forMs: number } | null;
  /** Times of the values in `conditions`, ms since the start of the test. */
  readonly timesMs: readonly number[];
  readonly conditions: readonly ConditionHistory[];
}

/** A condition of the rule's expression, and the values it was compared with. */
export interface ConditionHistory {
  /** Such as `disk_free < 10`. */
  readonly text: string;
  /** The compared series, with one value per entry of `timesMs`. A value is null if there was no sample. */
  readonly series: readonly { readonly labels: Labels; readonly values: readonly (number | null)[] }[];
}

/** Compares expected and firing alerts, ignoring their order. Returns null if they match. */
export function compareAlerts(expected: readonly AlertTexts[], firing: readonly AlertTexts[]): AlertDifference | null {
  const missing: AlertTexts[] = [];
  const extra = [...firing];
  for (const alert of expected) {
    const at = extra.findIndex((other) => isSame(alert, other));
    if (at === -1) missing.push(alert);
    else extra.splice(at, 1);
  }
  if (missing.length + extra.length === 0) return null;
  return { expected: sorted(expected), actual: sorted(firing), pairs: pairUp(sorted(missing), sorted(extra)) };
}

function isSame(a: AlertTexts, b: AlertTexts): boolean {
  return labelSetsEqual(a.labels, b.labels) && labelSetsEqual(a.annotations, b.annotations);
}

function sorted(alerts: readonly AlertTexts[]): AlertTexts[] {
  return alerts
    .map(({ labels, annotations }) => ({ labels, annotations }))
    .sort((a, b) => compareSeriesLabels(a.labels, b.labels) || compareSeriesLabels(a.annotations, b.annotations));
}

/** Pairs each missing alert with the unexpected alert that shares the most labels with it. */
function pairUp(missing: readonly AlertTexts[], extra: readonly AlertTexts[]): AlertPair[] {
  const left = [...extra];
  const pairs = missing.map((expected): AlertPair => {
    const scores = left.map((actual) => commonTexts(expected.labels, actual.labels));
    // All alerts here have the same `alertname`, so require a second common label, unless only one pair is possible.
    const isSingle = missing.length === 1 && left.length === 1;
    const best = Math.max(...scores, isSingle ? 1 : 2);
    const at = scores.indexOf(best);
    const [actual] = at === -1 ? [] : left.splice(at, 1);
    return actual === undefined ? { expected, actual: null } : { expected, actual };
  });
  return [...pairs, ...left.map((actual): AlertPair => ({ expected: null, actual }))];
}

function commonTexts(a: Labels, b: Labels): number {
  return countIf(Object.keys(a), (name) => a[name] === b[name]);
}

/** Compares samples, ignoring their order. Returns null if they match, and an error message if `written` is invalid. */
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
  const actual = samples.map(({ labels, value }) => ({ labels, value: toSampleNumber(value) }));
  for (const list of [expected, actual]) list.sort((a, b) => compareSeriesLabels(a.labels, b.labels));
  const isSame =
    expected.length === actual.length &&
    expected.every(({ labels, value }, at) => {
      const other = actual[at];
      return other !== undefined && labelSetsEqual(labels, other.labels) && areEqual(value, other.value, isFuzzy);
    });
  return isSame ? null : { expected, actual };
}

/** NaN equals nothing, as in promtool. */
function areEqual(a: number, b: number, isFuzzy: boolean): boolean {
  if (a === b) return true;
  if (!isFuzzy || Number.isNaN(a) || Number.isNaN(b)) return false;
  const distance = toFloatRank(a) - toFloatRank(b);
  return distance === 1n || distance === -1n;
}

/** Returns the position of a number among all float64 values, so that adjacent floats differ by 1. */
function toFloatRank(value: number): bigint {
  const [bits = 0n] = new BigInt64Array(Float64Array.of(value).buffer);
  return bits < 0n ? -(2n ** 63n) - bits : bits;
}
