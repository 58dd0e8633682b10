import { formatPrometheusDuration } from '@tocsin/common/time/prometheus-duration';
import type { YamlPath } from '@tocsin/config/yaml-document';
import { type Matcher, matchersText } from '@tocsin/labels/matchers/matcher';
import { ImpliedIndex, MatcherFacts } from '@tocsin/labels/matchers/matcher-facts';
import { allMatchers } from '../routing/matchers.schema';
import type { RouteFields } from '../routing/route.schema';
import { ROOT_DEFAULTS } from './compile-config';
import type { ReportLint } from './lint-finding';

interface Timers {
  readonly groupIntervalMs: number;
  readonly repeatIntervalMs: number;
}

/** A smaller difference between the configured and the real interval does not matter. */
const MAX_DEVIATION = 0.2;

/** Finds unreachable routes, and intervals that do not fit together. */
export function lintRoutes(root: RouteFields, report: ReportLint): void {
  lintRoute(root, ROOT_DEFAULTS);

  function lintRoute(
    route: RouteFields,
    inherited: Timers,
    path: YamlPath = ['route'],
    above: readonly Matcher[] = [],
  ): void {
    const timers = {
      groupIntervalMs: route.groupIntervalMs ?? inherited.groupIntervalMs,
      repeatIntervalMs: route.repeatIntervalMs ?? inherited.repeatIntervalMs,
    };
    if (path.length === 1 || route.groupIntervalMs !== null || route.repeatIntervalMs !== null) {
      lintTimers(route, timers, path);
    }
    const before = new ImpliedIndex<Sibling>();
    for (const [at, child] of route.children.entries()) {
      const own = allMatchers(child);
      const matchers = [...above, ...own];
      const childPath = [...path, 'routes', at];
      const reason = unreachableReason(matchers, before);
      if (!child.continue) before.add(own, { matchers: own, position: at + 1 });
      if (reason === null) lintRoute(child, timers, childPath, matchers);
      else report('route-unreachable', childPath, `unreachable route: ${reason}`);
    }
  }

  function lintTimers(route: RouteFields, { groupIntervalMs, repeatIntervalMs }: Timers, path: YamlPath): void {
    const group = `group_interval ${formatPrometheusDuration(groupIntervalMs)}`;
    const repeat = `repeat_interval ${formatPrometheusDuration(repeatIntervalMs)}`;
    const key = route.repeatIntervalMs !== null ? 'repeat_interval' : 'group_interval';
    const isOwn = route.repeatIntervalMs !== null || route.groupIntervalMs !== null;
    const place = isOwn ? [...path, key] : path;
    // When exactly `repeat_interval` has passed, a notification is not repeated yet.
    const nextMs = (Math.floor(repeatIntervalMs / groupIntervalMs) + 1) * groupIntervalMs;
    if (repeatIntervalMs < groupIntervalMs) {
      report('repeat-below-group-interval', place, `${repeat} has no effect, because it is shorter than ${group}`);
    } else if (nextMs > repeatIntervalMs * (1 + MAX_DEVIATION)) {
      const effect = `notifications are repeated every ${formatPrometheusDuration(nextMs)}`;
      report('repeat-off-grid', place, `${effect}, at the first check after ${repeat}, because of ${group}`);
    }
  }
}

interface Sibling {
  readonly matchers: readonly Matcher[];
  /** From 1. */
  readonly position: number;
}

/** `matchers`: those of the route and its parents. `before`: siblings without `continue`. */
function unreachableReason(matchers: readonly Matcher[], before: ImpliedIndex<Sibling>): string | null {
  const facts = new MatcherFacts(matchers);
  if (facts.contradict()) return `${matchersText(matchers)} contradict each other`;
  const earlier = before.first(facts);
  if (earlier === null) return null;
  return `route ${earlier.position} of the same list, ${matchersText(earlier.matchers)}, matches the same alerts without continue`;
}
