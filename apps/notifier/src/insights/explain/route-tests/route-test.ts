import { type Labels, labelSetsEqual } from '@tocsin/labels/label-set';
import { hasLabels } from '../../../evaluator-api/rule-lookup';
import type { ExpectedGroup, ExpectedRouteNotification, RouteTest } from './route-test.schema';

/** An alert group that the alerts of a route test ended up in. */
export interface ActualGroup {
  readonly receiver: string;
  readonly labels: Labels;
  readonly alerts: readonly Labels[];
}

/** A simulated notification. Identical ones to several integrations of a receiver count as one. */
export interface ActualRouteNotification {
  readonly atMs: number;
  readonly receiver: string;
  readonly status: 'firing' | 'resolved';
  readonly reason: string;
  readonly alerts: readonly Labels[];
}

/** What actually happened in a route test. */
export interface RouteTestOutcome {
  readonly receivers: readonly string[];
  readonly groups: readonly ActualGroup[];
  /** Null if the test doesn't check notifications. */
  readonly notifications: readonly ActualRouteNotification[] | null;
}

/** Expected items that are missing, and actual ones that were not expected. */
export interface Difference<Expected, Actual> {
  readonly missing: readonly Expected[];
  readonly extra: readonly Actual[];
}

/** The missing and unexpected items of a route test. All lists are empty if it passes. */
export interface RouteTestDifferences {
  readonly receivers: Difference<string, string>;
  readonly groups: Difference<ExpectedGroup, ActualGroup>;
  readonly notifications: Difference<ExpectedRouteNotification, ActualRouteNotification>;
}

/** Compares what a route test expects with what happened. */
export function findDifferences({ expect }: RouteTest, outcome: RouteTestOutcome): RouteTestDifferences {
  return {
    receivers: findUnpaired(expect.receivers, outcome.receivers, (a, b) => a === b),
    groups: findUnpaired(expect.groups, outcome.groups, matchesGroup),
    notifications: findUnpaired(expect.notifications, outcome.notifications ?? [], matchesNotification),
  };
}

/** Returns whether a route test failed. */
export function hasDifferences({ receivers, groups, notifications }: RouteTestDifferences): boolean {
  return [receivers, groups, notifications].some(isDifferent);
}

/** Whether an item is missing or unexpected. */
export function isDifferent({ missing, extra }: Difference<unknown, unknown>): boolean {
  return missing.length + extra.length > 0;
}

function matchesGroup(expected: ExpectedGroup, actual: ActualGroup): boolean {
  return (
    (expected.receiver ?? actual.receiver) === actual.receiver &&
    (expected.labels === undefined || labelSetsEqual(actual.labels, expected.labels)) &&
    matchesAlerts(expected.alerts, actual.alerts)
  );
}

function matchesNotification(expected: ExpectedRouteNotification, actual: ActualRouteNotification): boolean {
  return (
    (expected.atMs ?? actual.atMs) === actual.atMs &&
    (expected.receiver ?? actual.receiver) === actual.receiver &&
    (expected.status ?? actual.status) === actual.status &&
    (expected.reason ?? actual.reason) === actual.reason &&
    matchesAlerts(expected.alerts, actual.alerts)
  );
}

/** Returns whether each expected label set matches a different actual alert, with none left over. */
export function matchesAlerts(expected: readonly Labels[] | undefined, actual: readonly Labels[]): boolean {
  return !isDifferent(findUnpaired(expected, actual, (some, labels) => hasLabels(labels, some)));
}

/**
 * Pairs expected with actual items, and returns those left without a partner. An expected item may match several actual
 * items, so earlier pairs are rearranged to pair as many as possible (maximum bipartite matching).
 */
export function findUnpaired<Expected, Actual>(
  expected: readonly Expected[] | undefined,
  actual: readonly Actual[],
  matches: (expected: Expected, actual: Actual) => boolean,
): Difference<Expected, Actual> {
  if (expected === undefined) return { missing: [], extra: [] };
  /** The index of the expected item that each actual item is paired with. */
  const pairs = new Map<Actual, number>();
  const pairUp = (index: number, visited: Set<Actual>): boolean => {
    for (const candidate of actual) {
      if (visited.has(candidate) || !matches(expected[index] as Expected, candidate)) continue;
      visited.add(candidate);
      const rival = pairs.get(candidate);
      if (rival !== undefined && !pairUp(rival, visited)) continue;
      pairs.set(candidate, index);
      return true;
    }
    return false;
  };
  const missing = expected.filter((_, index) => !pairUp(index, new Set()));
  return { missing, extra: actual.filter((candidate) => !pairs.has(candidate)) };
}
