/** `npm run bench -- faults`: the table of faults in docs/high-availability.md. */
import { loadavg } from 'node:os';
import { chunk } from '@tocsin/common/collections';
import { TempDirectory } from '../../support/temp-directory';
import { formatCount, formatMarkdownTable, writeBlocks } from '../figures';
import { type BenchOptions, selectByName } from '../options';
import { canRun, describeMachine, describeProgram, describeTocsin, lookUpAlertmanager } from '../programs';
import { checkNotifications, type Findings } from './check-notifications';
import { type Contender, createPeers, TOCSIN } from './clusters';
import { observeScenario, type RecordedRun } from './observe-scenario';
import { type Scenario, SCENARIOS } from './scenarios';

const GUIDE = 'docs/high-availability.md';
const COLUMNS = ['Lost', 'Falsely resolved', 'Late', 'Worst delay', 'Repeated'];
const PROGRESS_INTERVAL_MS = 30_000;

type Progress = (text: string) => void;

/** One row of the table. */
interface Run {
  readonly scenario: Scenario;
  readonly contender: Contender;
}

interface Result extends Run {
  /** Null if the run couldn't be measured. */
  readonly findings: Findings | null;
}

/**
 * Runs Tocsin and its peers through each scenario, and prints a Markdown table. Throws at the end if Tocsin lost or
 * falsely resolved an alert, or if a run couldn't be measured.
 */
export async function runFaults(options: BenchOptions, progress: Progress): Promise<void> {
  const scenarios = selectByName('--only', SCENARIOS, options.only);
  const runs = scenarios.flatMap((scenario) => listRuns(scenario, options, progress));
  const notes = [`Each row is one run. Programs: ${describePrograms(options).join(', ')}.`, describeMachine()];
  for (const sentence of notes) progress(sentence);

  const results: Result[] = [];
  const rounds = chunk(scenarios, options.parallel);
  for (const [at, round] of rounds.entries()) {
    const title = `round ${at + 1} of ${rounds.length}`;
    progress(`${title} takes about four minutes: ${round.map(({ name }) => name).join(', ')}`);
    const ticker = setInterval(
      () => progress(`${title}, load average ${loadavg()[0]?.toFixed(1)}`),
      PROGRESS_INTERVAL_MS,
    );
    const measuring = runs.filter(({ scenario }) => round.includes(scenario)).map((run) => measure(run, progress));
    results.push(...(await Promise.all(measuring)));
    clearInterval(ticker);
  }

  const table = formatMarkdownTable([['Fault (allowed delay)', 'Cluster', ...COLUMNS], ...results.map(formatRow)]);
  const markdown = `${table}\n\n${notes.join('\n')}`;
  process.stdout.write(`\n${markdown}\n`);
  if (options.write) {
    writeBlocks(GUIDE, { faults: markdown });
    progress(`updated ${GUIDE}`);
  }
  const failures = results.filter(hasFailed).map(describeResult);
  if (failures.length > 0) throw new Error(`some runs failed:\n${failures.join('\n')}`);
}

/** Returns Tocsin's run of a scenario, and that of the peers if the fault applies to them and they are installed. */
function listRuns(scenario: Scenario, options: BenchOptions, progress: Progress): Run[] {
  const ours = { scenario, contender: TOCSIN };
  if (scenario.isRedisFault) return [ours];
  const alertmanager = lookUpAlertmanager(options);
  const evaluator = scenario.isStandalone ? 'prometheus' : options.vmalert;
  if (alertmanager === null || !canRun(evaluator)) {
    progress(`${scenario.name}: skipping the peers, which need both Alertmanager and ${evaluator}`);
    return [ours];
  }
  return [ours, { scenario, contender: createPeers(alertmanager, options.vmalert) }];
}

function describePrograms(options: BenchOptions): string[] {
  const programs = [describeTocsin(), describeProgram('Redis', 'redis-server')];
  const alertmanager = lookUpAlertmanager(options);
  if (alertmanager !== null) programs.push(describeProgram('Alertmanager', alertmanager));
  if (canRun(options.vmalert)) programs.push(describeProgram('vmalert', options.vmalert));
  if (canRun('prometheus')) programs.push(describeProgram('Prometheus', 'prometheus'));
  return programs;
}

/** Measures one run and reports its result. Never throws, so that the other runs can finish. */
async function measure({ scenario, contender }: Run, progress: Progress): Promise<Result> {
  try {
    const recorded = await observeScenario(scenario, contender);
    const findings = checkNotifications(recorded, scenario.allowedDelayMs);
    const result = { scenario, contender, findings };
    progress(describeResult(result));
    if (hasFailed(result) || (contender === TOCSIN && findings.late.length > 0)) {
      progress(`  the notifications and logs are in ${saveEvidence(recorded, findings)}`);
    }
    return result;
  } catch (error) {
    progress(`${scenario.name}, ${contender.title}: ${error instanceof Error ? error.message : String(error)}`);
    return { scenario, contender, findings: null };
  }
}

/** Returns whether a result fails the benchmark. Delays don't, because a busy machine causes them too. */
function hasFailed({ contender, findings }: Result): boolean {
  if (findings === null) return true;
  return contender === TOCSIN && (findings.lost.length > 0 || findings.falselyResolved.length > 0);
}

/** Writes the record of a run into a new directory, and returns its path. */
function saveEvidence({ logs, ...observation }: RecordedRun, findings: Findings): string {
  const directory = new TempDirectory();
  directory.write('run.json', JSON.stringify({ findings, ...observation }, null, 2));
  for (const [at, log] of logs.entries()) directory.write(`process-${at + 1}.log`, log);
  return directory.path;
}

function describeResult({ scenario, contender, findings }: Result): string {
  const name = `${scenario.name}, ${contender.title}`;
  if (findings === null) return `${name}: not measured`;
  const cells = formatCells(findings).map((cell, at) => `${COLUMNS[at]?.toLowerCase()}: ${cell}`);
  return `${name}: ${cells.join('; ')}`;
}

function formatRow({ scenario, contender, findings }: Result): string[] {
  const fault = contender === TOCSIN ? `${scenario.title} (${scenario.allowedDelayMs / 1000} s)` : '';
  return [fault, contender.title, ...formatCells(findings)];
}

function formatCells(findings: Findings | null): string[] {
  if (findings === null) return ['not measured'];
  const { expected, lost, falselyResolved, late, worstDelayMs, repeated } = findings;
  return [
    `${lost.length} of ${expected}`,
    formatCount(falselyResolved.length),
    formatCount(late.length),
    worstDelayMs === null ? '–' : `${(worstDelayMs / 1000).toFixed(1)} s`,
    formatCount(repeated),
  ];
}
