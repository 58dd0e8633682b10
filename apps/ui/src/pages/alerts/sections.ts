import type { Acknowledgement } from '@tocsin/api/acknowledgements';
import type { Alert } from '@tocsin/api/live-events';
import { getOrAdd, sumBy } from '@tocsin/common/collections';
import { readAlertName, type Labels } from '@tocsin/labels/label-set';
import { getSeverityRank, getTopSeverityRank } from '@tocsin/labels/severity';
import { compareTexts } from '../../components/texts';
import {
  type AlertClass,
  byUrgency,
  classifyAlert,
  getInactiveReason,
  getLabel,
  getNextPageMs,
  findLatest,
  type SuppressedBy,
} from '../../live/alert-properties';
import type { Groups } from '../../live/snapshot';
import type { Grouping, Sorting } from './alerts-view';

/** Alerts that the list shows below one header. */
export interface Section {
  readonly key: string;
  /** The labels that the section is grouped by. */
  readonly labels: Labels;
  /** The IDs of the section's alert groups. Empty if the user chose another grouping than `group_by`. */
  readonly groups: readonly string[];
  /** The alerts, unsorted because most sections stay collapsed. Use `sortAlerts` to display them. */
  readonly alerts: readonly Alert[];
  /** The category of the section's most urgent alert, such as `critical` or `acknowledged`. It sets the color. */
  readonly class: AlertClass;
  /** The rank of the most severe active alert, which orders sections of the same color. */
  readonly severityRank: number;
  /** The acknowledgement or suppression of each inactive alert, by fingerprint. */
  readonly inactive: ReadonlyMap<string, Acknowledgement | SuppressedBy>;
  /**
   * Why the whole section needs no attention: its latest acknowledgement, or else how its first alert is suppressed.
   * Null if any of its alerts is active.
   */
  readonly inactivity: Acknowledgement | SuppressedBy | null;
  /** When the next page is due, in epoch ms, by the fingerprint of each alert whose escalation has run out. */
  readonly unanswered: ReadonlyMap<string, number>;
  /** The start times of the section's newest and oldest alerts. */
  readonly newestMs: number;
  readonly oldestMs: number;
}

/** Divides alerts into sections and sorts the sections. An alert in several groups can appear in several sections. */
export function groupIntoSections(
  alerts: readonly Alert[],
  groups: Groups,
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

/** Returns a key that sorts by name, then labels, with `node 9` before `node 10`. `Intl.Collator` would be too slow. */
function toSectionKey(labels: Labels): string {
  return getOrAdd(keys, labels, () => {
    const text = JSON.stringify(Object.entries(labels).sort());
    const order = `${readAlertName(labels)} ${text}`
      .toLowerCase()
      .replace(/\d+/g, (digits) => digits.padStart(12, '0'));
    return order + text;
  });
}

/** Returns a section for each alert group, merging groups that have the same labels or the same alerts. */
function groupByNotification(alerts: readonly Alert[], groups: Groups): SectionDraft[] {
  const byLabels = new Map<string, SectionDraft>();
  const byGroup = new Map<string, SectionDraft>();
  const getDraft = (id: string): SectionDraft => {
    let draft = byGroup.get(id);
    if (draft !== undefined) return draft;
    const labels = groups.get(id)?.labels ?? {};
    const key = toSectionKey(labels);
    draft = byLabels.get(key) ?? { key, labels, groups: [], alerts: [] };
    draft.groups.push(id);
    byLabels.set(key, draft);
    byGroup.set(id, draft);
    return draft;
  };
  for (const alert of alerts) {
    for (const id of alert.groups) {
      const draft = getDraft(id);
      // Several groups of an alert can share a section, so check that the alert wasn't just added.
      if (draft.alerts.at(-1) !== alert) draft.alerts.push(alert);
    }
  }
  return mergeSameAlerts([...byLabels.values()]);
}

/** Merges sections that have the same alerts. Comparing by index works because all sections use the same order. */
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
    const pairs = names.map((name) => [name, getLabel(alert.labels, name)] as const);
    const id = JSON.stringify(pairs);
    const draft = getOrAdd(drafts, id, () => {
      const labels = Object.fromEntries(pairs);
      return { key: toSectionKey(labels), labels, groups: [], alerts: [] };
    });
    draft.alerts.push(alert);
  }
  return [...drafts.values()];
}

function completeSection(draft: SectionDraft, groups: Groups): Section {
  const classes = new Set<AlertClass>();
  const inactive = new Map<string, Acknowledgement | SuppressedBy>();
  const unanswered = new Map<string, number>();
  let newestMs = 0;
  let oldestMs = Infinity;
  for (const alert of draft.alerts) {
    const within = draft.groups.length > 0 ? draft.groups : alert.groups;
    const inactivity = getInactiveReason(alert, groups, within);
    const nextPageMs = getNextPageMs(alert, groups, within);
    if (nextPageMs !== null) unanswered.set(alert.fingerprint, nextPageMs);
    classes.add(classifyAlert(alert, inactivity));
    if (inactivity !== null) inactive.set(alert.fingerprint, inactivity);
    newestMs = Math.max(newestMs, alert.startsAt);
    oldestMs = Math.min(oldestMs, alert.startsAt);
  }
  const isActive = inactive.size < draft.alerts.length;
  const acknowledgements = [...inactive.values()].filter((one) => typeof one !== 'string');
  return {
    ...draft,
    class: byUrgency.find((name) => classes.has(name)) ?? 'suppressed',
    severityRank: getTopSeverityRank(draft.alerts.filter(({ fingerprint }) => !inactive.has(fingerprint))),
    inactive,
    unanswered,
    inactivity: isActive ? null : (findLatest(acknowledgements) ?? [...inactive.values()][0] ?? null),
    newestMs,
    oldestMs,
  };
}

