import { createFailureLog, type FailureLog } from '@tocsin/common/log/log';
import type { HttpClientOptions } from '@tocsin/http/client/http-client';
import type { TargetGroup } from '@tocsin/prometheus-config/discovery/target-group';
import type { ScrapeConfig } from '@tocsin/prometheus-config/scrape-config';
import type { EndedTargets } from './ended-targets.task';
import type { ScrapeStore } from './scrape-store';
import type { ScrapeFetcher, ScrapeResponse } from './scrape.client';
import { type JobTargets, type ScrapeTarget, buildTargets } from './target-labels';
import { type JobScraping, type LoopContext, TargetLoop } from './target-loop.task';
import { TargetSeries } from './target-series';

/** The dependencies that all scrape jobs share. */
export interface JobContext extends LoopContext {
  readonly http: HttpClientOptions;
  readonly store: ScrapeStore;
  readonly ended: EndedTargets;
  readonly openFetcher: (config: ScrapeConfig, http: HttpClientOptions) => ScrapeFetcher;
}

/** A job keeps connections to as many hosts as it has targets, but to at least this many. */
const MIN_HOSTS = 32;

/** Scrapes the targets of an entry of `scrape_configs`. */
export class ScrapeJob implements JobScraping {
  /** The error for all of the job's targets while it exceeds `target_limit`. Null otherwise. */
  targetLimitError: string | null = null;
  found: JobTargets = { active: [], dropped: [], problems: [] };
  private fetcher: ScrapeFetcher;
  private groups: readonly TargetGroup[] | null = null;
  private loopsById: ReadonlyMap<string, TargetLoop> = new Map();
  private readonly invalid: FailureLog;

  constructor(
    public config: ScrapeConfig,
    private readonly context: JobContext,
  ) {
    this.fetcher = this.open(config);
    this.invalid = createFailureLog(context.log.child({ job: config.jobName }));
  }

  get loops(): Iterable<TargetLoop> {
    return this.loopsById.values();
  }

  scrape(target: ScrapeTarget, signal: AbortSignal): Promise<ScrapeResponse> {
    return this.fetcher.scrape(target, signal);
  }

  /** Applies the job's reloaded scrape config, if it has changed. */
  use(config: ScrapeConfig): void {
    if (config.revision === this.config.revision) return;
    this.config = config;
    void this.fetcher.close();
    this.fetcher = this.open(config);
    this.groups = null;
  }

  /** Updates the job's targets. Targets that remain keep their schedule and series. */
  follow(groups: readonly TargetGroup[]): void {
    if (this.groups !== null && isSameList(groups, this.groups)) return;
    this.groups = groups;
    const found = buildTargets(groups, this.config);
    this.found = found;
    this.replaceLoops(found.active);
    this.checkLimit(found.active.length);
    this.reportProblems(found);
  }

  /** Stops a job that was removed from the configuration. Its series are marked stale shortly afterward. */
  remove(): void {
    this.replaceLoops([]);
    this.context.metrics.jobRemoved(this.config.jobName);
    void this.fetcher.close();
  }

  /** Stops scraping for a shutdown. No series are marked stale, because scraping resumes after the restart. */
  async stop(): Promise<void> {
    for (const loop of this.loops) loop.stop();
    await this.fetcher.close();
  }

  private open(config: ScrapeConfig): ScrapeFetcher {
    const maxHosts = (): number => Math.max(MIN_HOSTS, this.loopsById.size);
    return this.context.openFetcher(config, { ...this.context.http, maxHosts });
  }

  private replaceLoops(targets: readonly ScrapeTarget[]): void {
    const { ended } = this.context;
    const wanted = new Set(targets.map(({ id }) => id));
    for (const [id, loop] of this.loopsById) {
      if (wanted.has(id)) continue;
      loop.stop();
      const { target, series, plannedMs } = loop;
      if (!series.isEmpty) ended.add(target.seriesKey, series, plannedMs, target.intervalMs);
    }
    const kept = this.loopsById;
    this.loopsById = new Map(targets.map((target) => [target.id, this.continued(kept.get(target.id), target)]));
  }

  private continued(known: TargetLoop | undefined, target: ScrapeTarget): TargetLoop {
    const { store, ended } = this.context;
    const series = known?.series ?? ended.resume(target.seriesKey) ?? new TargetSeries(target, this.config, store);
    series.use(target, this.config);
    if (known === undefined) return new TargetLoop(target, series, this, this.context);
    known.target = target;
    return known;
  }

  private checkLimit(count: number): void {
    const { targetLimit } = this.config;
    const isExceeded = targetLimit > 0 && count > targetLimit;
    this.targetLimitError = isExceeded
      ? `target_limit exceeded (number of targets: ${count}, limit: ${targetLimit})`
      : null;
    if (isExceeded) this.context.metrics.exceeded('targets');
  }

  private reportProblems(found: JobTargets): void {
    const { problems } = found;
    this.context.metrics.discovered(this.config.jobName, found);
    if (problems.length === 0) this.invalid.recovered('All targets of the job can be scraped');
    else this.invalid.failed('Some targets of the job cannot be scraped', problems.join('; '));
  }
}

/** Compares target groups by identity, because service discovery reuses the same objects until something changes. */
function isSameList(a: readonly TargetGroup[], b: readonly TargetGroup[]): boolean {
  return a.length === b.length && a.every((group, at) => group === b[at]);
}
