import { sleep } from '../support/wait-for';
import { type BenchContext, type BenchRun } from './bench-case';
import { createVmalertTarget, type Evaluator, type EvaluatorTarget, TOCSIN_EVALUATOR } from './evaluator-target';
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

/** CPU time of rules: queries, alert states, sent alerts and written series. That of the datasource is not counted. */
export const rules: BenchRun = async (context) => {
  const results: CaseResult[] = [];
  for (const one of casesOf(context)) {
    const byTarget = new Map<string, Values>();
    for (const target of targetsOf(context)) {
      context.progress(`${one.name}: ${target.name}`);
      byTarget.set(target.name, await measure(one, target));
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

function targetsOf({ options }: BenchContext): EvaluatorTarget[] {
  if (!options.peer && !options.peerOnly) return [TOCSIN_EVALUATOR];
  const peer = createVmalertTarget(options.vmalert);
  return options.peerOnly ? [peer] : [TOCSIN_EVALUATOR, peer];
}

async function measure(one: RulesCase, target: EvaluatorTarget): Promise<Values> {
  const stub = await StubProcess.start();
  let evaluator: Evaluator | null = null;
  try {
    evaluator = await target.start(ruleFile(one), stub.url);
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

export function ruleFile({ groups, rules: count, series }: Omit<RulesCase, 'name'>, intervalMs = INTERVAL_MS): string {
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
    interval: ${intervalMs / 1000}s
    rules:${ruleTexts.join('')}`;
  });
  return `groups:${groupTexts.join('')}\n`;
}
