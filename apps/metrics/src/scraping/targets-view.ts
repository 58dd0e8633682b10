import type { ActiveTarget, Targets } from '@tocsin/api/targets';
import { formatPrometheusDuration } from '@tocsin/common/time/prometheus-duration';
import { hideUrlSecrets } from '@tocsin/config/secret';
import type { ScrapeConfig } from '@tocsin/prometheus-config/scrape-config';
import type { JobTargets, ScrapeTarget } from './target-labels';
import type { LastScrape } from './target-loop.service';

/** Parameters of `/api/v1/targets`. */
export interface TargetsQuery {
  /** `active`, `dropped`, or anything else for both. */
  readonly state?: string | undefined;
  /** Default: all jobs. */
  readonly scrapePool?: string | undefined;
  /** Name of this machine for others. */
  readonly hostname: string;
}

export interface JobState {
  readonly config: Pick<ScrapeConfig, 'jobName' | 'keepDroppedTargets'>;
  readonly found: JobTargets;
  readonly loops: Iterable<{ readonly target: ScrapeTarget; readonly last: LastScrape | null }>;
}

/** Source: Prometheus `GET /api/v1/targets`. */
export function targetsView(jobs: Iterable<JobState>, { state, scrapePool, hostname }: TargetsQuery): Targets {
  const all = [...jobs].sort((a, b) => (a.config.jobName < b.config.jobName ? -1 : 1));
  const shown = all.filter(({ config }) => !scrapePool || config.jobName === scrapePool);
  const kind = state?.toLowerCase();
  return {
    activeTargets: kind === 'dropped' ? [] : shown.flatMap((job) => activeTargetsOf(job, hostname)),
    droppedTargets: kind === 'active' ? [] : shown.flatMap(droppedTargetsOf),
    droppedTargetCounts:
      kind === 'active'
        ? {}
        : Object.fromEntries(all.map(({ config, found }) => [config.jobName, found.dropped.length])),
  };
}

function activeTargetsOf({ config, loops }: JobState, hostname: string): ActiveTarget[] {
  return Array.from(loops, ({ target, last }) => {
    const scrapeUrl = hideUrlSecrets(target.url);
    return {
      discoveredLabels: target.discoveredLabels,
      labels: target.labels,
      scrapePool: config.jobName,
      scrapeUrl,
      globalUrl: scrapeUrl.replace(LOCAL_HOST, `$1${hostname}`),
      lastError: last?.error ?? '',
      lastScrape: last === null ? '0001-01-01T00:00:00Z' : new Date(last.atMs).toISOString(),
      lastScrapeDuration: (last?.durationMs ?? 0) / 1_000,
      health: last === null ? 'unknown' : last.isUp ? 'up' : 'down',
      scrapeInterval: formatPrometheusDuration(target.intervalMs),
      scrapeTimeout: formatPrometheusDuration(target.timeoutMs),
    };
  });
}

const LOCAL_HOST = /^(https?:\/\/)(?:localhost|127\.0\.0\.1|\[::1\])(?=[:/?]|$)/;

function droppedTargetsOf({ config, found }: JobState): Targets['droppedTargets'] {
  const kept = found.dropped.slice(0, config.keepDroppedTargets || undefined);
  return kept.map((discoveredLabels) => ({ discoveredLabels, scrapePool: config.jobName }));
}
