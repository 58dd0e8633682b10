import type { TargetMetadata } from '@tocsin/api/targets';
import type { Labels } from '@tocsin/labels/label-set';
import { compileSeriesMatcher } from '@tocsin/promql-engine/series-matcher';
import type { SeriesSource } from '@tocsin/promql-engine/series-source';
import type { LabelMatcher } from '@tocsin/promql/ast';
import type { MetricMetadata } from '@tocsin/series-store/metric-metadata';

/** Parameters of `/api/v1/targets/metadata`. */
export interface TargetMetadataQuery {
  /** Matchers for the labels of targets. */
  readonly matchers: readonly LabelMatcher[];
  /** Name of a metric family; '' for all. */
  readonly metric: string;
  /** Default: none. */
  readonly limit?: number | undefined;
}

/** Series of targets without samples for this long do not count. */
const RECENT_MS = 5 * 60_000;
const SUFFIX = /_(?:total|bucket|sum|count|created|info|gsum|gcount)$/;

/** What is known about the metrics of each target. Instead of a copy for each target, this looks up which series it has. */
export function targetMetadata(
  targets: Iterable<{ readonly labels: Labels }>,
  source: SeriesSource,
  metadata: MetricMetadata,
  { matchers, metric, limit = Infinity }: TargetMetadataQuery,
  nowMs: number,
): TargetMetadata[] {
  const tests = matchers.map((matcher) => ({ name: matcher.name, matches: compileSeriesMatcher(matcher) }));
  const found: TargetMetadata[] = [];
  for (const { labels } of targets) {
    if (found.length >= limit) break;
    if (!tests.every(({ name, matches }) => matches(labels[name] ?? ''))) continue;
    for (const family of familiesOf(labels, source, metadata, nowMs)) {
      const entry = metadata.entries.get(family)?.at(-1);
      if (entry === undefined || (metric !== '' && family !== metric)) continue;
      const { type, help, unit } = entry;
      found.push({ target: labels, ...(metric === '' && { metric: family }), type, help, unit });
    }
  }
  return found.slice(0, limit);
}

function familiesOf(labels: Labels, source: SeriesSource, { entries }: MetricMetadata, nowMs: number): Set<string> {
  const ofTarget = Object.entries(labels).map(([name, value]): LabelMatcher => ({ name, operator: '=', value }));
  const families = new Set<string>();
  for (const series of Array.from(source.select(ofTarget, nowMs - RECENT_MS, nowMs))) {
    const name = source.label(series, '__name__');
    families.add(entries.has(name) ? name : name.replace(SUFFIX, ''));
  }
  return families;
}
