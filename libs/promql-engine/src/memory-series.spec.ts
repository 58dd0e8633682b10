import { MemorySeries } from './memory-series';
import { seriesSourceContract } from './series-source.contract';

seriesSourceContract('MemorySeries', (series) => {
  const source = new MemorySeries();
  for (const { labels, samples } of series) source.getOrCreateSamples(labels).appendFrom(samples, 0, samples.length);
  return source;
});
