import { hash } from 'node:crypto';
import { addCount, getOrAdd } from '@tocsin/common/collections';
import { compareBytes } from '@tocsin/go/text/strings';
import { type Labels, formatLabelSet, sortedNames } from '@tocsin/labels/label-set';
import { type Matcher, formatMatchers, matchesLabels } from '@tocsin/labels/matchers/matcher';
import { MatcherLookup } from '@tocsin/labels/matchers/matcher-lookup';

/** One node of the routing tree. Inherited settings are filled in. */
export interface Route {
  /** The route's ID, which stays the same across configuration changes; see `keepRouteIds`. */
  readonly id: string;
  /**
   * Alertmanager's route key, such as `{}/{severity="critical"}`. Sibling routes with the same matchers share a key.
   */
  readonly key: string;
  readonly matchers: readonly Matcher[];
  readonly receiver: string;
  /** The label names to group by, or `all` for `group_by: ['...']`. An empty list puts all alerts into one group. */
  readonly groupBy: readonly string[] | 'all';
  /** Wait before a new group's first notification, ms. Default 30 000. */
  readonly groupWaitMs: number;
  /** Time between flushes of a group, ms. Default 300 000. */
  readonly groupIntervalMs: number;
  /** Time after which an unchanged notification is sent again, ms. Default 14 400 000. */
  readonly repeatIntervalMs: number;
  /**
   * How long to wait after all alerts of a group have resolved before notifying, ms. Null waits for the next flush.
   * Source: Tocsin's `resolved_wait`.
   */
  readonly resolvedWaitMs: number | null;
  /** Names of time intervals. Child routes inherit neither these nor `activeTimeIntervals`. */
  readonly muteTimeIntervals: readonly string[];
  readonly activeTimeIntervals: readonly string[];
  /** Default `ignore`. */
  readonly onMuted: OnMuted;
  readonly continue: boolean;
  /** Route labels; the values may be templates. */
  readonly labels: Labels;
  readonly children: readonly Route[];
}

/** The routing tree, with indexes of its routes. */
export interface RouteTree {
  readonly root: Route;
  /** The name of the flush queue partition that holds the timers of this tree's groups. It is a hash of `idByHash`. */
  readonly partition: string;
  readonly byId: ReadonlyMap<string, Route>;
  /**
   * Maps each route's hash to its ID. The hash covers the matchers, receiver, and `group_by` of the route and its
   * ancestors, plus an ordinal that tells identical siblings apart. A new route uses its hash as its ID, but an edited
   * route can keep an earlier ID.
   */
  readonly idByHash: ReadonlyMap<string, string>;
}

/**
 * Returns when a new group is first flushed: after `group_wait`, or immediately if its first alert is older than that.
 * Source: Alertmanager's `aggrGroup.insert`.
 */
export function getFirstFlushMs(
  firstAlert: { readonly startsAtMs: number },
  { groupWaitMs }: Pick<Route, 'groupWaitMs'>,
  nowMs: number,
): number {
  return firstAlert.startsAtMs + groupWaitMs < nowMs ? nowMs : nowMs + groupWaitMs;
}

/** Returns the longest `group_wait` or `group_interval` of any route, ms. */
export function getLongestGroupDelayMs({ byId }: Pick<RouteTree, 'byId'>): number {
  let longestMs = 0;
  for (const { groupWaitMs, groupIntervalMs } of byId.values()) {
    longestMs = Math.max(longestMs, groupWaitMs, groupIntervalMs);
  }
  return longestMs;
}

/**
 * Tocsin's `on_muted` setting: what to send when all open alerts of a group become suppressed. `ignore`, the default,
 * sends nothing, as in Alertmanager. `close` sends a resolved notification.
 */
export type OnMuted = 'ignore' | 'close';

/** A route with inherited settings filled in, but without id and key. */
export interface RouteSpec extends Omit<Route, 'id' | 'key' | 'children'> {
  readonly children: readonly RouteSpec[];
}

/**
 * Builds the routing tree, giving every route its key and ID. `keptIds` maps route hashes to IDs from earlier
 * configurations; any other route uses its hash as its ID.
 */
export function buildRouteTree(root: RouteSpec, keptIds: RouteTree['idByHash'] = new Map()): RouteTree {
  const placed: Placed = { keptIds, idByHash: new Map(), byId: new Map() };
  const shape = toShape(root);
  const rootRoute = place(shape, hashParts('root', shape.own), '{}', placed);
  const { idByHash, byId } = placed;
  // Include the route hashes, not just the IDs. A route keeps its ID when `group_by` changes, but has different groups.
  const partition = hashParts(...Array.from(idByHash, ([hash, id]) => (hash === id ? id : `${hash} ${id}`)).sort());
  return Object.freeze({ root: rootRoute, partition, byId, idByHash });
}

