import { randomUUID } from 'node:crypto';
import { type Log, nullLog } from '@tocsin/common/log/log';
import { MetricsRegistry } from '@tocsin/common/metrics/registry.metrics';
import type { Clock } from '@tocsin/common/time/clock';
import { MemoryStore } from '@tocsin/state/disk/disk-table';
import { DiskRowStore } from '../../../storage/shared-rows/disk-row.store';
import { NO_TIMELINE, type Timeline } from '../../../storage/timeline/timeline-event';
import { OldSilencesService } from '../old-silences.service';
import { SeriesService } from '../recurring.service';
import { SilenceReportService } from '../silence-report.service';
import { SILENCES, type SilenceStore } from '../silence-store';
import type { SilencesOptions } from '../silences-options';
import { SilencesMetrics } from '../silences.metrics';
import { type SilenceIds, SilencesService } from '../silences.service';

/** Alertmanager's defaults. */
const DEFAULT_OPTIONS: SilencesOptions = {
  dataRetentionMs: 432_000_000,
  maintenanceIntervalMs: 900_000,
  maxSilences: null,
  maxSilenceBytes: null,
  logSilences: false,
  matcherMode: 'fallback',
};

interface Fakes {
  readonly store?: SilenceStore | undefined;
  readonly timeline?: Timeline;
  readonly log?: Log;
}

/** Returns a service that keeps its silences in memory. */
export function aSilencesService(
  clock: Clock,
  fakes: Fakes & { readonly ids?: SilenceIds } = {},
  options: Partial<SilencesOptions> = {},
): SilencesService {
  const { store = aStore(), ids = { next: () => randomUUID() }, timeline = NO_TIMELINE, log = nullLog } = fakes;
  const metrics = new SilencesMetrics(new MetricsRegistry(false));
  const series = new SeriesService(store, timeline, clock, log);
  const allOptions = { ...DEFAULT_OPTIONS, ...options };
  const report = new SilenceReportService(allOptions, timeline, log);
  return new SilencesService(allOptions, store, series, ids, report, metrics, clock);
}

/** Returns a service that deletes the old silences of this store. */
export function anOldSilencesService(
  clock: Clock,
  store: SilenceStore,
  options: Partial<SilencesOptions> = {},
  log: Log = nullLog,
): OldSilencesService {
  const metrics = new SilencesMetrics(new MetricsRegistry(false));
  return new OldSilencesService({ ...DEFAULT_OPTIONS, ...options }, store, metrics, clock, log);
}

function aStore(): SilenceStore {
  return new DiskRowStore(SILENCES, new MemoryStore());
}
