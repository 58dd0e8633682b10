import { getOrAdd } from '@tocsin/common/collections';
import { encodeJson } from '@tocsin/go/encoding/json';
import { formatFloat } from '@tocsin/go/number/format-float';
import { compareBytes } from '@tocsin/go/text/strings';
import { formatRfc3339Millis } from '@tocsin/go/time/rfc3339';
import {
  formatFamilyHeader,
  isHistogram,
  type Metric,
  formatMetricLines,
  type MetricType,
} from '../formats/metric-family';
import { listFamilies, mergeGroupLabels, type PushedFamily, type PushedGroup } from './pushed-group';

/** Serializes all groups as the Pushgateway's `/api/v1/metrics` does. */
export function serializeGroups(groups: readonly PushedGroup[]): string {
  const data = groups.map((group) => {
    const families = listFamilies(group).map((family) => [family.name, familyView(group, family)] as const);
    return new Map<string, unknown>([
      ...families,
      ['labels', new Map(Object.entries(group.labels))],
      ['last_push_successful', group.refusedAtMs <= group.pushedAtMs],
    ]);
  });
  return encodeJson({ status: 'success', data }).trimEnd();
}

function familyView(group: PushedGroup, { type, help, pushedAtMs, metrics }: PushedFamily): object {
  return {
    time_stamp: formatRfc3339Millis(pushedAtMs),
    type,
    help: help || undefined,
    metrics: metrics.map((metric) => metricView(group, metric, type)),
  };
}

function metricView(group: PushedGroup, metric: Metric, type: MetricType): ReadonlyMap<string, unknown> {
  const labels = ['labels', new Map(Object.entries(mergeGroupLabels(group, metric)))] as const;
  if (!('points' in metric)) return new Map<string, unknown>([labels, ['value', formatFloat(metric.value)]]);
  const valueText = isHistogram(type) ? count : formatFloat;
  const points = metric.points.map(([at, value]) => [formatFloat(at), valueText(value)] as const);
  return new Map<string, unknown>([
    labels,
    ['count', count(metric.count)],
    ['sum', formatFloat(metric.sum)],
    [isHistogram(type) ? 'buckets' : 'quantiles', new Map(points)],
  ]);
}

/** Counts are whole numbers, except those of float histograms. */
function count(value: number): string {
  return Number.isInteger(value) ? String(BigInt(value)) : formatFloat(value);
}

/** All groups in the text format, for a Prometheus that scrapes them with `honor_labels: true`. */
export function formatGroupsExposition(groups: readonly PushedGroup[]): string {
  const families = new Map<string, { readonly first: PushedFamily; readonly lines: string[] }>();
  for (const group of groups) {
    for (const family of listFamilies(group)) {
      const known = getOrAdd(families, family.name, () => ({ first: family, lines: [] }));
      for (const metric of family.metrics)
        known.lines.push(formatMetricLines(family, { ...metric, labels: mergeGroupLabels(group, metric) }));
    }
  }
  return [...families.values()]
    .sort((a, b) => compareBytes(a.first.name, b.first.name))
    .map(({ first, lines }) => formatFamilyHeader(first) + lines.join(''))
    .join('');
}
