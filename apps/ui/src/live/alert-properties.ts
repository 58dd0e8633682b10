import type { Acknowledgement } from '@tocsin/api/acknowledgements';
import type { Alert, Group } from '@tocsin/api/live-events';
import { countIf, sumBy } from '@tocsin/common/collections';
import { NO_DATA } from '@tocsin/labels/no-data';
import { type Labels, labelValue, readAlertName } from '@tocsin/labels/label-set';
import { getSeverity, getSeverityRank, type Severity } from '@tocsin/labels/severity';
import type { AlertsAndGroups, Groups, Snapshot } from './snapshot';

/** Returns whether every group of the alert is muted by a time interval. */
export function isMuted({ groups: ids }: Alert, groups: Groups): boolean {
  return ids.length > 0 && ids.every((id) => groups.get(id)?.mutedBy !== undefined);
}

/** Returns the IDs of the routes that the alert's groups belong to. */
export function listRouteIds({ groups: ids }: Alert, groups: Groups): readonly string[] {
  return ids.flatMap((id) => groups.get(id)?.route ?? []);
}

/** Returns whether a notification for the group has failed, is being retried, or found no one to page. */
export function hasFailure(group: Group | undefined): group is Group {
  return group?.failed !== undefined || group?.retrying !== undefined || group?.unreachable !== undefined;
}

/** Counts the failed notifications of the groups that contain none of `alerts`, but some other firing alert. */
export function countFailuresOutside(alerts: readonly Alert[], all: AlertsAndGroups): number {
  const listFailingGroups = (some: readonly Alert[]) =>
    new Set(some.flatMap(({ groups: ids }) => ids.map((id) => all.groups.get(id)).filter(hasFailure)));
  const inside = listFailingGroups(alerts);
  const outside = [...listFailingGroups(all.alerts)].filter((group) => !inside.has(group));
  return sumBy(outside, ({ failed = [], unreachable }) => failed.length + Number(unreachable !== undefined));
}

/** The start of the names of Tocsin's alerts about itself. */
const TOCSIN_PREFIX = 'Tocsin';
/** These alerts carry the labels of one rule, so they belong to that rule's team. */
const TEAM_ALERTS = ['TocsinRuleNoData', 'TocsinRuleOverLimit'];

/** The filter that lists the alerts for which `isAboutTocsin` is true. */
export const ABOUT_TOCSIN_FILTER = `{alertname=~"${TOCSIN_PREFIX}.*",alertname!~"${TEAM_ALERTS.join('|')}"}`;

/** Returns whether an alert is about Tocsin itself, which concerns every team. */
export function isAboutTocsin({ labels }: Alert): boolean {
  const name = readAlertName(labels);
  return name.startsWith(TOCSIN_PREFIX) && !TEAM_ALERTS.includes(name);
}

/** Returns why an alert has no data, such as "target db1:9100 is down", or undefined if its data is arriving. */
export function getNoDataReason({ annotations }: Pick<Alert, 'annotations'>): string | undefined {
  return labelValue(annotations, NO_DATA);
}

export type SuppressedBy = 'silenced' | 'inhibited' | 'muted';

/** Returns whether the alert is silenced, inhibited, or muted, in that order of precedence, or null if it is none. */
export function getSuppression(alert: Alert, groups: Groups): SuppressedBy | null {
  if (alert.silencedBy !== undefined) return 'silenced';
  if (alert.inhibitedBy !== undefined) return 'inhibited';
  return isMuted(alert, groups) ? 'muted' : null;
}

/**
 * Returns the alert's acknowledgement or how it is suppressed, or null if the alert is active. All counts and colors
 * in the web UI derive from this. For `within`, see `getAcknowledgement`.
 */
export function getInactiveReason(
  alert: Alert,
  groups: Groups,
  within?: readonly string[],
): Acknowledgement | SuppressedBy | null {
  // Check the acknowledgement first: the karma dashboard acknowledges an alert by silencing it, so both can apply.
  return getAcknowledgement(alert, groups, within) ?? getSuppression(alert, groups);
}

/**
 * Returns when the next page is due, in epoch ms, if an escalation of the alert has run out without an acknowledgement.
 * Returns null otherwise, and for a suppressed alert. For `within`, see `getAcknowledgement`.
 */
export function getNextPageMs(alert: Alert, groups: Groups, within: readonly string[] = alert.groups): number | null {
  let earliestMs = Infinity;
  for (const id of alert.groups) {
    const { nextPageAt, mutedBy } = groups.get(id) ?? {};
    if (nextPageAt === undefined || mutedBy !== undefined) continue;
    if (within.includes(id) && alert.acknowledgements?.[id] === undefined)
      earliestMs = Math.min(earliestMs, nextPageAt);
  }
  return earliestMs === Infinity || getSuppression(alert, groups) !== null ? null : earliestMs;
}

