import { createHash } from 'node:crypto';
import { compareBytes } from '@tocsin/go/text/strings';
import type { Labels } from '@tocsin/labels/label-set';
import { matchersText, matchesLabels } from '@tocsin/labels/matchers/matcher';
import { childrenToTest } from './children-to-test';
import type { Route, RouteTree } from './route';

/** A route with inherited settings filled in, but without id and key. */
export interface RouteSpec extends Omit<Route, 'id' | 'key' | 'children'> {
  readonly children: readonly RouteSpec[];
}

/** Gives every route its key and id. `keptIds`: by hash. The id of other routes is their hash. */
export function buildRouteTree(root: RouteSpec, keptIds: RouteTree['idByHash'] = new Map()): RouteTree {
  const placed: Placed = { keptIds, idByHash: new Map(), byId: new Map() };
  const shape = shapeOf(root);
  const rootRoute = place(shape, digest('root', shape.own), '{}', placed);
  const { idByHash, byId } = placed;
  // Trees with the same ids may still group alerts differently.
  const partition = digest(...Array.from(idByHash, ([hash, id]) => (hash === id ? id : `${hash} ${id}`)).sort());
  return Object.freeze({ root: rootRoute, partition, byId, idByHash });
}

/** The routes that notify of an alert, in order. If no child of a route matches, the route itself notifies. The
 *  first matching child ends the search, unless it has `continue`. Source: Alertmanager, `Route.Match`. `evaluated`
 *  gets the result of each route that a search without an index would test. */
export function matchRoutes(tree: RouteTree, labels: Labels, evaluated?: Map<Route, boolean>): Route[] {
  const matched: Route[] = [];
  collect(tree.root, labels, matched, evaluated);
  return matched;
}

function collect(route: Route, labels: Labels, matched: Route[], evaluated: Map<Route, boolean> | undefined): void {
  const before = matched.length;
  for (const child of evaluated === undefined ? childrenToTest(route, labels) : route.children) {
    const matches = matchesLabels(child.matchers, labels);
    evaluated?.set(child, matches);
    if (!matches) continue;
    collect(child, labels, matched, evaluated);
    if (!child.continue) break;
  }
  if (matched.length === before) matched.push(route);
}

/** The ids given so far. */
interface Placed {
  readonly keptIds: RouteTree['idByHash'];
  readonly idByHash: Map<string, string>;
  readonly byId: Map<string, Route>;
}

/** What the hashes of a route and its children are made of. */
interface Shape {
  readonly spec: RouteSpec;
  /** Matchers, receiver and grouping of this route. */
  readonly own: string;
  /** Hash of this route and all routes below it; their order does not matter. */
  readonly whole: string;
  readonly children: readonly Shape[];
}

function shapeOf(spec: RouteSpec): Shape {
  const groupBy = spec.groupBy === 'all' ? 'all' : [...spec.groupBy].sort(compareBytes);
  // The matchers have been sorted already, so their order in the file does not matter.
  const own = JSON.stringify([matchersText(spec.matchers), spec.receiver, groupBy]);
  const children = spec.children.map(shapeOf);
  return { spec, own, whole: digest(own, ...children.map(({ whole }) => whole).sort()), children };
}

function place({ spec, children }: Shape, hash: string, key: string, placed: Placed): Route {
  const hashes = childHashes(children, hash);
  const routes = children.map((child) =>
    place(child, hashes.get(child)!, `${key}/${matchersText(child.spec.matchers)}`, placed),
  );
  const id = placed.keptIds.get(hash) ?? hash;
  const route: Route = Object.freeze({ ...spec, id, key, children: Object.freeze(routes) });
  placed.idByHash.set(hash, id);
  placed.byId.set(id, route);
  return route;
}

/** Numbers siblings with the same matchers, receiver and grouping. They are sorted by the routes below them first,
 *  so that hashes stay the same if siblings change places. */
function childHashes(children: readonly Shape[], parent: string): Map<Shape, string> {
  const counts = new Map<string, number>();
  const hashes = new Map<Shape, string>();
  for (const child of [...children].sort((a, b) => compareBytes(a.whole, b.whole))) {
    const ordinal = counts.get(child.own) ?? 0;
    counts.set(child.own, ordinal + 1);
    hashes.set(child, digest(parent, child.own, String(ordinal)));
  }
  return hashes;
}

/** 16 hex digits. NUL separates the parts: it cannot occur in them, because JSON escapes it. */
export function digest(...parts: readonly string[]): string {
  return createHash('sha256').update(parts.join('\0')).digest('hex').slice(0, 16);
}
