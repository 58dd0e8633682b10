import type { ExplainedRoute } from '@tocsin/api/explanation';
import type { Route } from '@tocsin/api/routes';
import { describe, expect, it } from 'vitest';
import { buildRouteNodes, describeChildren, foldSiblings, type RouteFocus, splitDifference } from './route-nodes';

const aRoute = (id: string, routes: Route[] = []) =>
  ({ id, receiver: `to-${id}`, matchers: [`a="${id}"`], routes }) as unknown as Route;
const aResult = (id: string, outcome: ExplainedRoute['outcome'], more: object = {}) =>
  ({ id, outcome, routes: [], ...more }) as unknown as ExplainedRoute;

const root = aRoute('root', [aRoute('a'), aRoute('b'), aRoute('c', [aRoute('deep')]), aRoute('d'), aRoute('e')]);
const NO_FOCUS: RouteFocus = { result: null, alertsByRouteId: new Map(), text: '' };

/** Returns the IDs of the root's children, with folded runs joined by `+`. */
function fold(focus: Partial<RouteFocus>, tree = root): string[] {
  const entries = foldSiblings(buildRouteNodes(tree, { ...NO_FOCUS, ...focus }).children, () => false);
  return entries.map((entry) =>
    [entry]
      .flat()
      .map(({ route }) => route.id)
      .join('+'),
  );
}

describe('foldSiblings', () => {
  const alertsByRouteId = new Map([['deep', 2]]);

  it('keeps the way to firing alerts', () => expect(fold({ alertsByRouteId })).toEqual(['a+b', 'c', 'd+e']));

  it('keeps only what a search finds', () => expect(fold({ alertsByRouteId, text: 'to-e' })).toEqual(['a+b+c+d', 'e']));

  it('keeps the tested path and near misses', () => {
    const routes = [aResult('a', 'not matched', { nearMiss: {} }), aResult('e', 'matched')];
    expect(fold({ alertsByRouteId, result: aResult('root', 'matched', { routes }) })).toEqual(['a', 'b+c+d', 'e']);
  });

  it('keeps a bounded number of routes, and always the tested path', () => {
    const wide = aRoute(
      'root',
      Array.from({ length: 2_000 }, (_, n) => aRoute(String(n))),
    );
    const result = aResult('root', 'matched', { routes: [aResult('1999', 'matched')] });
    const entries = fold({ text: 'to-', result }, wide);
    expect([entries.length, entries.at(-1)]).toEqual([32, '1999']);
  });
});

describe('describeChildren', () => {
  it('counts all routes and alerts below', () => {
    const tree = buildRouteNodes(root, { ...NO_FOCUS, alertsByRouteId: new Map([['deep', 2]]) });
    expect(describeChildren(tree)).toBe('6 child routes, 2 alerts');
  });
});

describe('splitDifference', () => {
  it.each([
    ['Page', 'page', ['', 'P', 'age']],
    ['db1:9100', 'db1', ['db1', ':9100', '']],
    ['db1', 'db1:9100', ['db1', '', '']],
    ['db11', 'db1', ['db1', '1', '']],
  ])('compares %s with %s', (actual, expected, parts) => expect(splitDifference(actual, expected)).toEqual(parts));
});
