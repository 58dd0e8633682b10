import { execFileSync } from 'node:child_process';
import { describe, expect, it } from 'vitest';
import { formatRerunCommand, TestResults } from './test-results.mjs';

/** Returns the results of one file, whose tests have these states. */
function toResults(states, { isFailed = states.includes('failed'), hasOtherErrors = false } = {}) {
  const tests = states.map((state, index) => ({ titles: [`test ${index}`], state }));
  const files = [{ name: 'a.spec.ts', isFailed, durationMs: 1, tests }];
  return new TestResults({ files, hasOtherErrors });
}

describe('TestResults', () => {
  it.each([
    ['a test failed', toResults(['passed', 'failed'])],
    ['a file failed outside its tests', toResults(['passed'], { isFailed: true })],
    ['there was an error outside any file', toResults(['passed'], { hasOtherErrors: true })],
    ['no test ran', toResults(['skipped'])],
  ])('counts one failure if %s', (_, results) => {
    expect(results.counts.failed).toBe(1);
  });

  it('counts a file that passes at its retry as passed, and lists the retry', () => {
    const results = toResults(['passed', 'failed']);
    results.addRetry('a.spec.ts', toResults(['passed', 'passed']));
    expect(results.counts).toEqual({ passed: 2, failed: 0, skipped: 0 });
    expect(results.retries).toMatchObject([{ failure: { titles: ['test 1'] }, hasPassed: true }]);
  });

  it('keeps a failure if another test of the file fails at the retry', () => {
    const results = toResults(['passed', 'failed']);
    results.addRetry('a.spec.ts', toResults(['failed', 'passed']));
    expect(results.counts.failed).toBe(1);
    expect(results.retries).toMatchObject([{ hasPassed: false }]);
  });
});

describe('formatRerunCommand', () => {
  it('selects exactly one test, whatever characters its name has', () => {
    const titles = ['parse(text)', 'can\'t read "$1.5" or `a|b`\nat all'];
    const command = formatRerunCommand("printf '%s\\0'", { file: 'a.spec.ts', titles });
    const [, file, flag, pattern] = execFileSync('sh', ['-c', command], { encoding: 'utf8' }).split('\0');
    expect([file, flag]).toEqual(['a.spec.ts', '-t']);
    expect(titles.join(' ')).toMatch(new RegExp(pattern));
    expect(`${titles.join(' ')} again`).not.toMatch(new RegExp(pattern));
  });
});
