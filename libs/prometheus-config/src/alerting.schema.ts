import {
  custom,
  type Decoder,
  duration,
  listOrEmpty,
  object,
  orEmpty,
  string,
  withDefault,
} from '@tocsin/config/decode';
import type { YamlFinding } from '@tocsin/config/yaml-document';
import { quote } from '@tocsin/go/text/quote';
import type { LabelNameMode } from '@tocsin/labels/label-set';
import type { RelabelConfig } from '@tocsin/labels/relabel/relabel';
import { relabelConfigs } from '@tocsin/labels/relabel/relabel.schema';
import { unsupported, withInlineHttp } from './decoders';
import { getAlertsPath, checkTargets, isTargetAddress } from './discovery/discovered-endpoints';
import {
  listDiscoveries,
  discoveryFields,
  collectDiscoveryWarnings,
  createUnsupportedDiscoveryFields,
} from './discovery/discovery.schema';
import type { AlertmanagerConfig } from './prometheus-config';

/** The section `alerting`. */
interface AlertingConfig {
  readonly alertRelabelConfigs: readonly RelabelConfig[];
  readonly alertmanagers: readonly AlertmanagerConfig[];
  /** Warnings about settings that have no effect. */
  readonly warnings: readonly YamlFinding[];
}

/**
 * Returns the decoder for `alerting`. `mode` decides which label names relabeling may create. Source: Prometheus's
 * `config.AlertingConfig`.
 */
export function alertingSection(mode: LabelNameMode): Decoder<AlertingConfig> {
  const section = object({
    alert_relabel_configs: relabelConfigs(mode),
    alertmanagers: listOrEmpty(alertmanager(mode)),
  });
  return custom(orEmpty(section), ({ alert_relabel_configs: alertRelabelConfigs, alertmanagers }) => ({
    alertRelabelConfigs,
    alertmanagers: alertmanagers.map(({ config }) => config).filter(mayHaveTargets),
    warnings: alertmanagers.flatMap(({ warnings }) => warnings),
  }));
}

/**
 * Returns false for an entry of `alerting.alertmanagers` that can never have targets. Prometheus's default
 * `prometheus.yml` has such an entry, which must not count as a configured Alertmanager.
 */
function mayHaveTargets({ discoveries }: AlertmanagerConfig): boolean {
  return discoveries.some((one) => one.kind !== 'static' || one.groups.some(({ targets }) => targets.length > 0));
}

interface CheckedAlertmanager {
  readonly config: AlertmanagerConfig;
  readonly warnings: readonly YamlFinding[];
}

/** Source: Prometheus `config.AlertmanagerConfig`. */
function alertmanager(mode: LabelNameMode): Decoder<CheckedAlertmanager> {
  const fields = object({
    ...discoveryFields,
    ...createUnsupportedDiscoveryFields(),
    scheme: withDefault(string, 'http'),
    path_prefix: withDefault(string, '/'),
    timeout: withDefault(duration, 10_000),
    api_version: withDefault(string, 'v2'),
    sigv4: unsupported('sigv4'),
    relabel_configs: relabelConfigs(mode),
    alert_relabel_configs: relabelConfigs(mode),
  });
  return custom(withInlineHttp(fields), (raw, report) => {
    if (raw.api_version !== 'v2') {
      return report(`expected Alertmanager api version to be one of [v2] but got ${raw.api_version}`, ['api_version']);
    }
    if (raw.scheme !== 'http' && raw.scheme !== 'https') {
      return report(`expected scheme http or https, got ${quote(raw.scheme)}`, ['scheme']);
    }
    // Check the addresses only if there is no relabeling, which could turn any string into a valid address.
    if (raw.relabel_configs.length === 0) checkTargets(raw.static_configs, isTargetAddress, 'path_prefix', report);
    const config: AlertmanagerConfig = {
      discoveries: listDiscoveries(raw),
      scheme: raw.scheme,
      alertsPath: getAlertsPath(raw.path_prefix),
      timeoutMs: raw.timeout,
      http: raw.http,
      relabelConfigs: raw.relabel_configs,
      alertRelabelConfigs: raw.alert_relabel_configs,
    };
    return { config, warnings: [...collectDiscoveryWarnings(raw), ...raw.sigv4] };
  });
}
