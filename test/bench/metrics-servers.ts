import { lstatSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { cpuSeconds, memoryUse } from '../support/process-usage';
import { Prometheus } from '../support/prometheus';
import { TempDirectory } from '../support/temp-directory';
import { startStandalone } from '../support/tocsin';
import { waitFor } from '../support/wait-for';
import { type BenchContext } from './bench-case';
import { type Values } from './report';

/** Tocsin compresses full logs every two minutes. */
const COMPRESS_LIMIT_MS = 300_000;

/** A server that stores metrics: all of Tocsin in one process, as `tocsin standalone` starts it, or Prometheus. */
export interface MetricsServer {
  readonly name: string;
  /** Of the query API and remote write. */
  readonly url: string;
  /** Another one after `restart`. */
  readonly pid: number;
  /** `kill -9`. */
  kill(): Promise<unknown>;
  /** Resolves when it is ready. */
  restart(): Promise<void>;
  /** Resolves when it has compressed everything but the newest samples. */
  compressed(): Promise<void>;
  /** Size of all its metrics on disk. */
  diskBytes(): number;
  stop(): Promise<void>;
}

interface MetricsLoad {
  /** The section `scrape_configs`. */
  readonly scrapeConfigs?: readonly object[];
  /** Text of a rule file. */
  readonly rules?: string;
}

/** Runs the measurement with Tocsin and its peer, at the same time, so that both wait for the same other processes. */
export async function withMetricsServers<T>(
  { options }: BenchContext,
  load: MetricsLoad,
  run: (servers: readonly MetricsServer[]) => Promise<T>,
): Promise<T> {
  const servers: MetricsServer[] = [];
  try {
    if (!options.peerOnly) servers.push(await startTocsin(load));
    if (options.peer || options.peerOnly) servers.push(await startPrometheus(load));
    return await run(servers);
  } finally {
    for (const server of servers) await server.stop();
  }
}

async function startTocsin({ scrapeConfigs = [], rules }: MetricsLoad): Promise<MetricsServer> {
  const folder = new TempDirectory();
  const configFile = folder.write('prometheus.yml', JSON.stringify({ scrape_configs: scrapeConfigs }));
  const tocsin = await startStandalone({
    config: 'route: { receiver: none }\nreceivers: [{ name: none }]\n',
    ...(rules !== undefined && { rules }),
    flags: [`--evaluator.config.file=${configFile}`],
    startLimitMs: 120_000,
  });
  return {
    name: 'tocsin',
    url: tocsin.evaluatorUrl,
    get pid() {
      return tocsin.process.pid;
    },
    kill: () => tocsin.kill(),
    restart: () => tocsin.restart(),
    compressed: async () => {
      const isDone = () => logsIn(tocsin.directory.file('data/metrics/series')) <= 1;
      await waitFor('full logs to be compressed', isDone, { limitMs: COMPRESS_LIMIT_MS });
    },
    diskBytes: () => sizeOf(tocsin.directory.file('data/metrics')),
    stop: async () => {
      await tocsin.stop();
      await folder.stop();
    },
  };
}

async function startPrometheus({ scrapeConfigs = [], rules }: MetricsLoad): Promise<MetricsServer> {
  const flags = ['--web.enable-remote-write-receiver'];
  const prometheus = await Prometheus.start({ scrapeConfigs, flags, ...(rules !== undefined && { rules }) });
  return {
    name: 'prometheus',
    url: prometheus.url,
    get pid() {
      return prometheus.pid;
    },
    kill: () => prometheus.kill(),
    restart: () => prometheus.startProcess(),
    compressed: async () => undefined,
    diskBytes: () => sizeOf(prometheus.dataDirectory),
    stop: () => prometheus.stop(),
  };
}

/** Measures the CPU time of each server while `load` runs, divided by the number of samples, rules and so on. */
export async function cpuWhile(
  servers: readonly MetricsServer[],
  count: number,
  load: () => Promise<void>,
): Promise<Map<string, Values>> {
  const before = servers.map(({ pid }) => cpuSeconds(pid));
  await load();
  return new Map(
    servers.map(({ name, pid }, at) => {
      const cpu = cpuSeconds(pid) - before[at]!;
      return [name, { 'CPU µs each': (cpu / count) * 1e6, 'peak MB': memoryUse(pid).peakBytes / 1e6 }];
    }),
  );
}

function logsIn(folder: string): number {
  return readdirSync(folder).filter((name) => name.endsWith('.log')).length;
}

function sizeOf(folder: string): number {
  const names = readdirSync(folder, { recursive: true, encoding: 'utf8' });
  // The lock is a link to something that is no file.
  return names.reduce((sum, name) => sum + lstatSync(join(folder, name)).blocks * 512, 0);
}
