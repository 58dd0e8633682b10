import type { Matcher } from '@tocsin/labels/matchers/matcher';

/** One node of the routing tree. Inherited settings are filled in. */
export interface Route {
  /** Identifies the route in all configurations that have it: see `keepRouteIds`. */
  readonly id: string;
  /** Alertmanager's route key: `{}/{severity="critical"}`. Not unique. */
  readonly key: string;
  readonly matchers: readonly Matcher[];
  readonly receiver: string;
  /** Label names. `all` stands for `group_by: ['...']`. Default none: one group. */
  readonly groupBy: readonly string[] | 'all';
  /** Wait before a new group's first notification, ms. Default 30 000. */
  readonly groupWaitMs: number;
  /** Time between flushes of a group, ms. Default 300 000. */
  readonly groupIntervalMs: number;
  /** Time after which an unchanged notification is sent again, ms. Default 14 400 000. */
  readonly repeatIntervalMs: number;
  /** Wait before the resolved notification once all alerts of a group have resolved, ms. Null: until the next flush.
   *  Source: `resolved_wait` (ours). */
  readonly resolvedWaitMs: number | null;
  /** Names of time intervals. Not inherited, nor are the active ones. */
  readonly muteTimeIntervals: readonly string[];
  readonly activeTimeIntervals: readonly string[];
  /** Default `ignore`. */
  readonly onMuted: OnMuted;
  readonly continue: boolean;
  /** Route labels; the values may be templates. */
  readonly labels: Readonly<Record<string, string>>;
  readonly children: readonly Route[];
}

export interface RouteTree {
  readonly root: Route;
  /** Partition of the due queue `groups`: a hash of `idByHash`. */
  readonly partition: string;
  readonly byId: ReadonlyMap<string, Route>;
  /** A hash is made of matchers, receiver and grouping from the root to the route; equal siblings are numbered. A new route has its hash
   *  as id. */
  readonly idByHash: ReadonlyMap<string, string>;
}

/** There are several with a key if siblings have the same matchers. */
export function routesByKey({ byId }: Pick<RouteTree, 'byId'>): ReadonlyMap<string, readonly Route[]> {
  const byKey = new Map<string, Route[]>();
  for (const route of byId.values()) {
    const sameKey = byKey.get(route.key);
    if (sameKey === undefined) byKey.set(route.key, [route]);
    else sameKey.push(route);
  }
  return byKey;
}

/** When a new group is flushed first: after `group_wait`, or at once if its first alert is older than that.
 *  Source: Alertmanager, `aggrGroup.insert`. */
export function firstFlushMs(
  firstAlert: { readonly startsAtMs: number },
  { groupWaitMs }: Pick<Route, 'groupWaitMs'>,
  nowMs: number,
): number {
  return firstAlert.startsAtMs + groupWaitMs < nowMs ? nowMs : nowMs + groupWaitMs;
}

/** The longest time for which a group waits for its next flush, ms. */
export function longestGroupDelayMs({ byId }: Pick<RouteTree, 'byId'>): number {
  let longestMs = 0;
  for (const { groupWaitMs, groupIntervalMs } of byId.values()) {
    longestMs = Math.max(longestMs, groupWaitMs, groupIntervalMs);
  }
  return longestMs;
}

/** What happens when all open alerts of a group become suppressed: nothing, as in Alertmanager, or a resolved
 *  notification. Source: `on_muted` of a route or integration (ours). Default `ignore`. */
export type OnMuted = 'ignore' | 'close';
