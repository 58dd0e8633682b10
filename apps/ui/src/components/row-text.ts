import type { HistoryRow } from '@tocsin/api/timeline';
import { countEach, getOrAdd, unique } from '@tocsin/common/collections';
import { ascending } from '@tocsin/common/order';
import { filterEntries } from '@tocsin/common/records';
import { readAlertName, type Labels } from '@tocsin/labels/label-set';
import { type DescribedAlert, DESCRIPTION_ANNOTATIONS } from '@tocsin/labels/naming/alert-hints';
import { type AlertTarget, findTarget, isReporterLabel, listSiteLabels } from '@tocsin/labels/naming/alert-target';
import {
  CLUSTER_LABELS,
  DEVICE_LABELS,
  ENVIRONMENT_LABELS,
  HOST_LABELS,
  NAMESPACE_LABELS,
  OBJECT_LABELS,
  POD_LABELS,
  SERVICE_LABELS,
} from '@tocsin/labels/naming/label-roles';
import { commonLabels, getLabel } from '../live/alert-properties';
import { compareTexts } from './texts';

interface Group<One = DescribedAlert> {
  readonly labels: Labels;
  readonly alerts: readonly One[];
  /** The total number of alerts, if `alerts` is only a sample. */
  readonly total?: number;
}

/**
 * The text of a two-line row in an alert list. Line 1 has the name and places: `KubePodNotReady · web`. Line 2 has the
 * affected objects and the summary: `web-api-0  Pod is not ready.`
 */
export interface RowText {
  /** The alert name, or '' for a group whose alerts have different names. */
  readonly name: string;
  /** Label values that say where the alert is, such as its cluster, namespace, or host. */
  readonly places: readonly string[];
  /** Label values that name the affected objects, such as a pod or a disk. */
  readonly affected: readonly string[];
  /** The summary annotation or, if the alert has none, its remaining labels. */
  readonly summary: string;
  /** For a group, whether all of its alerts have the same summary. */
  readonly isSummaryShared?: boolean;
}

/** The labels whose values are self-explanatory, most specific first. A row omits their names, as in `db1`. */
const PLAIN_LABELS = [
  ['alertname'],
  OBJECT_LABELS,
  POD_LABELS,
  ['name'],
  DEVICE_LABELS,
  NAMESPACE_LABELS,
  HOST_LABELS,
  CLUSTER_LABELS,
  ENVIRONMENT_LABELS,
  SERVICE_LABELS,
  ['job'],
].flat();

/** Labels about scraping and routing. A row shows them only if nothing else tells two alerts apart. */
const INFRASTRUCTURE_LABELS = new Set([
  ...['job', 'instance', 'container', 'endpoint', 'service', 'uid', 'id', 'image', 'metrics_path', 'alertgroup'],
  ...['prometheus', 'prometheus_replica', 'severity', 'team', 'env', 'environment'],
]);

/** How many alerts are compared to find the labels that differ. A larger sample would slow down long lists. */
const SAMPLE_SIZE = 200;

/** The suffix that Kubernetes appends to name the pods of a Deployment, DaemonSet, or StatefulSet. */
const POD_SUFFIX = /-(?:(?=[a-z]{0,9}\d)[a-z\d]{6,10}-[a-z\d]{5}|[b-df-hj-np-tv-z\d]{5}|\d{1,4})$/;

/** Chooses the labels that each row of an alert list shows. It computes a text only when its row is rendered. */
export class RowTexts {
  /** The labels that all alerts have in common. They appear once above the list instead of in each row. */
  readonly shared: Labels;
  private readonly distinguishing = new Map<string, readonly string[]>();
  private readonly groups = new WeakMap<object, RowText>();

  /** `common` holds the labels to omit from the rows. It defaults to those that all alerts share. */
  constructor(
    private readonly alerts: readonly DescribedAlert[],
    common = commonLabels(alerts.map(({ labels }) => labels)),
  ) {
    const ordered = Object.entries(common).sort(ascending(([name]) => INFRASTRUCTURE_LABELS.has(name)));
    this.shared = Object.fromEntries(ordered.filter(([name]) => name !== 'alertname'));
  }

