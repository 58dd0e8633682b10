import { counter, gauge } from '@tocsin/common/metrics/metric-definition';
import { type MetricsRegistry, registerMetrics } from '@tocsin/common/metrics/registry.metrics';
import type { StoredParts } from './disk/stored-parts.store';
import { OUTCOME } from './series-sink';

const TYPE = ['type'] as const;

/** Names, types and labels of `prometheus_*` are those of Prometheus. */
export const seriesStoreMetrics = {
  series: gauge('prometheus_tsdb_head_series', 'Series in the store.'),
  stored: counter('prometheus_tsdb_head_samples_appended_total', 'Samples stored.', TYPE),
  outOfOrder: counter(
    'prometheus_tsdb_out_of_order_samples_total',
    'Samples rejected because their series has a newer one.',
    TYPE,
  ),
  tooOld: counter('prometheus_tsdb_out_of_bound_samples_total', 'Samples rejected because they are too old.', TYPE),
  tooNew: counter('tocsin_store_future_samples_total', 'Samples rejected because they are too far in the future.'),
  duplicate: counter(
    'tocsin_store_duplicate_samples_total',
    'Samples rejected because their series has another value at the same time.',
  ),
  unwritten: counter(
    'tocsin_store_unwritten_samples_total',
    'Samples that could not be written to disk, and were either rejected or kept only in memory.',
  ),
  memory: gauge('tocsin_store_memory_bytes', 'Memory used by series and samples.'),
  logBytes: gauge('prometheus_tsdb_wal_storage_size_bytes', 'Size of the write-ahead log on disk.'),
  chunkBytes: gauge('prometheus_tsdb_storage_blocks_bytes', 'Size of the compressed samples on disk.'),
  corruptions: counter('prometheus_tsdb_wal_corruptions_total', 'Corrupt sections of data files found at startup.'),
} as const;

/** The current size of the series store, as reported by its gauges. */
interface StoreSizes {
  readonly seriesCount: number;
  readonly memoryBytes: number;
}

/** Native histograms are not stored, so this is the only type. */
const FLOAT = { type: 'float' } as const;

export class SeriesStoreMetrics {
  private readonly metrics;

  constructor(registry: MetricsRegistry, store: StoreSizes, parts: Pick<StoredParts, 'getSize'>) {
    const metrics = (this.metrics = registerMetrics(registry, seriesStoreMetrics));
    for (const each of [metrics.stored, metrics.outOfOrder, metrics.tooOld]) each.inc(FLOAT, 0);
    registry.beforeScrape(() => {
      metrics.series.set(store.seriesCount);
      metrics.memory.set(store.memoryBytes);
      metrics.logBytes.set(parts.getSize('log'));
      metrics.chunkBytes.set(parts.getSize('chunks'));
    });
  }

  appended(outcomes: ArrayLike<number>, length: number): void {
    const counts = [0, 0, 0, 0, 0, 0];
    for (let at = 0; at < length; at++) counts[outcomes[at]!]!++;
    const { stored, duplicate, outOfOrder, tooOld, tooNew } = this.metrics;
    stored.inc(FLOAT, counts[OUTCOME.stored]);
    if (counts[OUTCOME.stored] === length) return;
    duplicate.inc(counts[OUTCOME.duplicate]);
    outOfOrder.inc(FLOAT, counts[OUTCOME.outOfOrder]);
    tooOld.inc(FLOAT, counts[OUTCOME.tooOld]);
    tooNew.inc(counts[OUTCOME.tooNew]);
  }

  /** The samples could not be written. */
  unwritten(samples: number): void {
    this.metrics.unwritten.inc(samples);
  }

  countCorruption(): void {
    this.metrics.corruptions.inc();
  }
}
