/** `npm run count-work [-- --update]`: compares the work of fixed workloads with the baseline (ADR 39). */
import { readFileSync, writeFileSync } from 'node:fs';
import { parseArgs } from 'node:util';
import { formatCount, toCheckoutPath } from '../figures';
import { align } from '../report';
import { countEvaluatorWork } from './evaluator-work';
import { countNotifierWork } from './notifier-work';
import { type Change, combineRuns, compareWork, isRejected, TOLERANCE, type WorkByName } from './work';

const BASELINE = 'test/bench/count-work/baseline.json';
const UPDATE_COMMAND = 'npm run count-work -- --update';

/** The baseline is the median of this many runs. A check that fails is repeated until it has run as often. */
const RUNS = 3;

async function main(): Promise<void> {
  const { values } = parseArgs({ options: { update: { type: 'boolean', default: false } } });
  const baseline = JSON.parse(readFileSync(toCheckoutPath(BASELINE), 'utf8')) as WorkByName;
  return values.update ? updateBaseline(baseline) : checkWork(baseline);
}

async function updateBaseline(previous: WorkByName): Promise<void> {
  const runs: WorkByName[] = [];
  while (runs.length < RUNS) runs.push(await countWork());
  const medians = combineRuns(runs, (sorted) => sorted[Math.floor(RUNS / 2)]!);
  writeFileSync(toCheckoutPath(BASELINE), `${JSON.stringify(medians, null, 2)}\n`);
  print(formatChanges(compareWork(medians, previous)));
  print(`Updated ${BASELINE}. If a count rose, say why in the commit message.`);
}

async function checkWork(baseline: WorkByName): Promise<void> {
  const runs: WorkByName[] = [];
  let changes: Change[];
  // A stalled machine adds the work of timers to one run, whereas a regression adds work to every run.
  do {
    runs.push(await countWork());
    const lowest = combineRuns(runs, (sorted) => sorted[0]!);
    changes = compareWork(lowest, baseline);
  } while (changes.some(isRejected) && runs.length < RUNS);

  print(formatChanges(changes));
  if (changes.some(isRejected)) {
    const problem = `a count is more than ${TOLERANCE * 100}% above its baseline in each of ${RUNS} runs`;
    throw new Error(`${problem}; if the work is needed, run "${UPDATE_COMMAND}" and say why in the commit message`);
  }
  if (changes.some(({ growth }) => growth < -TOLERANCE)) print(`To protect this gain, run "${UPDATE_COMMAND}".`);
}

async function countWork(): Promise<WorkByName> {
  const [notifier, evaluator] = await Promise.all([countNotifierWork(), countEvaluatorWork()]);
  return { ...notifier, ...evaluator };
}

function formatChanges(changes: readonly Change[]): string {
  const rows = changes.map((change) => [
    change.workload,
    change.measure,
    formatCount(change.count),
    formatCount(change.baseline),
    `${change.growth > 0 ? '+' : ''}${(change.growth * 100).toFixed(1)}%`,
    isRejected(change) ? 'above the tolerance' : '',
  ]);
  return align([['Work per alert', '', 'Count', 'Baseline', 'Change', ''], ...rows], 2).join('\n');
}

function print(text: string): void {
  process.stdout.write(`${text}\n`);
}

main().catch((error: unknown) => {
  process.stderr.write(`count-work: ${error instanceof Error ? error.message : String(error)}\n`);
  // Exiting kills the servers that are still running.
  process.exit(1);
});
