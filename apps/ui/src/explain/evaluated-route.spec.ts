import type { ExplainedRoute } from '@tocsin/api/explanation';
import type { Route } from '@tocsin/api/routes';
import { describe, expect, it } from 'vitest';
import { countRoutes, describeRoutes, splitByPath, withEvaluation, type EvaluatedRoute } from './evaluated-route';

const route = (id: string, routes: Route[] = []): Route => ({
  id,
  receiver: `receiver ${id}`,
  matchers: [`a="${id}"`],
  continue: false,
  groupBy: [],
  groupWait: '30s',
  groupInterval: '5m',
  repeatInterval: '4h',
  muteTimeIntervals: [],
  activeTimeIntervals: [],
  isMutedByTime: false,
  groups: 0,
  alerts: 0,
  routes,
});
const root = route('0', [route('1', [route('2')]), route('3'), route('4')]);

const evaluated = (
  id: string,
  outcome: ExplainedRoute['outcome'],
  routes: readonly ExplainedRoute[] = [],
): ExplainedRoute => ({
  id,
  receiver: `receiver ${id}`,
  outcome,
  notifies: outcome === 'matched' && routes.length === 0,
  continue: false,
  matchers: [{ matcher: `a="${id}"`, matches: outcome === 'not asked' ? null : outcome === 'matched' }],
  routes,
});
const explained = evaluated('0', 'matched', [
  evaluated('1', 'not matched'),
  evaluated('3', 'matched'),
  evaluated('4', 'not asked'),
]);

/** `id outcome`, also of the routes below. */
const outcomes = ({ id, outcome, routes }: EvaluatedRoute): string[] => [
  `${id} ${outcome}`,
  ...routes.flatMap(outcomes),
];

describe('withEvaluation', () => {
  it('keeps the routes below one that does not match', () => {
    const tree = withEvaluation(root, explained);
    expect(outcomes(tree)).toEqual(['0 matched', '1 not matched', '2 null', '3 matched', '4 not asked']);
    expect(tree.routes[0]?.matchers).toEqual([{ matcher: 'a="1"', matches: false }]);
    expect(tree.routes.map(({ notifies }) => notifies)).toEqual([false, true, false]);
    expect(countRoutes(tree)).toBe(5);
  });

  it('has no outcomes without an alert', () => {
    expect(outcomes(withEvaluation(root, null))).toEqual(['0 null', '1 null', '2 null', '3 null', '4 null']);
  });
});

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

  it('counts all routes, also those below, without an alert', () => {
    expect(describeRoutes(withEvaluation(root, null).routes)).toBe('4 routes');
  });
});
