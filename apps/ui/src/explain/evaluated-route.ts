import type { ExplainedRoute } from '@tocsin/api/explanation';
import type { Route } from '@tocsin/api/routes';
import { plural } from '../components/texts';

/** A route and the result of matching an alert against it. The API's `ExplainedRoute` also satisfies this type. */
export interface EvaluatedRoute extends Pick<ExplainedRoute, 'id' | 'receiver' | 'matchers' | 'notifies'> {
  /** Null if no alert was given or a parent route didn't match. */
  readonly outcome: ExplainedRoute['outcome'] | null;
  readonly routes: readonly EvaluatedRoute[];
}

/**
 * Annotates the full routing tree with which routes an alert matched. `evaluated` is the result of the explain API, or
 * null if the user hasn't entered an alert.
 */
export function withEvaluation(route: Route, evaluated: ExplainedRoute | null): EvaluatedRoute {
  const children = new Map(evaluated?.routes.map((child) => [child.id, child]));
  return {
    id: route.id,
    receiver: route.receiver,
    matchers: evaluated?.matchers ?? route.matchers.map((matcher) => ({ matcher, matches: null })),
    notifies: evaluated?.notifies ?? false,
    outcome: evaluated?.outcome ?? null,
    routes: route.routes.map((child) => withEvaluation(child, children.get(child.id) ?? null)),
  };
}

/** Counts a route and all of its descendants. */
export function countRoutes({ routes }: Pick<EvaluatedRoute, 'routes'>): number {
  return routes.reduce((sum, route) => sum + countRoutes(route), 1);
}

/** Splits sibling routes into consecutive runs that either all matched the alert or all didn't. */
export function splitByPath(routes: readonly EvaluatedRoute[]): EvaluatedRoute[][] {
  const runs: EvaluatedRoute[][] = [];
  for (const route of routes) {
    const run = runs.at(-1);
    if (run !== undefined && isOnPath(run[0]) === isOnPath(route)) run.push(route);
    else runs.push([route]);
  }
  return runs;
}

/** Returns whether the alert matched this route, so that the route is on the alert's path through the tree. */
export function isOnPath(route: Pick<EvaluatedRoute, 'outcome'> | undefined): boolean {
  return route?.outcome === 'matched';
}

/** Summarizes collapsed routes as `2 routes do not match, 1 not evaluated`, or as `3 routes` if there is no alert. */
export function describeRoutes(routes: readonly EvaluatedRoute[]): string {
  const unmatched = routes.filter(({ outcome }) => outcome === 'not matched').length;
  const skipped = routes.filter(({ outcome }) => outcome === 'not asked').length;
  if (unmatched + skipped === 0) {
    const count = routes.reduce((sum, route) => sum + countRoutes(route), 0);
    return `${count} ${plural(count, 'route')}`;
  }
  if (unmatched === 0) return `${skipped} ${plural(skipped, 'route')} not evaluated`;
  const text = unmatched === 1 ? '1 route does not match' : `${unmatched} routes do not match`;
  return skipped === 0 ? text : `${text}, ${skipped} not evaluated`;
}
