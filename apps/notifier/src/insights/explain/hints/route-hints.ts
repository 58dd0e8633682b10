import { getOrAdd, unique } from '@tocsin/common/collections';
import { formatPrometheusDuration } from '@tocsin/common/time/prometheus-duration';
import { quote } from '@tocsin/go/text/quote';
import { type Labels, labelValue } from '@tocsin/labels/label-set';
import { formatMatcher, formatMatchers, matchesLabels } from '@tocsin/labels/matchers/matcher';
import { findMissedExclusion, listFailedMatchers } from '@tocsin/labels/matchers/near-miss';
import { compareValues } from '@tocsin/labels/matchers/value-difference';
import { isMinorSeverity, isUrgentSeverity } from '@tocsin/labels/severity';
import { matchRoutes, type Route } from '../../../routing/route';
import { requiresUrgentSeverity } from '../../../routing/severity';
import { RECEIVER_EFFECTS, type ReceiverEffect } from '../receiver-effect';
import type { RouteTrace } from '../trace-routes';
import { describeMissedExclusion, describeNearMiss, findMatchOfMissingLabel, type Hint } from './hint';
import { findLostMatch, type LostLabel } from './lost-labels';

/** Limits the hints of one kind, because a generated configuration may repeat a mistake a thousand times. */
const MAX_OF_KIND = 3;

type GetEffect = (receiver: string) => ReceiverEffect;

/** Returns hints about routes that the alert nearly took, and about settings of its routes that can't work. */
export function listRouteHints(
  root: RouteTrace,
  labels: Labels,
  lostLabels: readonly LostLabel[],
  getEffect: GetEffect,
): Hint[] {
  const matched = listMatched(root);
  const notifying = matched.filter(({ notifies }) => notifies);
  const receivers = new Set(notifying.map(({ route }) => route.receiver));
  const findOtherReceiver = (route: Route): string | undefined =>
    listReceivers(route, labels).find((receiver) => !receivers.has(receiver));
  const lostLabelHints = matched.flatMap((trace) => listLostLabelHints(trace, labels, lostLabels, findOtherReceiver));
  const nearMisses = [
    ...lostLabelHints.filter(({ kind }) => kind !== 'note'),
    ...matched.flatMap((trace) => listNearMisses(trace, labels)),
  ];
  const getRank = (receiver: string): number => RECEIVER_EFFECTS.indexOf(getEffect(receiver));
  const ownRank = Math.max(...Array.from(receivers, getRank));
  const isDiscarded = RECEIVER_EFFECTS[ownRank] === 'discards';
  const doesMore = (route: Route): boolean =>
    isDiscarded || listReceivers(route, labels).some((one) => getRank(one) > ownRank);
  return [
    nearMisses,
    lostLabelHints.filter(({ kind }) => kind === 'note'),
    matched.flatMap((trace) => findUnexpectedMatch(trace, labels) ?? []),
    notifying.flatMap(({ route }) => findGroupingMistake(route, labels) ?? []),
    notifying.flatMap(({ route }) => findLostGrouping(route, labels, lostLabels) ?? []),
    matched.flatMap((trace) => listSkippedRoutes(trace, labels, findOtherReceiver)),
    nearMisses.length > 0 ? [] : notifying.flatMap((trace) => explainUnmatchedChildren(trace, labels, doesMore) ?? []),
  ].flatMap((hints) => hints.slice(0, MAX_OF_KIND));
}

function listMatched(trace: RouteTrace): RouteTrace[] {
  return trace.outcome === 'matched' ? [trace, ...trace.children.flatMap(listMatched)] : [];
}

/** Returns the receivers that would get the alert if it entered this route. */
function listReceivers(route: Route, labels: Labels): string[] {
  return matchRoutes({ root: route }, labels).map(({ receiver }) => receiver);
}

function listNearMisses({ children }: RouteTrace, labels: Labels): Hint[] {
  return children.flatMap(({ route, nearMiss }): Hint[] => {
    if (nearMiss === null) return [];
    const receivers = unique(listReceivers(route, labels)).join(', ');
    return [{ kind: 'route', clause: [`not routed to ${receivers}: that route ${describeNearMiss(nearMiss)}`] }];
  });
}

/** Returns a hint for each child route that the alert would have matched if it hadn't lost a label. */
function listLostLabelHints(
  { children, notifies }: RouteTrace,
  labels: Labels,
  lostLabels: readonly LostLabel[],
  findOtherReceiver: (route: Route) => string | undefined,
): Hint[] {
  return children.flatMap(({ route, outcome }): Hint[] => {
    const lost = outcome === 'not matched' ? findLostMatch(route.matchers, labels, lostLabels) : null;
    const receiver = lost && findOtherReceiver(route);
    if (!lost || !receiver) return [];
    // If a rule combines several teams' series and its alert matches another route, it probably works as intended.
    const kind = lost.isCertain || notifies ? 'route' : 'note';
    return [{ kind, clause: [`not routed to ${receiver}: that route ${lost.reason}`] }];
  });
}

/** Finds a label in `group_by` that the alert has lost. That is common, and harmless unless the rule merges alerts. */
function findLostGrouping({ groupBy }: Route, labels: Labels, lostLabels: readonly LostLabel[]): Hint | null {
  if (groupBy === 'all') return null;
  const lost = lostLabels.find(({ name }) => groupBy.includes(name) && labelValue(labels, name) === undefined);
  return lost === undefined ? null : { kind: 'note', clause: [`not grouped by ${lost.name}: ${lost.cause}`] };
}

