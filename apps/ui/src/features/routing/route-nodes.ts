import type { ExplainedRoute } from '@tocsin/api/explanation';
import type { Route } from '@tocsin/api/routes';
import { indexBy } from '@tocsin/common/collections';
import { formatCount } from '@tocsin/common/format-count';
import { formatLargeCount } from '../../components/texts';

/** A route as the picture of the tree shows it. */
export interface RouteNode {
  readonly route: Route;
  /** Null for the root. */
  readonly parent: Route | null;
  /** The result for the tested labels. Null if there are none, or if the parent route didn't match. */
  readonly result: ExplainedRoute | null;
  /** The number of firing alerts that the route delivers itself. */
  readonly alerts: number;
  /** Whether the route's matchers or receiver contain the searched text. */
  readonly isFound: boolean;
  /** Whether the route or one below it must stay visible when a large tree is folded. */
  readonly isNotable: boolean;
  /** The number of routes and of firing alerts below this route, and the number of levels. */
  readonly below: { readonly routes: number; readonly alerts: number; readonly levels: number };
  readonly children: readonly RouteNode[];
}

/** What the user is looking for in the tree. */
export interface RouteFocus {
  /** The root's result for the tested labels, or null if there are none. */
  readonly result: ExplainedRoute | null;
  readonly alertsByRouteId: ReadonlyMap<string, number>;
  /** The searched text in lowercase, or ''. */
  readonly text: string;
}

/**
 * Joins the routing tree with the user's focus. The notable routes are those that the search finds, those on the tested
 * path, and those that nearly are. Without a search or a test, they are the routes with firing alerts.
 */
export function buildRouteNodes(root: Route, { result: rootResult, alertsByRouteId, text }: RouteFocus): RouteNode {
  const build = (route: Route, parent: Route | null, result: ExplainedRoute | null): RouteNode => {
    const resultsById = indexBy(result?.routes ?? [], 'id');
    const children = route.routes.map((child) => build(child, route, resultsById.get(child.id) ?? null));
    const alerts = alertsByRouteId.get(route.id) ?? 0;
    const isFound = text !== '' && [route.receiver, ...route.matchers].join('\n').toLowerCase().includes(text);
    const isRelevant = rootResult === null ? text === '' && alerts > 0 : isOnOrNearPath(result);
    const isNotable = isFound || isRelevant || children.some((child) => child.isNotable);
    return { route, parent, result, alerts, isFound, isNotable, below: sumUp(children), children };
  };
  return build(root, null, rootResult);
}

/** Returns whether a route matched the tested labels, nearly matched, or lost to an earlier route. */
function isOnOrNearPath(result: ExplainedRoute | null): boolean {
  return (
    result !== null && (result.outcome === 'matched' || result.nearMiss !== undefined || result.wouldMatch === true)
  );
}

function sumUp(children: readonly RouteNode[]): RouteNode['below'] {
  const below = { routes: 0, alerts: 0, levels: 0 };
  for (const child of children) {
    below.routes += 1 + child.below.routes;
    below.alerts += child.alerts + child.below.alerts;
    below.levels = Math.max(below.levels, 1 + child.below.levels);
  }
  return below;
}

/** Returns the node and all nodes below it, in the order of the file. */
export function listRouteNodes(node: RouteNode): RouteNode[] {
  return [node, ...node.children.flatMap(listRouteNodes)];
}

/** How many notable siblings stay visible. A search or a flood of alerts can make thousands of routes notable. */
const MAX_NOTABLE = 30;

/**
 * Folds sibling routes. Returns them in order, with each run of two or more hidden routes as an array. The notable
 * routes and those for which `isRevealed` is true stay visible.
 */
export function foldSiblings(
  siblings: readonly RouteNode[],
  isRevealed: (index: number) => boolean,
): (RouteNode | RouteNode[])[] {
  const entries: (RouteNode | RouteNode[])[] = [];
  let notableCount = 0;
  for (const [index, node] of siblings.entries()) {
    if (node.isNotable) notableCount++;
    const last = entries.at(-1);
    const isKept = node.isNotable && (notableCount <= MAX_NOTABLE || node.result?.outcome === 'matched');
    if (isKept || isRevealed(index)) entries.push(node);
    else if (Array.isArray(last)) last.push(node);
    else entries.push([node]);
  }
  // Folding a single route would save no space.
  return entries.map((entry) => (Array.isArray(entry) && entry.length === 1 ? (entry[0] ?? entry) : entry));
}

/** Describes the routes below a folded route, such as `3 child routes, 2 alerts`. */
export function describeChildren({ below: { routes, alerts } }: RouteNode): string {
  const text = formatLargeCount(routes, 'child route');
  return alerts === 0 ? text : `${text}, ${formatCount(alerts, 'alert')}`;
}

/** Splits `actual` into what it shares with `expected` at its start, the part that differs, and the shared end. */
export function splitDifference(actual: string, expected: string): readonly [string, string, string] {
  const have = Array.from(actual);
  const want = Array.from(expected);
  const shorter = Math.min(have.length, want.length);
  let start = 0;
  while (start < shorter && have[start] === want[start]) start++;
  let fromEnd = 0;
  while (fromEnd < shorter - start && have.at(-1 - fromEnd) === want.at(-1 - fromEnd)) fromEnd++;
  const end = have.length - fromEnd;
  return [have.slice(0, start).join(''), have.slice(start, end).join(''), have.slice(end).join('')];
}
