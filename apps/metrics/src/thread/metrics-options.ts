import type { BuildInfo } from '@tocsin/common/metrics/build-info';
import type { RedisTlsSettings } from '@tocsin/state/instance/redis-certificates';
import type { RedisCredentials } from '@tocsin/state/redis/redis-credentials';
import type { Features } from '@tocsin/promql/features';

/** The settings of the built-in metrics store. They are plain data, because they are copied to its thread. */
export interface MetricsOptions extends MetricsSettings {
  readonly hostname: string;
  readonly build: BuildInfo;
}

/** The metrics store's settings that come from command-line flags. */
export interface MetricsSettings {
  /** The data directory. */
  readonly directory: string;
  /** The Redis through which instances share pushed metrics and rule series. Null without Redis. */
  readonly redis: {
    readonly url: string;
    readonly prefix: string;
    readonly tls?: RedisTlsSettings;
    readonly credentials?: RedisCredentials;
  } | null;
  /** Prometheus configuration file; null for defaults. */
  readonly configFile: string | null;
  /** Whether to scrape this process's own servers. The flag defaults to false. */
  readonly scrapesSelf: boolean;
  /** URLs of remote write targets, in addition to those of the configuration file. */
  readonly remoteWriteUrls: readonly string[];
  /** How long samples are kept. The flag defaults to 24 hours. */
  readonly retentionMs: number;
  /** The most series to store. The flag defaults to 1,000,000. */
  readonly maxSeries: number;
  /** The memory limit for series and samples. The flag defaults to 2 GiB. */
  readonly maxMemoryBytes: number;
  /** The out-of-order window: how far behind the store's newest sample a sample may be. The flag defaults to 0. */
  readonly lateMs: number;
  /** How long pushed groups are kept after their last push. The flag defaults to 0, which means forever. */
  readonly pushedRetentionMs: number;
  /** Whether clients may delete all pushed metrics with one request. The flag defaults to false. */
  readonly isWipeAllowed: boolean;
  readonly queries: {
    /** How long a query may run. The flag defaults to 2 minutes. */
    readonly timeoutMs: number;
    /** How many client queries may run at the same time. The flag defaults to 20. */
    readonly maxConcurrency: number;
    /** The most samples that a query may hold in memory. The flag defaults to 50,000,000. */
    readonly maxSamples: number;
    /** The lookback delta of instant selectors. The flag defaults to 5 minutes. */
    readonly lookbackMs: number;
    /** The experimental PromQL syntax that client queries may use, which is the same as for rules. None by default. */
    readonly features: Features;
    readonly delayedNameRemoval?: boolean;
  };
}
