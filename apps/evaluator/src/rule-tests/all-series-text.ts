import { runAtOnce } from '@tocsin/common/time/slices';
import { formatFloat } from '@tocsin/go/number/format-float';
import type { MemorySeries } from '@tocsin/promql-engine/memory-series';
import { SampleColumns } from '@tocsin/promql-engine/sample-columns';
import { sortByLabels } from '@tocsin/promql-engine/vectors/series-labels';
import { seriesText } from '../datasource/series-text';

/** All series with their samples, in the form of Prometheus' range vectors. */
export function allSeriesText(series: MemorySeries): string {
  const numbers = [...series.select([])].map((number) => ({ number, labels: series.labels(number) }));
  return runAtOnce(sortByLabels(numbers))
    .map(({ number, labels }) => {
      const samples = new SampleColumns();
      series.read(number, -Infinity, Infinity, samples);
      const lines = Array.from({ length: samples.length }, (_, at) => at)
        .filter((at) => !samples.isStale(at))
        .map((at) => `${formatFloat(samples.values[at]!)} @[${samples.timesMs[at]}]`);
      return [`${seriesText(labels)} =>`, ...lines].join('\n');
    })
    .join('\n');
}
