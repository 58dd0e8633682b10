import type { Labels } from '@tocsin/labels/label-set';
import { commonLabels, labelOf } from '../live/alert-properties';
import { compareTexts } from './texts';

interface Alert {
  readonly labels: Labels;
  readonly annotations?: Labels;
}

interface Group<One = Alert> {
  readonly labels: Labels;
  readonly alerts: readonly One[];
  /** If `alerts` are only some of them. */
  readonly total?: number;
}

/** What a row says: `KubePodNotReady · web`, and below it `web-api-0  Pod is not ready.` */
export interface RowText {
  /** '' for a group of alerts with different names. */
  readonly name: string;
  readonly places: readonly string[];
  readonly affected: readonly string[];
  /** Without one: further labels. */
  readonly summary: string;
  /** Of a group: whether all its alerts have this summary. */
  readonly isSummaryShared?: boolean;
}

/** Where an alert is: the first of these that it has. */
const PLACES = ['namespace', 'node', 'host', 'hostname', 'instance'];

/** What an alert can be about, the most specific first. Their values need no label name. */
const OBJECTS = [
  ...['alertname', 'persistentvolumeclaim', 'pod', 'job_name', 'cronjob', 'deployment', 'statefulset', 'daemonset'],
  ...['horizontalpodautoscaler', 'ingress', 'mountpoint', 'device', ...PLACES, 'cluster', 'service', 'job'],
];

/** They say how an alert was measured or is routed. A row has them only if nothing else tells two alerts apart. */
const BACKGROUND = new Set([
  ...['job', 'instance', 'container', 'endpoint', 'service', 'uid', 'id', 'image', 'metrics_path', 'alertgroup'],
  ...['prometheus', 'prometheus_replica', 'severity', 'team', 'env', 'environment'],
]);

/** That many alerts show which labels differ. More would make long lists slow. */
const SAMPLE = 200;

/** What Kubernetes appends to the name of a deployment, a daemon set or a stateful set. */
const POD_SUFFIX = /-(?:(?=[a-z]{0,9}\d)[a-z\d]{6,10}-[a-z\d]{5}|[b-df-hj-np-tv-z\d]{5}|\d{1,4})$/;

/** The texts of rows for the alerts of one list. Each is worked out when its row is shown. */
export class RowTexts {
  /** Labels that all alerts have. They stand above the list, and in no row. */
  readonly shared: Labels;
  private readonly telling = new Map<string, readonly string[]>();
  private readonly groups = new WeakMap<object, RowText>();

  /** `common`: labels that rows need not have. */
  constructor(
    private readonly alerts: readonly Alert[],
    common = commonLabels(alerts.map(({ labels }) => labels)),
  ) {
    const ordered = Object.entries(common).sort(([a], [b]) => Number(BACKGROUND.has(a)) - Number(BACKGROUND.has(b)));
    this.shared = Object.fromEntries(ordered.filter(([name]) => name !== 'alertname'));
  }

  /** `groupLabels`: those of the group that the row stands for. */
  ofAlert(alert: Alert, groupLabels: Labels = {}): RowText {
    const labels = ownLabels(alert);
    const name = labelOf(labels, 'alertname');
    // With `group_by: ['...']`, the group has all labels.
    const placeNames = this.placeNames(labels, Object.keys(groupLabels).length > 4 ? {} : groupLabels);
    const isLeft = (one: string): boolean =>
      one !== 'alertname' && labelOf(labels, one) !== '' && !placeNames.includes(one) && !this.isShared(one);
    const left = Object.keys(labels).filter(isLeft).sort(bySpecificity);
    // Durations, such as `long="1h"`, are settings of the rule.
    const plain = left.filter((one) => !BACKGROUND.has(one) && !/^\d+[smhd]$/.test(labelOf(labels, one)));
    const telling = this.tellingAmong(name).filter(isLeft);
    // If the rule has aggregated by job, or only a namespace is named, the job is what it is about.
    const isOfJob =
      !labels['instance'] || (placeNames.at(-1) === 'namespace' && labels['job'] !== 'kube-state-metrics');
    const subject = plain[0] ?? left.find((one) => one === 'job' && isOfJob);
    const isNamed = subject === undefined || telling.some((one) => !BACKGROUND.has(one));
    const affected = isNamed ? telling : [subject, ...telling.filter((one) => one !== subject)];
    const texts = (names: readonly string[]): string[] => names.map((one) => labelText(one, labelOf(labels, one)));
    const summary = summaryOf(alert) || texts(plain.filter((one) => !affected.includes(one))).join(' · ');
    return { name, places: texts(placeNames), affected: texts(affected), summary };
  }

  /** `isUrgent`: whether an alert gives the row its colour. Such alerts are named first. */
  ofGroup<One extends Alert>(group: Group<One>, isUrgent: (alert: One) => boolean = () => true): RowText {
    if (!this.groups.has(group)) this.groups.set(group, this.describe(group, group.alerts.map(isUrgent)));
    return this.groups.get(group)!;
  }

