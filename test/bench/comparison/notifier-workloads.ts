import { sleep } from '../../support/wait-for';
import { formatCount, scaleCount } from '../figures';
import { buildBatches, type Sender } from '../load';
import { MIB, percentile, settle } from '../measure';
import {
  ALERT_LIFETIME_MS,
  BATCH,
  INGEST_CONFIG,
  notifyGroups,
  sendAlerts,
  withServer,
  withServerAndSink,
} from '../notifier-loads';
import { buildSilence } from '../silences';
import { type Server, type Target } from '../target';
import { type Contender, DEFAULT_RUNS, type Figure, type Workload } from './workload';

export type Targets = ReadonlyMap<Contender, Target>;

/** One first send and four re-sends. */
const SENDS = 5;

/** How long after a server is ready its start counts as finished. */
const STARTED_AFTER_MS = 1_000;

/** How long an empty server idles before its memory is read. By then, V8 has returned the garbage of the start. */
const IDLE_AFTER_MS = 60_000;

/** Returns the workloads that compare the notifier with Alertmanager. */
export function listNotifierWorkloads(targets: Targets, scale: number): Workload[] {
  return [
    createStartWorkload(targets),
    createIdleWorkload(targets),
    createIngestWorkload(targets, scaleCount(100_000, scale)),
    createGroupsWorkload(targets, scaleCount(1_000, scale), scaleCount(10_000, scale)),
    createSilencesWorkload(targets, scaleCount(1_000, scale), scaleCount(5_000, scale)),
  ];
}

function createStartWorkload(targets: Targets): Workload {
  const figures = {
    ready: { label: 'Start without state, time until ready', unit: 's' },
    cpu: { label: 'Start without state, CPU time', unit: 's' },
    memory: { label: 'Start without state, peak memory', unit: 'MiB' },
  } as const;
  return createWorkload('start', targets, figures, (target) => {
    const startMs = performance.now();
    return withServer(target, INGEST_CONFIG, async (server) => {
      const ready = (performance.now() - startMs) / 1000;
      await sleep(STARTED_AFTER_MS);
      const cpu = server.cpu();
      return { ready, cpu: cpu.server + cpu.redis, memory: server.memory().peakBytes / MIB };
    });
  });
}

function createIdleWorkload(targets: Targets): Workload {
  const figures = { memory: { label: 'Memory after a minute at idle', unit: 'MiB' } } as const;
  const workload = createWorkload('idle', targets, figures, (target) =>
    withServer(target, INGEST_CONFIG, async (server) => {
      await sleep(IDLE_AFTER_MS);
      return { memory: server.memory().rssBytes / MIB };
    }),
  );
  // Each run takes a minute for each program.
  return { ...workload, defaultRuns: 1 };
}

function createIngestWorkload(targets: Targets, count: number): Workload {
  const alerts = formatCount(count);
  const figures = {
    first: { label: `Ingest ${alerts} new alerts, CPU time`, unit: 's', goals: { tocsin: 0.68, redis: 0.9 } },
    second: { label: `First re-send of ${alerts} alerts, CPU time`, unit: 's' },
    later: { label: `Later re-sends of ${alerts} alerts, CPU time`, unit: 's', goals: { tocsin: 0.25, redis: 0.38 } },
    memory: { label: `Peak memory with ${alerts} alerts`, unit: 'MiB', goals: { tocsin: 0.8, redis: 1.1 } },
  } as const;
  return createWorkload('ingest', targets, figures, (target) =>
    withServer(target, INGEST_CONFIG, async (server, sender) => {
      const [first = 0, second = 0, ...rest] = await sendAlerts(server, sender, count, SENDS);
      const later = rest.reduce((sum, seconds) => sum + seconds, 0) / rest.length;
      return { first, second, later, memory: server.memory().peakBytes / MIB };
    }),
  );
}

function createGroupsWorkload(targets: Targets, coldCount: number, count: number): Workload {
  const cold = `Notify ${formatCount(coldCount)} groups right after a start`;
  const warm = `Notify ${formatCount(count)} groups`;
  const figures = {
    coldCpu: { label: `${cold}, CPU time`, unit: 's' },
    coldDelay: { label: `${cold}, p99 delay`, unit: 's', goals: { tocsin: 0.95, redis: 1.2 } },
    cpu: { label: `${warm}, CPU time`, unit: 's', goals: { tocsin: 0.68, redis: 0.9 } },
    delay: { label: `${warm}, p99 delay`, unit: 's' },
  } as const;
  return createWorkload('groups', targets, figures, (target) =>
    withServerAndSink(target, async (running) => {
      const first = await notifyGroups(running, coldCount);
      const second = await notifyGroups(running, count, coldCount);
      return {
        coldCpu: first.cpuSeconds,
        coldDelay: first.p99DelaySeconds,
        cpu: second.cpuSeconds,
        delay: second.p99DelaySeconds,
      };
    }),
  );
}

function createSilencesWorkload(targets: Targets, silences: number, alerts: number): Workload {
  const ingest = `Ingest ${formatCount(alerts)} alerts with ${formatCount(silences)} silences`;
  const figures = {
    create: { label: 'Create a silence, median latency', unit: 'ms' },
    ingest: { label: `${ingest}, elapsed time`, unit: 's', goals: { tocsin: 1 } },
  } as const;
  return createWorkload('silences', targets, figures, (target) =>
    withServer(target, INGEST_CONFIG, async (server, sender) => {
      const latenciesMs = await createSilences(sender, silences, alerts);
      return { create: percentile(latenciesMs, 50), ingest: await timeIngest(server, sender, alerts) };
    }),
  );
}

/** Creates silences one after the other, and returns the latency of each in milliseconds. */
async function createSilences(sender: Sender, count: number, alerts: number): Promise<number[]> {
  const latenciesMs: number[] = [];
  for (let n = 0; n < count; n++) {
    const silence = buildSilence(n, alerts);
    const startMs = performance.now();
    await sender.silence([silence]);
    latenciesMs.push(performance.now() - startMs);
  }
  return latenciesMs;
}

/** Sends new alerts, and returns the seconds until the last response. */
async function timeIngest(server: Server, sender: Sender, count: number): Promise<number> {
  const startsAtMs = Date.now();
  const batches = buildBatches({ count, batch: BATCH, startsAtMs, endsAtMs: startsAtMs + ALERT_LIFETIME_MS });
  await settle(server);
  const { seconds } = await sender.post(batches);
  return seconds;
}

/** Returns a workload that takes the same measurement on each target. */
export function createWorkload<Key extends string>(
  name: string,
  targets: Targets,
  figures: Readonly<Record<Key, Figure>>,
  measure: (target: Target) => Promise<Record<Key, number>>,
): Workload<Key> {
  const measurements = new Map([...targets].map(([contender, target]) => [contender, () => measure(target)]));
  return { name, defaultRuns: DEFAULT_RUNS, figures, measurements };
}
