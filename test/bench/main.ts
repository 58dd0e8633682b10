import { type BenchRun } from './bench-case';
import { allGoals } from './all-goals';
import { backtest } from './backtest';
import { commands } from './commands';
import { runCompany, runComparison } from './comparison/run-comparison';
import { runFaults } from './faults/run-faults';
import { groups } from './groups';
import { history } from './history';
import { idle } from './idle';
import { ingest } from './ingest';
import { inhibition } from './inhibition';
import { metrics, ownRules } from './metrics';
import { metricsStore } from './metrics-store';
import { type Bench, type BenchOptions, parseOptions, USAGE } from './options';
import { page } from './page';
import { pagingReport } from './paging-report';
import { promql } from './promql';
import { push } from './push';
import { read } from './read';
import { formatGoals, formatTable, toJson } from './report';
import { remoteWrite, samples } from './remote-write';
import { restart } from './restart';
import { rules } from './rules';
import { schedules } from './schedules';
import { scrape } from './scrape';
import { silences } from './silences';
import { runSizing } from './sizing';
import { runStorms } from './storm/run-storms';
import { targets } from './target';
import { templates } from './templates';

const RUNS: Record<Exclude<Bench, 'company' | 'sizing' | 'storm' | 'faults'>, BenchRun> = {
  ingest,
  groups,
  read,
  inhibition,
  silences,
  schedules,
  restart,
  idle,
  commands,
  backtest,
  report: pagingReport,
  templates,
  rules,
  page,
  promql,
  'metrics-store': metricsStore,
  metrics,
  'remote-write': remoteWrite,
  samples,
  history,
  scrape,
  push,
  'own-rules': ownRules,
};

async function main(): Promise<void> {
  const options = parseOptions(process.argv.slice(2));
  if (options === 'help') return void process.stdout.write(USAGE);
  const { bench } = options;
  if (bench === 'company') return runCompany(options, progress);
  if (bench === 'sizing') return runSizing(options, progress);
  if (bench === 'storm') return runStorms(options, progress);
  if (bench === 'faults') return runFaults(options, progress);
  if (bench === null) {
    await runComparison(options, progress);
    if (options.all && options.only === null) await runOtherGoals(options);
    return;
  }
  const results = await RUNS[bench]({ options, targets: targets(options), progress });
  progress('done');
  const output = options.json ? toJson(bench, results) : formatTable(bench, results);
  process.stdout.write(`${output}\n`);
}

async function runOtherGoals(options: BenchOptions): Promise<void> {
  const { results, failed } = await allGoals(options, progress);
  process.stdout.write(`\n${formatGoals(results)}\n`);
  if (failed.length > 0) throw new Error(`not measured: ${failed.join(', ')}`);
}

function progress(text: string): void {
  const seconds = (performance.now() / 1000).toFixed(0);
  process.stderr.write(`[${seconds.padStart(4)} s] ${text}\n`);
}

// Unlike a signal, an exit kills the servers that were started.
for (const signal of ['SIGINT', 'SIGTERM']) process.once(signal, () => process.exit(1));

main().catch((error: unknown) => {
  process.stderr.write(`bench: ${error instanceof Error ? error.message : String(error)}\nTry --help.\n`);
  // The exit ends what was started: a server that still runs would keep this process alive.
  process.exit(1);
});
