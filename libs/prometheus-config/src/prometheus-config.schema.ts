import {
  any,
  copyShape,
  custom,
  DecodeContext,
  type Decoded,
  type Decoder,
  duration,
  listOrEmpty,
  object,
  orEmpty,
  string,
  withDefault,
} from '@tocsin/config/decode';
import type { YamlFinding, YamlLocation } from '@tocsin/config/yaml-document';
import { quote } from '@tocsin/go/text/quote';
import { type Labels, createLabels } from '@tocsin/labels/label-set';
import { alertingSection } from './alerting.schema';
import { unsupported } from './decoders';
import { labelSet } from './discovery/discovery.schema';
import type { PrometheusConfig } from './prometheus-config';
import { remoteWriteSection } from './remote-write.schema';
import { ignoring, nameMode, scrapeDefaultFields, toScrapeDefaults } from './scrape-defaults.schema';
import { scrapeSection } from './scrape.schema';

/** Values of environment variables. */
export type Environment = Readonly<Record<string, string | undefined>>;

/** Settings that do not concern rules and alerts: any value, no effect. */
function ignoredFields(...names: string[]): object {
  return Object.fromEntries(names.map((name) => [name, withDefault(any, null)]));
}

/** Whether this process scrapes. If it doesn't, scrape settings are ignored without a warning. */
export type Scraping = 'scrapes' | 'does not scrape';

/** Source: Prometheus `config.GlobalConfig`. */
function globalSection(environment: Environment, scraping: Scraping) {
  return orEmpty(
    object({
      ...(scraping === 'does not scrape' ? ignoring(scrapeDefaultFields) : scrapeDefaultFields),
      evaluation_interval: withDefault(duration, 60_000),
      rule_query_offset: withDefault(duration, 0),
      external_labels: withDefault(externalLabels(environment), { labels: {}, warnings: [] }),
      metric_name_validation_scheme: withDefault(nameMode, 'utf8' as const),
      ...ignoredFields('query_log_file', 'query_max_series', 'query_max_samples_read', 'query_max_duration', 'runtime'),
    }),
  );
}

interface ExternalLabels {
  readonly labels: Labels;
  /** Variables without a value. */
  readonly warnings: readonly YamlFinding[];
}

function externalLabels(environment: Environment): Decoder<ExternalLabels> {
  return {
    ...copyShape(labelSet),
    decode: (place, context) => {
      const warnings: YamlFinding[] = [];
      const pairs = Object.entries(labelSet.decode(place, context) ?? {}).map(([name, value]): [string, string] => {
        const expanded = expandVariables(value, environment);
        for (const variable of expanded.missing) {
          const message = `environment variable ${variable} is empty or not set, so label ${quote(name)} lacks it`;
          warnings.push(context.document.finding([...place.path, name], message));
        }
        return [name, expanded.text];
      });
      return { labels: createLabels(pairs), warnings };
    },
  };
}

/** Replaces `$NAME` and `${NAME}`; `$$` is a dollar sign. Source: Go `os.Expand`; unset variables are empty. */
function expandVariables(text: string, environment: Environment): { text: string; missing: readonly string[] } {
  const missing: string[] = [];
  const expanded = text.replace(/\$(?:\$|\{([^{}\n]*)\}|(\w+))/g, (_, inBraces?: string, bare?: string) => {
    const name = inBraces ?? bare;
    if (name === undefined) return '$';
    const value = environment[name] ?? '';
    if (value === '') missing.push(name);
    return value;
  });
  return { text: expanded, missing };
}

function filePatterns(kind: string): Decoder<readonly string[]> {
  const pattern = custom(string, (path, report) =>
    isRuleFilePattern(path) ? path : report(`invalid ${kind} file path ${quote(path)}`),
  );
  return listOrEmpty(pattern);
}

/** The sections of `prometheus.yml` that the evaluator uses, and those for scraping if this process scrapes. */
export function prometheusConfig(environment: Environment, scraping: Scraping): Decoder<PrometheusConfig> {
  return {
    ...copyShape(configFile(environment, scraping, {})),
    decode: (place, context) => {
      return configFile(environment, scraping, decodeGlobal(place, context, scraping)).decode(place, context);
    },
  };
}

type Global = NonNullable<Decoded<ReturnType<typeof globalSection>>>;

/** Other sections depend on `global`, so it is read first. Errors in it are reported by the main pass. */
function decodeGlobal(place: YamlLocation, { document }: DecodeContext, scraping: Scraping): Partial<Global> {
  const file = object({ global: globalSection({}, scraping) });
  return file.decode(place, new DecodeContext(document))?.global ?? {};
}

function configFile(
  environment: Environment,
  scraping: Scraping,
  inherited: Partial<Global>,
): Decoder<PrometheusConfig> {
  const mode = inherited.metric_name_validation_scheme ?? 'utf8';
  const scrapeDefaults = toScrapeDefaults(inherited, mode);
  const scrapeFields = {
    scrape_configs: scrapeSection(scrapeDefaults),
    scrape_config_files: filePatterns('scrape config'),
  };
  const file = object({
    global: globalSection(environment, scraping),
    rule_files: filePatterns('rule'),
    alerting: alertingSection(mode),
    remote_write: remoteWriteSection(mode),
    // Warn instead of ignoring this silently: without remote read, rules may see less data than in Prometheus.
    remote_read: unsupported('remote_read'),
    ...(scraping === 'does not scrape' ? ignoring(scrapeFields) : scrapeFields),
    ...ignoredFields('storage', 'tracing', 'otlp', 'runtime'),
  });
  return custom(file, ({ global, rule_files: ruleFiles, alerting, ...rest }, report) => {
    if (global.scrape_timeout > scrapeDefaults.intervalMs) {
      return report('global scrape timeout greater than scrape interval', ['global', 'scrape_timeout']);
    }
    return {
      evaluationIntervalMs: global.evaluation_interval || 60_000,
      ruleQueryOffsetMs: global.rule_query_offset,
      externalLabels: global.external_labels.labels,
      nameMode: global.metric_name_validation_scheme,
      ruleFiles,
      alertRelabelConfigs: alerting.alertRelabelConfigs,
      alertmanagers: alerting.alertmanagers,
      remoteWrites: rest.remote_write.configs,
      scraping:
        scraping === 'does not scrape'
          ? null
          : { configs: rest.scrape_configs.configs, configFiles: rest.scrape_config_files, defaults: scrapeDefaults },
      warnings: [
        ...global.external_labels.warnings,
        ...global.scrape_failure_log_file,
        ...global.convert_classic_histograms_to_nhcb,
        ...alerting.warnings,
        ...rest.remote_write.warnings,
        ...rest.remote_read,
        ...rest.scrape_configs.warnings,
      ],
      text: '',
    };
  });
}

/** Whether `rule_files` may contain this path: `*` only in the last element. Source: Prometheus configuration. */
export function isRuleFilePattern(path: string): boolean {
  return /^[^*]*(\*[^/]*)?$/.test(path);
}
