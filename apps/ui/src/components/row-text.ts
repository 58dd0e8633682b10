import { countEach, getOrAdd, unique } from '@tocsin/common/collections';
import { ascending } from '@tocsin/common/order';
import { readAlertName, type Labels } from '@tocsin/labels/label-set';
import { commonLabels, getLabel } from '../live/alert-properties';
import { compareTexts } from './texts';

interface Alert {
  readonly labels: Labels;
  readonly annotations?: Labels;
}

interface Group<One = Alert> {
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

/** The labels that say where an alert is. A row shows the first one that the alert has. */
const PLACE_LABELS = ['namespace', 'node', 'host', 'hostname', 'instance'];

/** The labels that identify an affected object, most specific first. A row shows only their values, as in `db1`. */
const OBJECT_LABELS = [
  ...['alertname', 'persistentvolumeclaim', 'pod', 'job_name', 'cronjob', 'deployment', 'statefulset', 'daemonset'],
  ...['horizontalpodautoscaler', 'ingress', 'mountpoint', 'device', ...PLACE_LABELS, 'cluster', 'service', 'job'],
];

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
    private readonly alerts: readonly Alert[],
    common = commonLabels(alerts.map(({ labels }) => labels)),
  ) {
    const ordered = Object.entries(common).sort(ascending(([name]) => INFRASTRUCTURE_LABELS.has(name)));
    this.shared = Object.fromEntries(ordered.filter(([name]) => name !== 'alertname'));
  }

  /** Returns the text for one alert. `groupLabels` are the labels of the group that it is listed in. */
  describeAlert(alert: Alert, groupLabels: Labels = {}): RowText {
    const labels = omitExporterLabels(alert);
    const name = readAlertName(labels);
    // Group labels usually say where an alert is. Ignore a long list, because `group_by: ['...']` includes every label.
    const placeNames = this.placeNames(labels, Object.keys(groupLabels).length > 4 ? {} : groupLabels);
    const isLeft = (one: string): boolean =>
      one !== 'alertname' && getLabel(labels, one) !== '' && !placeNames.includes(one) && !this.isShared(one);
    const left = Object.keys(labels).filter(isLeft).sort(bySpecificity);
    // Skip durations such as `long="1h"`, which are settings of the rule and don't say what is affected.
    const plain = left.filter((one) => !INFRASTRUCTURE_LABELS.has(one) && !/^\d+[smhd]$/.test(getLabel(labels, one)));
    const distinguishing = this.getDistinguishingLabels(name).filter(isLeft);
    // Show `job` as the affected object if the alert has no `instance`, or if a namespace is its only location.
    const isOfJob =
      !labels['instance'] || (placeNames.at(-1) === 'namespace' && labels['job'] !== 'kube-state-metrics');
    const subject = plain[0] ?? left.find((one) => one === 'job' && isOfJob);
    const isNamed = subject === undefined || distinguishing.some((one) => !INFRASTRUCTURE_LABELS.has(one));
    const affected = isNamed ? distinguishing : [subject, ...distinguishing.filter((one) => one !== subject)];
    const texts = (names: readonly string[]): string[] => names.map((one) => labelText(one, getLabel(labels, one)));
    const summary = getSummary(alert) || texts(plain.filter((one) => !affected.includes(one))).join(' · ');
    return { name, places: texts(placeNames), affected: texts(affected), summary };
  }

  /** Returns the text for a group. Alerts for which `isUrgent` returns true are named first. */
  describeGroup<One extends Alert>(group: Group<One>, isUrgent: (alert: One) => boolean = () => true): RowText {
    return getOrAdd(this.groups, group, () => this.describe(group, group.alerts.map(isUrgent)));
  }

  private describe({ alerts, labels: groupLabels, total = alerts.length }: Group, isUrgent: boolean[]): RowText {
    const all = alerts.map(omitExporterLabels);
    const common = commonLabels(all);
    const name = readAlertName(common);
    const places = this.placeNames(common, groupLabels).map((one) => labelText(one, getLabel(common, one)));
    const hasSeveralNames = name === '' && all.some((labels) => labels['alertname']);
    const [differing = ''] = hasSeveralNames ? ['alertname'] : findDistinguishingLabels(all.slice(0, SAMPLE_SIZE));
    const values = all.map((labels) => getLabel(labels, differing).replace(differing === 'pod' ? POD_SUFFIX : '', ''));
    const affected = listText(differing, values, new Set(values.filter((_, at) => isUrgent[at])), total);
    const summary = name === '' ? '' : getSummary(alerts[0]!);
    return { name, places, affected, summary, isSummaryShared: alerts.every((alert) => getSummary(alert) === summary) };
  }

  private isShared(name: string): boolean {
    return Object.hasOwn(this.shared, name);
  }

  private placeNames(labels: Labels, groupLabels: Labels): string[] {
    const has = (name: string): boolean => getLabel(labels, name) !== '';
    const names = new Set(['cluster', ...Object.keys(groupLabels), ...PLACE_LABELS.filter(has).slice(0, 1)]);
    return [...names].filter(
      (name) => has(name) && name !== 'alertname' && name !== 'severity' && !this.isShared(name),
    );
  }

  private getDistinguishingLabels(name: string): readonly string[] {
    return getOrAdd(this.distinguishing, name, () => {
      const alike = this.alerts.filter(({ labels }) => readAlertName(labels) === name);
      return findDistinguishingLabels(alike.slice(0, SAMPLE_SIZE).map(omitExporterLabels));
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
    OBJECT_LABELS.includes(name) ? OBJECT_LABELS.indexOf(name) : OBJECT_LABELS.length;
  return rank(a) - rank(b) || compareTexts(a, b);
}

/** Blanks `pod` (and for a node exporter, `namespace`) if it names the exporter instead of the affected object. */
function omitExporterLabels({ labels }: Alert): Labels {
  const job = getLabel(labels, 'job');
  if (!/exporter|kube-state-metrics/.test(job) || !getLabel(labels, 'pod').includes(job)) return labels;
  return { ...labels, pod: '', ...(job.includes('node') && { namespace: '' }) };
}

/** Formats a label as `web-api-0` if its value is self-explanatory, and otherwise as `queue orders` or `node 5`. */
function labelText(name: string, value: string): string {
  return OBJECT_LABELS.includes(name) && /\D/.test(value) ? value : `${name} ${value}`;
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

/** The annotations that describe the problem, starting with the one that is usually shortest. */
export const DESCRIPTION_ANNOTATIONS = ['summary', 'message', 'title', 'description'];

function getSummary({ annotations = {} }: Alert): string {
  return DESCRIPTION_ANNOTATIONS.map((name) => getLabel(annotations, name)).find(Boolean) ?? '';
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