  /** Returns the text for one alert. `groupLabels` are the labels of the group that it is listed in. */
  describeAlert(alert: DescribedAlert, groupLabels: Labels = {}): RowText {
    const target = findTarget(alert);
    const labels = omitExporterLabels(alert, target);
    const name = readAlertName(labels);
    // Group labels usually say where an alert is. Ignore a long list, because `group_by: ['...']` includes every label.
    const placeNames = this.placeNames(labels, Object.keys(groupLabels).length > 4 ? {} : groupLabels, target.place);
    const isLeft = (one: string): boolean =>
      one !== 'alertname' && getLabel(labels, one) !== '' && !placeNames.includes(one) && !this.isShared(one);
    const left = Object.keys(labels).filter(isLeft).sort(bySpecificity);
    // Skip durations such as `long="1h"`, which are settings of the rule and don't say what is affected.
    const plain = left.filter((one) => !INFRASTRUCTURE_LABELS.has(one) && !/^\d+[smhd]$/.test(getLabel(labels, one)));
    const distinguishing = this.getDistinguishingLabels(name);
    const affected = unique([...target.objects, ...distinguishing]).filter(isLeft);
    // Below a group's header, the first value becomes the row's name, so it should differ from the other rows.
    affected.sort(ascending((one) => !distinguishing.includes(one) || INFRASTRUCTURE_LABELS.has(one)));
    const texts = (names: readonly string[]): string[] => names.map((one) => labelText(one, getLabel(labels, one)));
    const summary = getSummary(alert) || texts(plain.filter((one) => !affected.includes(one))).join(' · ');
    return { name, places: texts(placeNames), affected: texts(affected), summary };
  }

  /** Returns the text for a group. Alerts for which `isUrgent` returns true are named first. */
  describeGroup<One extends DescribedAlert>(
    group: Group<One>,
    isUrgent: (alert: One) => boolean = () => true,
  ): RowText {
    return getOrAdd(this.groups, group, () => this.describe(group, group.alerts.map(isUrgent)));
  }

  private describe({ alerts, labels: groupLabels, total = alerts.length }: Group, isUrgent: boolean[]): RowText {
    const all = alerts.map(({ labels }) => labels);
    const targets = alerts.slice(0, SAMPLE_SIZE).map(findTarget);
    const sample = targets.map((target, at) => omitExporterLabels(alerts[at]!, target));
    const common = filterEntries(commonLabels(all), (one) => sample.some((labels) => getLabel(labels, one) !== ''));
    const name = readAlertName(common);
    const place = targets.every((target) => target.place === targets[0]?.place) ? targets[0]?.place : undefined;
    const places = this.placeNames(common, groupLabels, place).map((one) => labelText(one, getLabel(common, one)));
    const hasSeveralNames = name === '' && all.some((labels) => labels['alertname']);
    const [differing = ''] = hasSeveralNames ? ['alertname'] : findDistinguishingLabels(sample);
    const values = all.map((labels) => getLabel(labels, differing).replace(differing === 'pod' ? POD_SUFFIX : '', ''));
    const affected = listText(differing, values, new Set(values.filter((_, at) => isUrgent[at])), total);
    const summary = name === '' ? '' : getSummary(alerts[0]!);
    return { name, places, affected, summary, isSummaryShared: alerts.every((alert) => getSummary(alert) === summary) };
  }

  private isShared(name: string): boolean {
    return Object.hasOwn(this.shared, name);
  }

  private placeNames(labels: Labels, groupLabels: Labels, place = ''): string[] {
    const has = (name: string): boolean => getLabel(labels, name) !== '';
    const names = new Set([...listSiteLabels(labels), ...Object.keys(groupLabels), place]);
    return [...names].filter(
      (name) => has(name) && name !== 'alertname' && name !== 'severity' && !this.isShared(name),
    );
  }

  private getDistinguishingLabels(name: string): readonly string[] {
    return getOrAdd(this.distinguishing, name, () => {
      const alike = this.alerts.filter(({ labels }) => readAlertName(labels) === name);
      return findDistinguishingLabels(
        alike.slice(0, SAMPLE_SIZE).map((alert) => omitExporterLabels(alert, findTarget(alert))),
      );
    });
  }
}

