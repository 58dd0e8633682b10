import { spawnSync } from 'node:child_process';
import { freePort } from '@tocsin/common/testing/free-port';
import { Alertmanager } from '../../support/alertmanager';
import { type RunningProcess } from '../../support/process';
import { Prometheus } from '../../support/prometheus';
import { type Started } from '../../support/started';
import { TempDirectory } from '../../support/temp-directory';
import { startEvaluator, startNotifier, startStandalone, type Tocsin, type TocsinOptions } from '../../support/tocsin';
import { waitFor } from '../../support/wait-for';
import { startVmalert } from '../evaluator-target';
import { type Layout, START_LIMIT_MS, writeScrapeConfig, type Zone } from './infrastructure';
import { createScrapeConfigs, formatNotifierConfig, formatRules } from './workload';

/** The running programs that a scenario measures. */
export interface Cluster {
  readonly notifierUrls: readonly string[];
  /** The notifiers in the order of their zones, and then the evaluators. */
  readonly processes: readonly RunningProcess[];
}

/** A kind of cluster. */
export interface Contender {
  readonly title: string;
  /** Starts an evaluator and a notifier in each zone, and adds them to `started`. */
  start(layout: Layout, zones: readonly Zone[], started: Started): Promise<Cluster>;
}

/** Tocsin with default flags, set up as in docs/high-availability.md. */
export const TOCSIN: Contender = {
  title: 'Tocsin',
  async start({ isStandalone, shortGroupInterval }, zones, started) {
    const sharedDirectory = await started.add(new TempDirectory());
    const ruleFile = sharedDirectory.write('rules.yml', formatRules());
    // All notifiers need the same configuration, so each one reads its zone's URL from a file.
    const config = formatNotifierConfig({ url_file: 'webhook-url' }, shortGroupInterval);

    const instances: Tocsin[] = [];
    for (const { receiverLink, redisLink, metricsLink } of zones) {
      const directory = new TempDirectory();
      directory.write('webhook-url', receiverLink.url);
      const options = { ...createOptions(redisLink.url), config, directory };
      if (isStandalone) {
        const flags = [`--evaluator.config.file=${writeScrapeConfig(directory, metricsLink.url)}`];
        instances.push(await started.add(startStandalone({ ...options, ruleFile, flags })));
      } else {
        instances.push(await started.add(startNotifier(options)));
      }
    }
    const notifierUrls = instances.map(({ url }) => url);

    if (!isStandalone) {
      const flags = notifierUrls.map((url) => `--notifier.url=${url}`);
      for (const { redisLink, metricsLink } of zones) {
        const options = { ...createOptions(redisLink.url), ruleFile, datasourceUrl: metricsLink.url, flags };
        instances.push(await started.add(startEvaluator(options)));
      }
    }
    return { notifierUrls, processes: instances.map(({ process }) => process) };
  },
};

function createOptions(redisUrl: string): TocsinOptions {
  return { redis: { url: redisUrl, prefix: 'tocsin' }, startLimitMs: START_LIMIT_MS };
}

/** Returns a cluster of Alertmanagers that get their alerts from vmalert, or from Prometheus if the replicas scrape. */
export function createPeers(alertmanager: string, vmalert: string): Contender {
  return {
    title: 'Peers',
    async start(layout, zones, started) {
      const notifiers = await startAlertmanagers(alertmanager, layout, zones, started);
      const notifierUrls = notifiers.map(({ url }) => url);
      const processes = notifiers.map(({ process }) => process);
      for (const { metricsLink } of zones) {
        const evaluator = layout.isStandalone
          ? await started.add(startScrapingPrometheus(metricsLink.url, notifierUrls))
          : await started.add(startVmalertWithoutDelay(vmalert, metricsLink.url, notifierUrls));
        processes.push(evaluator.process);
      }
      return { notifierUrls, processes };
    },
  };
}

/** Starts the Alertmanagers in order. The oldest one notifies first, so a fault in the first zone always matters. */
async function startAlertmanagers(program: string, layout: Layout, zones: readonly Zone[], started: Started) {
  const notifiers: Alertmanager[] = [];
  const peerFlags: string[] = [];
  for (const { receiverLink } of zones) {
    const address = `127.0.0.1:${await freePort()}`;
    const config = formatNotifierConfig({ url: receiverLink.url }, layout.shortGroupInterval);
    const flags = [`--cluster.listen-address=${address}`, ...peerFlags];
    notifiers.push(await started.add(Alertmanager.start(config, flags, program)));
    peerFlags.push(`--cluster.peer=${address}`);
  }
  for (const { url } of notifiers) {
    await waitFor(
      'the Alertmanagers to form a cluster',
      async () => {
        const response = await fetch(`${url}/api/v2/status`);
        const { cluster } = (await response.json()) as { cluster: { status: string; peers: unknown[] } };
        return cluster.status === 'ready' && cluster.peers.length === zones.length;
      },
      { everyMs: 500 },
    );
  }
  return notifiers;
}

function startScrapingPrometheus(exporterUrl: string, notifierUrls: readonly string[]) {
  return Prometheus.start({
    scrapeConfigs: createScrapeConfigs(exporterUrl),
    rules: formatRules(),
    alertmanagers: notifierUrls.map((url) => new URL(url).host),
    resendDelay: '1m',
  });
}

/** Starts a vmalert that queries the present. By default it queries the past, which would make its alerts count as late. */
function startVmalertWithoutDelay(program: string, datasourceUrl: string, notifierUrls: readonly string[]) {
  const flags = [`-datasource.url=${datasourceUrl}`, ...notifierUrls.map((url) => `-notifier.url=${url}`)];
  const { stdout, stderr } = spawnSync(program, ['-help'], { encoding: 'utf8' });
  if ((stdout + stderr).includes('-rule.evalDelay')) {
    return startVmalert(program, formatRules({ eval_alignment: false }), [...flags, '-rule.evalDelay=0s']);
  }
  return startVmalert(program, formatRules(), [...flags, '-datasource.queryTimeAlignment=false']);
}
