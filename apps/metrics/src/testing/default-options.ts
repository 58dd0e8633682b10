import { NO_BUILD } from '@tocsin/common/testing/no-build';
import { testDirectory } from '@tocsin/common/testing/test-directory';
import { NO_FEATURES } from '@tocsin/promql/features';
import { join } from 'node:path';
import type { MetricsOptions } from '../thread/metrics-options';

/** Options for tests. Each test gets its own data directory. */
export function defaultOptions(): MetricsOptions {
  return {
    directory: join(testDirectory(), 'metrics'),
    redis: null,
    configFile: null,
    scrapesSelf: false,
    remoteWriteUrls: [],
    retentionMs: 86_400_000,
    maxSeries: 1000,
    maxMemoryBytes: 1e9,
    lateMs: 0,
    pushedRetentionMs: 0,
    isWipeAllowed: false,
    hostname: 'host',
    build: NO_BUILD,
    queries: { timeoutMs: 120_000, maxConcurrency: 20, maxSamples: 1e6, lookbackMs: 300_000, features: NO_FEATURES },
  };
}