/** Returns a small set of label names that tells these alerts apart, starting with the one that varies most. */
function findDistinguishingLabels(all: readonly Labels[]): string[] {
  const countDistinct = (names: readonly string[]): number =>
    new Set(all.map((labels) => names.map((name) => getLabel(labels, name)).join('\0'))).size;
  const names = unique(all.flatMap(Object.keys)).sort(bySpecificity).slice(0, 50);
  const counts = new Map(names.map((name) => [name, countDistinct([name])]));
  names.sort(
    (a, b) =>
      Number(INFRASTRUCTURE_LABELS.has(a)) - Number(INFRASTRUCTURE_LABELS.has(b)) || counts.get(b)! - counts.get(a)!,
  );
  const distinguishing: string[] = [];
  let distinctCount = 1;
  for (const name of names.filter((one) => counts.get(one)! > 1)) {
    const count = distinctCount < all.length ? countDistinct([...distinguishing, name]) : distinctCount;
    if (count > distinctCount) distinguishing.push(name);
    distinctCount = count;
  }
  return distinguishing;
}

function bySpecificity(a: string, b: string): number {
  const rank = (name: string): number =>
    PLAIN_LABELS.includes(name) ? PLAIN_LABELS.indexOf(name) : PLAIN_LABELS.length;
  return rank(a) - rank(b) || compareTexts(a, b);
}

/** Returns an alert's labels without the exporter's `pod` and `namespace`, which would pass for those that are affected. */
function omitExporterLabels({ labels }: DescribedAlert, target: AlertTarget): Labels {
  return filterEntries(labels, (name) => INFRASTRUCTURE_LABELS.has(name) || !isReporterLabel(name, labels, target));
}

/** Formats a label as `web-api-0` if its value is self-explanatory, and otherwise as `queue orders` or `node 5`. */
function labelText(name: string, value: string): string {
  return PLAIN_LABELS.includes(name) && /\D/.test(value) ? value : `${name} ${value}`;
}

/**
 * Summarizes a label's values as `['web-api (3), web-cache (2) and 4 more']`, preferring the values in `first`.
 * Returns an empty list if there are no values.
 */
function listText(name: string, values: readonly string[], first: ReadonlySet<string>, total: number): string[] {
  const counts = countEach(values.filter(Boolean));
  const order = ([value, count]: [string, number]): number => count + (first.has(value) ? values.length : 0);
  const named = [...counts].sort((a, b) => order(b) - order(a) || (a[0] < b[0] ? -1 : 1)).slice(0, 2);
  const more = named.reduce((left, [, count]) => left - count, total);
  const text = named.map(([value, count]) => labelText(name, value) + (count > 1 ? ` (${count})` : '')).join(', ');
  return text === '' ? [] : [more > 0 ? `${text} and ${more} more` : text];
}

function getSummary({ annotations = {} }: DescribedAlert): string {
  return DESCRIPTION_ANNOTATIONS.map((name) => getLabel(annotations, name)).find(Boolean) ?? '';
}

/** Returns the latest alert of a history row, with the texts that help to name it. */
export function toLatestAlert({ alerts, summary, description = '' }: HistoryRow): DescribedAlert {
  return { labels: alerts[0]!.labels, annotations: { summary, description } };
}

/** If a row has no alert name, uses its first location or affected object (such as a host or pod) as the name. */
export function withName(text: RowText): RowText {
  const { name, places, affected } = text;
  if (name !== '') return text;
  const [first = 'No alertname', ...others] = [...places, ...affected];
  return { ...text, name: first, places: others, affected: [] };
}

/** Returns the text for an alert below its group's header row, without the parts that the header already shows. */
export function omitGroupText({ name, places, affected, summary }: RowText, group: RowText): RowText {
  const left = places.filter((place) => !group.places.includes(place));
  if (name !== group.name) return { name, places: left, affected, summary };
  const [first = name, ...others] = [...affected.slice(0, 1), ...left, ...affected.slice(1)];
  return {
    name: first,
    places: others,
    affected: [],
    summary: summary === group.summary && group.isSummaryShared ? '' : summary,
  };
}

/** Splits a name that doesn't fit into two lines, preferably before a capital letter or after punctuation. */
export function breakName(name: string, fits: (text: string) => boolean): readonly [string, string] {
  if (fits(name)) return [name, ''];
  const ends = Array.from({ length: Math.min(name.length, 200) }, (_, at) => at).filter((at) =>
    fits(name.slice(0, at)),
  );
  const isBreak = (at: number): boolean => /^(?:[a-z\d][A-Z]|[\W_].)/.test(name.slice(at - 1, at + 1));
  const end = ends.findLast((at) => at > ends.length / 2 && isBreak(at)) ?? ends.length - 1;
  return [name.slice(0, end), name.slice(end)];
}
