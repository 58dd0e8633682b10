import { hash } from 'node:crypto';
import { parsePrometheusDuration } from '@tocsin/common/time/prometheus-duration';
import type { Sliced } from '@tocsin/common/time/slices';
import { type Labels, NO_LABELS, sortedNames, withoutEmpty } from '@tocsin/labels/label-set';
import type { MetadataEntry } from '@tocsin/series-store/metric-metadata';
import type { Metric, MetricFamily, MetricType } from '../formats/metric-family';
import { checkLabelLimits } from '../ingesting/rejected-samples';
import { MAX_BODY_BYTES } from '../requests/requests';

/** The metrics that were pushed to one path. */
export interface PushedGroup {
  /** The grouping labels from the path, including `job`. */
  readonly labels: Labels;
  /** The time of the last accepted push in epoch ms, or 0 if there has been none. */
  readonly pushedAtMs: number;
  /** The time of the last push that was rejected because of its metrics, in epoch ms, or 0 if there has been none. */
  readonly refusedAtMs: number;
  /** The pushed families by name, without the two `push_…_time_seconds` metrics. */
  readonly families: ReadonlyMap<string, PushedFamily>;
}

export interface PushedFamily extends MetricFamily {
  /** When this family was last pushed, in epoch ms. */
  readonly pushedAtMs: number;
}

/** A parsed push request. */
export interface Push {
  readonly labels: Labels;
  readonly families: ReadonlyMap<string, MetricFamily>;
  /**
   * True for PUT, which replaces the whole group, and false for POST, which keeps the families that it doesn't name.
   */
  readonly replace: boolean;
}

const PUSH_TIME = 'push_time_seconds';
const PUSH_FAILURE_TIME = 'push_failure_time_seconds';

/** Returns the group with an accepted push applied. */
export function applyPush(
  group: PushedGroup | undefined,
  { labels, families, replace }: Push,
  nowMs: number,
): PushedGroup {
  const all = new Map(replace ? [] : group?.families);
  for (const [name, family] of families) {
    if (name !== PUSH_TIME && name !== PUSH_FAILURE_TIME) all.set(name, { ...family, pushedAtMs: nowMs });
  }
  return { labels, pushedAtMs: nowMs, refusedAtMs: group?.refusedAtMs ?? 0, families: all };
}

/** The most series in one pushed group. Storing a group blocks rule evaluation, so its size must be limited. */
export const MAX_SERIES = 200_000;
export const TOO_LARGE = `a group can have at most ${MAX_SERIES} series, with ${MAX_BODY_BYTES} bytes of names, labels and help: push to several groups`;

/**
 * Returns an error if the group exceeds the size limits, or else null. `valueLimit` is passed to `checkLabelLimits`.
 */
export function* checkGroupSize(group: PushedGroup, valueLimit: number): Sliced<string | null> {
  let series = 0;
  let length = 0;
  for (const { name, help, metrics } of listFamilies(group)) {
    length += help.length;
    for (const metric of metrics) {
      yield;
      const labels = mergeGroupLabels(group, metric);
      const count = 'points' in metric ? metric.points.length + 2 : 1;
      series += count;
      length += count * name.length;
      for (const label in labels) length += count * (label.length + labels[label]!.length);
      const tooLong = checkLabelLimits(name, labels, valueLimit);
      // Allow two extra series for `push_time_seconds` and `push_failure_time_seconds`.
      if (tooLong !== null || series > MAX_SERIES + 2 || length > MAX_BODY_BYTES) return tooLong ?? TOO_LARGE;
    }
  }
  return null;
}

/** Returns the group with the time of a rejected push recorded. */
export function applyRejectedPush(group: PushedGroup | undefined, { labels }: Push, nowMs: number): PushedGroup {
  return { labels, pushedAtMs: 0, families: new Map(), ...group, refusedAtMs: nowMs };
}

/** The grouping label that sets a group's own retention. It is a label because not every client can send a header. */
export const RETENTION_LABEL = 'tocsin_retention';

/** Returns when a group expires unless it is pushed again, in epoch ms. A retention of 0 means never. */
export function getGroupExpiryMs({ labels, pushedAtMs, refusedAtMs }: PushedGroup, defaultRetentionMs: number): number {
  const own = labels[RETENTION_LABEL] ? parsePrometheusDuration(labels[RETENTION_LABEL]) : null;
  // Rejected pushes must not keep old values alive.
  return (pushedAtMs || refusedAtMs) + ((own?.ok ? own.ms : defaultRetentionMs) || Infinity);
}

/** Returns whichever of two versions of a group was pushed more recently. */
export function pickLaterGroup(a: PushedGroup | undefined, b: PushedGroup | undefined): PushedGroup | undefined {
  return a && b ? (changedAtMs(b) > changedAtMs(a) ? b : a) : (a ?? b);
}

function changedAtMs({ pushedAtMs, refusedAtMs }: PushedGroup): number {
  return Math.max(pushedAtMs, refusedAtMs);
}

/** Returns a group's families, plus `push_time_seconds` and `push_failure_time_seconds`. */
export function listFamilies(group: PushedGroup): PushedFamily[] {
  const timeOf = (name: string, result: string, timeMs: number): PushedFamily => ({
    name,
    type: 'GAUGE',
    help: `Last Unix time when changing this group in the Pushgateway ${result}.`,
    metrics: [{ labels: NO_LABELS, value: timeMs / 1000 }],
    pushedAtMs: timeMs || changedAtMs(group),
  });
  return [
    timeOf(PUSH_TIME, 'succeeded', group.pushedAtMs),
    timeOf(PUSH_FAILURE_TIME, 'failed', group.refusedAtMs),
    ...group.families.values(),
  ];
}

/** Returns a family's type and help text in the form that the metadata API uses. */
export function toMetadataEntry({ type, help }: MetricFamily): MetadataEntry {
  const name = type === 'UNTYPED' ? 'unknown' : type.toLowerCase().replace('_', '');
  return { type: name, help, unit: '' };
}

/** A pushed metric with its group's labels applied. */
export interface GroupMetric {
  /** A key that is unique to the metric's name and labels. */
  readonly id: string;
  readonly name: string;
  readonly type: MetricType;
  readonly labels: Labels;
  readonly metric: Metric;
}

/** A pushed group as held in memory, with a flat list of its metrics. */
export interface KnownPushedGroup {
  /** Undefined if the stored group is unreadable. */
  readonly group: PushedGroup | undefined;
  readonly metrics: readonly GroupMetric[];
}

export function* listGroupMetrics(group: PushedGroup | undefined): Sliced<GroupMetric[]> {
  const all: GroupMetric[] = [];
  if (group === undefined) return all;
  for (const { name, type, metrics } of listFamilies(group)) {
    for (const metric of metrics) {
      yield;
      const labels = mergeGroupLabels(group, metric);
      all.push({ id: name + toLabelsKey(labels), name, type, labels, metric });
    }
  }
  return all;
}

/** Merges a metric's labels with its group's, which take precedence. `instance` defaults to an empty value. */
export function mergeGroupLabels(group: PushedGroup, metric: Metric): Labels {
  return { instance: '', ...metric.labels, ...group.labels };
}

/** Returns the hash that identifies a group. As everywhere in Prometheus, labels with an empty value are ignored. */
export function groupId(labels: Labels): string {
  return hash('sha256', toLabelsKey(withoutEmpty(labels)), 'base64url');
}

function toLabelsKey(labels: Labels): string {
  let text = '';
  for (const name of sortedNames(labels)) text += `,${name}=${labels[name]!.length}:${labels[name]}`;
  return text;
}
