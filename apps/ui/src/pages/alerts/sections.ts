import type { Acknowledgement } from '@tocsin/api/acknowledgements';
import type { Alert, Group } from '@tocsin/api/live-events';
import type { Labels } from '@tocsin/labels/label-set';
import { compareTexts } from '../../components/texts';
import {
  type AlertClass,
  byUrgency,
  classOf,
  inactivityOf,
  labelOf,
  latestOf,
  severityOf,
  type SuppressedBy,
} from '../../live/alert-properties';
import type { Grouping, Sorting } from './alerts-view';

/** Alerts that the list shows below one header. */
export interface Section {
  readonly key: string;
  /** The labels it is grouped by. */
  readonly labels: Labels;
  /** IDs of its notification groups. Empty unless sections are notification groups. */
  readonly groups: readonly string[];
  /** Not sorted, since most sections are collapsed: see `sortAlerts`. */
  readonly alerts: readonly Alert[];
  /** The most urgent one of its alerts. */
  readonly class: AlertClass;
  /** The alerts that are not active, by fingerprint. */
  readonly inactive: ReadonlyMap<string, Acknowledgement | SuppressedBy>;
  /** The latest acknowledgement, or why the first alert is suppressed. Null while an alert is active. */
  readonly inactivity: Acknowledgement | SuppressedBy | null;
  /** Starts of its newest and its oldest alert. */
  readonly newestMs: number;
  readonly oldestMs: number;
}

export function groupIntoSections(
  alerts: readonly Alert[],
  groups: ReadonlyMap<string, Group>,
  grouping: Grouping,
  sorting: Sorting,
): Section[] {
  const drafts =
    grouping.kind === 'notification group'
      ? groupByNotification(alerts, groups)
      : groupByLabels(alerts, grouping.kind === 'none' ? [] : grouping.names);
  return drafts.map((draft) => completeSection(draft, groups)).sort(sectionOrder(sorting));
}

interface SectionDraft extends Pick<Section, 'key' | 'labels'> {
  readonly groups: string[];
  readonly alerts: Alert[];
}

const keys = new WeakMap<Labels, string>();

/** Keys sort by name, then by labels, `node 9` before `node 10`. A collator would take too long for thousands of sections. */
function keyOf(labels: Labels): string {
  if (!keys.has(labels)) {
    const text = JSON.stringify(Object.entries(labels).sort());
    const order = `${titleOf({ labels })} ${text}`.toLowerCase().replace(/\d+/g, (digits) => digits.padStart(12, '0'));
    keys.set(labels, order + text);
  }
  return keys.get(labels)!;
}

/** Merges groups with the same labels, or the same alerts, which differ only in their receivers. */
function groupByNotification(alerts: readonly Alert[], groups: ReadonlyMap<string, Group>): SectionDraft[] {
  const byLabels = new Map<string, SectionDraft>();
  const byGroup = new Map<string, SectionDraft>();
  const draftOf = (id: string): SectionDraft => {
    let draft = byGroup.get(id);
    if (draft !== undefined) return draft;
    const labels = groups.get(id)?.labels ?? {};
    const key = keyOf(labels);
    draft = byLabels.get(key) ?? { key, labels, groups: [], alerts: [] };
    draft.groups.push(id);
    byLabels.set(key, draft);
    byGroup.set(id, draft);
    return draft;
  };
  for (const alert of alerts) {
    for (const id of alert.groups) {
      const draft = draftOf(id);
      // Several groups of an alert can have the same draft. Then the alert is its last one.
      if (draft.alerts.at(-1) !== alert) draft.alerts.push(alert);
    }
  }
  return mergeSameAlerts([...byLabels.values()]);
}

/** All drafts have their alerts in the same order, so equal ones can be compared one by one. */
function mergeSameAlerts(drafts: readonly SectionDraft[]): SectionDraft[] {
  const merged = new Map<string, SectionDraft[]>();
  for (const draft of drafts) {
    const key = `${draft.alerts.length} ${draft.alerts[0]?.fingerprint}`;
    const candidates = merged.get(key) ?? [];
    const same = candidates.find(({ alerts }) => alerts.every((alert, index) => alert === draft.alerts[index]));
    if (same === undefined) merged.set(key, [...candidates, draft]);
    else same.groups.push(...draft.groups);
  }
  return [...merged.values()].flat();
}

function groupByLabels(alerts: readonly Alert[], names: readonly string[]): SectionDraft[] {
  const drafts = new Map<string, SectionDraft>();
  for (const alert of alerts) {
    const pairs = names.map((name) => [name, labelOf(alert.labels, name)] as const);
    const id = JSON.stringify(pairs);
    if (!drafts.has(id)) {
      const labels = Object.fromEntries(pairs);
      drafts.set(id, { key: keyOf(labels), labels, groups: [], alerts: [] });
    }
    drafts.get(id)!.alerts.push(alert);
  }
  return [...drafts.values()];
}

function completeSection(draft: SectionDraft, groups: ReadonlyMap<string, Group>): Section {
  const classes = new Set<AlertClass>();
  const inactive = new Map<string, Acknowledgement | SuppressedBy>();
  let [newestMs, oldestMs] = [0, Infinity];
  for (const alert of draft.alerts) {
    const inactivity = inactivityOf(alert, groups, draft.groups.length > 0 ? draft.groups : alert.groups);
    classes.add(classOf(alert, inactivity));
    if (inactivity !== null) inactive.set(alert.fingerprint, inactivity);
    newestMs = Math.max(newestMs, alert.startsAt);
    oldestMs = Math.min(oldestMs, alert.startsAt);
  }
  const isActive = inactive.size < draft.alerts.length;
  const acknowledgements = [...inactive.values()].filter((one) => typeof one !== 'string');
  return {
    ...draft,
    class: byUrgency.find((name) => classes.has(name)) ?? 'suppressed',
    inactive,
    inactivity: isActive ? null : (latestOf(acknowledgements) ?? [...inactive.values()][0] ?? null),
    newestMs,
    oldestMs,
  };
}

