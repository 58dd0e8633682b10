import type { ActiveTarget, TargetMetadata, Targets } from '@tocsin/api/targets';
import { formatPrometheusDuration } from '@tocsin/common/time/prometheus-duration';
import { hideSecretValues, hideUrlSecrets } from '@tocsin/config/secret';
import { formatRfc3339Millis } from '@tocsin/go/time/rfc3339';
import type { Labels } from '@tocsin/labels/label-set';
import type { ScrapeConfig } from '@tocsin/prometheus-config/scrape-config';
import { compileSeriesMatcher, type SeriesSource } from '@tocsin/promql-engine/series-source';
import type { LabelMatcher } from '@tocsin/promql/ast';
import type { MetricMetadata } from '@tocsin/series-store/metric-metadata';
import type { JobTargets, ScrapeTarget } from './target-labels';
import type { LastScrape } from './target-loop.task';

/** Parameters of `/api/v1/targets`. */
export interface TargetsQuery {
  /** `active`, `dropped`, or anything else for both. */
  readonly state?: string | undefined;
  /** Defaults to all jobs. */
  readonly scrapePool?: string | undefined;
  /** The host name under which other machines reach this one. */
  readonly hostname: string;
}

/** The state of one scrape job, as the targets API needs it. */
interface JobState {
  readonly config: Pick<ScrapeConfig, 'jobName' | 'keepDroppedTargets'>;
  readonly found: JobTargets;
  readonly loops: Iterable<{ readonly target: ScrapeTarget; readonly last: LastScrape | null }>;
}

/** Builds the data of `GET /api/v1/targets` in Prometheus's format, with secrets redacted. */
export function targetsView(jobs: Iterable<JobState>, { state, scrapePool, hostname }: TargetsQuery): Targets {
  const all = [...jobs].sort((a, b) => (a.config.jobName < b.config.jobName ? -1 : 1));
  const shown = all.filter(({ config }) => !scrapePool || config.jobName === scrapePool);
  const kind = state?.toLowerCase();
  return {
    activeTargets: kind === 'dropped' ? [] : shown.flatMap((job) => listActiveTargets(job, hostname)),
    droppedTargets: kind === 'active' ? [] : shown.flatMap(listDroppedTargets),
    droppedTargetCounts:
      kind === 'active'
        ? {}
        : Object.fromEntries(all.map(({ config, found }) => [config.jobName, found.dropped.length])),
  };
}

function listActiveTargets({ config, loops }: JobState, hostname: string): ActiveTarget[] {
  return Array.from(loops, ({ target, last }) => {
    const scrapeUrl = hideUrlSecrets(target.url);
    return {
      discoveredLabels: hideSecretValues(target.discoveredLabels),
      labels: target.labels,
      scrapePool: config.jobName,
      scrapeUrl,
      globalUrl: scrapeUrl.replace(LOCAL_HOST, `$1${hostname}`),
      lastError: last?.error ?? '',
      lastScrape: last === null ? '0001-01-01T00:00:00Z' : formatRfc3339Millis(last.atMs),
      lastScrapeDuration: (last?.durationMs ?? 0) / 1_000,
      health: last === null ? 'unknown' : last.isUp ? 'up' : 'down',
      scrapeInterval: formatPrometheusDuration(target.intervalMs),
      scrapeTimeout: formatPrometheusDuration(target.timeoutMs),
    };
  });
}

const LOCAL_HOST = /^(https?:\/\/)(?:localhost|127\.0\.0\.1|\[::1\])(?=[:/?]|$)/;

function listDroppedTargets({ config, found }: JobState): Targets['droppedTargets'] {
  const kept = found.dropped.slice(0, config.keepDroppedTargets || undefined);
  return kept.map((labels) => ({ discoveredLabels: hideSecretValues(labels), scrapePool: config.jobName }));
}

/** Parameters of `/api/v1/targets/metadata`. */
export interface TargetMetadataQuery {
  /** Matchers for the labels of targets. */
  readonly matchers: readonly LabelMatcher[];
  /** Name of a metric family; '' for all. */
  readonly metric: string;
  /** The most entries to return. Unlimited by default. */
  readonly limit?: number | undefined;
}

/** A target's metadata only covers series that had a sample within this time. */
const RECENT_MS = 5 * 60_000;
const SUFFIX = /_(?:total|bucket|sum|count|created|info|gsum|gcount)$/;

/**
 * Returns the metric metadata of each matching target. It looks up each target's series instead of keeping a copy of
 * the metadata per target.
 */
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
    for (const family of listTargetFamilies(labels, source, metadata, nowMs)) {
      const entry = metadata.entries.get(family)?.at(-1);
      if (entry === undefined || (metric !== '' && family !== metric)) continue;
      const { type, help, unit } = entry;
      found.push({ target: labels, ...(metric === '' && { metric: family }), type, help, unit });
    }
  }
  return found.slice(0, limit);
}

function listTargetFamilies(
  labels: Labels,
  source: SeriesSource,
  { entries }: MetricMetadata,
  nowMs: number,
): Set<string> {
  const ofTarget = Object.entries(labels).map(([name, value]): LabelMatcher => ({ name, operator: '=', value }));
  const families = new Set<string>();
  for (const series of Array.from(source.select(ofTarget, nowMs - RECENT_MS, nowMs))) {
    const name = source.label(series, '__name__');
    families.add(entries.has(name) ? name : name.replace(SUFFIX, ''));
  }
  return families;
}