  private describe({ alerts, labels: groupLabels, total = alerts.length }: Group, isUrgent: boolean[]): RowText {
    const all = alerts.map(ownLabels);
    const common = commonLabels(all);
    const name = labelOf(common, 'alertname');
    const places = this.placeNames(common, groupLabels).map((one) => labelText(one, labelOf(common, one)));
    const hasSeveralNames = name === '' && all.some((labels) => labels['alertname']);
    const [differing = ''] = hasSeveralNames ? ['alertname'] : tellingLabels(all.slice(0, SAMPLE));
    const values = all.map((labels) => labelOf(labels, differing).replace(differing === 'pod' ? POD_SUFFIX : '', ''));
    const affected = listText(differing, values, new Set(values.filter((_, at) => isUrgent[at])), total);
    const summary = name === '' ? '' : summaryOf(alerts[0]!);
    return { name, places, affected, summary, isSummaryShared: alerts.every((alert) => summaryOf(alert) === summary) };
  }

  private isShared(name: string): boolean {
    return Object.hasOwn(this.shared, name);
  }

  private placeNames(labels: Labels, groupLabels: Labels): string[] {
    const has = (name: string): boolean => labelOf(labels, name) !== '';
    const names = new Set(['cluster', ...Object.keys(groupLabels), ...PLACES.filter(has).slice(0, 1)]);
    return [...names].filter(
      (name) => has(name) && name !== 'alertname' && name !== 'severity' && !this.isShared(name),
    );
  }

  private tellingAmong(name: string): readonly string[] {
    if (!this.telling.has(name)) {
      const alike = this.alerts.filter(({ labels }) => (labels['alertname'] ?? '') === name);
      this.telling.set(name, tellingLabels(alike.slice(0, SAMPLE).map(ownLabels)));
    }
    return this.telling.get(name)!;
  }
}

/** The fewest labels that tell these alerts apart, the one with the most different values first. */
function tellingLabels(all: readonly Labels[]): string[] {
  const countOf = (names: readonly string[]): number =>
    new Set(all.map((labels) => names.map((name) => labelOf(labels, name)).join('\0'))).size;
  const names = [...new Set(all.flatMap(Object.keys))].sort(bySpecificity).slice(0, 50);
  const counts = new Map(names.map((name) => [name, countOf([name])]));
  names.sort((a, b) => Number(BACKGROUND.has(a)) - Number(BACKGROUND.has(b)) || counts.get(b)! - counts.get(a)!);
  const telling: string[] = [];
  let told = 1;
  for (const name of names.filter((one) => counts.get(one)! > 1)) {
    const count = told < all.length ? countOf([...telling, name]) : told;
    if (count > told) telling.push(name);
    told = count;
  }
  return telling;
}

function bySpecificity(a: string, b: string): number {
  const rank = (name: string): number => (OBJECTS.includes(name) ? OBJECTS.indexOf(name) : OBJECTS.length);
  return rank(a) - rank(b) || compareTexts(a, b);
}

/** Without the pod of the exporter, which the alert is not about. The namespace of a node's exporter says nothing either. */
function ownLabels({ labels }: Alert): Labels {
  const job = labelOf(labels, 'job');
  if (!/exporter|kube-state-metrics/.test(job) || !labelOf(labels, 'pod').includes(job)) return labels;
  return { ...labels, pod: '', ...(job.includes('node') && { namespace: '' }) };
}

/** `web-api-0`, but `queue orders` and `node 5`. */
function labelText(name: string, value: string): string {
  return OBJECTS.includes(name) && /\D/.test(value) ? value : `${name} ${value}`;
}

/** `web-api (3), web-cache (2) and 4 more`; nothing without values. */
function listText(name: string, values: readonly string[], first: ReadonlySet<string>, total: number): string[] {
  const counts = new Map<string, number>();
  for (const value of values.filter(Boolean)) counts.set(value, (counts.get(value) ?? 0) + 1);
  const order = ([value, count]: [string, number]): number => count + (first.has(value) ? values.length : 0);
  const named = [...counts].sort((a, b) => order(b) - order(a) || (a[0] < b[0] ? -1 : 1)).slice(0, 2);
  const more = named.reduce((left, [, count]) => left - count, total);
  const text = named.map(([value, count]) => labelText(name, value) + (count > 1 ? ` (${count})` : '')).join(', ');
  return text === '' ? [] : [more > 0 ? `${text} and ${more} more` : text];
}

/** The annotations that say what is wrong, the shortest kind first. */
export const DESCRIBING = ['summary', 'message', 'title', 'description'];

function summaryOf({ annotations = {} }: Alert): string {
  return DESCRIBING.map((name) => labelOf(annotations, name)).find(Boolean) ?? '';
}

/** For alerts without `alertname`: the first of their other texts takes its place. */
export function withName(text: RowText): RowText {
  const { name, places, affected } = text;
  if (name !== '') return text;
  const [first = 'No alertname', ...others] = [...places, ...affected];
  return { ...text, name: first, places: others, affected: [] };
}

/** The text of an alert without what the row of its group says. It begins with what is left. */
export function withinGroup({ name, places, affected, summary }: RowText, group: RowText): RowText {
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

/** Breaks a name that is too long for a line before a capital letter or after a sign, or else anywhere. */
export function breakName(name: string, fits: (text: string) => boolean): readonly [string, string] {
  if (fits(name)) return [name, ''];
  const ends = Array.from({ length: Math.min(name.length, 200) }, (_, at) => at).filter((at) =>
    fits(name.slice(0, at)),
  );
  const isBreak = (at: number): boolean => /^(?:[a-z\d][A-Z]|[\W_].)/.test(name.slice(at - 1, at + 1));
  const end = ends.findLast((at) => at > ends.length / 2 && isBreak(at)) ?? ends.length - 1;
  return [name.slice(0, end), name.slice(end)];
}
