import type { Acknowledgement } from '@tocsin/api/acknowledgements';
import type { Alert, Group } from '@tocsin/api/live-events';
import { NO_DATA } from '@tocsin/labels/alert';
import { type Labels, labelValue } from '@tocsin/labels/label-set';
import type { Snapshot } from './snapshot';

/** Whether time intervals mute all groups of the alert. */
export function isMuted({ groups: ids }: Alert, groups: ReadonlyMap<string, Group>): boolean {
  return ids.length > 0 && ids.every((id) => groups.get(id)?.mutedBy !== undefined);
}

/** IDs of the routes in whose groups the alert is. */
export function routesOf({ groups: ids }: Alert, groups: ReadonlyMap<string, Group>): readonly string[] {
  return ids.flatMap((id) => groups.get(id)?.route ?? []);
}

/** Whether a notification of the group failed, or is not delivered yet after a failed attempt. */
export function hasFailure(group: Group | undefined): group is Group {
  return group?.failed !== undefined || group?.retrying !== undefined || group?.unreached !== undefined;
}

/** Why the data of the alert is missing. A firing alert with such a reason is in doubt. Undefined: its data is there. */
export function getNoDataReason({ annotations }: Pick<Alert, 'annotations'>): string | undefined {
  return labelValue(annotations, NO_DATA);
}

export type SuppressedBy = 'silenced' | 'inhibited' | 'muted';

/** Why the alert causes no notification; null: it is not suppressed. */
export function suppressionOf(alert: Alert, groups: ReadonlyMap<string, Group>): SuppressedBy | null {
  if (alert.silencedBy !== undefined) return 'silenced';
  if (alert.inhibitedBy !== undefined) return 'inhibited';
  return isMuted(alert, groups) ? 'muted' : null;
}

/** Who acknowledged the alert, or why it is suppressed; null: it is active. Everything that is counted or coloured follows from
 *  this. `within`: see `acknowledgementOf`. */
export function inactivityOf(
  alert: Alert,
  groups: ReadonlyMap<string, Group>,
  within?: readonly string[],
): Acknowledgement | SuppressedBy | null {
  // karma acknowledges with silences. Who works on the alert says more than that it is silenced.
  return acknowledgementOf(alert, groups, within) ?? suppressionOf(alert, groups);
}

export function isActive(alert: Alert, groups: ReadonlyMap<string, Group>): boolean {
  return inactivityOf(alert, groups) === null;
}

/** The latest answer of `activeAlerts`: menu, icon and list all ask after each change. */
let remembered: (Pick<Snapshot, 'alerts' | 'groups'> & { readonly active: readonly Alert[] }) | undefined;

export function activeAlerts({ alerts, groups }: Pick<Snapshot, 'alerts' | 'groups'>): readonly Alert[] {
  if (remembered?.alerts !== alerts || remembered.groups !== groups)
    remembered = { alerts, groups, active: alerts.filter((alert) => isActive(alert, groups)) };
  return remembered.active;
}

/** Number of alerts that have become active between two snapshots. */
export function newActiveCount(
  before: Pick<Snapshot, 'alertById' | 'groups'>,
  { alerts, groups }: Pick<Snapshot, 'alerts' | 'groups'>,
): number {
  return alerts.filter((alert) => {
    const known = before.alertById.get(alert.fingerprint);
    return isActive(alert, groups) && (known === undefined || !isActive(known, before.groups));
  }).length;
}

/** Who works on the alert: its latest acknowledgement. Null: in one of its groups nobody has acknowledged it, so people are still
 *  notified. `within`: only these groups count. Default: all. */
export function acknowledgementOf(
  { groups: ids, acknowledgements }: Pick<Alert, 'groups' | 'acknowledgements'>,
  groups: ReadonlyMap<string, Group>,
  within: readonly string[] = ids,
): Acknowledgement | null {
  if (acknowledgements === undefined) return null;
  const isOpen = (id: string): boolean => within.includes(id) && acknowledgements[id] === undefined;
  if (ids.some((id) => isOpen(id) && groups.get(id)?.mutedBy === undefined)) return null;
  return latestOf(within.map((id) => acknowledgements[id] ?? null));
}

/** Null: there is none. */
export function latestOf(acknowledgements: readonly (Acknowledgement | null)[]): Acknowledgement | null {
  let latest: Acknowledgement | null = null;
  for (const one of acknowledgements) if (one !== null && one.at >= (latest?.at ?? 0)) latest = one;
  return latest;
}

/** The label's value, or '' without the label: matchers treat both alike. */
export function labelOf(labels: Labels, name: string): string {
  return labelValue(labels, name) ?? '';
}

/** Labels that all have with the same value. Of a single set: none. */
export function commonLabels(all: readonly Labels[]): Labels {
  const common = Object.entries(all[1] ?? {}).filter(([name, value]) => all.every((labels) => labels[name] === value));
  return Object.fromEntries(common);
}

/** Severities that have a colour. */
export type Severity = 'critical' | 'warning' | 'info' | 'none';

const severities: ReadonlyMap<string, Severity> = new Map([
  ['critical', 'critical'],
  ['page', 'critical'],
  ['error', 'critical'],
  ['emergency', 'critical'],
  ['fatal', 'critical'],
  ['high', 'critical'],
  ['warning', 'warning'],
  ['warn', 'warning'],
  ['medium', 'warning'],
  ['info', 'info'],
  ['information', 'info'],
  ['notice', 'info'],
  ['low', 'info'],
]);

/** The meaning of the `severity` label, ignoring case; `none` for values without one. */
export function severityOf(labels: Labels): Severity {
  const value = labelOf(labels, 'severity');
  return severities.get(value) ?? severities.get(value.toLowerCase()) ?? 'none';
}

/** What is counted together, in one colour: active alerts by severity, and the others. */
export type AlertClass = Severity | 'acknowledged' | 'suppressed';

export function classOf({ labels }: Alert, inactivity: ReturnType<typeof inactivityOf>): AlertClass {
  if (inactivity === null) return severityOf(labels);
  return typeof inactivity === 'string' ? 'suppressed' : 'acknowledged';
}

/** Orders the values of a label: for `severity`, the most urgent one first and `none` last. Those of other labels are equal. */
export function urgencyOf(name: string, value: string): number {
  if (name !== 'severity') return 0;
  return value === 'none' ? byUrgency.length : byUrgency.indexOf(severityOf({ severity: value }));
}

/** The most urgent one first. */
export const byUrgency = [
  'critical',
  'warning',
  'none',
  'info',
  'acknowledged',
  'suppressed',
] as const satisfies readonly AlertClass[];
