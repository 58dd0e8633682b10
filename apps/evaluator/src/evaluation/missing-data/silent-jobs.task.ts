import { descending } from '@tocsin/common/order';
import { hasPassed } from '@tocsin/common/time/set-back';
import { type DatasourceResult, EMPTY_RESULT } from '../../datasource/datasource';
import { CheckQueries, type CheckSources, CheckQueryError } from './check-queries.client';
import { toTimedOutVerdict } from './decide-missing-alert';
import type { MissingAlertDecider } from './missing-alert.service';
import { buildMatchers, formatSelector } from './queries';
import { findSeriesEnds } from './targets.service';

/** A job is forgotten after this long without data. */
const SILENT_MS = 3_600_000;

/** How long after the evaluator starts the servers that send metrics get to deliver their backlog. */
const CATCH_UP_MS = 120_000;

/** Finds jobs whose `up` series stopped without being removed, which means that the server sending them is down. */
export class SilentJobs {
  /** When each job was last seen. */
  private readonly seenMs = new Map<string, number>();
  /** The jobs that had an `up` series at the last query, or were found to be removed. */
  private recovered: ReadonlySet<string> = new Set();
  private startedMs: number | null = null;
  private hasLookedBack = false;

  constructor(private readonly sources: CheckSources) {}

  /** Returns one sample per job that stopped sending data. The result is partial for `CATCH_UP_MS` after startup. */
  async query(atMs: number, signal: AbortSignal): Promise<DatasourceResult> {
    const isComplete = hasPassed(CATCH_UP_MS, (this.startedMs ??= atMs), atMs);
    try {
      const jobs = await this.silentJobs(new CheckQueries(this.sources, atMs, signal), isComplete);
      return { ...EMPTY_RESULT, samples: jobs.map((job) => ({ labels: { job }, value: 1 })), isComplete };
    } catch (error) {
      if (!(error instanceof CheckQueryError)) throw error;
      return { ...EMPTY_RESULT, isComplete: false };
    }
  }

  /**
   * Returns whether a job sends data again or was deliberately removed. False for a job that is no longer reported only
   * because it has had no data for more than `SILENT_MS`.
   */
  hasRecovered(job: string): boolean {
    return this.recovered.has(job);
  }

  private async silentJobs(checkQueries: CheckQueries, mayLookBack: boolean): Promise<string[]> {
    const { atMs } = checkQueries;
    // Ignore series without a `job` label, because the alert would have no job to name.
    const queryJobs = async (query: string) =>
      (await checkQueries.ask(query)).samples.flatMap(({ labels }) => labels['job'] ?? []);
    if (mayLookBack && !this.hasLookedBack) {
      const earlier = await queryJobs(`group by (job) (last_over_time(up[${SILENT_MS}ms]))`);
      for (const job of earlier) if (!this.seenMs.has(job)) this.seenMs.set(job, this.startedMs ?? atMs);
      this.hasLookedBack = true;
    }
    const present = new Set(await queryJobs('group by (job) (up)'));
    for (const job of present) this.seenMs.set(job, atMs);
    for (const [job, seenMs] of this.seenMs) if (hasPassed(SILENT_MS, seenMs, atMs)) this.seenMs.delete(job);
    const absent = [...this.seenMs.keys()].filter((job) => !present.has(job));
    const removed = await this.removedJobs(absent, checkQueries);
    for (const job of removed) this.seenMs.delete(job);
    this.recovered = new Set([...present, ...removed]);
    return absent.filter((job) => !removed.includes(job));
  }

  /** Returns the jobs whose last target was removed by its scraper. */
  private async removedJobs(jobs: readonly string[], checkQueries: CheckQueries): Promise<string[]> {
    if (jobs.length === 0) return [];
    const span = { sinceMs: SILENT_MS, beforeMs: 300_000 };
    const labelSets = jobs.map((job) => ({ job }));
    const up = formatSelector('up', buildMatchers(['job'], labelSets));
    const reports = await checkQueries.ask(`last_over_time(${up}[${span.sinceMs + span.beforeMs}ms])`);
    const ends = await findSeriesEnds(reports.samples, span, checkQueries);
    return jobs.filter((job) => {
      const ofJob = reports.find({ job }).flatMap((report) => ends.get(report) ?? []);
      return ofJob.sort(descending('lastMs'))[0]?.isRemoved === true;
    });
  }
}

/**
 * Makes a `TocsinDatasourceWithoutData` alert time out with no data, rather than resolve, when its job is no longer
 * tracked because it has sent nothing for `SILENT_MS`.
 */
export function createSystemAlertDecider(silentJobs: SilentJobs): MissingAlertDecider {
  return {
    getNoDataPolicy: ({ missingData }) => missingData.onNoData,
    decide: async ({ rule, missing }) => {
      if (rule.missingData.onNoData === 'resolve') return new Map();
      const forgotten = [...missing].filter(([, { labels }]) => !silentJobs.hasRecovered(labels['job'] ?? ''));
      return new Map(forgotten.map(([key]) => [key, toTimedOutVerdict(SILENT_MS)]));
    },
  };
}
