import { appendTo } from '@tocsin/common/collections';
import { compareBytes } from '@tocsin/go/text/strings';
import type { Matcher } from '@tocsin/labels/matchers/matcher';
import { compileValidMatcher } from './matchers.schema';
import { buildRouteTree, hashParts, type Route, type RouteSpec, type RouteTree } from './route';

/**
 * Gives routes the IDs that they had in earlier configurations, so that their groups keep their timers, notification
 * log records, and acknowledgements.
 *
 * As in Alertmanager, a route counts as unchanged if it has the same receiver, and the same matchers along its path
 * from the root. If several earlier routes qualify, the most similar route wins. The trees in `retired` are searched
 * only for routes that have no match in `earlier`.
 */
export function keepRouteIds(
  tree: RouteTree,
  earlier: readonly RouteTree[],
  retired: readonly RouteTree[] = [],
): RouteTree {
  const ids = new Map<string, string>();
  const taken = new Set<string>();
  const searches = [earlier, retired].flatMap((trees) => IDENTITIES.map((identityOf) => ({ trees, identityOf })));
  for (const { trees, identityOf } of searches) {
    const known = idsByIdentity(trees, identityOf);
    for (const [hash, route] of listRoutesByHash(tree)) {
      const id = ids.has(hash) ? undefined : known.get(identityOf(hash, route))?.find((one) => !taken.has(one));
      if (id === undefined) continue;
      ids.set(hash, id);
      taken.add(id);
    }
  }
  for (const [hash, present] of tree.idByHash) {
    if (ids.has(hash)) continue;
    let id = present;
    // Another route may have kept this ID from an earlier configuration, so rehash until the ID is unused.
    while (taken.has(id)) id = hashParts(id);
    ids.set(hash, id);
    taken.add(id);
  }
  const isSame = [...tree.idByHash].every(([hash, id]) => ids.get(hash) === id);
  return isSame ? tree : buildRouteTree(tree.root, ids);
}

type Identity = (hash: string, route: Route) => string;

/** The ways to recognize a route in an earlier tree, most exact first. */
const IDENTITIES: readonly Identity[] = [
  (hash) => hash,
  (_, { key, receiver, groupBy }) =>
    JSON.stringify([key, receiver, groupBy === 'all' ? 'all' : [...groupBy].sort(compareBytes)]),
  (_, { key, receiver }) => JSON.stringify([key, receiver]),
];

function idsByIdentity(trees: readonly RouteTree[], identityOf: Identity): Map<string, string[]> {
  const ids = new Map<string, string[]>();
  for (const [hash, route] of trees.flatMap(listRoutesByHash)) {
    appendTo(ids, identityOf(hash, route), route.id);
  }
  return ids;
}

function listRoutesByHash({ idByHash, byId }: RouteTree): [hash: string, route: Route][] {
  return Array.from(idByHash, ([hash, id]) => [hash, byId.get(id)!]);
}

/** Serializes a routing tree as JSON, without route IDs. */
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

/**
 * Parses the result of `encodeRoutes`, or returns null if it has another version's format. See `buildRouteTree` for
 * `keptIds`.
 */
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
    matchers: matchers.map((matcher) => compileValidMatcher(...matcher)),
    children: children.map(decodeRoute),
  };
}
