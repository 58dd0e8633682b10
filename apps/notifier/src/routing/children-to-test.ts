import type { Labels } from '@tocsin/labels/label-set';
import { MatcherLookup } from '@tocsin/labels/matchers/matcher-lookup';
import type { Route } from './route';

/** With fewer children, testing all of them is as fast. */
const MIN_INDEXED = 16;

/** Created when a route is first used. */
const lookups = new WeakMap<Route, MatcherLookup>();

/** The children of a route that may match, in order. Some configurations have thousands of them, one for each team or namespace. */
export function childrenToTest(route: Route, labels: Labels): readonly Route[] {
  const { children } = route;
  if (children.length < MIN_INDEXED) return children;
  let lookup = lookups.get(route);
  if (lookup === undefined) lookups.set(route, (lookup = new MatcherLookup(children.map(({ matchers }) => matchers))));
  return lookup.candidates(labels).map((position) => children[position]!);
}
