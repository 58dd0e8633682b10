import type { ExplainedRoute } from '@tocsin/api/explanation';
import { describe, expect, it } from 'vitest';
import { describeRoutes, splitByPath } from './evaluated-route';

function evaluated(id: string, outcome: ExplainedRoute['outcome']): ExplainedRoute {
  return { id, outcome, receiver: 'team', notifies: false, continue: false, matchers: [], routes: [] };
}

describe('splitByPath', () => {
  it('keeps the order of the routes', () => {
    const runs = splitByPath([
      evaluated('1', 'not matched'),
      evaluated('2', 'not matched'),
      evaluated('3', 'matched'),
      evaluated('4', 'matched'),
      evaluated('5', 'not asked'),
    ]);
    expect(runs.map((run) => run.map(({ id }) => id))).toEqual([['1', '2'], ['3', '4'], ['5']]);
  });
});

describe('describeRoutes', () => {
  it.each([
    ['1 route does not match', ['not matched']],
    ['2 routes do not match', ['not matched', 'not matched']],
    ['2 routes not evaluated', ['not asked', 'not asked']],
    ['1 route does not match, 1 not evaluated', ['not matched', 'not asked']],
  ] as const)('is "%s"', (text, list) => {
    expect(describeRoutes(list.map((outcome, index) => evaluated(String(index), outcome)))).toBe(text);
  });
});