/** The alerts of a section, sorted. */
export function sortAlerts({ alerts, inactive }: Section, sorting: Sorting): Alert[] {
  return [...alerts].sort(alertOrder(sorting, inactive));
}

function alertOrder(sorting: Sorting, inactive: Section['inactive']): (a: Alert, b: Alert) => number {
  const byLabels = (a: Alert, b: Alert): number =>
    compareLabels(a.labels, b.labels) || (a.fingerprint < b.fingerprint ? -1 : 1);
  const byTime = (a: Alert, b: Alert): number => b.startsAt - a.startsAt || byLabels(a, b);
  if (sorting === 'newest') return byTime;
  if (sorting === 'oldest') return (a, b) => a.startsAt - b.startsAt || byLabels(a, b);
  if (sorting === 'name') return (a, b) => compareTexts(titleOf(a), titleOf(b)) || byLabels(a, b);
  const classRank = (alert: Alert): number =>
    byUrgency.indexOf(classOf(alert, inactive.get(alert.fingerprint) ?? null));
  const severityRank = ({ labels }: Alert): number => byUrgency.indexOf(severityOf(labels));
  return (a, b) => classRank(a) - classRank(b) || severityRank(a) - severityRank(b) || byTime(a, b);
}

/** By the first label with another value. */
function compareLabels(a: Labels, b: Labels): number {
  for (const name in a) {
    const order = a[name] === b[name] ? 0 : compareTexts(labelOf(a, name), labelOf(b, name));
    if (order !== 0) return order;
  }
  return 0;
}

function sectionOrder(sorting: Sorting): (a: Section, b: Section) => number {
  const byName = (a: Section, b: Section): number => (a.key < b.key ? -1 : 1);
  const rank = (section: Section): number =>
    isWatchdog(section) ? byUrgency.length : byUrgency.indexOf(section.class);
  switch (sorting) {
    case 'newest':
      return (a, b) => b.newestMs - a.newestMs || byName(a, b);
    case 'oldest':
      return (a, b) => a.oldestMs - b.oldestMs || byName(a, b);
    case 'largest':
      return (a, b) => b.alerts.length - a.alerts.length || byName(a, b);
    case 'name':
      return byName;
    case 'urgent':
      // By their oldest alerts, so that sections keep their place when alerts join them.
      return (a, b) => rank(a) - rank(b) || b.oldestMs - a.oldestMs || byName(a, b);
  }
}

/** The `alertname`; '' for sections that are not grouped by it. */
function titleOf({ labels }: { readonly labels: Labels }): string {
  return labelOf(labels, 'alertname');
}

/** The alert that always fires, to show that alerting works. */
export function isWatchdog({ alerts }: Section): boolean {
  return alerts.length === 1 && titleOf(alerts[0]!) === 'Watchdog';
}

/** A row of the alert list. */
export interface Row {
  readonly key: string;
  readonly section: Section;
  /** Null: the row is the header of its section. A section of one alert has none. */
  readonly alert: Alert | null;
  readonly isExpanded: boolean;
  /** Whether it is below a header. */
  readonly isInside: boolean;
}

/** The alerts of a row, and the IDs of the notification groups in which they are acknowledged. Alerts with a common label can be in
 *  many groups, with other alerts, so such a section has none. */
export function targetOf({ section: { groups, alerts }, alert }: Row) {
  return alert === null ? { groups, alerts } : { groups: groups.length > 0 ? groups : alert.groups, alerts: [alert] };
}

/** Sections are collapsed at first, unless there is only one, or all rows fit on the screen of a phone. */
const MAX_EXPANDED_ROWS = 10;

/** Which sections are expanded. */
export interface Expansion {
  /** Filter and grouping that this is for. */
  readonly filter: string;
  /** By section key. */
  readonly isExpanded: ReadonlyMap<string, boolean>;
}

/** Adds sections that have appeared, expanded or collapsed. Later, only the user changes that. */
export function withNewSections(before: Expansion, filter: string, sections: readonly Section[]): Expansion {
  const known = before.filter === filter ? before.isExpanded : new Map<string, boolean>();
  const added = sections.filter(({ key }) => !known.has(key));
  if (before.filter === filter && added.length === 0) return before;
  const rows = sections.reduce((count, { alerts }) => count + alerts.length + Number(alerts.length > 1), 0);
  const areExpanded = sections.length === 1 || rows <= MAX_EXPANDED_ROWS;
  return { filter, isExpanded: new Map([...known, ...added.map(({ key }) => [key, areExpanded] as const)]) };
}

export function withToggled({ filter, isExpanded }: Expansion, key: string): Expansion {
  return { filter, isExpanded: new Map([...isExpanded, [key, isExpanded.get(key) !== true]]) };
}

/** Without `expansion`, the list has no headers. */
export function listRows(sections: readonly Section[], sorting: Sorting, expansion: Expansion | null): Row[] {
  const rows: Row[] = [];
  for (const section of sections) {
    const hasHeader = expansion !== null && section.alerts.length > 1;
    const isExpanded = expansion?.isExpanded.get(section.key) === true;
    if (hasHeader) rows.push({ key: section.key, section, alert: null, isExpanded, isInside: false });
    if (hasHeader && !isExpanded) continue;
    for (const alert of sortAlerts(section, sorting)) {
      rows.push({ key: `${section.key} ${alert.fingerprint}`, section, alert, isExpanded: false, isInside: hasHeader });
    }
  }
  return rows;
}