/** Returns whether an alert is neither acknowledged nor suppressed. */
export function isActive(alert: Alert, groups: Groups): boolean {
  return getInactiveReason(alert, groups) === null;
}

/**
 * Caches the last result of `listActiveAlerts`, because the banners and the list call it on each update.
 */
let activeCache: (AlertsAndGroups & { readonly active: readonly Alert[] }) | undefined;

/** Returns the alerts that are neither acknowledged nor suppressed. The same snapshot yields the same array. */
export function listActiveAlerts({ alerts, groups }: AlertsAndGroups): readonly Alert[] {
  if (activeCache?.alerts !== alerts || activeCache.groups !== groups)
    activeCache = { alerts, groups, active: alerts.filter((alert) => isActive(alert, groups)) };
  return activeCache.active;
}

/** Counts the alerts that became active between two snapshots. */
export function countNewActiveAlerts(
  before: Pick<Snapshot, 'alertById' | 'groups'>,
  { alerts, groups }: AlertsAndGroups,
): number {
  return countIf(alerts, (alert) => {
    const known = before.alertById.get(alert.fingerprint);
    return isActive(alert, groups) && (known === undefined || !isActive(known, before.groups));
  });
}

/**
 * Returns the alert's most recent acknowledgement, or null if it is unacknowledged in any group that isn't muted.
 * `within` limits the check to these group IDs, and defaults to all groups of the alert.
 */
export function getAcknowledgement(
  { groups: ids, acknowledgements }: Pick<Alert, 'groups' | 'acknowledgements'>,
  groups: Groups,
  within: readonly string[] = ids,
): Acknowledgement | null {
  if (acknowledgements === undefined) return null;
  const isOpen = (id: string): boolean => within.includes(id) && acknowledgements[id] === undefined;
  if (ids.some((id) => isOpen(id) && groups.get(id)?.mutedBy === undefined)) return null;
  return findLatest(within.map((id) => acknowledgements[id] ?? null));
}

/** Returns the most recent of the acknowledgements, or null if there is none. */
export function findLatest(acknowledgements: readonly (Acknowledgement | null)[]): Acknowledgement | null {
  let latest: Acknowledgement | null = null;
  for (const one of acknowledgements) if (one !== null && one.at >= (latest?.at ?? 0)) latest = one;
  return latest;
}

/** Returns the value of a label, or '' if it is missing. Matchers treat the two cases alike. */
export function getLabel(labels: Labels, name: string): string {
  return labelValue(labels, name) ?? '';
}

/** Returns the labels that have the same value in every label set. The result is empty for fewer than two sets. */
export function commonLabels(all: readonly Labels[]): Labels {
  const common = Object.entries(all[1] ?? {}).filter(([name, value]) => all.every((labels) => labels[name] === value));
  return Object.fromEntries(common);
}

/** The severity levels that the web UI distinguishes by color. */
type DisplaySeverity = Exclude<Severity, 'error'>;

/** Returns the level whose color these labels get. All urgent alerts look and count as critical. */
export function getDisplaySeverity(labels: Labels): DisplaySeverity {
  const severity = getSeverity(labels);
  return severity === 'error' ? 'critical' : severity;
}

/** Returns whether an alert is included wherever the web UI counts critical alerts. */
export function isUrgent(labels: Labels): boolean {
  return getDisplaySeverity(labels) === 'critical';
}

/** The category that determines an alert's color and sort order: its severity if it is active, or why it is not. */
export type AlertClass = DisplaySeverity | 'acknowledged' | 'suppressed';

/** Returns the category that sets an alert's color and sort order. `inactivity` comes from `getInactiveReason`. */
export function classifyAlert({ labels }: Alert, inactivity: ReturnType<typeof getInactiveReason>): AlertClass {
  if (inactivity === null) return getDisplaySeverity(labels);
  return typeof inactivity === 'string' ? 'suppressed' : 'acknowledged';
}

/** Returns a sort rank for a label value. Severities rank from most urgent to `none`, and all other labels rank 0. */
export function rankByUrgency(name: string, value: string): number {
  return name === 'severity' ? getSeverityRank({ labels: { severity: value } }) : 0;
}

/** The alert categories, most urgent first. */
export const byUrgency = [
  'critical',
  'warning',
  'info',
  'none',
  'acknowledged',
  'suppressed',
] as const satisfies readonly AlertClass[];
