import { type RunningProcess } from '../../support/process';
import { Started } from '../../support/started';
import { sleep } from '../../support/wait-for';
import { createVmalertTarget, type EvaluatorTarget, TOCSIN_EVALUATOR } from '../evaluator-target';
import { formatCount, scaleCount } from '../figures';
import { waitForCount } from '../helper-process';
import { MIB } from '../measure';
import { ruleFile } from '../rules';
import { StubProcess } from '../stub-process';
import { type Workload } from './workload';

export const GROUPS = 200;
export const RULES_PER_GROUP = 50;
const ALERTS_PER_RULE = 10;
export const INTERVAL_MS = 10_000;

/** The first evaluation creates the alerts, and the second one replaces their values. */
const ROUNDS = 2;
export const STALL_LIMIT_MS = 60_000;

/** Memory takes minutes to settle: Tocsin's falls after it has loaded the rules, and vmalert's grows. */
const QUIET_MS = 300_000;

/** Returns the workload that compares the evaluator with vmalert. */
export function createRulesWorkload(vmalert: string, scale: number): Workload<'cpu' | 'memory'> {
  const groups = scaleCount(GROUPS, scale);
  const rules = `${formatCount(groups * RULES_PER_GROUP)} rules with ${ALERTS_PER_RULE} alerts each`;
  return {
    name: 'rules',
    // One run takes a minute, most of it in vmalert.
    defaultRuns: 1,
    figures: {
      cpu: { label: `Evaluate ${rules} (vmalert), CPU time`, unit: 's' },
      memory: { label: `Peak memory with ${rules} (vmalert)`, unit: 'MiB', goals: { tocsin: 1.1 } },
    },
    measurements: new Map([
      ['peer', () => evaluateRules(createVmalertTarget(vmalert), groups)],
      ['tocsin', () => evaluateRules(TOCSIN_EVALUATOR, groups)],
    ]),
  };
}

/** Returns the workload that compares the evaluator with vmalert on rules that find nothing, as most rules do. */
export function createQuietRulesWorkload(vmalert: string, scale: number): Workload<'cpu' | 'memory'> {
  const groups = scaleCount(GROUPS, scale);
  const rules = `${formatCount(groups * RULES_PER_GROUP)} quiet rules`;
  return {
    name: 'quiet-rules',
    defaultRuns: 1,
    isLong: true,
    figures: {
      cpu: { label: `Evaluate ${rules} (vmalert), CPU time`, unit: 's' },
      memory: { label: `Memory after five minutes with ${rules} (vmalert)`, unit: 'MiB' },
    },
    measurements: new Map([
      ['peer', () => evaluateQuietRules(createVmalertTarget(vmalert), groups)],
      ['tocsin', () => evaluateQuietRules(TOCSIN_EVALUATOR, groups)],
    ]),
  };
}

/** Returns the mean CPU seconds for one evaluation of all rules, and the peak memory in MiB. */
function evaluateRules(target: EvaluatorTarget, groups: number): Promise<{ cpu: number; memory: number }> {
  return withEvaluator(target, groups, ALERTS_PER_RULE, async (process, stub) => {
    const rules = groups * RULES_PER_GROUP;
    const cpuBefore = process.cpuSeconds();
    let evaluations = 0;
    const countEvaluations = async () => (evaluations += (await stub.take()).evaluations);
    await waitForCount('evaluations', ROUNDS * rules, countEvaluations, STALL_LIMIT_MS);
    const cpuSeconds = process.cpuSeconds() - cpuBefore;
    return { cpu: (cpuSeconds / evaluations) * rules, memory: process.memory().peakBytes / MIB };
  });
}

/**
 * Returns the mean CPU seconds for one evaluation of all rules, and the memory at the end in MiB. Throws if the
 * evaluator has skipped more than a tenth of its evaluations.
 */
function evaluateQuietRules(target: EvaluatorTarget, groups: number): Promise<{ cpu: number; memory: number }> {
  return withEvaluator(target, groups, 0, async (process, stub) => {
    const rules = groups * RULES_PER_GROUP;
    const cpuBefore = process.cpuSeconds();
    await sleep(QUIET_MS);
    const cpuSeconds = process.cpuSeconds() - cpuBefore;
    const { evaluations } = await stub.take();
    const expected = (rules * QUIET_MS) / INTERVAL_MS;
    if (evaluations < 0.9 * expected) throw new Error(`only ${evaluations} of ${expected} evaluations took place`);
    return { cpu: (cpuSeconds / evaluations) * rules, memory: process.memory().rssBytes / MIB };
  });
}

/** Starts an evaluator whose rules each return `series` series, measures it, and stops it. */
export async function withEvaluator<T>(
  target: EvaluatorTarget,
  groups: number,
  series: number,
  measure: (process: RunningProcess, stub: StubProcess) => Promise<T>,
): Promise<T> {
  const started = new Started();
  try {
    const stub = await started.add(StubProcess.start());
    // Tocsin's first start after a build saves a code cache, which an installed program already has.
    const firstStart = await target.start(ruleFile({ groups: 1, rules: 1, series: 0 }), stub.url);
    await firstStart.stop();
    await stub.take();

    const text = ruleFile({ groups, rules: RULES_PER_GROUP, series }, INTERVAL_MS);
    const { process } = await started.add(target.start(text, stub.url));
    return await measure(process, stub);
  } finally {
    await started.stopAll();
  }
}
