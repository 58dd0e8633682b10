import { readdirSync, readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';
import { runScript } from '../processes/conformance/promql/run-script';

const directory = fileURLToPath(new URL('../processes/conformance/promql/scripts/', import.meta.url));

describe('PromQL', () => {
  it.each(readdirSync(directory))('gives the results of %s', (name) => {
    const outcomes = runScript(readFileSync(directory + name, 'utf8'));
    expect(outcomes.length).toBeGreaterThan(0);
    expect(outcomes.filter(({ kind }) => kind !== 'passed')).toEqual([]);
  });
});

describe('the runner of PromQL scripts', () => {
  const load = 'load 1m\n  x{a="1"} 1+1x5\n  x{a="2"} 5\n  h {{sum:1}}x5\n\n';
  const outcomeOf = (text: string) => runScript(load + text).at(-1);

  it.each([
    ['a value', 'eval instant at 1m x{a="1"}\n  x{a="1"} 3', 'x{a="1"}: expected 3 @60000, got 2 @60000'],
    ['a missing series', 'eval instant at 0 x\n  x{a="1"} 1', 'unexpected series {__name__="x", a="2"}: got 5 @0'],
    ['an extra series', 'eval instant at 0 x{a="1"}\n  x{a="1"} 1\n  y 1', 'missing series {__name__="y"}'],
    ['a failure', 'eval instant at 0 x\n  expect fail', 'succeeded, expected a failure'],
    ['a warning', 'eval instant at 0 vector(1)\n  expect warn\n  {} 1', 'no warning matches any; got []'],
    [
      'an order',
      'eval instant at 0 sort(x)\n  expect ordered\n  x{a="2"} 5\n  x{a="1"} 1',
      expect.stringContaining('is at position 1, expected 2'),
    ],
    [
      'a step',
      'eval range from 0 to 2m step 1m x{a="1"}\n  x{a="1"} 1 2 4',
      expect.stringContaining('expected 1 @0 2 @60000 4 @120000'),
    ],
  ])('finds a wrong expectation: %s', (_, text, reason) => {
    expect(outcomeOf(text)).toMatchObject({ kind: 'failed', line: 6, reason: expect.anything() });
    const outcome = outcomeOf(text);
    if (outcome?.kind === 'failed')
      expect(outcome.reason.replace(/^\{__name__="x", a="1"\}/, 'x{a="1"}')).toEqual(reason);
  });

  it.each([
    ['eval instant at 0 limit_ratio(1, x)', 'experimental'],
    ['eval instant at 0 h', 'native histogram'],
    ['eval instant at 0 x\n  {} {{sum:1}}', 'native histogram'],
  ])('skips %s', (text, reason) => expect(outcomeOf(text)).toEqual({ kind: 'skipped', reason }));
});
