import type { Labels } from '@tocsin/labels/label-set';
import type { SeriesSink } from '@tocsin/series-store/series-sink';
import { allPoints, isHistogram, type Metric, samplesOf } from '../formats/metric-family';
import { floatLabel } from '../formats/sample-value';
import type { GroupMetric } from './pushed-group';

/** The series of a group in the store, with their current values. */
export interface PushedSeries {
  /** By series. */
  readonly values: ReadonlyMap<number, number>;
  /** Whether the store had room for all series. Otherwise the new ones are missing. */
  readonly isComplete: boolean;
}

/** The series of a group. */
export function findOrCreateSeries(metrics: readonly GroupMetric[], sink: SeriesSink): PushedSeries {
  const values = new Map<number, number>();
  let isComplete = true;
  for (const { name, type, labels, metric } of metrics) {
    for (const { suffix, point, value } of samplesOf(metric, type)) {
      const pointLabel = point && { [point[0]]: floatLabel(String(point[1])) };
      const series = sink.seriesOf({ ...labels, __name__: name + suffix, ...pointLabel });
      if (series === null) isComplete = false;
      // Metrics that differ only in labels without value are one series. The first counts.
      else if (!values.has(series)) values.set(series, value);
    }
  }
  return { values, isComplete };
}

/** Whether the store has all series of a group. It removes those without recent samples. */
export function hasAll(sink: SeriesSink, { values, isComplete }: PushedSeries): boolean {
  if (!isComplete) return false;
  for (const series of values.keys()) if (!sink.has(series)) return false;
  return true;
}
