import { type RunningProcess } from '../../support/process';
import { sleep } from '../../support/wait-for';
import { createVmalertTarget, type EvaluatorTarget, TOCSIN_EVALUATOR } from '../evaluator-target';
import { formatCount, formatFigure, scaleCount } from '../figures';
import { waitForCount } from '../helper-process';
import { type StubProcess } from '../stub-process';
import { GROUPS, INTERVAL_MS, RULES_PER_GROUP, STALL_LIMIT_MS, withEvaluator } from './rules-workload';
import { type Workload } from './workload';

const WARM_UP_ROUNDS = 1.5;
const PAUSE_MS = 2 * INTERVAL_MS;
const POLL_MS = 250;

/** An evaluator is on schedule if, for this long, no rule exceeds the gap and this share of evaluations takes place. */
const ON_SCHEDULE = { forMs: 2 * INTERVAL_MS, maxGapMs: 1.2 * INTERVAL_MS, minShare: 0.95 };
const RECOVERY_LIMIT_MS = 6 * INTERVAL_MS;

/** An evaluator's progress since the pause. */
interface Reading {
  readonly atMs: number;
  readonly evaluations: number;
  readonly cpuSeconds: number;
  /** Covers only the time since the previous reading. */
  readonly longestGapMs: number;
}

/** Returns the workload in which the datasource pauses, so that all rule groups are overdue at the same time. */
export function createOverloadWorkload(vmalert: string, scale: number): Workload<'recovery' | 'cpu'> {
  const groups = scaleCount(GROUPS, scale);
  const rules = groups * RULES_PER_GROUP;
  const measure = async (target: EvaluatorTarget) => {
    const recovery = await withEvaluator(target, groups, 1, (process, stub) => pauseAndRecover(process, stub, rules));
    return { recovery: recovery.atMs / 1000, cpu: toCpuMsPerRule(recovery) };
  };
  const catchUp = `Catch up on ${formatCount(rules)} firing rules (vmalert)`;
  return {
    name: 'overload',
    defaultRuns: 1,
    figures: {
      recovery: { label: `${catchUp}, time until on schedule`, unit: 's' },
      cpu: { label: `${catchUp}, CPU time per rule`, unit: 'ms', goals: { tocsin: 1 } },
    },
    measurements: new Map([
      ['peer', () => measure(createVmalertTarget(vmalert))],
      ['tocsin', () => measure(TOCSIN_EVALUATOR)],
    ]),
  };
}

/** Returns the reading at which the evaluator was back on schedule. Throws if it stays behind. */
async function pauseAndRecover(process: RunningProcess, stub: StubProcess, rules: number): Promise<Reading> {
  await warmUp(stub, rules);
  const cpuBefore = process.cpuSeconds();
  await stub.pause(PAUSE_MS);
  const resumedAtMs = performance.now();
  const readings: Reading[] = [];
  let latest: Reading = { atMs: 0, evaluations: 0, cpuSeconds: 0, longestGapMs: 0 };
  while (latest.atMs < RECOVERY_LIMIT_MS + ON_SCHEDULE.forMs) {
    await sleep(POLL_MS);
    const { evaluations, longestGapMs } = await stub.take();
    latest = {
      atMs: performance.now() - resumedAtMs,
      evaluations: latest.evaluations + evaluations,
      cpuSeconds: process.cpuSeconds() - cpuBefore,
      longestGapMs,
    };
    readings.push(latest);
    const recovery = findRecovery(readings, rules);
    if (recovery) return recovery;
  }
  const cost = `${formatFigure(toCpuMsPerRule(latest))} ms of CPU time per rule`;
  throw new Error(`still behind schedule ${RECOVERY_LIMIT_MS / 1000} s after the pause, at ${cost}`);
}

/** Waits until the rules fire. Throws unless the evaluator also sends alerts and writes their series. */
async function warmUp(stub: StubProcess, rules: number): Promise<void> {
  const total = { evaluations: 0, alerts: 0, writes: 0 };
  const countEvaluations = async () => {
    const counts = await stub.take();
    for (const key of ['evaluations', 'alerts', 'writes'] as const) total[key] += counts[key];
    return total.evaluations;
  };
  await waitForCount('evaluations', WARM_UP_ROUNDS * rules, countEvaluations, STALL_LIMIT_MS);
  if (total.alerts === 0 || total.writes === 0) throw new Error('the evaluator sent no alerts or wrote no series');
}

/** Returns the reading two intervals before the last one, or null unless the evaluator has been on schedule since. */
export function findRecovery(readings: readonly Reading[], rules: number): Reading | null {
  const last = readings.at(-1);
  if (!last) return null;
  const first = readings.findLast(({ atMs }) => atMs <= last.atMs - ON_SCHEDULE.forMs);
  if (!first) return null;
  const wasLate = readings.some(({ atMs, longestGapMs }) => atMs > first.atMs && longestGapMs > ON_SCHEDULE.maxGapMs);
  const dueEvaluations = (rules * (last.atMs - first.atMs)) / INTERVAL_MS;
  const keptUp = last.evaluations - first.evaluations >= ON_SCHEDULE.minShare * dueEvaluations;
  return keptUp && !wasLate ? first : null;
}

function toCpuMsPerRule({ cpuSeconds, evaluations }: Reading): number {
  return (1000 * cpuSeconds) / evaluations;
}
