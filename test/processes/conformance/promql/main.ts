import { readdirSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { type Outcome, runScript } from './run-script';

/** Runs the scripts (`*.test`) of a directory, such as `promql/promqltest/testdata` of Prometheus' repository. Prints a
 *  table by file and all failures. Exit code 1 if an evaluation fails. */
export function testPromql(directory: string): number {
  const files = readdirSync(directory)
    .filter((name) => name.endsWith('.test'))
    .sort();
  const results = files.map((name) => ({ name: basename(name, '.test'), outcomes: run(join(directory, name)) }));
  const all = { name: 'all', outcomes: results.flatMap(({ outcomes }) => outcomes) };
  const rows = [...results, all].map(({ name, outcomes }) => [name, ...counts(outcomes)]);
  const header = ['file', 'passed', 'failed', 'skipped: experimental', 'skipped: native histogram'];
  const lines = [header, header.map(() => '---'), ...rows].map((cells) => `| ${cells.join(' | ')} |`);
  process.stdout.write(`${lines.join('\n')}\n`);
  for (const { name, outcomes } of results) {
    for (const outcome of outcomes) {
      if (outcome.kind !== 'failed') continue;
      process.stdout.write(`\n${name}:${outcome.line}: ${outcome.expression}\n  ${outcome.reason}\n`);
    }
  }
  return all.outcomes.some(({ kind }) => kind === 'failed') ? 1 : 0;
}

function run(file: string): Outcome[] {
  try {
    return runScript(readFileSync(file, 'utf8'));
  } catch (error) {
    return [{ kind: 'failed', line: 0, expression: 'the whole file', reason: String(error) }];
  }
}

function counts(outcomes: readonly Outcome[]): number[] {
  const skipped = (reason: string): number => {
    return outcomes.filter((outcome) => outcome.kind === 'skipped' && outcome.reason === reason).length;
  };
  const ofKind = (kind: Outcome['kind']): number => outcomes.filter((outcome) => outcome.kind === kind).length;
  return [ofKind('passed'), ofKind('failed'), skipped('experimental'), skipped('native histogram')];
}
