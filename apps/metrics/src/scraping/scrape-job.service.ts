import { onReasonChange, type RepeatedFailure } from '@tocsin/common/log/log';
import type { HttpClientOptions } from '@tocsin/http/client/http-client.client';
import type { TargetGroup } from '@tocsin/prometheus-config/discovery/target-group';
import type { ScrapeConfig } from '@tocsin/prometheus-config/scrape-config';
import type { EndedTargets } from './ended-targets.service';
import type { ScrapeStore } from './scrape-store';
import type { PageSource, ScrapedPage } from './scrape.client';
import { type JobTargets, type ScrapeTarget, targetsOf } from './target-labels';
import { type JobScraping, type LoopContext, TargetLoop } from './target-loop.service';
import { TargetSeries } from './target-series';

export interface JobContext extends LoopContext {
  readonly http: HttpClientOptions;
  readonly store: ScrapeStore;
  readonly ended: EndedTargets;
  readonly openPages: (config: ScrapeConfig, http: HttpClientOptions) => PageSource;
}

/** Connections to the hosts of a job are kept, but not more than this many when it has few targets. */
const MIN_HOSTS = 32;

/** Scrapes the targets of an entry of `scrape_configs`. */
export class ScrapeJob implements JobScraping {
  /** Why no target is scraped: there are too many. */
  refusal: string | null = null;
  found: JobTargets = { active: [], dropped: [], problems: [] };
  private currentConfig: ScrapeConfig;
  private pages: PageSource;
  private groups: readonly TargetGroup[] | null = null;
  private loopsById: ReadonlyMap<string, TargetLoop> = new Map();
  private readonly invalid: RepeatedFailure;

  constructor(
    config: ScrapeConfig,
    private readonly context: JobContext,
  ) {
    this.currentConfig = config;
    this.pages = this.open(config);
    this.invalid = onReasonChange(context.log.child({ job: config.jobName }));
  }

  get config(): ScrapeConfig {
    return this.currentConfig;
  }

  get loops(): Iterable<TargetLoop> {
    return this.loopsById.values();
  }

  scrape(target: ScrapeTarget, signal: AbortSignal): Promise<ScrapedPage> {
    return this.pages.scrape(target, signal);
  }

  /** Uses a changed entry of the configuration. */
  use(config: ScrapeConfig): void {
    if (config.revision === this.currentConfig.revision) return;
    this.currentConfig = config;
    void this.pages.close();
    this.pages = this.open(config);
    this.groups = null;
  }

  /** Scrapes the targets of these groups from now on. Those that stay are not disturbed. */
  follow(groups: readonly TargetGroup[]): void {
    if (this.groups !== null && isSameList(groups, this.groups)) return;
    this.groups = groups;
    const found = targetsOf(groups, this.currentConfig);
    this.found = found;
    this.replaceLoops(found.active);
    this.checkLimit(found.active.length);
    this.reportProblems(found);
  }

  /** Ends the series of all targets after a while: the job is gone. */
  remove(): void {
    this.replaceLoops([]);
    this.context.metrics.jobRemoved(this.currentConfig.jobName);
    void this.pages.close();
  }

  /** Stops scraping, and ends no series: the server will continue. */
  async stop(): Promise<void> {
    for (const loop of this.loopsById.values()) loop.stop();
    await this.pages.close();
  }

  private open(config: ScrapeConfig): PageSource {
    const maxHosts = (): number => Math.max(MIN_HOSTS, this.loopsById.size);
    return this.context.openPages(config, { ...this.context.http, maxHosts });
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
    const series =
      known?.series ?? ended.resume(target.seriesKey) ?? new TargetSeries(target, this.currentConfig, store);
    series.use(target, this.currentConfig);
    if (known === undefined) return new TargetLoop(target, series, this, this.context);
    known.target = target;
    return known;
  }

  private checkLimit(count: number): void {
    const { targetLimit } = this.currentConfig;
    const isExceeded = targetLimit > 0 && count > targetLimit;
    this.refusal = isExceeded ? `target_limit exceeded (number of targets: ${count}, limit: ${targetLimit})` : null;
    if (isExceeded) this.context.metrics.exceeded('targets');
  }

  private reportProblems(found: JobTargets): void {
    const { problems } = found;
    this.context.metrics.discovered(this.currentConfig.jobName, found);
    if (problems.length === 0) this.invalid.recovered('All targets of the job can be scraped');
    else this.invalid.failed('Some targets of the job cannot be scraped', problems.join('; '));
  }
}

/** Discovery returns the same groups as long as nothing changes. */
function isSameList(a: readonly TargetGroup[], b: readonly TargetGroup[]): boolean {
  return a.length === b.length && a.every((group, at) => group === b[at]);
}
