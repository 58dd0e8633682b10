import type { Failure } from '@tocsin/go/failure';
import { formatFloat } from '@tocsin/go/number/format-float';
import { isValidLabelName, isValidMetricName, type Labels, sortedNames } from '@tocsin/labels/label-set';
import { normalizeFloatLabel } from './sample-value';
import { quoteLabel } from './tokens';

/** The metric types, indexed by their number in Prometheus's protobuf format. */
export const METRIC_TYPES = ['COUNTER', 'GAUGE', 'SUMMARY', 'UNTYPED', 'HISTOGRAM', 'GAUGE_HISTOGRAM'] as const;
/** The type of a metric family, named as in Prometheus's protobuf exposition format. */
export type MetricType = (typeof METRIC_TYPES)[number];

/** All metrics of one name, as clients push them. Source: `MetricFamily` of Prometheus's client model. */
export interface MetricFamily {
  readonly name: string;
  readonly type: MetricType;
  readonly help: string;
  /** For summaries and histograms, each item is a `Distribution`. */
  readonly metrics: readonly Metric[];
}

/** One label set of a metric family, with either a single value or the parts of a histogram or summary. */
export type Metric = PlainMetric | Distribution;

/** A counter, gauge, or untyped metric: one label set with a single value. */
interface PlainMetric {
  readonly labels: Labels;
  readonly value: number;
  readonly hasTime?: boolean;
}

/** A metric of a summary or a histogram. */
export interface Distribution {
  readonly labels: Labels;
  readonly count: number;
  readonly sum: number;
  /** The quantiles of a summary with their values, or the upper bounds of buckets with their counts. */
  readonly points: readonly Point[];
  readonly hasTime?: boolean;
}

/** A quantile with its value, or a bucket's upper bound with its cumulative count. */
export type Point = readonly [at: number, value: number];

/** The metric families of a push, or a parse error with the Pushgateway's wording. */
export type ParsedFamilies =
  | { readonly ok: true; /** By name. */ readonly families: ReadonlyMap<string, MetricFamily> }
  | Failure;

/** Returns whether this type is a summary or histogram, whose metrics each expand to several series. */
export function isDistribution(type: MetricType): boolean {
  return type === 'SUMMARY' || isHistogram(type);
}

/** Returns whether metrics of this type have buckets, which is also true of gauge histograms. */
export function isHistogram(type: MetricType): boolean {
  return type === 'HISTOGRAM' || type === 'GAUGE_HISTOGRAM';
}

/** One sample of a metric, which corresponds to one line of the text format. */
export interface MetricSample {
  /** The suffix for the family name, such as `_bucket`. Empty for plain metrics and quantiles. */
  readonly suffix: string;
  /** The sample's `le` or `quantile` label and its value, if it has one. */
  readonly point?: readonly [label: string, at: number];
  readonly value: number;
}

/** Expands a metric into its samples. A histogram always gets a `+Inf` bucket. */
export function expandSamples(metric: Metric, type: MetricType): MetricSample[] {
  if (!('points' in metric)) return [{ suffix: '', value: metric.value }];
  const { points, sum, count } = metric;
  const isComplete = !isHistogram(type) || points.some(([at]) => at === Infinity);
  const all: readonly Point[] = isComplete ? points : [...points, [Infinity, count]];
  const [suffix, label] = isHistogram(type) ? ['_bucket', 'le'] : ['', 'quantile'];
  return [
    ...all.map(([at, value]): MetricSample => ({ suffix, point: [label, at], value })),
    { suffix: '_sum', value: sum },
    { suffix: '_count', value: count },
  ];
}

/** Returns a sample's full label set, including `__name__`. */
export function getSampleLabels(name: string, labels: Labels, { suffix, point }: MetricSample): Labels {
  return { ...labels, __name__: name + suffix, ...(point && { [point[0]]: normalizeFloatLabel(String(point[1])) }) };
}

/**
 * Formats the `HELP` and `TYPE` lines. A gauge histogram becomes a histogram, because the text format has no such type.
 */
export function formatFamilyHeader({ name, type, help }: Omit<MetricFamily, 'metrics'>): string {
  const written = isValidMetricName(name, 'classic') ? name : quoteLabel(name);
  const helpLine = help === '' ? '' : `# HELP ${written} ${help.replaceAll('\\', '\\\\').replaceAll('\n', '\\n')}\n`;
  return `${helpLine}# TYPE ${written} ${isHistogram(type) ? 'histogram' : type.toLowerCase()}\n`;
}

/** Formats a metric's samples in the text format. `time` is appended to each line. */
export function formatMetricLines({ name, type }: Omit<MetricFamily, 'metrics'>, metric: Metric, time = ''): string {
  const labels = sortedNames(metric.labels).map((label) => formatLabel(label, metric.labels[label]!));
  const lines = expandSamples(metric, type).map(({ suffix, point, value }) => {
    const texts = point ? [...labels, formatLabel(point[0], formatFloat(point[1]))] : labels;
    return `${formatSeries(name + suffix, texts)} ${formatFloat(value)}${time}\n`;
  });
  return lines.join('');
}

/** Formats `name{labels}`, or `{"name",labels}` if the name has characters outside the classic set. */
export function formatSeries(name: string, labelTexts: readonly string[]): string {
  return isValidMetricName(name, 'classic') ? `${name}{${labelTexts}}` : `{${[quoteLabel(name), ...labelTexts]}}`;
}

/** Formats `label="value"`, quoting the name if it has characters outside the classic set. */
export function formatLabel(label: string, value: string): string {
  return `${isValidLabelName(label, 'classic') ? label : quoteLabel(label)}=${quoteLabel(value)}`;
}
