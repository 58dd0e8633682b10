import { writeFileSync } from 'node:fs';
import { createCompanyWorkload } from '../company/company-workload';
import { toCheckoutPath, writeBlocks } from '../figures';
import { INGEST_CONFIG, withServer } from '../notifier-loads';
import { type BenchOptions } from '../options';
import { canRun, describeMachine, describeProgram, describeTocsin, findAlertmanager } from '../programs';
import { createAlertmanagerTarget, createRedisTarget, type Target, TOCSIN } from '../target';
import { drawChart } from './chart';
import { measureInTurns } from './measure-in-turns';
import { listNotifierWorkloads, type Targets } from './notifier-workloads';
import { createOverloadWorkload } from './overload-workload';
import { createQuietRulesWorkload, createRulesWorkload } from './rules-workload';
import { formatGoalsTable, formatGuideTable, formatTextTable } from './tables';
import { type Contender, DEFAULT_RUNS, type MeasuredFigure, type Workload } from './workload';

const GUIDE = 'docs/performance.md';
const CHART = 'docs/images/performance.svg';

/** One table of the guide. */
interface ComparisonTable {
  /** The name in the guide's marker. */
  readonly block: string;
  readonly workloads: readonly Workload[];
  /** The names and versions of the peers besides Alertmanager. */
  readonly otherPeers: readonly string[];
  /** The path of the table's chart. Null if it has none. */
  readonly chart: string | null;
  readonly printsGoals: boolean;
}

/** Compares Tocsin with its peers and prints the result. Throws at the end if any run failed. */
export async function runComparison(options: BenchOptions, progress: (text: string) => void): Promise<void> {
  const hasVmalert = options.vmalert !== 'vmalert' || canRun(options.vmalert);
  const vmalert = hasVmalert ? describeProgram('vmalert', options.vmalert) : 'no vmalert (rules were not compared)';
  const workloads = selectWorkloads(options, hasVmalert);
  const table = { block: 'comparison', workloads, otherPeers: [vmalert], chart: CHART, printsGoals: options.all };
  await measureTable(table, options, progress);
}

/** Compares the notifier with Alertmanager in a company with many teams. Throws at the end if any run failed. */
export async function runCompany(options: BenchOptions, progress: (text: string) => void): Promise<void> {
  const workloads = [createCompanyWorkload(createTargets(options), options.scale)];
  const table = { block: 'company', workloads, otherPeers: [], chart: null, printsGoals: true };
  await measureTable(table, options, progress);
}

async function measureTable(
  { block, workloads, otherPeers, chart, printsGoals }: ComparisonTable,
  options: BenchOptions,
  progress: (text: string) => void,
): Promise<void> {
  const setup = describeSetup(options, otherPeers);
  for (const sentence of setup) progress(sentence);

  // The first start after a build saves the code caches, which an installed program already has.
  await withServer(TOCSIN, INGEST_CONFIG, async () => undefined);
  await withServer(createRedisTarget(options), INGEST_CONFIG, async () => undefined);
  const { figures, failures } = await measureInTurns(workloads, options.runs, progress);
  progress('done');

  const notes = [describeCells(options.runs, workloads), ...setup];
  if (failures.length > 0) notes.push(`Runs that failed and are left out: ${failures.length}.`);
  process.stdout.write(options.json ? formatJson(figures, notes) : formatText(figures, notes, printsGoals));
  if (options.write) {
    writeBlocks(GUIDE, { [block]: `${formatGuideTable(figures)}\n\n${notes.join('\n')}` });
    if (chart !== null) writeFileSync(toCheckoutPath(chart), drawChart(figures));
    progress(`updated ${GUIDE}`);
  }
  if (failures.length > 0) throw new Error(`some runs failed:\n${failures.join('\n')}`);
}

function createTargets(options: BenchOptions): Targets {
  return new Map<Contender, Target>([
    ['peer', createAlertmanagerTarget(options)],
    ['tocsin', TOCSIN],
    ['redis', createRedisTarget(options)],
  ]);
}

function selectWorkloads(options: BenchOptions, hasVmalert: boolean): Workload[] {
  const workloads = listNotifierWorkloads(createTargets(options), options.scale);
  if (hasVmalert) {
    workloads.push(createRulesWorkload(options.vmalert, options.scale));
    workloads.push(createOverloadWorkload(options.vmalert, options.scale));
    workloads.push(createQuietRulesWorkload(options.vmalert, options.scale));
  }
  if (options.only === null) return workloads.filter(({ isLong }) => options.long || !isLong);
  return options.only.map((name) => {
    const workload = workloads.find((one) => one.name === name);
    if (workload) return workload;
    throw new Error(`--only: "${name}" is not one of ${workloads.map((one) => one.name).join(', ')}`);
  });
}

/** Returns sentences about the programs and the machine. Throws if a program can't be started. */
function describeSetup(options: BenchOptions, otherPeers: readonly string[]): string[] {
  const programs = [
    describeTocsin(),
    describeProgram('Alertmanager', findAlertmanager(options)),
    ...otherPeers,
    describeProgram('Redis', 'redis-server') + (options.aof ? '' : ' without an append-only file'),
  ];
  return [`Programs: ${programs.join(', ')}.`, describeMachine()];
}

function describeCells(runs: number | null, workloads: readonly Workload[]): string {
  const ratios = 'Lower is better, and a ratio below 1 means that Tocsin is ahead.';
  if (runs === 1) return `${ratios} Each figure comes from one run.`;
  const hasSingleRuns = runs === null && workloads.some(({ defaultRuns }) => defaultRuns === 1);
  const exception = hasSingleRuns ? ', except that idle memory and rules are measured once' : '';
  return `${ratios} Each figure is the median of ${runs ?? DEFAULT_RUNS} runs ± half their range${exception}.`;
}

function formatText(figures: readonly MeasuredFigure[], notes: readonly string[], hasGoals: boolean): string {
  const parts = [formatTextTable(figures), notes.join('\n')];
  if (hasGoals) parts.push(formatGoalsTable(figures));
  return `\n${parts.join('\n\n')}\n`;
}

function formatJson(figures: readonly MeasuredFigure[], notes: readonly string[]): string {
  const rows = figures.map(({ label, unit, samples }) => ({ label, unit, ...Object.fromEntries(samples) }));
  return `${JSON.stringify({ figures: rows, notes }, null, 2)}\n`;
}