/**
 * Returns the routes that an alert matches, in order. If no child of a route matches, the route itself does. The first
 * matching child ends the search unless it has `continue`. Source: Alertmanager's `Route.Match`.
 *
 * If `evaluated` is given, it receives the result for every route that was tested.
 */
export function matchRoutes(tree: Pick<RouteTree, 'root'>, labels: Labels, evaluated?: Map<Route, boolean>): Route[] {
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

/** The route IDs assigned so far while a tree is being built. */
interface Placed {
  readonly keptIds: RouteTree['idByHash'];
  readonly idByHash: Map<string, string>;
  readonly byId: Map<string, Route>;
}

/** A route with the values from which its hash and its children's hashes are computed. */
interface Shape {
  readonly spec: RouteSpec;
  /** Matchers, receiver and grouping of this route. */
  readonly own: string;
  /** Hash of this route and all routes below it; their order does not matter. */
  readonly whole: string;
  readonly children: readonly Shape[];
}

function toShape(spec: RouteSpec): Shape {
  const groupBy = spec.groupBy === 'all' ? 'all' : [...spec.groupBy].sort(compareBytes);
  // The matchers have been sorted already, so their order in the file does not matter.
  const own = JSON.stringify([formatMatchers(spec.matchers), spec.receiver, groupBy]);
  const children = spec.children.map(toShape);
  return { spec, own, whole: hashParts(own, ...children.map(({ whole }) => whole).sort()), children };
}

function place({ spec, children }: Shape, hash: string, key: string, placed: Placed): Route {
  const hashes = childHashes(children, hash);
  const routes = children.map((child) =>
    place(child, hashes.get(child)!, `${key}/${formatMatchers(child.spec.matchers)}`, placed),
  );
  const id = placed.keptIds.get(hash) ?? hash;
  const route: Route = Object.freeze({ ...spec, id, key, children: Object.freeze(routes) });
  placed.idByHash.set(hash, id);
  placed.byId.set(id, route);
  return route;
}

/**
 * Computes the hash of each child route. Siblings with the same matchers, receiver, and grouping are told apart by an
 * ordinal. The ordinals follow the hashes of their subtrees instead of the file order, so reordering siblings doesn't
 * change any hash.
 */
function childHashes(children: readonly Shape[], parent: string): Map<Shape, string> {
  const counts = new Map<string, number>();
  const hashes = new Map<Shape, string>();
  for (const child of children.toSorted((a, b) => compareBytes(a.whole, b.whole))) {
    const ordinal = addCount(counts, child.own) - 1;
    hashes.set(child, hashParts(parent, child.own, String(ordinal)));
  }
  return hashes;
}

/** Hashes the parts to 16 hex digits. They are joined with NUL, which can't occur in them because JSON escapes it. */
export function hashParts(...parts: readonly string[]): string {
  return hash('sha256', parts.join('\0')).slice(0, 16);
}

/** The minimum number of child routes for which an index is faster than testing all of them. */
const MIN_INDEXED = 16;

/** The index of each route's children, created on first use. */
const lookups = new WeakMap<Route, MatcherLookup>();

/**
 * Returns the child routes that may match the labels, in order. Long lists use an index, because some configurations
 * have thousands of children, one for each team or namespace.
 */
function childrenToTest(route: Route, labels: Labels): readonly Route[] {
  const { children } = route;
  if (children.length < MIN_INDEXED) return children;
  const lookup = getOrAdd(lookups, route, () => new MatcherLookup(children.map(({ matchers }) => matchers)));
  return lookup.candidates(labels).map((position) => children[position]!);
}

/** Returns a group's ID: 24 hex digits of a hash of the route's ID and the group labels. */
export function groupId(route: Pick<Route, 'id'>, groupLabels: Labels): string {
  const pairs = sortedNames(groupLabels).map((name) => [name, groupLabels[name]]);
  return hash('sha256', JSON.stringify([route.id, pairs]), 'buffer').toString('hex', 0, 12);
}

/**
 * Returns Alertmanager's group key, such as `{}/{severity="critical"}:{alertname="x"}`. Unlike the group ID, it is the
 * same for sibling routes with the same matchers.
 */
export function groupKey(route: Pick<Route, 'key'>, groupLabels: Labels): string {
  return `${route.key}:${formatLabelSet(groupLabels)}`;
}

/**
 * Returns the hex SHA-256 of a group key, which receivers use for deduplication. Source: Alertmanager's
 * `notify.Key.Hash`.
 */
export function hashGroupKey(key: string): string {
  return hash('sha256', key);
}
