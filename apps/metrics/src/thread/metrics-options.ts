import type { BuildInfo } from '@tocsin/common/metrics/build-info';
import type { TlsFiles } from '@tocsin/http/client/http-config';
import type { Features } from '@tocsin/promql/features';

/** Settings of the metrics source: plain data, because another thread gets them. */
export interface MetricsOptions extends MetricsSettings {
  readonly hostname: string;
  readonly build: BuildInfo;
}

/** What flags set. */
export interface MetricsSettings {
  /** Folder of its data. */
  readonly folder: string;
  /** The Redis that instances share, with which they share pushed metrics and the series of rules; null: none. */
  readonly redis: { readonly url: string; readonly prefix: string; readonly tls?: TlsFiles } | null;
  /** Prometheus configuration file; null for defaults. */
  readonly configFile: string | null;
  /** Whether the servers of this process are targets, too. Default of the flag false. */
  readonly scrapesSelf: boolean;
  /** URLs of remote write targets, in addition to those of the configuration file. */
  readonly remoteWriteUrls: readonly string[];
  /** How long samples are kept, ms. Default of the flag 24 hours. */
  readonly retentionMs: number;
  /** Default of the flag 1,000,000. */
  readonly maxSeries: number;
  /** Default of the flag 2 GiB. */
  readonly maxMemoryBytes: number;
  /** How much older than the newest sample of all series late samples may be, ms. Default of the flag 0. */
  readonly lateMs: number;
  /** How long pushed groups stay after their last push, ms. Default of the flag 0: forever. */
  readonly pushedRetentionMs: number;
  /** Whether clients can remove all pushed metrics at once. Default of the flag false. */
  readonly isWipeAllowed: boolean;
  readonly queries: {
    /** Time of a query, ms. Default of the flag 120 000. */
    readonly timeoutMs: number;
    /** Queries of clients that run at the same time. Default of the flag 20. */
    readonly maxConcurrency: number;
    /** Samples that a query may hold in memory. Default of the flag 50,000,000. */
    readonly maxSamples: number;
    /** How old the sample of an instant selector may be, ms. Default of the flag 300 000. */
    readonly lookbackMs: number;
    /** Experimental syntax that queries of clients may use, as rules may. Default of the flag: none. */
    readonly features: Features;
    readonly delayedNameRemoval?: boolean;
  };
}
