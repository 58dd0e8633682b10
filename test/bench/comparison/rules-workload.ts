import { Started } from '../../support/started';
import { createVmalertTarget, type EvaluatorTarget, TOCSIN_EVALUATOR } from '../evaluator-target';
import { formatCount, scaleCount } from '../figures';
import { waitForCount } from '../helper-process';
import { MIB } from '../measure';
import { ruleFile } from '../rules';
import { StubProcess } from '../stub-process';
import { type Workload } from './workload';

const GROUPS = 200;
const RULES_PER_GROUP = 50;
const ALERTS_PER_RULE = 10;
const INTERVAL_MS = 10_000;

/** The first evaluation creates the alerts, and the second one replaces their values. */
const ROUNDS = 2;
const STALL_LIMIT_MS = 60_000;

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
      memory: { label: `Peak memory with ${rules} (vmalert)`, unit: 'MiB', goals: { tocsin: 0.9 } },
    },
    measurements: new Map([
      ['peer', () => evaluateRules(createVmalertTarget(vmalert), groups)],
      ['tocsin', () => evaluateRules(TOCSIN_EVALUATOR, groups)],
    ]),
  };
}

/** Returns the mean CPU seconds for one evaluation of all rules, and the peak memory in MiB. */
async function evaluateRules(target: EvaluatorTarget, groups: number): Promise<{ cpu: number; memory: number }> {
  const started = new Started();
  try {
    const stub = await started.add(StubProcess.start());
    // Tocsin's first start after a build saves a code cache, which an installed program already has.
    const firstStart = await target.start(ruleFile({ groups: 1, rules: 1, series: 0 }), stub.url);
    await firstStart.stop();
    await stub.take();

    const text = ruleFile({ groups, rules: RULES_PER_GROUP, series: ALERTS_PER_RULE }, INTERVAL_MS);
    const { process } = await started.add(target.start(text, stub.url));
    const rules = groups * RULES_PER_GROUP;
    const cpuBefore = process.cpuSeconds();
    let evaluations = 0;
    const countEvaluations = async () => (evaluations += (await stub.take()).evaluations);
    await waitForCount('evaluations', ROUNDS * rules, countEvaluations, STALL_LIMIT_MS);
    const cpuSeconds = process.cpuSeconds() - cpuBefore;
    return { cpu: (cpuSeconds / evaluations) * rules, memory: process.memory().peakBytes / MIB };
  } finally {
    await started.stopAll();
  }
}
