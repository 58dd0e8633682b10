import { Exporter } from '../../support/exporter';
import { Prometheus } from '../../support/prometheus';
import { type Started } from '../../support/started';
import { TempDirectory } from '../../support/temp-directory';
import { startStandalone } from '../../support/tocsin';
import { WebhookSink } from '../../support/webhook-sink';
import { canRun } from '../programs';
import { FaultyRedis } from './faulty-redis';
import { TcpProxy } from './tcp-proxy';
import { createScrapeConfigs } from './workload';

/** Dozens of processes start at the same time, which takes a while on a small machine. */
export const START_LIMIT_MS = 120_000;

/** How a cluster differs from the usual two evaluators and two notifiers. */
export interface Layout {
  /** Each replica scrapes the exporter itself, instead of querying a shared datasource. */
  readonly isStandalone?: true;
  readonly hasThirdZone?: true;
  /** The `group_interval` of the alerts that don't use the default one. */
  readonly shortGroupInterval?: string;
}

/** The network around one evaluator and one notifier. */
export interface Zone {
  /** Leads to the datasource, or to the exporter if the replica scrapes. */
  readonly metricsLink: TcpProxy;
  readonly redisLink: TcpProxy;
  readonly receiverLink: TcpProxy;
  /** The receiver as this zone sees it. The checker treats the receivers of all zones as one. */
  readonly receiver: WebhookSink;
}

/** Everything that a cluster depends on, and that a scenario can break. */
export interface Infrastructure {
  readonly exporter: Exporter;
  readonly redis: FaultyRedis;
  readonly zones: readonly [Zone, Zone, ...Zone[]];
}

/** Starts the infrastructure of one run, and adds its servers to `started`. */
export async function startInfrastructure(layout: Layout, started: Started): Promise<Infrastructure> {
  const redis = await started.add(FaultyRedis.start());
  const exporter = await started.add(Exporter.start());
  const exporterUrl = `http://${exporter.address}`;
  const metricsUrl = layout.isStandalone ? exporterUrl : await startDatasource(exporterUrl, started);

  const startZone = async (): Promise<Zone> => {
    const receiver = await started.add(WebhookSink.start());
    return {
      metricsLink: await started.add(TcpProxy.start(metricsUrl)),
      redisLink: await started.add(TcpProxy.start(redis.url)),
      receiverLink: await started.add(TcpProxy.start(receiver.url)),
      receiver,
    };
  };
  const zones: [Zone, Zone, ...Zone[]] = [await startZone(), await startZone()];
  if (layout.hasThirdZone) zones.push(await startZone());
  return { exporter, redis, zones };
}

/** Starts Prometheus, or Tocsin's built-in metrics store if there is no Prometheus, and returns its URL. */
async function startDatasource(exporterUrl: string, started: Started): Promise<string> {
  if (canRun('prometheus')) {
    const prometheus = await started.add(Prometheus.start({ scrapeConfigs: createScrapeConfigs(exporterUrl) }));
    return prometheus.url;
  }
  const directory = new TempDirectory();
  const config = '{ route: { receiver: none }, receivers: [{ name: none }] }';
  const flags = [`--evaluator.config.file=${writeScrapeConfig(directory, exporterUrl)}`];
  const store = await started.add(startStandalone({ directory, config, flags, startLimitMs: START_LIMIT_MS }));
  return store.evaluatorUrl;
}

/** Writes a `prometheus.yml` that scrapes the exporter, and returns its path. */
export function writeScrapeConfig(directory: TempDirectory, exporterUrl: string): string {
  return directory.write('prometheus.yml', JSON.stringify({ scrape_configs: createScrapeConfigs(exporterUrl) }));
}
