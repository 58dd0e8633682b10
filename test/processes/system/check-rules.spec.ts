import { spawnSync } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { readRuleFile } from '@tocsin/evaluator/rules/read-rule-file';
import { describe, expect, it } from 'vitest';
import { classifyMistake } from '../../support/classify-mistake';
import { PROGRAM } from '../../support/tocsin';

/** Compares how Tocsin and Debian's promtool 2.42 check rule files. */

const testdata = fileURLToPath(new URL('../../../apps/evaluator/src/rules/testdata', import.meta.url));

/** Marks files that promtool 2.42 reads differently, with the reason. 3.14 reads them like Tocsin, or the fields are
 *  not from Prometheus. */
const DIFFERS = '# promtool 2.42 differs';

function files(kind: 'good' | 'bad', differs: boolean): string[] {
  return readdirSync(`${testdata}/${kind}`).filter(
    (name) => readFileSync(`${testdata}/${kind}/${name}`, 'utf8').includes(DIFFERS) === differs,
  );
}

function run(command: string, kind: 'good' | 'bad', names: readonly string[]) {
  const paths = names.map((name) => `${testdata}/${kind}/${name}`);
  const { status, stdout, stderr } = spawnSync(command, ['check', 'rules', ...paths], { encoding: 'utf8' });
  return { status, out: stdout, err: stderr };
}

/** The message without file and position: promtool has no position for some errors. */
function messageOf(line: string): string {
  return classifyMistake(line.replace(/^(?:\/\S+: )?(?:\d+:\d+: )*/, '').replace(/^ *line \d+: /, ''));
}

function promtoolMistakes(name: string): string[] {
  const { err } = run('promtool', 'bad', [name]);
  const lines = err.replaceAll('RuleNode', 'Rule').split('\n').map(messageOf);
  return lines.filter((line) => line !== '' && line !== '  FAILED:' && line !== 'yaml: unmarshal errors:').sort();
}

function ourMistakes(name: string): string[] {
  const text = readFileSync(`${testdata}/bad/${name}`, 'utf8');
  const read = readRuleFile(text, { nameMode: 'utf8', language: 'promql' });
  return read.ok ? [] : read.findings.map(({ message }) => messageOf(message)).sort();
}

describe('rule files', () => {
  it('are valid in both, with the same output', () => {
    const { err, ...ours } = run(PROGRAM, 'good', files('good', false));
    expect(ours).toEqual({ status: 0, out: run('promtool', 'good', files('good', false)).out });
    expect(err.split('\n').filter((line) => !line.startsWith('WARNING: '))).toEqual(['']);
  });

  it('may contain fields that promtool 2.42 does not know', () => {
    expect(run(PROGRAM, 'good', files('good', true)).status).toBe(0);
    for (const name of files('good', true)) expect(run('promtool', 'good', [name]).status, name).toBe(1);
  });

  it('are invalid in both, with the same exit code and output', () => {
    const { err: _, ...theirs } = run('promtool', 'bad', files('bad', false));
    expect(run(PROGRAM, 'bad', files('bad', false))).toMatchObject(theirs);
    expect(theirs.status).toBe(1);
  });

  it.each(files('bad', false))('have the same errors in both: %s', (name) => {
    expect(ourMistakes(name)).toEqual(promtoolMistakes(name));
  });

  it.each(files('bad', true))('contain the reason if promtool 2.42 reports another error: %s', (name) => {
    expect(readFileSync(`${testdata}/bad/${name}`, 'utf8')).toMatch(new RegExp(`${DIFFERS}: \\w`));
    expect(promtoolMistakes(name)).not.toEqual(ourMistakes(name));
  });
});
