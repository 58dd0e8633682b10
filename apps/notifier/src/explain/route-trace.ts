import { type Labels, labelValue } from '@tocsin/labels/label-set';
import { matcherText } from '@tocsin/labels/matchers/matcher';
import { matchRoutes, type Route, type RouteTree } from '../routing/route';

/** How a route was evaluated for an alert. */
export interface RouteTrace {
  readonly route: Route;
  /** `not evaluated`: an earlier sibling matched without `continue`. */
  readonly outcome: 'matched' | 'not matched' | 'not evaluated';
  readonly matchers: readonly MatcherTrace[];
  /** Whether its receiver is notified: it matched, and none of its child routes did. */
  readonly notifies: boolean;
  /** Empty unless the route matched. */
  readonly children: readonly RouteTrace[];
}

export interface MatcherTrace {
  /** Such as `severity="critical"`. */
  readonly text: string;
  /** Null: the route was not evaluated. */
  readonly matches: boolean | null;
}

/** Evaluates the routing tree for an alert. The result is the root, which matches every alert. */
export function traceRoutes(tree: RouteTree, labels: Labels): RouteTrace {
  const evaluated = new Map<Route, boolean>([[tree.root, true]]);
  const notifying = new Set(matchRoutes(tree, labels, evaluated));
  const trace = (route: Route): RouteTrace => {
    const isMatch = evaluated.get(route);
    const notifies = notifying.has(route);
    return {
      route,
      outcome: isMatch === undefined ? 'not evaluated' : isMatch ? 'matched' : 'not matched',
      matchers: route.matchers.map((matcher) => ({
        text: matcherText(matcher),
        matches: isMatch === undefined ? null : matcher.matches(labelValue(labels, matcher.name) ?? ''),
      })),
      notifies,
      children: isMatch ? route.children.map(trace) : [],
    };
  };
  return trace(tree.root);
}
