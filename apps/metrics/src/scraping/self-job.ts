import { DEFAULT_HTTP_CONFIG } from '@tocsin/http/client/http-config';
import type { Labels } from '@tocsin/labels/label-set';
import { ADDRESS } from '@tocsin/prometheus-config/discovery/target-group';
import type { ScrapeConfig, ScrapingConfig } from '@tocsin/prometheus-config/scrape-config';

const JOB_NAME = 'tocsin';

/**
 * Returns the scrape configs plus the job `tocsin`, which scrapes this process's servers at `urls`. The job is not
 * added if the configuration already has one with that name.
 */
export function withSelfJob(
  { configs, defaults }: Pick<ScrapingConfig, 'configs' | 'defaults'>,
  urls: readonly string[],
): readonly ScrapeConfig[] {
  if (urls.length === 0 || configs.some(({ jobName }) => jobName === JOB_NAME)) return configs;
  const job: ScrapeConfig = {
    ...defaults,
    isSelf: true,
    revision: JSON.stringify([defaults, urls]),
    jobName: JOB_NAME,
    protocols: [],
    metricsPath: '/metrics',
    scheme: 'http',
    params: {},
    honorLabels: false,
    honorTimestamps: true,
    trackTimestampsStaleness: false,
    enableCompression: false,
    fallbackProtocol: null,
    discoveries: [{ kind: 'static', groups: [{ targets: urls.map(targetAt), labels: {} }] }],
    relabelConfigs: [],
    metricRelabelConfigs: [],
    http: DEFAULT_HTTP_CONFIG,
  };
  return [...configs, job];
}

function targetAt(url: string): Labels {
  const { host, protocol, pathname } = new URL(url);
  return { [ADDRESS]: host, __metrics_path__: pathname, __scheme__: protocol.slice(0, -1) };
}
