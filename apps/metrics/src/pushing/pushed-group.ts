import { createHash } from 'node:crypto';
import { parsePrometheusDuration } from '@tocsin/common/time/prometheus-duration';
import type { Sliced } from '@tocsin/common/time/slices';
import { type Labels, NO_LABELS, sortedNames, withoutEmpty } from '@tocsin/labels/label-set';
import type { MetadataEntry } from '@tocsin/series-store/metric-metadata';
import type { Metric, MetricFamily, MetricType } from '../formats/metric-family';
import { whyTooLong } from '../ingesting/refused-samples';
import { MAX_BODY_BYTES } from '../requests/requests';

/** The metrics that were pushed to one path. */
export interface PushedGroup {
  /** From the path, with `job`. */
  readonly labels: Labels;
  /** Last accepted push, epoch ms; 0: none. */
  readonly pushedAtMs: number;
  /** Last push that was refused because of its metrics, epoch ms; 0: none. */
  readonly refusedAtMs: number;
  /** By name, without those about the group itself. */
  readonly families: ReadonlyMap<string, PushedFamily>;
}

export interface PushedFamily extends MetricFamily {
  /** Epoch ms. */
  readonly pushedAtMs: number;
}

/** What a client asks for. */
export interface Push {
  readonly labels: Labels;
  readonly families: ReadonlyMap<string, MetricFamily>;
  /** Whether the group loses its other families. */
  readonly replace: boolean;
}

const PUSH_TIME = 'push_time_seconds';
const REFUSED_TIME = 'push_failure_time_seconds';

/** The group after an accepted push. */
export function withPush(
  group: PushedGroup | undefined,
  { labels, families, replace }: Push,
  nowMs: number,
): PushedGroup {
  const all = new Map(replace ? [] : group?.families);
  for (const [name, family] of families) {
    if (name !== PUSH_TIME && name !== REFUSED_TIME) all.set(name, { ...family, pushedAtMs: nowMs });
  }
  return { labels, pushedAtMs: nowMs, refusedAtMs: group?.refusedAtMs ?? 0, families: all };
}

/** Rules wait while a group is stored, so its size is limited. */
export const MAX_SERIES = 200_000;
export const TOO_LARGE = `a group can have at most ${MAX_SERIES} series, with ${MAX_BODY_BYTES} bytes of names, labels and help: push to several groups`;

/** Null if the group is within the limits. `valueLimit`: see `whyTooLong`. */
export function* whyTooLarge(group: PushedGroup, valueLimit: number): Sliced<string | null> {
  let [series, length] = [0, 0];
  for (const { name, help, metrics } of familiesOf(group)) {
    length += help.length;
    for (const metric of metrics) {
      yield;
      const labels = labelsIn(group, metric);
      const count = 'points' in metric ? metric.points.length + 2 : 1;
      series += count;
      length += count * name.length;
      for (const label in labels) length += count * (label.length + labels[label]!.length);
      const tooLong = whyTooLong(name, labels, valueLimit);
      // Two series are about the group itself.
      if (tooLong !== null || series > MAX_SERIES + 2 || length > MAX_BODY_BYTES) return tooLong ?? TOO_LARGE;
    }
  }
  return null;
}

/** The group after a refused push. */
export function withRefusal(group: PushedGroup | undefined, { labels }: Push, nowMs: number): PushedGroup {
  return { labels, pushedAtMs: 0, families: new Map(), ...group, refusedAtMs: nowMs };
}

/** With this label in its path, a group has its own retention. Every client can set a label, but not all can send a header. */
export const RETENTION_LABEL = 'tocsin_retention';

/** When a group is removed unless it is pushed again, epoch ms. A retention of 0 is forever. */
export function endOfGroupMs({ labels, pushedAtMs, refusedAtMs }: PushedGroup, defaultRetentionMs: number): number {
  const own = labels[RETENTION_LABEL] ? parsePrometheusDuration(labels[RETENTION_LABEL]) : null;
  // Refused pushes must not keep old values alive.
  return (pushedAtMs || refusedAtMs) + ((own?.ok ? own.ms : defaultRetentionMs) || Infinity);
}

/** The version with the later push. */
export function laterGroup(a: PushedGroup | undefined, b: PushedGroup | undefined): PushedGroup | undefined {
  return a && b ? (changedAtMs(b) > changedAtMs(a) ? b : a) : (a ?? b);
}

function changedAtMs({ pushedAtMs, refusedAtMs }: PushedGroup): number {
  return Math.max(pushedAtMs, refusedAtMs);
}

/** All families of a group, with the two about the group itself. */
export function familiesOf(group: PushedGroup): PushedFamily[] {
  const timeOf = (name: string, result: string, timeMs: number): PushedFamily => ({
    name,
    type: 'GAUGE',
    help: `Last Unix time when changing this group in the Pushgateway ${result}.`,
    metrics: [{ labels: NO_LABELS, value: timeMs / 1000 }],
    pushedAtMs: timeMs || changedAtMs(group),
  });
  return [
    timeOf(PUSH_TIME, 'succeeded', group.pushedAtMs),
    timeOf(REFUSED_TIME, 'failed', group.refusedAtMs),
    ...group.families.values(),
  ];
}

/** What TYPE and HELP say about a family. */
export function metadataOf({ type, help }: MetricFamily): MetadataEntry {
  const name = type === 'UNTYPED' ? 'unknown' : type.toLowerCase().replace('_', '');
  return { type: name, help, unit: '' };
}

/** A metric as part of its group. */
export interface GroupMetric {
  /** Of its name and labels. */
  readonly id: string;
  readonly name: string;
  readonly type: MetricType;
  readonly labels: Labels;
  readonly metric: Metric;
}

export interface KnownPushedGroup {
  /** Undefined: it cannot be read. */
  readonly group: PushedGroup | undefined;
  readonly metrics: readonly GroupMetric[];
}

export function* metricsOf(group: PushedGroup | undefined): Sliced<GroupMetric[]> {
  const all: GroupMetric[] = [];
  if (group === undefined) return all;
  for (const { name, type, metrics } of familiesOf(group)) {
    for (const metric of metrics) {
      yield;
      const labels = labelsIn(group, metric);
      all.push({ id: name + textOf(labels), name, type, labels, metric });
    }
  }
  return all;
}

/** The labels of a group replace those of its metrics. Without `instance`, a metric gets an empty one. */
export function labelsIn(group: PushedGroup, metric: Metric): Labels {
  return { instance: '', ...metric.labels, ...group.labels };
}

/** Labels without value do not count, as everywhere in Prometheus. */
export function groupId(labels: Labels): string {
  return createHash('sha256')
    .update(textOf(withoutEmpty(labels)))
    .digest('base64url');
}

/** A text that only these labels have. */
function textOf(labels: Labels): string {
  let text = '';
  for (const name of sortedNames(labels)) text += `,${name}=${labels[name]!.length}:${labels[name]}`;
  return text;
}
