import type { Labels } from '@tocsin/labels/label-set';
import type { SeriesSink } from '@tocsin/series-store/series-sink';
import { allPoints, isHistogram, type Metric } from '../formats/metric-family';
import { floatLabel } from '../formats/sample-value';
import type { GroupMetric } from './pushed-group';

/** The series of a group in the store, with their current values. */
export interface PushedSeries {
  /** By the ids of the metrics. */
  readonly byMetric: ReadonlyMap<string, MetricSeries>;
  /** By series. */
  readonly values: ReadonlyMap<number, number>;
  /** Whether the store had room for all series. Otherwise the new ones are missing. */
  readonly isComplete: boolean;
}

interface MetricSeries {
  readonly metric: Metric;
  readonly series: readonly number[];
}

/** The series of a group. Those of metrics that it had before are known. */
export function findOrCreateSeries(
  metrics: readonly GroupMetric[],
  before: PushedSeries | undefined,
  sink: SeriesSink,
): PushedSeries {
  const byMetric = new Map<string, MetricSeries>();
  const values = new Map<number, number>();
  let isComplete = true;
  for (const groupMetric of metrics) {
    const { id, metric } = groupMetric;
    const known = before?.byMetric.get(id);
    const isKnown = known && haveSamePoints(known.metric, metric) && known.series.every((number) => sink.has(number));
    const series = isKnown ? known.series : seriesLabels(groupMetric).map((labels) => sink.seriesOf(labels));
    if (hasNoNull(series)) byMetric.set(id, { metric, series });
    else isComplete = false;
    for (const [at, value] of valuesOf(groupMetric).entries()) {
      const number = series[at] ?? null;
      // Metrics that differ only in labels without value are one series. The first counts.
      if (number !== null && !values.has(number)) values.set(number, value);
    }
  }
  return { byMetric, values, isComplete };
}

/** Whether the store has all series of a group. It removes those without recent samples. */
export function hasAll(sink: SeriesSink, { values, isComplete }: PushedSeries): boolean {
  if (!isComplete) return false;
  for (const series of values.keys()) if (!sink.has(series)) return false;
  return true;
}

function hasNoNull(series: readonly (number | null)[]): series is readonly number[] {
  return !series.includes(null);
}

/** The series of a metric. The order is that of `valuesOf`. */
function seriesLabels({ name, type, labels, metric }: GroupMetric): Labels[] {
  if (!('points' in metric)) return [{ ...labels, __name__: name }];
  const isBuckets = isHistogram(type);
  const pointName = isBuckets ? `${name}_bucket` : name;
  return [
    ...allPoints(metric, type).map(([at]) => ({
      ...labels,
      __name__: pointName,
      [isBuckets ? 'le' : 'quantile']: floatLabel(String(at)),
    })),
    { ...labels, __name__: `${name}_sum` },
    { ...labels, __name__: `${name}_count` },
  ];
}

function valuesOf({ metric, type }: GroupMetric): number[] {
  if (!('points' in metric)) return [metric.value];
  const values = allPoints(metric, type).map(([, value]) => value);
  values.push(metric.sum, metric.count);
  return values;
}

function haveSamePoints(a: Metric, b: Metric): boolean {
  if (!('points' in a) || !('points' in b)) return 'points' in a === 'points' in b;
  return a.points.length === b.points.length && a.points.every(([at], index) => at === b.points[index]![0]);
}
