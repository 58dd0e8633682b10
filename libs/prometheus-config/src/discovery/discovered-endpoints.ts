import { posix } from 'node:path';
import { hideUrlSecrets } from '@tocsin/config/secret';
import { quote } from '@tocsin/go/text/quote';
import { DEFAULT_HTTP_CONFIG, type HttpConfig } from '@tocsin/http/client/http-config';
import { describeNumericHost } from '@tocsin/http/client/http-result';
import { type Labels, labelValue } from '@tocsin/labels/label-set';
import { relabel, type RelabelConfig } from '@tocsin/labels/relabel/relabel';
import type { AlertmanagerConfig } from '../prometheus-config';
import { ADDRESS, type TargetGroup } from './target-group';

/** The endpoints of an entry of `alerting.alertmanagers`. */
export interface DiscoveredEndpoints {
  /** URLs that alerts are posted to, without duplicates. */
  readonly active: readonly string[];
  /** URLs that `relabel_configs` dropped. */
  readonly dropped: readonly string[];
  /** Errors of targets without a valid URL. */
  readonly problems: readonly string[];
}

/** The settings of an `alerting.alertmanagers` entry that turn a discovered target into a URL. */
interface EndpointOptions {
  readonly scheme: string;
  readonly alertsPath: string;
  readonly relabelConfigs: readonly RelabelConfig[];
}

const SCHEME = '__scheme__';
const ALERTS_PATH = '__alerts_path__';

/**
 * Relabels discovered targets and builds their Alertmanager URLs. Source: Prometheus's
 * `notifier.AlertmanagerFromGroup`.
 */
export function buildEndpoints(groups: readonly TargetGroup[], options: EndpointOptions): DiscoveredEndpoints {
  const active = new Set<string>();
  const dropped: string[] = [];
  const problems: string[] = [];
  for (const group of groups) {
    for (const target of group.targets) {
      const own = { [SCHEME]: options.scheme, [ALERTS_PATH]: options.alertsPath, ...group.labels, ...target };
      const labels = relabel(own, options.relabelConfigs);
      const url = buildAlertsUrl(labels ?? own);
      if (url === null) problems.push(describeInvalidAddress(labelValue(labels ?? own, ADDRESS) ?? ''));
      else if (labels === null) dropped.push(url);
      else active.add(url);
    }
  }
  return { active: [...active], dropped, problems };
}

/** Whether the address is a host with or without a port. */
export function isTargetAddress(address: string): boolean {
  return address !== '' && !/[/?#\s]/.test(address) && URL.canParse(`http://${address}`);
}

/**
 * Returns the error for an invalid target address, with the settings to write instead. `pathSetting` names the setting
 * for a URL's path.
 */
export function describeInvalidAddress(address: string, pathSetting = 'path_prefix'): string {
  const url = URL.parse(address.includes('://') ? address : `http://${address}`);
  const invalid = `${quote(hideUrlSecrets(address))} is not a valid hostname: write`;
  if (url === null || url.host === '')
    return describeNumericHost(`http://${address}`) ?? `${invalid} one HOST:PORT for each target`;
  // `URL` drops a default port such as 80 or 443. Put it back, because the job may use a different scheme.
  const port = url.port === '' ? (/:(?:80|443)(?=[/?#]|$)/.exec(address)?.[0] ?? '') : '';
  const settings = [
    `targets: ['${url.host}${port}']`,
    address.includes('://') && `scheme: ${url.protocol.slice(0, -1)}`,
    url.pathname !== '/' && `${pathSetting}: ${url.pathname}`,
    url.search !== '' && 'what follows ? into params',
    url.username !== '' && 'user and password into basic_auth',
  ];
  return `${invalid} ${settings.filter(Boolean).join(', ')}`;
}

/** Reports the invalid addresses of `static_configs`. */
export function checkTargets(
  groups: readonly TargetGroup[],
  isValid: (address: string) => boolean,
  pathSetting: string,
  report: (message: string, at: (string | number)[]) => void,
): void {
  for (const [at, { targets }] of groups.entries()) {
    for (const [index, { [ADDRESS]: address = '' }] of targets.entries()) {
      if (!isValid(address))
        report(describeInvalidAddress(address, pathSetting), ['static_configs', at, 'targets', index]);
    }
  }
}

/** Returns the path for posting alerts to an Alertmanager with this path prefix. */
export function getAlertsPath(prefix: string): string {
  return posix.join('/', prefix, '/api/v2/alerts');
}

function buildAlertsUrl(labels: Labels): string | null {
  const address = labelValue(labels, ADDRESS) ?? '';
  const scheme = labelValue(labels, SCHEME) ?? '';
  if (!isTargetAddress(address) || !/^https?$/.test(scheme)) return null;
  return `${scheme}://${address}${posix.join('/', labelValue(labels, ALERTS_PATH) ?? '')}`;
}

/** Creates the configuration for a single Alertmanager from its base URL, which may contain credentials. */
export function createAlertmanagerConfig(address: string, http: HttpConfig = DEFAULT_HTTP_CONFIG): AlertmanagerConfig {
  const { protocol, username, password, host, pathname } = new URL(address);
  const user = username === '' ? '' : `${username}${password === '' ? '' : `:${password}`}@`;
  return {
    discoveries: [{ kind: 'static', groups: [{ targets: [{ [ADDRESS]: user + host }], labels: {} }] }],
    scheme: protocol === 'https:' ? 'https' : 'http',
    alertsPath: getAlertsPath(pathname),
    timeoutMs: 10_000,
    http,
    relabelConfigs: [],
    alertRelabelConfigs: [],
  };
}
