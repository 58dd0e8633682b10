import {
  bool,
  custom,
  DecodeContext,
  type Decoder,
  duration,
  list,
  mapOrEmpty,
  object,
  optional,
  string,
  withDefault,
} from '@tocsin/config/decode';
import { markAsLosingAlerts, type YamlFinding } from '@tocsin/config/yaml-document';
import { quote } from '@tocsin/go/text/quote';
import type { LabelNameMode } from '@tocsin/labels/label-set';
import { relabelConfigs } from '@tocsin/labels/relabel/relabel.schema';
import { unsupported, withInlineHttp, withRevision } from './decoders';
import { checkTargets } from './discovery/discovered-endpoints';
import {
  listDiscoveries,
  discoveryFields,
  collectDiscoveryWarnings,
  createUnsupportedDiscoveryFields,
} from './discovery/discovery.schema';
import type { ScrapeConfig, ScrapeDefaults } from './scrape-config';
import {
  defaultProtocols,
  escapingScheme,
  histogramFields,
  isUsedProtocol,
  limitFields,
  toScrapeLimits,
  nameMode,
  scrapeFailureLogFile,
  scrapeProtocol,
  scrapeProtocols,
} from './scrape-defaults.schema';

const NO_TARGETS =
  'and its targets are not scraped: use static_configs, file_sd_configs, http_sd_configs or dns_sd_configs';
const POWERS_OF_2 = 'and has no effect: native histograms get classic buckets at powers of 2';

interface ScrapeSection {
  readonly configs: readonly ScrapeConfig[];
  /** Warnings about settings that have no effect. */
  readonly warnings: readonly YamlFinding[];
}

/** The section `scrape_configs`. */
export function scrapeSection(defaults: ScrapeDefaults): Decoder<ScrapeSection> {
  return withDefault(
    custom(list(scrapeConfig(defaults)), (entries, report) => {
      const names = new Set<string>();
      entries.forEach(({ config: { jobName } }, at) => {
        if (names.has(jobName)) report(`found multiple scrape configs with job name ${quote(jobName)}`, [at]);
        names.add(jobName);
      });
      return { configs: entries.map(({ config }) => config), warnings: entries.flatMap(({ warnings }) => warnings) };
    }),
    { configs: [], warnings: [] },
  );
}

/** A file that `scrape_config_files` names. */
export function scrapeConfigFile(defaults: ScrapeDefaults): Decoder<ScrapeSection> {
  const file = object({ scrape_configs: scrapeSection(defaults) });
  return custom(file, ({ scrape_configs: section }) => section);
}

interface CheckedScrapeConfig {
  readonly config: ScrapeConfig;
  readonly warnings: readonly YamlFinding[];
}

/** Source: Prometheus `config.ScrapeConfig`. */
function scrapeConfig(defaults: ScrapeDefaults): Decoder<CheckedScrapeConfig> {
  const decoders = {
    utf8: scrapeConfigWith('utf8', defaults),
    classic: scrapeConfigWith('classic', defaults),
  };
  const inherited = decoders[defaults.nameMode];
  return {
    ...inherited,
    decode: (place, context) => {
      if (place.node === null) return context.report(place.offset, place.path, 'empty or null scrape config section');
      // Read the name validation scheme first, because relabeling rules depend on it. The main pass reports its errors.
      const { metric_name_validation_scheme: own } =
        ownNameMode.decode(place, new DecodeContext(context.document)) ?? {};
      return (own === undefined ? inherited : decoders[own]).decode(place, context);
    },
  };
}

const ownNameMode = object({ metric_name_validation_scheme: optional(nameMode) });

