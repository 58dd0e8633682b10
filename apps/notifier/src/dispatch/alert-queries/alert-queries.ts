import { sortInSlices } from '@tocsin/common/time/slices';
import { compareBytes } from '@tocsin/go/text/strings';
import { compareLabelSets, type Labels, labelValue } from '@tocsin/labels/label-set';
import type { LabelRegex } from '@tocsin/labels/matchers/label-regex';
import type { Matcher } from '@tocsin/labels/matchers/matcher';
import type { Receiver } from '../../receivers/receiver.schema';
import type { AlertView, StoredAlert } from '../../storage/alerts/alert-store';
import type { Suppression } from '../../suppression/suppression';
import { compareFlushOrder } from '../flush-order';
import { type GroupIndex, type GroupRef } from '../groups';

/** The in-memory state that alert queries search. */
export interface AlertQuerySource {
  readonly alerts: AlertView;
  readonly groups: Pick<GroupIndex, 'groups' | 'listGroupsForAlert' | 'members'>;
  readonly receivers: readonly Receiver[];
  readonly suppression: Suppression;
}

/** The query parameters of Alertmanager's `GET /api/v2/alerts`. An alert must meet all conditions. */
export interface AlertFilter {
  /** Whether to include alerts that are neither silenced nor inhibited. */
  readonly active: boolean;
  /** Whether to include silenced alerts. */
  readonly silenced: boolean;
  /** Whether to include inhibited alerts. */
  readonly inhibited: boolean;
  /** Whether to include groups that are muted by a time interval. */
  readonly muted: boolean;
  readonly matchers: readonly Matcher[];
  /** Must match one of the alert's receivers. */
  readonly receiver: LabelRegex | null;
  /** Must all match the labels of one receiver. */
  readonly receiverMatchers: readonly Matcher[];
}

/** An alert in a query result, with its receivers and what suppresses it. */
export interface AlertWithReceivers {
  readonly alert: StoredAlert;
  /** Names in the order of the routes; a name may occur several times. */
  readonly receivers: readonly string[];
  readonly status: AlertStatus;
}

export interface AlertStatus {
  /** Silence IDs. */
  readonly silencedBy: readonly string[];
  /** The fingerprint of the inhibiting alert, or null if it is not inhibited. */
  readonly inhibitedBy: string | null;
}

/** A group in a query result, with those of its alerts that match. */
export interface GroupWithAlerts {
  readonly group: GroupRef;
  /** The names of the time intervals that mute the group. */
  readonly mutedBy: readonly string[];
  /** In flush order. */
  readonly alerts: readonly AlertWithReceivers[];
}

/**
 * The results of a query. It yields `undefined` wherever other work may run, because it may scan 100,000 alerts between
 * results.
 */
export type QueryResults<T> = Generator<T | void, void, void>;

/** Yields the firing alerts that match the filter, sorted by fingerprint. */
export function* queryAlerts(
  source: AlertQuerySource,
  filter: AlertFilter,
  nowMs: number,
): QueryResults<AlertWithReceivers> {
  const matchesReceiver = receiverTest(source.receivers, filter);
  const buckets: StoredAlert[][] = Array.from({ length: 256 }, () => []);
  const fingerprints = Array.from(source.alerts.values(), ({ fingerprint }) => fingerprint);
  for (const fingerprint of fingerprints) {
    yield;
    // Read the alert again, because it may have changed while other work ran.
    const alert = source.alerts.get(fingerprint);
    if (alert === undefined || !matchesFilter(alert, source.suppression, filter, nowMs)) continue;
    if (matchesReceiver !== null && !listReceivers(source, alert).some(matchesReceiver)) continue;
    buckets[Number.parseInt(fingerprint.slice(0, 2), 16)]?.push(alert);
  }
  for (const bucket of buckets) {
    // For hex digits, this sorts by bytes, and is several times as fast as `compareBytes`.
    bucket.sort((a, b) => (a.fingerprint < b.fingerprint ? -1 : 1));
    for (const alert of bucket) {
      if (source.alerts.get(alert.fingerprint) === undefined) continue;
      yield { alert, receivers: listReceivers(source, alert), status: getAlertStatus(alert, source.suppression) };
    }
  }
}

