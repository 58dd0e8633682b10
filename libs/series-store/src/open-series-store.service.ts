import type { Log } from '@tocsin/common/log/log';
import type { MetricsRegistry } from '@tocsin/common/metrics/registry.metrics';
import type { Clock } from '@tocsin/common/time/clock';
import { isReadOnlyError, lockFolder, makeFolder } from '@tocsin/state/disk/folder-lock.client';
import { freeBytesOf, PartFiles } from './disk/part-files.store';
import { StoredParts } from './disk/stored-parts.store';
import { MemorySeriesStore, type StoreOptions } from './memory-series-store';
import { SeriesStoreMetrics } from './series-store.metrics';
import { SeriesStore } from './series-store.service';

export interface SeriesStoreOptions {
  /** Created if necessary. Only one process can use it. */
  readonly folder: string;
  /** Samples are kept at least this long, ms. */
  readonly windowMs: number;
  readonly limits: StoreOptions;
  readonly clock: Clock;
  readonly log: Log;
  readonly metrics: MetricsRegistry;
  /** Free space on the disk of the folder. */
  readonly freeBytes?: () => number;
  readonly hold?: typeof lockFolder;
}

/** Opens a folder with series and reads all of them. Rejects if another process uses it. On a read-only disk, new samples
 *  stay in memory. */
export async function openSeriesStore(options: SeriesStoreOptions): Promise<SeriesStore> {
  const { folder, limits, metrics, freeBytes = () => freeBytesOf(folder), hold = lockFolder } = options;
  makeFolder(folder);
  const lock = await hold(folder).catch((error: unknown) => {
    // Without writers it needs no lock.
    if (isReadOnlyError(error)) return null;
    throw error;
  });
  try {
    const files = new PartFiles(folder);
    if (lock !== null) files.removeUnfinished();
    const series = new MemorySeriesStore(limits);
    const parts = new StoredParts(files);
    const store = new SeriesStore(series, parts, {
      ...options,
      freeBytes,
      isReadOnly: lock === null,
      metrics: new SeriesStoreMetrics(metrics, series, parts),
    });
    await store.load();
    store.start(async () => lock?.release());
    return store;
  } catch (error) {
    await lock?.release();
    throw error;
  }
}
