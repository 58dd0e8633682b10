import { type Log, createFailureLog, type FailureLog } from '@tocsin/common/log/log';
import type { Clock, Timer } from '@tocsin/common/time/clock';
import { runInSlices } from '@tocsin/common/time/slices';
import { hideUrlSecrets } from '@tocsin/config/secret';
import { SAMPLE_REJECTION_MESSAGES, STORE_IS_FULL } from '../ingesting/rejected-samples';
import { firstScrapeMs, nextScrapeMs, getScrapeOffsetMs, sampleTimeMs } from './scrape-phase';
import { type ScrapeResponse, scrapeError } from './scrape.client';
import type { ScrapeMetrics } from './scrape.metrics';
import type { ScrapeTarget } from './target-labels';
import type { ScrapeOutcome, TargetSeries } from './target-series';

/** The most new series to create without yielding. Creating more, as after startup, would delay rules and queries. */
const MAX_NEW = 500;

/** The last scrape of a target. */
export interface LastScrape {
  readonly atMs: number;
  readonly durationMs: number;
  readonly isUp: boolean;
  /** The first scrape since `isUp` last changed, in epoch ms. */
  readonly sinceMs: number;
  /** Why the scrape failed or why some of its series were dropped. Null if there was no problem. */
  readonly error: string | null;
}

/** The part of a scrape job that each target's scrape loop uses. */
export interface JobScraping {
  scrape(target: ScrapeTarget, signal: AbortSignal): Promise<ScrapeResponse>;
  /** The error for all of the job's targets while it exceeds `target_limit`. Null otherwise. */
  readonly targetLimitError: string | null;
}

/** The dependencies that the scrape loops of all targets share. */
export interface LoopContext {
  readonly clock: Clock;
  readonly log: Log;
  readonly metrics: ScrapeMetrics;
}

/** Scrapes one target on its schedule. */
export class TargetLoop {
  last: LastScrape | null = null;
  /**
   * When the second scrape started, in epoch ms, whether or not it succeeded. Infinity until that scrape has finished.
   */
  scrapedTwiceMs = Infinity;
  private scrapes = 0;
  /** The scheduled time of the next scrape, in epoch ms. */
  plannedMs: number;
  private timer: Timer | null = null;
  private readonly stopping = new AbortController();
  private readonly failure: FailureLog;
  private readonly rejectedSeries: FailureLog;
  private readonly rejectedSamples: FailureLog;

  constructor(
    /** A reload can replace it, but only its discovered labels can differ. */
    public target: ScrapeTarget,
    readonly series: TargetSeries,
    private readonly job: JobScraping,
    private readonly context: LoopContext,
  ) {
    const { clock, log } = context;
    const { id, intervalMs, url } = target;
    this.plannedMs = firstScrapeMs(getScrapeOffsetMs(id, intervalMs), intervalMs, clock.nowMs());
    const ownLog = log.child({ target: hideUrlSecrets(url) });
    this.failure = createFailureLog(ownLog);
    this.rejectedSeries = createFailureLog(ownLog);
    this.rejectedSamples = createFailureLog(ownLog);
    this.wait();
  }

  /** Stops the loop. The result of a scrape in progress is discarded. */
  stop(): void {
    this.stopping.abort();
    this.timer?.cancel();
  }

  private wait(): void {
    const delayMs = Math.max(0, this.plannedMs - this.context.clock.nowMs());
    this.timer = this.context.clock.setTimer(delayMs, () => void this.run());
  }

  private async run(): Promise<void> {
    const startMs = this.context.clock.nowMs();
    // A response that we can't handle must not stop other targets or crash the process.
    await this.scrape().catch((error: unknown) => this.failure.failed('Scraping failed unexpectedly', error));
    if (this.stopping.signal.aborted) return;
    if (++this.scrapes === 2) this.scrapedTwiceMs = startMs;
    this.plannedMs = nextScrapeMs(this.plannedMs, this.target.intervalMs, this.context.clock.nowMs());
    this.wait();
  }

  private async scrape(): Promise<void> {
    const { clock } = this.context;
    const startMs = clock.nowMs();
    const timeMs = sampleTimeMs(this.plannedMs, this.target.intervalMs, startMs);
    const response = await this.fetchResponse();
    if (this.stopping.signal.aborted) return;
    const elapsedMs = (): number => Math.max(0, clock.nowMs() - startMs);
    const outcome = await this.storeResponse(response, timeMs, elapsedMs);
    if (outcome === null) return;
    const { error, rejectedSeries } = outcome;
    const problem =
      rejectedSeries > 0 ? `${rejectedSeries} new series of this target are not stored: ${STORE_IS_FULL}` : null;
    const isUp = error === null;
    const sinceMs = this.last?.isUp === isUp ? this.last.sinceMs : startMs;
    this.last = { atMs: startMs, durationMs: elapsedMs(), isUp, sinceMs, error: error?.reason ?? problem };
    this.account(outcome);
  }

  /**
   * Stores a response, creating its new series first if there are many. Returns null if the loop is stopped meanwhile.
   */
  private async storeResponse(
    response: ScrapeResponse,
    timeMs: number,
    elapsedMs: () => number,
  ): Promise<ScrapeOutcome | null> {
    const outcome = this.series.storeResponse(response, timeMs, elapsedMs, MAX_NEW);
    if (outcome !== null || !response.ok) return outcome;
    const { signal } = this.stopping;
    await runInSlices(this.series.createSeries(response, timeMs, signal));
    return signal.aborted ? null : this.series.storeResponse(response, timeMs, elapsedMs, Infinity);
  }

  private async fetchResponse(): Promise<ScrapeResponse> {
    const { targetLimitError } = this.job;
    if (targetLimitError !== null) return { ok: false, error: scrapeError(targetLimitError) };
    return this.job.scrape(this.target, this.stopping.signal);
  }

  private account(outcome: ScrapeOutcome): void {
    const { error, storeError } = outcome;
    this.context.metrics.scraped(outcome);
    if (storeError === null) this.failure.recovered('Scrapes are stored again');
    else this.failure.failed('Storing a scrape failed, its samples are lost', storeError);
    // After a failure, there were no samples that the store could have rejected.
    if (error === null && storeError === null) this.reportRejected(outcome);
  }

  private reportRejected({ rejectedSeries, rejected }: ScrapeOutcome): void {
    if (rejectedSeries === 0) this.rejectedSeries.recovered('All series of the target are stored again');
    else
      this.rejectedSeries.failed('New series of the target are not stored', STORE_IS_FULL, { series: rejectedSeries });
    const reason = Array.from(rejected.keys(), (rejection) => SAMPLE_REJECTION_MESSAGES[rejection]).join('; ');
    if (reason === '') this.rejectedSamples.recovered('All samples of the target are accepted again');
    else this.rejectedSamples.failed('Samples of the target were dropped', reason, Object.fromEntries(rejected));
  }
}
