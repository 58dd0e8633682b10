import { Pool } from 'undici';
import { cpuSeconds, memoryUse } from '../support/process-usage';
import { Pushgateway } from '../support/pushgateway';
import { startStandalone } from '../support/tocsin';
import { type BenchContext, type BenchRun } from './bench-case';
import { settle } from './measure';
import { type CaseResult, type Values } from './report';

/** A server that takes pushes. */
interface PushTarget {
  readonly url: string;
  readonly pid: number;
  stop(): Promise<unknown>;
}

interface PushCase {
  readonly name: string;
  readonly pushes: number;
  readonly group: (push: number) => string;
  /** The highest ratio of CPU time that is allowed. */
  readonly goal: number;
}

const GROUPS = 100;

/** Each case goes on with the server of the one before. The first warms up. */
const CASES: readonly PushCase[] = [
  { name: 'warm-up', pushes: 2_000, group: (push) => `known-${push % GROUPS}`, goal: 0 },
  { name: `10000 pushes to ${GROUPS} groups`, pushes: 10_000, group: (push) => `known-${push % GROUPS}`, goal: 0.3 },
  { name: '1000 pushes to new groups', pushes: 1_000, group: (push) => `new-${push}`, goal: 0.1 },
];

/** CPU time of pushes in text, with 24 samples each. */
export const push: BenchRun = async (context) => {
  const cases = new Map<string, Map<string, Values>>();
  for (const [name, start] of targetsOf(context)) {
    context.progress(name);
    const target = await start();
    const pool = new Pool(target.url, { connections: context.options.connections, pipelining: 1 });
    try {
      for (const one of CASES) {
        const values = await measure(target, pool, context.options.connections, one);
        cases.set(one.name, (cases.get(one.name) ?? new Map<string, Values>()).set(name, values));
      }
    } finally {
      await pool.close();
      await target.stop();
    }
  }
  return CASES.slice(1).map(({ name, goal }): CaseResult => {
    return { name, byTarget: cases.get(name)!, goals: { ratio: { 'CPU µs each': goal } } };
  });
};

async function measure(
  { pid }: PushTarget,
  pool: Pool,
  connections: number,
  { pushes, group }: PushCase,
): Promise<Values> {
  const cpu = () => ({ server: cpuSeconds(pid), redis: 0 });
  const before = cpu().server;
  const startMs = performance.now();
  let next = 0;
  const send = async (): Promise<void> => {
    for (let at = next++; at < pushes; at = next++) {
      const path = `/metrics/job/backup/instance/${group(at)}`;
      const { statusCode, body } = await pool.request({ method: 'PUT', path, body: bodyOf(at) });
      const text = await body.text();
      if (statusCode !== 200) throw new Error(`push answered with ${statusCode}: ${text}`);
    }
  };
  await Promise.all(Array.from({ length: connections }, send));
  const seconds = (performance.now() - startMs) / 1000;
  await settle({ cpu });
  return {
    'CPU µs each': ((cpu().server - before) / pushes) * 1e6,
    'pushes/s': pushes / seconds,
    'peak MB': memoryUse(pid).peakBytes / 1e6,
  };
}

/** What a batch job pushes: ten gauges and a histogram. */
function bodyOf(push: number): string {
  const gauges = Array.from({ length: 10 }, (_, at) => {
    const name = `backup_step_${at}_seconds`;
    return `# HELP ${name} Duration of a step.\n# TYPE ${name} gauge\n${name}{database="customers"} ${(push * at) / 8}\n`;
  });
  const bounds = ['0.01', '0.05', '0.1', '0.5', '1', '5', '10', '30', '60', '300', '600', '+Inf'];
  const buckets = bounds.map((le, at) => `backup_file_seconds_bucket{le="${le}"} ${push + at}\n`);
  const sum = `backup_file_seconds_sum ${push * 3.5}\nbackup_file_seconds_count ${push + 11}\n`;
  return `${gauges.join('')}# TYPE backup_file_seconds histogram\n${buckets.join('')}${sum}`;
}

function targetsOf({ options }: BenchContext): (readonly [string, () => Promise<PushTarget>])[] {
  const ours = ['tocsin', startOurs] as const;
  const peer = ['pushgateway', startPeer] as const;
  if (options.peerOnly) return [peer];
  return options.peer ? [ours, peer] : [ours];
}

async function startOurs(): Promise<PushTarget> {
  const tocsin = await startStandalone({ config: 'route: { receiver: none }\nreceivers: [{ name: none }]\n' });
  return { url: tocsin.evaluatorUrl, pid: tocsin.process.pid, stop: () => tocsin.stop() };
}

async function startPeer(): Promise<PushTarget> {
  const peer = await Pushgateway.start();
  return { url: peer.url, pid: peer.process.pid, stop: () => peer.stop() };
}
