import type { YamlFinding } from '@tocsin/config/yaml-document';
import type { HttpConfig } from '@tocsin/http/client/http-config';
import type { LabelNameMode, Labels } from '@tocsin/labels/label-set';
import type { RelabelConfig } from '@tocsin/labels/relabel/relabel';
import type { Discovery } from './discovery/target-group';
import type { RemoteWriteConfig } from './remote-write-config';
import type { ScrapingConfig } from './scrape-config';

/** The settings that the evaluator uses from `prometheus.yml`. */
export interface PrometheusConfig {
  /** Source: `global.evaluation_interval`. Defaults to 60,000. */
  readonly evaluationIntervalMs: number;
  /** Source: `global.rule_query_offset`. Defaults to 0. */
  readonly ruleQueryOffsetMs: number;
  /** Environment variables are expanded. Source: `global.external_labels`. */
  readonly externalLabels: Labels;
  /** Valid label names in rules. Source: `global.metric_name_validation_scheme`. Defaults to `utf8`. */
  readonly nameMode: LabelNameMode;
  /** Paths and patterns, relative to the directory of the file. */
  readonly ruleFiles: readonly string[];
  /** Relabels alerts for all Alertmanagers. Source: `alerting.alert_relabel_configs`. */
  readonly alertRelabelConfigs: readonly RelabelConfig[];
  readonly alertmanagers: readonly AlertmanagerConfig[];
  /** Source: `remote_write`. */
  readonly remoteWrites: readonly RemoteWriteConfig[];
  /** Null if this process does not scrape. */
  readonly scraping: ScrapingConfig | null;
  /** Settings that this version does not support, and probable mistakes. */
  readonly warnings: readonly YamlFinding[];
  /** The text of the file; '' without a file. */
  readonly text: string;
}

/** An entry of `alerting.alertmanagers`. */
export interface AlertmanagerConfig {
  readonly discoveries: readonly Discovery[];
  /** Defaults to `http`. */
  readonly scheme: 'http' | 'https';
  /** Path that alerts are posted to. Source: `path_prefix`. Defaults to `/api/v2/alerts`. */
  readonly alertsPath: string;
  /** Timeout of a request, in milliseconds. Defaults to 10,000. */
  readonly timeoutMs: number;
  readonly http: HttpConfig;
  /** Applied to discovered targets. */
  readonly relabelConfigs: readonly RelabelConfig[];
  /** Applied to alerts for these Alertmanagers only. */
  readonly alertRelabelConfigs: readonly RelabelConfig[];
}

export const DEFAULT_PROMETHEUS_CONFIG: PrometheusConfig = {
  evaluationIntervalMs: 60_000,
  ruleQueryOffsetMs: 0,
  externalLabels: {},
  nameMode: 'utf8',
  ruleFiles: [],
  alertRelabelConfigs: [],
  alertmanagers: [],
  remoteWrites: [],
  scraping: null,
  warnings: [],
  text: '',
};

/** Returns whether a text looks like a rule file, without parsing it. */
export function isRuleFile(text: string): boolean {
  return /^["']?groups["']?:/m.test(text) || /^\s*\{\s*["']?groups["']?\s*:/.test(text);
}
