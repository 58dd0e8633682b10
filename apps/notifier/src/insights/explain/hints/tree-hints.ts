// Finds the mistakes that come from expecting the routing tree to work differently than it does.
import { countIf } from '@tocsin/common/collections';
import type { Labels } from '@tocsin/labels/label-set';
import { formatMatchers, matchesLabels } from '@tocsin/labels/matchers/matcher';
import type { Route } from '../../../routing/route';
import type { ExplainSource } from '../trace-group';
import type { RouteTrace } from '../trace-routes';
import type { Hint } from './hint';

type TimeSource = Pick<ExplainSource, 'suppression' | 'timeIntervals'>;

/** Returns hints about nesting, `continue`, and time intervals that don't mute, at most one for each check. */
export function listTreeHints(root: RouteTrace, labels: Labels, source: TimeSource): Hint[] {
  const paths = listNotifyingPaths(root);
  const notifying = paths.flatMap((path) => path.slice(-1));
  const unmuted = paths.filter((path) => source.suppression.timeMute((path.at(-1) ?? root).route) === null);
  return [
    notifying.flatMap((trace) => findNestedRoute(trace, labels) ?? []),
    paths.flatMap((path) => findUnusedContinue(path, notifying) ?? []),
    findRepeatedReceiver(notifying),
    unmuted.flatMap((path) => findMuteOfParent(path, source) ?? findMissingLocation(path, source) ?? []),
  ].flatMap((hints) => hints.slice(0, 1));
}

/** Lists the routes from the root to each route whose receiver gets the alert. */
function listNotifyingPaths(trace: RouteTrace): RouteTrace[][] {
  if (trace.notifies) return [[trace]];
  return trace.children.flatMap(listNotifyingPaths).map((path) => [trace, ...path]);
}

/** Finds a route that is evidently meant for the alert, but whose parent doesn't match. */
function findNestedRoute({ route }: RouteTrace, labels: Labels): Hint | null {
  // If a parent matches only on severity, its children are meant only for that severity.
  const parents = route.children.filter(isSpecific);
  const nested = parents.flatMap((parent) => parent.children.map((child) => ({ parent, child })));
  const [only, ...others] = nested.filter(({ child }) => isSpecific(child) && matchesLabels(child.matchers, labels));
  // If several parents have such a route, as when each team has one for env="prod", it isn't meant for this alert.
  if (only === undefined || others.length > 0 || only.child.receiver === route.receiver) return null;
  const { parent, child } = only;
  const where = `is nested in the route ${formatMatchers(parent.matchers)}, which doesn't match`;
  const clause = `not routed to ${child.receiver}: the route ${formatMatchers(child.matchers)} ${where}`;
  return { kind: 'skipped route', clause: [clause] };
}

/** Returns whether a route requires a label other than `severity`. */
function isSpecific({ matchers }: Route): boolean {
  return matchers.some((matcher) => matcher.name !== 'severity' && !matcher.matches(''));
}

/** Finds a route whose `continue` has no effect, because its author expected the parent's receiver to follow. */
function findUnusedContinue(path: readonly RouteTrace[], notifying: readonly RouteTrace[]): Hint | null {
  const [parent, last] = path.slice(-2).map(({ route }) => route);
  if (parent === undefined || !last?.continue || notifying.length > 1) return null;
  if (parent.receiver === last.receiver) return null;
  // Only a catch-all or a last child is suspicious. Other routes may need `continue` for alerts that match later ones.
  const isSuspicious = last.matchers.length === 0 || parent.children.at(-1) === last;
  const why = `continue: true on the route to ${last.receiver} leads only to later routes, not back to the parent`;
  return { kind: isSuspicious ? 'no route' : 'note', clause: [`not routed to ${parent.receiver}: ${why}`] };
}

/** Returns one hint if several matching routes lead to the same receiver, and otherwise none. */
function findRepeatedReceiver(notifying: readonly RouteTrace[]): Hint[] {
  const receivers = notifying.map(({ route }) => route.receiver);
  const repeated = receivers.find((receiver, index) => receivers.indexOf(receiver) < index);
  if (repeated === undefined) return [];
  const count = countIf(receivers, (receiver) => receiver === repeated);
  const why = `${count} routes to that receiver match because of continue: true`;
  return [{ kind: 'no route', clause: [`routed to ${repeated} more than once: ${why}`] }];
}

/** Finds a time interval that mutes an ancestor of the alert's route, which has no intervals of its own. */
function findMuteOfParent(path: readonly RouteTrace[], { suppression }: TimeSource): Hint | null {
  const route = path.at(-1)?.route;
  if (route === undefined || listIntervalNames(route).length > 0) return null;
  const [mute] = path.flatMap((trace) => suppression.timeMute(trace.route) ?? []);
  if (mute === undefined) return null;
  const why = `the time interval ${mute.names.join(', ')} is on a parent route, and child routes don't inherit it`;
  return { kind: 'time interval', clause: [`not muted for ${route.receiver}: ${why}`] };
}

/** Finds a time interval of the alert's route whose times may have been meant as local times. */
function findMissingLocation(path: readonly RouteTrace[], { timeIntervals }: TimeSource): Hint | null {
  const route = path.at(-1)?.route;
  if (route === undefined) return null;
  const lacksLocation = (name: string): boolean =>
    (timeIntervals.get(name) ?? []).some(({ times, location }) => times !== null && location === null);
  const name = listIntervalNames(route).find(lacksLocation);
  if (name === undefined) return null;
  const why = `the time interval ${name} has no location, so its times are in UTC`;
  return { kind: 'time interval', clause: [`not muted for ${route.receiver} at this time: ${why}`] };
}

function listIntervalNames({ muteTimeIntervals, activeTimeIntervals }: Route): string[] {
  return [...muteTimeIntervals, ...activeTimeIntervals];
}