/** Finds a negative matcher that lets the alert through only because its label is missing or spelled differently. */
function findUnexpectedMatch({ route }: RouteTrace, labels: Labels): Hint | null {
  const start = `routed to ${route.receiver}`;
  const missed = findMissedExclusion(route.matchers, { labels });
  if (missed !== null) return { kind: 'route', clause: [`${start}, because ${describeMissedExclusion(missed)}`] };
  const why = findMatchOfMissingLabel(route.matchers, labels);
  return why && { kind: 'no route', clause: [`${start}, because ${why.text}`], missingLabels: why.missingLabels };
}

/** Finds a misspelled label in `group_by`, or else a `repeat_interval` that is shorter than the `group_interval`. */
function findGroupingMistake({ groupBy, groupIntervalMs, repeatIntervalMs }: Route, labels: Labels): Hint | null {
  for (const name of groupBy === 'all' ? [] : groupBy) {
    if (labelValue(labels, name) !== undefined) continue;
    const similar = Object.keys(labels).find((own) => !groupBy.includes(own) && compareValues(name, own) !== null);
    if (similar === undefined) continue;
    return { kind: 'grouping', clause: [`not grouped by ${similar}: group_by names ${name}, which the alert lacks`] };
  }
  if (repeatIntervalMs >= groupIntervalMs) return null;
  const [interval, repeat] = [groupIntervalMs, repeatIntervalMs].map(formatPrometheusDuration);
  return {
    kind: 'grouping',
    clause: [`repeated only every ${interval}: a repeat_interval of ${repeat} has to wait for the group_interval`],
  };
}

/** Lists the children that match the alert, but come after the sibling that ended the search. */
function listSkippedRoutes(
  { children }: RouteTrace,
  labels: Labels,
  findOtherReceiver: (route: Route) => string | undefined,
): Hint[] {
  const winner = children.findLast(({ outcome }) => outcome === 'matched')?.route;
  if (winner === undefined) return [];
  const written = new Set(winner.matchers.map(formatMatcher));
  const which = written.size === 0 ? 'has no matchers' : `matches ${formatMatchers(winner.matchers)}`;
  const why = `the earlier route to ${listReceivers(winner, labels).join(', ')} ${which} and lacks continue: true`;
  return children.flatMap(({ route, outcome }): Hint[] => {
    if (outcome !== 'skipped' || !matchesLabels(route.matchers, labels)) return [];
    const receiver = findOtherReceiver(route);
    if (!receiver) return [];
    // A more general route after a more specific one is the usual way to write a fallback.
    const isFallback =
      route.matchers.length < written.size && route.matchers.every((one) => written.has(formatMatcher(one)));
    return [{ kind: isFallback ? 'note' : 'skipped route', clause: [`not routed to ${receiver}: ${why}`] }];
  });
}

/**
 * Says what the children of a route ask for, if the alert stays at the route because none of them matched. That is what
 * a default receiver is for, so the hint is hidden unless a child `doesMore` for the alert, such as paging someone.
 */
function explainUnmatchedChildren(
  { route }: RouteTrace,
  labels: Labels,
  doesMore: (child: Route) => boolean,
): Hint | null {
  const severity = labelValue(labels, 'severity');
  const start = `routed only to ${route.receiver}`;
  const wantedByName = new Map<string, Set<string>>();
  let isLoss = false;
  for (const child of route.children) {
    const [failed, ...others] = listFailedMatchers(child.matchers, labels);
    // A route for one alert name, such as a heartbeat, says nothing about other alerts.
    if (failed === undefined || others.length > 0 || failed.name === 'alertname') continue;
    getOrAdd(wantedByName, failed.name, () => new Set()).add(formatMatcher(failed));
    // An alert with severity="page" was evidently meant for a route for severity="critical".
    const isSynonym = isUrgentSeverity(severity) && requiresUrgentSeverity(failed);
    isLoss ||= isSynonym || (!isMinorSeverity(severity) && doesMore(child));
  }
  // The receiver `platform-chat` is evidently meant for alerts with `team="platform"`.
  const isIntended = (value: string | undefined): boolean =>
    value !== undefined && (isMinorSeverity(value) || route.receiver.includes(value));
  const names = [...wantedByName.keys()].filter((name) => !isIntended(labelValue(labels, name)));
  if (names.length === 0) return null;
  const shownNames = names.slice(0, 2);
  const reasons = shownNames.map((name) => {
    const wanted = [...(wantedByName.get(name) ?? [])];
    const shown = wanted.length > MAX_OF_KIND ? [...wanted.slice(0, MAX_OF_KIND), 'others'] : wanted;
    const value = labelValue(labels, name);
    const actual = value === undefined ? `no label ${name}` : `${name}=${quote(value)}`;
    return `${actual} (routes need ${shown.join(' or ')})`;
  });
  const missingLabels = shownNames.filter((name) => labelValue(labels, name) === undefined);
  return {
    kind: isLoss ? 'no route' : 'default route',
    clause: [`${start}: the alert has ${reasons.join(' and ')}`],
    missingLabels,
  };
}
