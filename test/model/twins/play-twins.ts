import { unique } from '@tocsin/common/collections';
import { FakeClock } from '@tocsin/common/testing/fake-clock';
import { formatTime, listViolations, type TrueResult } from './judge';
import { ModelPrometheus } from './model-prometheus';
import { identify } from './model-receiver';
import { drawScenario, LENGTH_MS, START_MS } from './scenario';
import { Twin } from './twin';

/**
 * Plays a random scenario twice: with the default flags, and with Prometheus's logic (`on_no_data: resolve`). Returns a
 * report of the violations, or null if there are none.
 */
export async function checkTwins(seed: number): Promise<string | null> {
  const scenario = drawScenario(seed);
  const clock = new FakeClock(START_MS);
  const violations: string[] = [];
  const report = (violation: string) => void violations.push(`at ${formatTime(clock.nowMs())}, ${violation}`);
  const world = { scenario, clock, report, prometheus: new ModelPrometheus(scenario, report) };
  const twins = [new Twin(world, null), new Twin(world, 'resolve')] as const;
  // Checks make evaluations take longer, so an edit during one would reach the twins at different evaluations.
  const advanceToPause = async (atMs: number): Promise<void> => {
    await clock.advance(Math.max(0, START_MS + atMs - clock.nowMs()));
    while (twins.some(({ runningEvaluations }) => runningEvaluations > 0)) {
      if (clock.nowMs() > START_MS + 2 * LENGTH_MS) throw new Error('the evaluations never pause');
      await clock.advance(100);
    }
  };

  const editTimesMs: number[] = [];
  const start = { atMs: 0, settings: scenario.settings, by: 'restart', rolloutMs: 0 } as const;
  for (const { atMs, settings, by, rolloutMs } of [start, ...scenario.edits]) {
    for (let index = 0; index < scenario.evaluators; index++) {
      if (index === 0 || rolloutMs > 0) await advanceToPause(atMs + index * rolloutMs);
      for (const twin of twins) await twin[by](index, settings);
      editTimesMs.push(clock.nowMs());
    }
  }
  await advanceToPause(LENGTH_MS);

  const [tocsin = [], prometheus = []] = twins.map(({ receiver }) => [...receiver.firings.values()]);
  twins[0].receiver.findTimeouts();
  twins[0].receiver.findDuplicates();
  if (tocsin.length === 0) report('no alert has fired');
  if (twins[0].evaluations.length < LENGTH_MS / scenario.intervalMs / 4) report('the evaluations have stopped');
  const results = await listTrueResults(twins[0], world.prometheus);
  violations.push(...listViolations({ scenario, tocsin, prometheus, results, editTimesMs }));
  if (violations.length === 0) return null;
  return [`twins ${seed}:`, ...unique(violations).slice(0, 5), JSON.stringify(scenario)].join('\n');
}

async function listTrueResults({ evaluations }: Twin, { truth }: ModelPrometheus): Promise<TrueResult[]> {
  const results: TrueResult[] = [];
  for (const { group, atMs } of evaluations) {
    for (const rule of group.rules) {
      const found = await truth.query(rule.expr, atMs);
      if (found.kind === 'failed' || rule.kind === 'recording') throw new Error(`${rule.name} can't be judged`);
      const { name, keepFiringForMs } = rule;
      const ids = new Set(found.samples.map(({ labels }) => identify(name, labels)));
      results.push({ name, atMs, intervalMs: group.intervalMs, keepFiringForMs, ids });
    }
  }
  return results;
}
