import { getOrAdd } from '@tocsin/common/collections';
import type { Clock } from '@tocsin/common/time/clock';
import { stepThroughTime } from '@tocsin/common/time/progress';
import { type Result, toFailure } from '@tocsin/go/failure';
import { NO_EXTRAS, type QueryExtras } from '../../datasource/datasource';
import type { DatasourceServers } from '../../datasource/datasource-servers.client';
import { NEVER_ABORTED } from '../never-aborted';
import { RangeDatasource } from './range-datasource.client';

/** When the series of a selector first have a sample in a period, in epoch ms. `atMs` is Infinity if they never do. */
export type FirstSample = Result<{ atMs: number }>;

/** A period in epoch ms. */
interface Span {
  readonly fromMs: number;
  readonly toMs: number;
}

/** Series with a sample this shortly before the period exist when it begins. Source: PromQL's lookback delta. */
const LOOKBACK_MS = 5 * 60_000;

/** Each round of the search divides the remaining time into this many windows. */
const WINDOWS = 64;
const PRECISION_MS = 1_000;

/** Finds out since when a datasource has samples, within one period. */
export class SeriesHistory {
  private readonly knownByQuery = new Map<string, Promise<FirstSample>>();

  constructor(
    private readonly servers: DatasourceServers,
    private readonly period: Span,
    private readonly clock: Clock,
  ) {}

  /** Returns the start of the period if the series already exist then, and otherwise a time just after their first sample. */
  findFirstSample(selector: string, extras: QueryExtras = NO_EXTRAS): Promise<FirstSample> {
    const headers = extras.headers.map(([name, value]) => [name, value.reveal()]);
    return getOrAdd(this.knownByQuery, JSON.stringify([selector, extras.params, headers]), () => {
      return this.search(selector, extras);
    });
  }

  private async search(selector: string, extras: QueryExtras): Promise<FirstSample> {
    const { fromMs } = this.period;
    const atStart = await this.scan(selector, extras, { fromMs: fromMs - LOOKBACK_MS, toMs: fromMs }, LOOKBACK_MS);
    if (!atStart.ok || atStart.atMs !== Infinity) return atStart;
    let span = this.period;
    for (;;) {
      const windowMs = Math.ceil((span.toMs - span.fromMs) / WINDOWS / PRECISION_MS) * PRECISION_MS;
      const found = await this.scan(selector, extras, span, windowMs);
      if (!found.ok || found.atMs === Infinity || windowMs <= PRECISION_MS) return found;
      span = { fromMs: found.atMs - windowMs, toMs: found.atMs };
    }
  }

  /** Returns the end of the first window in the span that has a sample. */
  private async scan(selector: string, extras: QueryExtras, span: Span, windowMs: number): Promise<FirstSample> {
    const source = new RangeDatasource(this.servers, windowMs, this.clock);
    source.advanceTo(span.toMs);
    const query = `count(last_over_time(${selector}[${windowMs / 1_000}s]))`;
    for (const endMs of stepThroughTime(span.fromMs + windowMs, span.toMs + windowMs, windowMs)) {
      const result = await source.query(query, endMs, NEVER_ABORTED, extras);
      if (result.kind === 'failed') return toFailure(result.reason);
      if (result.samples.length > 0) return { ok: true, atMs: endMs };
    }
    return { ok: true, atMs: Infinity };
  }
}
