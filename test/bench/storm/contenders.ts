/** The programs that the storms run against, each with the settings that go with its memory limit. */
import { Alertmanager } from '../../support/alertmanager';
import { getHeapMib } from '../../support/heap-share';
import { startOwnRedis, type TestRedis } from '../../support/redis';
import { type Started } from '../../support/started';
import { startEvaluator, startNotifier, startStandalone, type TocsinOptions } from '../../support/tocsin';
import { type BenchOptions } from '../options';
import { findAlertmanager } from '../programs';
import { type Supervised } from './supervisor';

export interface Setup {
  readonly options: BenchOptions;
  readonly config: string;
  /** Null unless the storm comes from a rule. */
  readonly evaluation: Pick<TocsinOptions, 'rules' | 'datasourceUrl' | 'flags'> | null;
  readonly started: Started;
  /** Applies the memory limit to a server, and stops it at the end. */
  supervise<Server extends Supervised>(starting: Promise<Server>): Promise<Server>;
}

export interface Contender {
  /** The name for `--programs`. */
  readonly name: string;
  readonly title: string;
  readonly isTocsin: boolean;
  /** Starts the servers, and returns the notifiers' URLs. */
  start(setup: Setup): Promise<{ urls: string[]; redis?: TestRedis }>;
}

export const CONTENDERS: readonly Contender[] = [
  {
    name: 'tocsin',
    title: 'Tocsin',
    isTocsin: true,
    async start({ options, config, evaluation, supervise }) {
      const start = evaluation === null ? startNotifier : startStandalone;
      const env = limitHeap(evaluation === null ? 'notifier' : 'standalone', options);
      const { url } = await supervise(start({ config, ...evaluation, env }));
      return { urls: [url] };
    },
  },
  {
    name: 'redis',
    title: 'Two notifiers',
    isTocsin: true,
    async start({ options, config, evaluation, started, supervise }) {
      const redis = await started.add(startOwnRedis(['--appendonly', options.aof ? 'yes' : 'no']));
      const shared = { redis, env: limitHeap('notifier', options) };
      const first = await supervise(startNotifier({ config, ...shared }));
      const second = await supervise(startNotifier({ config, ...shared }));
      if (evaluation !== null)
        await supervise(startEvaluator({ ...evaluation, redis, env: limitHeap('evaluator', options) }));
      return { urls: [first.url, second.url], redis };
    },
  },
  {
    name: 'alertmanager',
    title: 'Alertmanager',
    isTocsin: false,
    async start({ options, config, supervise }) {
      const env = { GOMEMLIMIT: `${Math.floor(0.9 * options.memoryMib)}MiB` };
      const { url } = await supervise(Alertmanager.start(config, [], findAlertmanager(options), env));
      return { urls: [url] };
    },
  },
];

/** Returns the environment that gives a server the heap that it would have in a container. */
function limitHeap(command: Parameters<typeof getHeapMib>[0], { memoryMib }: BenchOptions): Record<string, string> {
  return { NODE_OPTIONS: `--max-old-space-size=${getHeapMib(command, memoryMib)}` };
}