/** Returns a sorted copy of a section's alerts. */
export function sortAlerts(section: Section, sorting: Sorting): Alert[] {
  return section.alerts.toSorted(alertOrder(sorting, section));
}

function alertOrder(sorting: Sorting, { inactive, unanswered }: Section): (a: Alert, b: Alert) => number {
  const byLabels = (a: Alert, b: Alert): number =>
    compareLabels(a.labels, b.labels) || (a.fingerprint < b.fingerprint ? -1 : 1);
  const byTime = (a: Alert, b: Alert): number => b.startsAt - a.startsAt || byLabels(a, b);
  if (sorting === 'newest') return byTime;
  if (sorting === 'oldest') return (a, b) => a.startsAt - b.startsAt || byLabels(a, b);
  if (sorting === 'name')
    return (a, b) => compareTexts(readAlertName(a.labels), readAlertName(b.labels)) || byLabels(a, b);
  const classRank = (alert: Alert): number =>
    byUrgency.indexOf(classifyAlert(alert, inactive.get(alert.fingerprint) ?? null));
  const answerRank = ({ fingerprint }: Alert): number => Number(!unanswered.has(fingerprint));
  return (a, b) =>
    answerRank(a) - answerRank(b) ||
    classRank(a) - classRank(b) ||
    getSeverityRank(a) - getSeverityRank(b) ||
    byTime(a, b);
}

/** Compares two label sets by the first label whose values differ. */
function compareLabels(a: Labels, b: Labels): number {
  for (const name in a) {
    const order = a[name] === b[name] ? 0 : compareTexts(getLabel(a, name), getLabel(b, name));
    if (order !== 0) return order;
  }
  return 0;
}

function sectionOrder(sorting: Sorting): (a: Section, b: Section) => number {
  const byName = (a: Section, b: Section): number => (a.key < b.key ? -1 : 1);
  const rank = (section: Section): number =>
    isWatchdog(section) ? byUrgency.length : byUrgency.indexOf(section.class);
  const answerRank = ({ unanswered }: Section): number => Number(unanswered.size === 0);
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
      // Break ties by the oldest alert, so that a section doesn't move when new alerts join it.
      return (a, b) =>
        answerRank(a) - answerRank(b) ||
        rank(a) - rank(b) ||
        a.severityRank - b.severityRank ||
        b.oldestMs - a.oldestMs ||
        byName(a, b);
  }
}

/** Returns whether a section holds only the Watchdog alert, which always fires to prove that alerting works. */
export function isWatchdog({ alerts }: Section): boolean {
  return alerts.length === 1 && readAlertName(alerts[0]!.labels) === 'Watchdog';
}

/** A row of the alert list. */
export interface Row {
  readonly key: string;
  readonly section: Section;
  /** Null if the row is a section header. A section with only one alert has no header. */
  readonly alert: Alert | null;
  readonly isExpanded: boolean;
  /** Whether the row is indented below a header. */
  readonly isInside: boolean;
}

/**
 * Returns the alerts and group IDs that a row's Acknowledge button acts on. A header of a section grouped by label has
 * no group IDs, and so no button, because its alerts can be spread over many groups.
 */
export function getAcknowledgeTarget({ section: { groups, alerts }, alert }: Row) {
  return alert === null ? { groups, alerts } : { groups: groups.length > 0 ? groups : alert.groups, alerts: [alert] };
}

/** New sections start expanded if the expanded list has at most this many rows (a phone screen), or one section. */
const MAX_EXPANDED_ROWS = 10;

/** Which sections are expanded. */
export interface Expansion {
  /** The filter and grouping that this state belongs to. The state is reset when they change. */
  readonly filter: string;
  /** Whether each section is expanded, by section key. */
  readonly isExpanded: ReadonlyMap<string, boolean>;
}

/** Chooses whether each new section starts expanded. Known sections keep their state until the user toggles them. */
export function withNewSections(before: Expansion, filter: string, sections: readonly Section[]): Expansion {
  const known = before.filter === filter ? before.isExpanded : new Map<string, boolean>();
  const added = sections.filter(({ key }) => !known.has(key));
  if (before.filter === filter && added.length === 0) return before;
  const rows = sumBy(sections, ({ alerts }) => alerts.length + Number(alerts.length > 1));
  const areExpanded = sections.length === 1 || rows <= MAX_EXPANDED_ROWS;
  return { filter, isExpanded: new Map([...known, ...added.map(({ key }) => [key, areExpanded] as const)]) };
}

/** Returns a copy of the state in which the section with this key is expanded if it was collapsed, and vice versa. */
export function withToggled({ filter, isExpanded }: Expansion, key: string): Expansion {
  return { filter, isExpanded: new Map([...isExpanded, [key, isExpanded.get(key) !== true]]) };
}

/** Flattens sections into the rows to display. If `expansion` is null, the list has no headers. */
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
