/** `npm run bench -- storm`: the table of storms in docs/performance.md. */
import { formatBytes, formatCount, formatFigure, formatMarkdownTable, writeBlocks } from '../figures';
import { MIB } from '../measure';
import { type BenchOptions, selectByName } from '../options';
import { describeMachine, describeProgram, describeTocsin, findAlertmanager } from '../programs';
import { CONTENDERS } from './contenders';
import { measureStorm, type StormResult } from './measure-storm';
import { listStorms } from './storms';

const GUIDE = 'docs/performance.md';
const HEADER = [
  'Storm',
  'Program',
  'Bystanders lost',
  'Worst delay',
  'Peak memory',
  'Crashes',
  'Alerts rejected',
  'Flood notifications',
];

/** Runs each storm against each program, and prints a Markdown table. Throws at the end if a run couldn't be measured. */
export async function runStorms(options: BenchOptions, progress: (text: string) => void): Promise<void> {
  const storms = selectByName('--only', listStorms(options.scale), options.only);
  const contenders = selectByName('--programs', CONTENDERS, options.programs);
  const notes = describeSetup(
    options,
    contenders.map(({ name }) => name),
  );
  for (const sentence of notes) progress(sentence);

  const table = [HEADER];
  const failures: string[] = [];
  for (const storm of storms) {
    const drive = storm.prepare();
    const needsTocsin = storm.series !== undefined || storm.route.receiver === 'rate-limited';
    const participants = contenders.filter(({ isTocsin }) => isTocsin || !needsTocsin);
    for (const contender of participants) {
      const name = `${storm.name}: ${contender.name}`;
      progress(name);
      const cells = await measureStorm({ storm, drive, contender, options, progress }).then(formatCells, (error) => {
        failures.push(`${name}: ${error instanceof Error ? error.message : String(error)}`);
        return ['not measured'];
      });
      progress(`  ${cells.map((cell, at) => `${HEADER[at + 2]}: ${cell}`).join('; ')}`);
      const unbroken = cells.map((cell) => cell.replace(/(?<=\d) /g, '&nbsp;'));
      table.push([contender === participants[0] ? storm.title : '', contender.title, ...unbroken]);
    }
  }

  const markdown = `${formatMarkdownTable(table)}\n\n${notes.join('\n')}`;
  process.stdout.write(`\n${markdown}\n`);
  if (options.write) {
    writeBlocks(GUIDE, { storms: markdown });
    progress(`updated ${GUIDE}`);
  }
  if (failures.length > 0) throw new Error(`some runs failed:\n${failures.join('\n')}`);
}

function describeSetup(options: BenchOptions, contenders: readonly string[]): string[] {
  const programs = [describeTocsin()];
  if (contenders.includes('alertmanager')) programs.push(describeProgram('Alertmanager', findAlertmanager(options)));
  if (contenders.includes('redis')) programs.push(describeProgram('Redis', 'redis-server'));
  const notes = [
    `Each row is one run, with a limit of ${formatBytes(options.memoryMib * MIB)} for each process except Redis.`,
  ];
  if (options.hard) notes.push('Each run had 1,000 silences, an inhibition rule, an open web UI, and a `kill -9`.');
  return [...notes, `Programs: ${programs.join(', ')}.`, describeMachine()];
}

function formatCells({ delaysMs, peakBytes, redisPeakBytes, crashes, rejected, notifications }: StormResult): string[] {
  const deliveredMs = delaysMs.filter((delayMs) => delayMs !== null);
  return [
    `${delaysMs.length - deliveredMs.length} of ${delaysMs.length}`,
    deliveredMs.length === 0 ? '–' : `${formatFigure(Math.max(0, ...deliveredMs) / 1000)} s`,
    formatBytes(peakBytes) + (redisPeakBytes === null ? '' : ` (Redis: ${formatBytes(redisPeakBytes)})`),
    ...[crashes, rejected, notifications].map(formatCount),
  ];
}
