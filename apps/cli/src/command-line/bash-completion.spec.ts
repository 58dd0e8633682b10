import { execFileSync } from 'node:child_process';
import { describe, expect, it } from 'vitest';
import { COMMANDS } from '../run';
import { buildBashCompletion } from './bash-completion';

/** What bash offers for the last word of a line. */
function complete(line: string): string[] {
  // Bash separates these words.
  const words = line.replace('=', ' = ').split(' ');
  const script = `${buildBashCompletion(COMMANDS)}
COMP_WORDS=(${words.map((word) => `'${word}'`).join(' ')}) COMP_CWORD=${words.length - 1}
_tocsin
echo "\${COMPREPLY[*]}"`;
  return execFileSync('bash', ['-c', script], { encoding: 'utf8' }).trim().split(' ');
}

describe('buildBashCompletion', () => {
  it.each([
    ['tocsin stan', ['standalone']],
    ['tocsin check ', ['config', 'rules', 'schedule']],
    ['tocsin notifier --config.f', ['--config.file']],
    ['tocsin check config --config.ex', ['--config.expand-env']],
    ['tocsin check config a.yml --extensions', ['--extensions.file']],
    ['tocsin check config /etc/', ['']],
    ['tocsin check config ', ['']],
    ['tocsin --config.f', ['--config.file']],
    ['tocsin --config.file=al', ['']],
    ['tocsin --config.file al', ['']],
    ['tocsin notifier --config.file=al', ['']],
  ])('completes %j to %j', (line, words) => expect(complete(line)).toEqual(words));
});