/** Yields the groups with at least one alert that matches the filter, sorted by labels and receiver. */
export function* queryGroups(
  source: AlertQuerySource,
  filter: AlertFilter,
  nowMs: number,
): QueryResults<GroupWithAlerts> {
  const matchesReceiver = receiverTest(source.receivers, filter);
  const groups = [...source.groups.groups()].filter(({ route }) => matchesReceiver?.(route.receiver) ?? true);
  for (const group of yield* sortInSlices(groups, compareGroups)) {
    yield;
    const mutedBy = source.suppression.timeMute(group.route)?.names ?? [];
    if (mutedBy.length > 0 && !filter.muted) continue;
    const alerts: AlertWithReceivers[] = [];
    for (const fingerprint of [...source.groups.members(group.id)]) {
      yield;
      const alert = source.alerts.get(fingerprint);
      if (alert === undefined || !matchesFilter(alert, source.suppression, filter, nowMs)) continue;
      const receivers = listReceivers(source, alert).sort(compareBytes);
      // Like Alertmanager, the response only has the receivers that match the filter.
      const named = matchesReceiver === null ? receivers : receivers.filter(matchesReceiver);
      alerts.push({ alert, receivers: named, status: getAlertStatus(alert, source.suppression) });
    }
    if (alerts.length === 0) continue;
    yield { group, mutedBy, alerts: yield* sortInSlices(alerts, (a, b) => compareFlushOrder(a.alert, b.alert)) };
  }
}

function compareGroups(a: GroupRef, b: GroupRef): number {
  return compareLabelSets(a.labels, b.labels) || compareBytes(a.route.receiver, b.route.receiver);
}

/** Returns the receivers whose labels match all matchers, in configuration order. */
export function queryReceivers(receivers: readonly Receiver[], matchers: readonly Matcher[]): Receiver[] {
  return receivers.filter(({ labels }) => matchers.every((matcher) => filterMatches(matcher, labels)));
}

function matchesFilter(alert: StoredAlert, suppression: Suppression, filter: AlertFilter, nowMs: number): boolean {
  // Unlike `isResolved`, this still lists an alert at the instant of its end. Source: Alertmanager's `alertFilter`.
  if (alert.endsAtMs < nowMs) return false;
  if (!filter.matchers.every((matcher) => filterMatches(matcher, alert.labels))) return false;
  if (filter.active && filter.silenced && filter.inhibited) return true;
  const { silencedBy, inhibitedBy } = getAlertStatus(alert, suppression);
  const isSilenced = silencedBy.length > 0;
  const isInhibited = inhibitedBy !== null;
  if (!isSilenced && !isInhibited) return filter.active;
  return (filter.silenced || !isSilenced) && (filter.inhibited || !isInhibited);
}

function getAlertStatus(alert: StoredAlert, suppression: Suppression): AlertStatus {
  return {
    silencedBy: suppression.silencedBy(alert),
    inhibitedBy: suppression.inhibitedBy(alert)?.fingerprint ?? null,
  };
}

/**
 * Tests a filter matcher. Unlike elsewhere, an empty value tests whether the label exists. Source: Alertmanager's
 * `alertMatchesFilterLabels`.
 */
function filterMatches(matcher: Matcher, labels: Labels): boolean {
  const value = labelValue(labels, matcher.name);
  if (matcher.value !== '') return matcher.matches(value ?? '');
  const wantsAbsent = matcher.op === '=' || matcher.op === '=~';
  return wantsAbsent ? value === undefined || matcher.matches(value) : value !== undefined || matcher.matches('');
}

/** Returns a predicate for the receiver names that the filter allows, or null if it allows all. */
function receiverTest(receivers: readonly Receiver[], filter: AlertFilter): ((name: string) => boolean) | null {
  const { receiver, receiverMatchers } = filter;
  if (receiver === null && receiverMatchers.length === 0) return null;
  const byLabels = queryReceivers(receivers, receiverMatchers).map(({ name }) => name);
  const names = new Set(byLabels.filter((name) => receiver?.test(name) ?? true));
  return (name) => names.has(name);
}

/** Returns an alert's receivers in route order. */
function listReceivers({ groups }: AlertQuerySource, alert: StoredAlert): string[] {
  return groups.listGroupsForAlert(alert).map(({ route }) => route.receiver);
}
