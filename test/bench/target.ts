import { Alertmanager } from '../support/alertmanager';
import { childCpuSeconds, type MemoryUse } from '../support/process-usage';
import { type RunningProcess } from '../support/process';
import { startOwnRedis } from '../support/redis';
import { type TempDirectory } from '../support/temp-directory';
import { startNotifier } from '../support/tocsin';
import { type BenchOptions } from './options';
import { findAlertmanager } from './programs';

/** The CPU time used so far, in seconds. */
export interface CpuTime {
  server: number;
  /** Zero if there is no Redis. */
  redis: number;
}

/** A server under load. */
export interface Server {
  readonly url: string;
  cpu(): CpuTime;
  /** Returns the memory of the server and its Redis together. */
  memory(): MemoryUse;
  /** Returns Redis's share of `memory`, which is zero if there is no Redis. */
  redisMemory(): MemoryUse;
  kill(): Promise<unknown>;
  restart(): Promise<void>;
  stop(): Promise<void>;
}

/** A kind of server. Each measurement starts a new one. */
export interface Target {
  readonly name: string;
  /** Starts a server with `alertmanager.yml` and `data/` in the directory, which is deleted when the server stops. */
  start(config: string, directory?: TempDirectory): Promise<Server>;
}

/** What Tocsin's and Alertmanager's test helpers have in common. */
type Program = Pick<Server, 'url' | 'kill' | 'restart' | 'stop'> & { readonly process: RunningProcess };

const NO_MEMORY: MemoryUse = { rssBytes: 0, peakBytes: 0 };

/** `tocsin notifier` with its state on disk. Unlike `tocsin standalone`, it does only Alertmanager's job. */
export const TOCSIN: Target = {
  name: 'tocsin',
  start: async (config, directory) => toServer(await startNotifier({ config, ...(directory && { directory }) })),
};

/** Returns Tocsin first, then the peer if the options ask for it. */
export function targets(options: BenchOptions): Target[] {
  const ours = options.redis ? createRedisTarget(options) : TOCSIN;
  if (!options.peer && !options.peerOnly) return [ours];
  const peer = createAlertmanagerTarget(options);
  return options.peerOnly ? [peer] : [ours, peer];
}

export function createAlertmanagerTarget(options: BenchOptions): Target {
  return {
    name: 'alertmanager',
    start: async (config, directory) =>
      toServer(await Alertmanager.start(config, [], findAlertmanager(options), {}, directory)),
  };
}

/** Returns `tocsin notifier` with a Redis of its own. */
export function createRedisTarget({ aof }: BenchOptions): Target {
  return { name: 'tocsin+redis', start: (config, directory) => startWithRedis(config, aof, directory) };
}

async function startWithRedis(config: string, hasAppendOnlyFile: boolean, directory?: TempDirectory): Promise<Server> {
  const redis = await startOwnRedis(['--appendonly', hasAppendOnlyFile ? 'yes' : 'no']);
  const redisProcess = redis.process!;
  const notifier = await startNotifier({ config, redis, ...(directory && { directory }) }).catch(
    async (error: unknown) => {
      await redis.stop();
      throw error;
    },
  );
  return {
    ...toServer(notifier),
    // Redis rewrites its append-only file in a child process.
    cpu: () => ({ server: countCpuSeconds(notifier.process), redis: countCpuSeconds(redisProcess) }),
    memory: () => addMemory(notifier.process.memory(), redisProcess.memory()),
    redisMemory: () => redisProcess.memory(),
    stop: () => notifier.stop().finally(() => redis.stop()),
  };
}

function toServer(program: Program): Server {
  return {
    url: program.url,
    cpu: () => ({ server: countCpuSeconds(program.process), redis: 0 }),
    memory: () => program.process.memory(),
    redisMemory: () => NO_MEMORY,
    kill: () => program.kill(),
    restart: () => program.restart(),
    stop: () => program.stop(),
  };
}

function countCpuSeconds(process: RunningProcess): number {
  return process.cpuSeconds() + childCpuSeconds(process.pid);
}

function addMemory(a: MemoryUse, b: MemoryUse): MemoryUse {
  return { rssBytes: a.rssBytes + b.rssBytes, peakBytes: a.peakBytes + b.peakBytes };
}
