import type { HttpConfig } from '@tocsin/http/client/http-config';
import type { LabelNameMode } from '@tocsin/labels/label-set';
import type { RelabelConfig } from '@tocsin/labels/relabel/relabel';
import type { Discovery } from './discovery/target-group';

/** Everything about scraping in `prometheus.yml`. */
export interface ScrapingConfig {
  readonly configs: readonly ScrapeConfig[];
  /** Paths and patterns of files with further entries. Source: `scrape_config_files`. */
  readonly configFiles: readonly string[];
  readonly defaults: ScrapeDefaults;
}

/** An entry of `scrape_configs`, with the defaults of `global`. */
export interface ScrapeConfig extends ScrapeDefaults {
  /** A hash of all the entry's settings, including secrets, which tells a reload whether the entry has changed. */
  readonly revision: string;
  readonly jobName: string;
  readonly protocols: readonly ScrapeProtocol[];
  /** Defaults to `/metrics`. */
  readonly metricsPath: string;
  /** Defaults to `http`. */
  readonly scheme: string;
  readonly params: Readonly<Record<string, readonly string[]>>;
  /** Whether labels of the target's samples take precedence over those of the target. Defaults to false. */
  readonly honorLabels: boolean;
  /** Whether samples keep the times that the target gives them. Defaults to true. */
  readonly honorTimestamps: boolean;
  /** Whether series whose timestamps come from the target get stale markers. Defaults to false. */
  readonly trackTimestampsStaleness: boolean;
  /** Whether to ask for compressed responses. Defaults to true. */
  readonly enableCompression: boolean;
  /** The protocol to assume for a response without a known `Content-Type`. If null, such a scrape fails. */
  readonly fallbackProtocol: ScrapeProtocol | null;
  readonly discoveries: readonly Discovery[];
  readonly relabelConfigs: readonly RelabelConfig[];
  readonly metricRelabelConfigs: readonly RelabelConfig[];
  readonly http: HttpConfig;
  /** Whether the job scrapes Tocsin's own process. Defaults to false, and can't be set in a configuration file. */
  readonly isSelf?: boolean;
}

/** The limits for a job's scrapes. A scrape that exceeds one fails. All default to 0, which means no limit. */
export interface ScrapeLimits {
  /** The most bytes in a response after decompression. */
  readonly bodySizeLimit: number;
  /** The most samples in a scrape after relabeling. */
  readonly sampleLimit: number;
  /** The most targets in the job. If there are more, all of its scrapes fail. */
  readonly targetLimit: number;
  readonly labelLimit: number;
  readonly labelNameLengthLimit: number;
  readonly labelValueLengthLimit: number;
  /** The most dropped targets that the API lists. */
  readonly keepDroppedTargets: number;
}

/** An exposition format, named as in `scrape_protocols`. */
export type ScrapeProtocol = keyof typeof SCRAPE_PROTOCOLS;

/** Media types by protocol. Source: Prometheus `config.ScrapeProtocolsHeaders`. */
export const SCRAPE_PROTOCOLS = {
  PrometheusProto: 'application/vnd.google.protobuf;proto=io.prometheus.client.MetricFamily;encoding=delimited',
  'OpenMetricsText1.0.0': 'application/openmetrics-text;version=1.0.0',
  'OpenMetricsText0.0.1': 'application/openmetrics-text;version=0.0.1',
  'PrometheusText1.0.0': 'text/plain;version=1.0.0',
  'PrometheusText0.0.4': 'text/plain;version=0.0.4',
} as const;

/** What entries of `scrape_configs` inherit from `global`. */
export interface ScrapeDefaults extends ScrapeLimits {
  /** Defaults to 60,000. */
  readonly intervalMs: number;
  /** Not longer than the interval. Defaults to 10,000. */
  readonly timeoutMs: number;
  /** The protocols in order of preference. Null for the default, which depends on `wantsNativeHistograms`. */
  readonly protocols: readonly ScrapeProtocol[] | null;
  /** Source: `scrape_native_histograms`. Defaults to false. */
  readonly wantsNativeHistograms: boolean;
  /** Valid names of metrics and labels. */
  readonly nameMode: LabelNameMode;
  /** How targets should escape UTF-8 names: `allow-utf-8`, `underscores`, `dots`, or `values`. */
  readonly escaping: string;
  /** Whether to store further series about each scrape, such as its limits. Defaults to false. */
  readonly extraMetrics: boolean;
}
