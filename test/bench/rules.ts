import { freePort } from '@tocsin/common/testing/free-port';
import { RunningProcess } from '../support/process';
import { TempDirectory } from '../support/temp-directory';
import { startEvaluator } from '../support/tocsin';
import { sleep, waitFor } from '../support/wait-for';
import { type BenchContext, type BenchRun } from './bench-case';
import { percentile } from './measure';
import { type CaseResult, type Goals, type Values } from './report';
import { StubProcess } from './stub-process';

const GROUPS = 200;
const RULES = 50;
const INTERVAL_MS = 15_000;
/** Number of measured intervals, after one and a half to warm up. They take a minute, in which most alerts are sent again
 *  once. */
const ROUNDS = 4;

export interface RulesCase {
  readonly name: string;
  readonly groups: number;
  readonly rules: number;
  /** Number of series in the result of each rule's query. */
  readonly series: number;
}

/** A running evaluator that queries the stub. */
interface Evaluator {
  readonly process: RunningProcess;
  stop(): Promise<void>;
}

type Start = (rules: string, stubUrl: string) => Promise<Evaluator>;

/** CPU time of rules: queries, alert states, sent alerts and written series. That of the datasource is not counted. */
export const rules: BenchRun = async (context) => {
  const results: CaseResult[] = [];
  for (const one of casesOf(context)) {
    const byTarget = new Map<string, Values>();
    for (const [target, start] of targetsOf(context)) {
      context.progress(`${one.name}: ${target}`);
      byTarget.set(target, await measure(one, start));
    }
    results.push({ name: one.name, byTarget, goals: goalsOf(one) });
  }
  return results;
};

function casesOf({ options }: BenchContext): RulesCase[] {
  return (options.alerts ?? [0, 1, 1_000, 10_000, 50_000]).map((series) => {
    if (series > 1) return { name: `one rule, ${series} series`, groups: 1, rules: 1, series };
    const what = series === 0 ? 'no result' : 'one firing each';
    return { name: `${GROUPS * RULES} rules, ${what}`, groups: GROUPS, rules: RULES, series };
  });
}

function goalsOf({ rules: count, series }: RulesCase): Goals {
  if (count === 1) return { ratio: { 'CPU µs per alert': 0.05 } };
  if (series === 0) return { ratio: { 'CPU s per 10k': 0.3, 'start CPU s': 1, 'start peak MiB': 1.2 } };
  return { ratio: { 'CPU s per 10k': 0.1 } };
}

function targetsOf({ options }: BenchContext): (readonly [string, Start])[] {
  const ours = ['tocsin', startOurs] as const;
  const peer = ['vmalert', startPeer] as const;
  if (options.peerOnly) return [peer];
  return options.peer ? [ours, peer] : [ours];
}

async function measure(one: RulesCase, start: Start): Promise<Values> {
  const stub = await StubProcess.start();
  let evaluator: Evaluator | null = null;
  try {
    evaluator = await start(ruleFile(one), stub.url);
    const started = { cpu: evaluator.process.cpuSeconds(), ...evaluator.process.memory() };
    await sleep(1.5 * INTERVAL_MS);
    await stub.take();
    const before = evaluator.process.cpuSeconds();
    const startMs = performance.now();
    await sleep(ROUNDS * INTERVAL_MS);
    const cpu = evaluator.process.cpuSeconds() - before;
    const seconds = (performance.now() - startMs) / 1000;
    const { evaluations, delaysMs, alerts, writes } = await stub.take();
    return {
      'evaluations/s': evaluations / seconds,
      'CPU s per 10k': (cpu / evaluations) * 10_000,
      ...(one.series > 0 && { 'CPU µs per alert': (cpu / (evaluations * one.series)) * 1e6 }),
      'delay ms p50': percentile(delaysMs, 50),
      'delay ms p99': percentile(delaysMs, 99),
      'alert requests': alerts,
      'write requests': writes,
      'start CPU s': started.cpu,
      'start peak MiB': started.peakBytes / 1024 / 1024,
      'RSS MiB': evaluator.process.memory().rssBytes / 1024 / 1024,
    };
  } finally {
    await evaluator?.stop();
    await stub.stop();
  }
}

export function ruleFile({ groups, rules: count, series }: RulesCase): string {
  const groupTexts = Array.from({ length: groups }, (_, group) => {
    const ruleTexts = Array.from({ length: count }, (__, at) => {
      const rule = group * count + at;
      return `
      - alert: Rule${rule}
        expr: series_${series}{rule="${rule}"} > 0
        labels: { severity: warning, team: platform }
        annotations:
          summary: '{{ $labels.instance }} of {{ $labels.job }} has {{ $value | humanize }}'
          runbook_url: https://runbooks.example.org/rule-${rule}`;
    });
    return `
  - name: group-${group}
    interval: ${INTERVAL_MS / 1000}s
    rules:${ruleTexts.join('')}`;
  });
  return `groups:${groupTexts.join('')}\n`;
}

async function startOurs(text: string, stubUrl: string): Promise<Evaluator> {
  return startEvaluator({
    rules: text,
    datasourceUrl: stubUrl,
    startLimitMs: 120_000,
    flags: [`--notifier.url=${stubUrl}`, `--remote-write.url=${stubUrl}/api/v1/write`],
  });
}

async function startPeer(text: string, stubUrl: string): Promise<Evaluator> {
  const folder = new TempDirectory();
  const address = `127.0.0.1:${await freePort()}`;
  const process = await RunningProcess.spawn({
    command: 'vmalert',
    args: [
      `-rule=${folder.write('rules.yml', text)}`,
      `-httpListenAddr=${address}`,
      ...['datasource', 'notifier', 'remoteWrite'].map((name) => `-${name}.url=${stubUrl}`),
      '-rule.resendDelay=1m',
      '-remoteWrite.maxQueueSize=1000000',
    ],
  });
  await waitFor('vmalert to be ready', async () => (await fetch(`http://${address}/health`)).ok, {
    limitMs: 120_000,
  });
  return {
    process,
    stop: async () => {
      await process.kill();
      await folder.stop();
    },
  };
}
