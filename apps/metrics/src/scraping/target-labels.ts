import { formatPrometheusDuration, parsePrometheusDuration } from '@tocsin/common/time/prometheus-duration';
import { pathEscape, queryEscape } from '@tocsin/go/net/url';
import { quote } from '@tocsin/go/text/quote';
import { type Labels, createLabels, labelValue, sortedNames } from '@tocsin/labels/label-set';
import { relabel } from '@tocsin/labels/relabel/relabel';
import { describeInvalidAddress } from '@tocsin/prometheus-config/discovery/discovered-endpoints';
import { ADDRESS, type TargetGroup } from '@tocsin/prometheus-config/discovery/target-group';
import type { ScrapeConfig } from '@tocsin/prometheus-config/scrape-config';

/** A target to scrape. */
export interface ScrapeTarget {
  /** A key made of the URL, socket, labels, interval, and timeout. Targets with the same ID are deduplicated. */
  readonly id: string;
  readonly url: string;
  /** Unix socket to connect to, instead of the address; '' if there is none. */
  readonly socketPath: string;
  /** The labels that its series get. */
  readonly labels: Labels;
  /** The labels as a string. Targets with the same labels write the same series, even if their URLs differ. */
  readonly seriesKey: string;
  /** The labels before relabeling. */
  readonly discoveredLabels: Labels;
  readonly intervalMs: number;
  readonly timeoutMs: number;
}

/** A scrape job's discovered targets after relabeling. */
export interface JobTargets {
  readonly active: readonly ScrapeTarget[];
  /** The labels before relabeling of targets that `relabel_configs` dropped. */
  readonly dropped: readonly Labels[];
  /** Why other targets cannot be scraped. */
  readonly problems: readonly string[];
}

const INTERVAL = '__scrape_interval__';
const TIMEOUT = '__scrape_timeout__';
const PATH = '__metrics_path__';
const SCHEME = '__scheme__';
const PARAMETER = '__param_';
const UNIX_SOCKET = '__unix_socket__';

/** Relabels and validates a job's discovered targets. Source: Prometheus's `scrape.TargetsFromGroup`. */
export function buildTargets(groups: readonly TargetGroup[], config: ScrapeConfig): JobTargets {
  const active = new Map<string, ScrapeTarget>();
  const dropped: Labels[] = [];
  const problems = new Set<string>();
  for (const group of groups) {
    for (const own of group.targets) {
      const discoveredLabels = withSettings({ ...group.labels, ...own }, config);
      const labels = relabel(discoveredLabels, config.relabelConfigs);
      if (labels === null) {
        dropped.push(discoveredLabels);
        continue;
      }
      const target = targetWith(labels, discoveredLabels, config);
      if (typeof target === 'string') problems.add(target);
      else active.set(target.id, target);
    }
  }
  return { active: [...active.values()], dropped, problems: [...problems] };
}

/** Adds the job's scrape settings as labels, such as `__scheme__`, unless the target already sets them. */
function withSettings(labels: Labels, config: ScrapeConfig): Labels {
  const parameters = Object.entries(config.params).map(([name, [first = '']]) => [PARAMETER + name, first] as const);
  const settings = [
    ['job', config.jobName],
    [INTERVAL, formatPrometheusDuration(config.intervalMs)],
    [TIMEOUT, formatPrometheusDuration(config.timeoutMs)],
    [PATH, config.metricsPath],
    [SCHEME, config.scheme],
    ...parameters,
  ] as const;
  const missing = settings.filter(([name]) => !labelValue(labels, name));
  return createLabels([...Object.entries(labels), ...missing].filter(([, value]) => value !== ''));
}

/** The target with these labels, or why it cannot be scraped. */
function targetWith(labels: Labels, discoveredLabels: Labels, config: ScrapeConfig): ScrapeTarget | string {
  const address = labelValue(labels, ADDRESS) ?? '';
  if (address === '') return 'no address';
  if (address.includes('/')) return describeInvalidAddress(address, 'metrics_path');
  const intervalText = labelValue(labels, INTERVAL) ?? '';
  const interval = parsePrometheusDuration(intervalText);
  if (!interval.ok) return `error parsing scrape interval: ${interval.error}`;
  if (interval.ms === 0) return 'scrape interval cannot be 0';
  const timeoutText = labelValue(labels, TIMEOUT) ?? '';
  const timeout = parsePrometheusDuration(timeoutText);
  if (!timeout.ok) return `error parsing scrape timeout: ${timeout.error}`;
  if (timeout.ms === 0) return 'scrape timeout cannot be 0';
  if (timeout.ms > interval.ms) {
    const difference = `(${quote(timeoutText)} > ${quote(intervalText)})`;
    return `scrape timeout cannot be greater than scrape interval ${difference}`;
  }
  const stored = sortedNames(labels).flatMap((name) => (name.startsWith('__') ? [] : [[name, labels[name]!] as const]));
  const invalid = stored.find(([, value]) => !value.isWellFormed());
  if (invalid !== undefined) return `invalid label value for ${quote(invalid[0])}: ${quote(invalid[1])}`;
  const ownLabels = createLabels(labelValue(labels, 'instance') ? stored : [...stored, ['instance', address]]);
  const url = buildScrapeUrl(address, labels, config);
  const socketPath = labelValue(labels, UNIX_SOCKET) ?? '';
  const intervalMs = interval.ms;
  const timeoutMs = timeout.ms;
  const seriesKey = JSON.stringify(ownLabels);
  const id = JSON.stringify([url, socketPath, seriesKey, intervalMs, timeoutMs]);
  return { id, url, socketPath, labels: ownLabels, seriesKey, discoveredLabels, intervalMs, timeoutMs };
}

function buildScrapeUrl(address: string, labels: Labels, { params }: ScrapeConfig): string {
  const parameters = new Map(Object.entries(params));
  for (const [label, value] of Object.entries(labels)) {
    if (!label.startsWith(PARAMETER)) continue;
    const name = label.slice(PARAMETER.length);
    parameters.set(name, [value, ...(parameters.get(name) ?? []).slice(1)]);
  }
  const query = [...parameters.keys()].sort().flatMap((name) => {
    return (parameters.get(name) ?? []).map((value) => `${queryEscape(name)}=${queryEscape(value)}`);
  });
  const path = (labelValue(labels, PATH) ?? '').replace(/^(?!\/|$)/, '/');
  // A path has several segments, so its slashes stay.
  const escapedPath = pathEscape(path).replace(/%(?:2C|2F|3B)/g, decodeURIComponent);
  const search = query.length === 0 ? '' : `?${query.join('&')}`;
  return `${labelValue(labels, SCHEME) ?? ''}://${address}${escapedPath}${search}`;
}
