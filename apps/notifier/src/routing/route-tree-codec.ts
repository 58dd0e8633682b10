import { createMatcher, type Matcher } from '@tocsin/labels/matchers/matcher';
import type { Route, RouteTree } from './route';
import { buildRouteTree, type RouteSpec } from './route-tree';

export function encodeRoutes({ root }: RouteTree): string {
  return JSON.stringify(encodeRoute(root));
}

function encodeRoute({ id: _id, key: _key, matchers, children, ...route }: Route): EncodedRoute {
  return {
    ...route,
    matchers: matchers.map(({ name, op, value }) => [name, op, value]),
    children: children.map(encodeRoute),
  };
}

/** `keptIds`: see `buildRouteTree`. Null if the text has the format of another version. */
export function decodeRoutes(text: string, keptIds?: RouteTree['idByHash']): RouteTree | null {
  try {
    return buildRouteTree(decodeRoute(JSON.parse(text) as EncodedRoute), keptIds);
  } catch {
    return null;
  }
}

interface EncodedRoute extends Omit<Route, 'id' | 'key' | 'matchers' | 'children'> {
  readonly matchers: readonly [string, Matcher['op'], string][];
  readonly children: readonly EncodedRoute[];
}

function decodeRoute({ matchers, children, ...route }: EncodedRoute): RouteSpec {
  return {
    ...route,
    matchers: matchers.map((matcher) => {
      const created = createMatcher(...matcher);
      if (!created.ok) throw new Error(created.error);
      return created.matcher;
    }),
    children: children.map(decodeRoute),
  };
}
