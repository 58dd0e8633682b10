import type { ExplainedRoute } from '@tocsin/api/explanation';
import { countIf } from '@tocsin/common/collections';
import { formatCount } from '@tocsin/common/format-count';

/** Splits sibling routes into consecutive runs that either all matched the alert or all didn't. */
export function splitByPath(routes: readonly ExplainedRoute[]): ExplainedRoute[][] {
  const runs: ExplainedRoute[][] = [];
  for (const route of routes) {
    const run = runs.at(-1);
    if (run !== undefined && isOnPath(run[0]) === isOnPath(route)) run.push(route);
    else runs.push([route]);
  }
  return runs;
}

/** Returns whether the alert matched this route, so that the route is on the alert's path through the tree. */
export function isOnPath(route: Pick<ExplainedRoute, 'outcome'> | undefined): boolean {
  return route?.outcome === 'matched';
}

/** Summarizes collapsed routes as `2 routes do not match, 1 not evaluated`. */
export function describeRoutes(routes: readonly Pick<ExplainedRoute, 'outcome'>[]): string {
  const unmatched = countIf(routes, ({ outcome }) => outcome === 'not matched');
  const skipped = countIf(routes, ({ outcome }) => outcome === 'not asked');
  if (unmatched === 0) return `${formatCount(skipped, 'route')} not evaluated`;
  const text = unmatched === 1 ? '1 route does not match' : `${unmatched} routes do not match`;
  return skipped === 0 ? text : `${text}, ${skipped} not evaluated`;
}
