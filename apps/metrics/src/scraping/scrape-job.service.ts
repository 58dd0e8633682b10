import { getOrAdd } from '@tocsin/common/collections';
import { createFailureLog, type FailureLog } from '@tocsin/common/log/log';
import type { Clock, Timer } from '@tocsin/common/time/clock';
import type { HttpClientOptions } from '@tocsin/http/client/http-client.client';
import type { TargetGroup } from '@tocsin/prometheus-config/discovery/target-group';
import type { ScrapeConfig } from '@tocsin/prometheus-config/scrape-config';
import type { ScrapeStore } from './scrape-store';
import type { ScrapeFetcher, ScrapeResponse } from './scrape.client';
import { type JobTargets, type ScrapeTarget, buildTargets } from './target-labels';
import { type JobScraping, type LoopContext, TargetLoop } from './target-loop.service';
import { TargetSeries } from './target-series';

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

  /** Uses a changed entry of the configuration. */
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
    for (const loop of this.loopsById.values()) loop.stop();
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

/** Discovery returns the same groups as long as nothing changes. */
function isSameList(a: readonly TargetGroup[], b: readonly TargetGroup[]): boolean {
  return a.length === b.length && a.every((group, at) => group === b[at]);
}

/**
 * Targets that are gone. Their series end a little later, so that they continue without a gap if the targets come back,
 * for example after a reload or with another URL.
 */
export class EndedTargets {
  private readonly waiting = new Map<string, { readonly series: TargetSeries; readonly timer: Timer }[]>();

  constructor(private readonly clock: Clock) {}

  /** Schedules a target's stale markers. They get the time `nextMs`, when the target would have been scraped next. */
  add(key: string, series: TargetSeries, nextMs: number, intervalMs: number): void {
    const entries = getOrAdd(this.waiting, key, () => []);
    const delayMs = Math.max(0, nextMs - this.clock.nowMs()) + 1.1 * intervalMs;
    const timer = this.clock.setTimer(delayMs, () => {
      this.remove(key, series);
      series.end(nextMs);
    });
    entries.push({ series, timer });
  }

  /** The series of a target that has come back; null if there are none. */
  resume(key: string): TargetSeries | null {
    const [entry] = this.waiting.get(key) ?? [];
    if (entry === undefined) return null;
    entry.timer.cancel();
    this.remove(key, entry.series);
    return entry.series;
  }

  /** Cancels the pending stale markers, because the targets may be scraped again after a restart. */
  stop(): void {
    for (const { timer } of [...this.waiting.values()].flat()) timer.cancel();
    this.waiting.clear();
  }

  private remove(key: string, series: TargetSeries): void {
    const others = (this.waiting.get(key) ?? []).filter((entry) => entry.series !== series);
    if (others.length === 0) this.waiting.delete(key);
    else this.waiting.set(key, others);
  }
}
