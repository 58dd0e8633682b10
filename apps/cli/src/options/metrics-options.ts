import { join, resolve } from 'node:path';
import type { MetricsSettings } from '@tocsin/metrics/thread/metrics-options';
import { ALL_FEATURES, NO_FEATURES } from '@tocsin/promql/features';
import type { FlagValues } from '../command-line/parse-flags';
import { httpUrl } from './addresses';
import { positive } from './datasource-options';
import { redisOptions } from './redis-options';

/** Settings of the built-in metrics source; null if it is off. `prefix`: see `evaluatorOptions`. */
export function metricsOptions(flags: FlagValues, prefix: '' | 'evaluator.'): MetricsSettings | null {
  const use = flags.text('metrics.source');
  const hasDatasource = flags.texts('datasource.url').some((url) => url !== '');
  if (use === 'never' || (use === 'auto' && hasDatasource)) return null;
  return {
    folder: join(resolve(flags.text('storage.path')), 'metrics'),
    redis: redisOptions(flags),
    configFile: flags.text(`${prefix}config.file`) || null,
    scrapesSelf: flags.isOn('metrics.scrape-self'),
    remoteWriteUrls: flags.texts('remote-write.url').map((text) => httpUrl('remote-write.url', text)),
    retentionMs: positive(flags, 'metrics.retention', flags.durationMs('metrics.retention')),
    maxSeries: positive(flags, 'metrics.max-series'),
    maxMemoryBytes: positive(flags, 'metrics.max-memory-bytes'),
    lateMs: flags.durationMs('metrics.out-of-order-window'),
    isWipeAllowed: flags.isOn('metrics.enable-admin-api'),
    queries: {
      timeoutMs: positive(flags, 'query.timeout', flags.durationMs('query.timeout')),
      maxConcurrency: positive(flags, 'query.max-concurrency'),
      maxSamples: positive(flags, 'query.max-samples'),
      lookbackMs: positive(flags, 'query.lookback-delta', flags.durationMs('query.lookback-delta')),
      features: flags.text('rule.language') === 'promql' ? NO_FEATURES : ALL_FEATURES,
    },
  };
}
