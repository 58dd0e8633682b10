import { unique } from '@tocsin/common/collections';
import { isRecord, parseJson } from '@tocsin/common/json';
import type { DatasourceServers } from './datasource-servers.client';

/**
 * What a Prometheus says about the scrape pools in its configuration. Prometheus names each pool after its `job_name`.
 */
export interface ScrapePoolsApi {
  /**
   * Returns the names of the pools. `unsupported` if the server lacks the endpoint, and `failed` if it is unavailable.
   */
  listPools(signal: AbortSignal): Promise<readonly string[] | 'unsupported' | 'failed'>;
  /** Returns the distinct `job` labels of a pool's targets, which relabeling can change. Null if the request fails. */
  listJobs(pool: string, signal: AbortSignal): Promise<readonly string[] | null>;
  /** Returns the pools in the running configuration. The result is empty and incomplete if the request fails. */
  listConfiguredPools(signal: AbortSignal): Promise<ConfiguredPools>;
}

/** The scrape pools (`job_name` values) found in the running configuration of a Prometheus server. */
interface ConfiguredPools {
  readonly names: readonly string[];
  /** False if there may be more pools. Prometheus's API doesn't show pools that come from `scrape_config_files`. */
  readonly isComplete: boolean;
}

/** A line that begins a scrape configuration, as Prometheus prints it. */
const JOB_NAME_LINE = /^- job_name: (.+)$/gm;

export class ScrapePoolsClient implements ScrapePoolsApi {
  constructor(private readonly servers: Pick<DatasourceServers, 'getOptional'>) {}

  async listPools(signal: AbortSignal): Promise<readonly string[] | 'unsupported' | 'failed'> {
    const response = await this.servers.getOptional({ path: '/api/v1/scrape_pools', signal });
    if (response.kind !== 'success') return response.kind;
    const pools = readDataField(response.body, 'scrapePools');
    return Array.isArray(pools) ? pools.map(String) : 'unsupported';
  }

  async listJobs(pool: string, signal: AbortSignal): Promise<readonly string[] | null> {
    const search = `state=active&scrapePool=${encodeURIComponent(pool)}`;
    const response = await this.servers.getOptional({ path: '/api/v1/targets', search, signal });
    const targets = response.kind === 'success' ? readDataField(response.body, 'activeTargets') : null;
    if (!Array.isArray(targets)) return null;
    const jobs = targets.map(readJob).filter((job) => typeof job === 'string');
    return unique(jobs).sort();
  }

  async listConfiguredPools(signal: AbortSignal): Promise<ConfiguredPools> {
    const response = await this.servers.getOptional({ path: '/api/v1/status/config', signal });
    const yaml = response.kind === 'success' ? readDataField(response.body, 'yaml') : null;
    if (typeof yaml !== 'string') return { names: [], isComplete: false };
    const names = Array.from(yaml.matchAll(JOB_NAME_LINE), ([, name = '']) => name.replaceAll(/^["']|["']$/g, ''));
    return { names, isComplete: !yaml.includes('scrape_config_files:') };
  }
}

function readDataField(body: string, name: string): unknown {
  const response = parseJson(body);
  return isRecord(response) && isRecord(response['data']) ? response['data'][name] : undefined;
}

function readJob(target: unknown): unknown {
  return isRecord(target) && isRecord(target['labels']) ? target['labels']['job'] : undefined;
}