function scrapeConfigWith(mode: LabelNameMode, defaults: ScrapeDefaults): Decoder<CheckedScrapeConfig> {
  const fields = object({
    job_name: withDefault(string, ''),
    honor_labels: withDefault(bool, false),
    honor_timestamps: withDefault(bool, true),
    track_timestamps_staleness: withDefault(bool, false),
    params: mapOrEmpty(list(string)),
    scrape_interval: withDefault(duration, 0),
    scrape_timeout: withDefault(duration, 0),
    scrape_protocols: scrapeProtocols,
    fallback_scrape_protocol: optional(scrapeProtocol),
    metrics_path: withDefault(string, '/metrics'),
    scheme: withDefault(string, 'http'),
    enable_compression: withDefault(bool, true),
    ...limitFields,
    metric_name_validation_scheme: optional(nameMode),
    metric_name_escaping_scheme: escapingScheme,
    extra_scrape_metrics: optional(bool),
    scrape_failure_log_file: scrapeFailureLogFile,
    ...histogramFields,
    native_histogram_bucket_limit: unsupported('native_histogram_bucket_limit', POWERS_OF_2, limitFields.sample_limit),
    native_histogram_min_bucket_factor: unsupported('native_histogram_min_bucket_factor', POWERS_OF_2),
    ...discoveryFields,
    ...createUnsupportedDiscoveryFields(NO_TARGETS),
    relabel_configs: relabelConfigs(mode),
    metric_relabel_configs: relabelConfigs(mode),
  });
  return custom(withRevision(withInlineHttp(fields), defaults), (raw, report) => {
    const { job_name: jobName, fallback_scrape_protocol: fallback } = raw;
    if (jobName === '') return report('job_name is empty');
    const forJob = `for scrape config with job name ${quote(jobName)}`;
    const intervalMs = raw.scrape_interval || defaults.intervalMs;
    if (raw.scrape_timeout > intervalMs) return report(`scrape timeout greater than scrape interval ${forJob}`);
    const ownEscaping = mode === 'classic' ? 'underscores' : 'allow-utf-8';
    const inherited = raw.metric_name_validation_scheme === undefined ? defaults.escaping : ownEscaping;
    const escaping = raw.metric_name_escaping_scheme || inherited;
    if (escaping === 'allow-utf-8' && mode === 'classic') {
      return report('utf8 metric names requested but validation scheme is not set to UTF8');
    }
    // Check the addresses only if there is no relabeling, which could turn any string into a valid address.
    if (raw.relabel_configs.length === 0)
      checkTargets(raw.static_configs, (address) => !address.includes('/'), 'metrics_path', report);
    const wantsNativeHistograms = raw.scrape_native_histograms ?? defaults.wantsNativeHistograms;
    const config: ScrapeConfig = {
      revision: raw.revision,
      jobName,
      intervalMs,
      timeoutMs: raw.scrape_timeout || Math.min(defaults.timeoutMs, intervalMs),
      metricsPath: raw.metrics_path,
      scheme: raw.scheme,
      params: raw.params,
      honorLabels: raw.honor_labels,
      honorTimestamps: raw.honor_timestamps,
      trackTimestampsStaleness: raw.track_timestamps_staleness,
      enableCompression: raw.enable_compression,
      protocols: raw.scrape_protocols ?? defaults.protocols ?? defaultProtocols(wantsNativeHistograms),
      wantsNativeHistograms,
      fallbackProtocol: fallback !== undefined && isUsedProtocol(fallback) ? fallback : null,
      ...toScrapeLimits(raw, defaults),
      nameMode: mode,
      escaping,
      extraMetrics: raw.extra_scrape_metrics ?? defaults.extraMetrics,
      discoveries: listDiscoveries(raw),
      relabelConfigs: raw.relabel_configs,
      metricRelabelConfigs: raw.metric_relabel_configs,
      http: raw.http,
    };
    const histograms = [
      ...raw.convert_classic_histograms_to_nhcb,
      ...raw.native_histogram_bucket_limit,
      ...raw.native_histogram_min_bucket_factor,
    ];
    const undiscovered = collectDiscoveryWarnings(raw).map(markAsLosingAlerts);
    return { config, warnings: [...raw.scrape_failure_log_file, ...histograms, ...undiscovered] };
  });
}
