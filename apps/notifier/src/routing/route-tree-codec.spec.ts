import { createMatcher, type Matcher, matcherText } from '@tocsin/labels/matchers/matcher';
import { describe, expect, it } from 'vitest';
import { aRoute } from '../testing/a-config';
import type { Route } from './route';
import { buildRouteTree, matchRoutes } from './route-tree';
import { decodeRoutes, encodeRoutes } from './route-tree-codec';

function matcher(...parts: Parameters<typeof createMatcher>): Matcher {
  const created = createMatcher(...parts);
  if (!created.ok) throw new Error(created.error);
  return created.matcher;
}

describe('decodeRoutes', () => {
  it('restores the tree that was encoded', () => {
    const child = aRoute({
      receiver: 'other',
      matchers: [matcher('team', '=~', 'x|y')],
      groupBy: 'all',
      continue: true,
    });
    // Labels with the names of route fields must not be mistaken for them.
    const labels = { 'a"b': '{{ .x }}', id: '1', key: '2', matchers: '3', children: '4' };
    const tree = buildRouteTree(aRoute({ groupBy: ['b', 'a'], labels, children: [child, child] }));
    const decoded = decodeRoutes(encodeRoutes(tree));
    const plain = ({ matchers, children, ...route }: Route): unknown => ({
      ...route,
      matchers: matchers.map(matcherText),
      children: children.map(plain),
    });
    expect(decoded && plain(decoded.root)).toEqual(plain(tree.root));
    expect(decoded?.partition).toBe(tree.partition);
    expect(decoded && matchRoutes(decoded, { team: 'y' }).map(({ id }) => id)).toEqual(
      matchRoutes(tree, { team: 'y' }).map(({ id }) => id),
    );
  });

  it.each(['', '{}', '{"matchers":[["a","=~","("]],"children":[]}', 'null'])('returns null for %j', (text) => {
    expect(decodeRoutes(text)).toBeNull();
  });
});
