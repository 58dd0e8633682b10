import { isDeepStrictEqual } from 'node:util';
import type { Sliced } from '@tocsin/common/time/slices';
import type { ScrapeConfig } from '@tocsin/prometheus-config/scrape-config';
import type { Outcome } from '@tocsin/series-store/series-sink';
import type { ExpositionParser } from '../formats/exposition-parser';
import { parseExposition } from '../formats/parse-exposition';
import { DROPPED, KnownSeries, UNKNOWN } from '../ingesting/known-series';
import { refusalOf, type SampleRefusal } from '../ingesting/refused-samples';
import { storedLabels } from './sample-labels';
import { ReportSeries, type ScrapeStore } from './scrape-store';
import { type ScrapeResponse, type ScrapeError, scrapeError } from './scrape.client';
import type { ScrapeTarget } from './target-labels';

export interface ScrapeOutcome {
  /** Null: the scrape succeeded. */
  readonly error: ScrapeError | null;
  /** New series that were refused because the store is full. That is no fault of the target, so the scrape succeeds. */
  readonly rejectedSeries: number;
  /** Why nothing was stored, not even that the scrape failed; null if it was. */
  readonly storeError: string | null;
  /** Single samples that the store did not accept. Stale markers do not count. */
  readonly refused: ReadonlyMap<SampleRefusal, number>;
}

type ReadablePage = ScrapeResponse & { readonly ok: true };

/** What was read of a scraped page. */
interface PageResult {
  readonly error: ScrapeError | null;
  readonly rejectedSeries: number;
  /** Number of samples in the batch. */
  readonly stored: number;
  readonly scraped: number;
  readonly kept: number;
  readonly added: number;
}

/** They take about 2 ms. */
const NEW_A_SLICE = 100;
/** A new series with a longer key, in bytes, is a slice of its own. */
const LONG_KEY = 16 * 1024;
/** Interval at which all unknown keys of a page are looked up while the store is full, ms. */
const LOOK_UP_ALL_MS = 10 * 60_000;
/** A page is read without a pause. The limit of series bounds that time, but not if it repeats them. */
const MAX_REPEATS = 100_000;
const REPEATS = `the page repeats series more than ${MAX_REPEATS} times: write each of them once`;
const NO_BYTES = new Uint8Array();
const NO_PAGE = { rejectedSeries: 0, stored: 0, scraped: 0, kept: 0, added: 0 };

/** The series of a target: which there are, and which have ended. */
export class TargetSeries {
  private known: KnownSeries;
  /** Series that get a stale marker when a scrape does not have them. */
  private present = NO_SERIES;
  /** All series of the last page that could be read. */
  private page = NO_SERIES;
  private readonly reports: ReportSeries;
  /** When to look up all unknown keys of a page again, epoch ms. Before, if the store is full, those after the first new one are
   *  taken for new, too: making the labels of each at every scrape would take long. */
  private lookUpAllMs = -Infinity;

  constructor(
    private target: ScrapeTarget,
    private settings: ScrapeConfig,
    private readonly store: ScrapeStore,
  ) {
    this.known = new KnownSeries(store.sink);
    this.reports = new ReportSeries(store);
  }

  /** Whether nothing was stored that has to end. */
  get isEmpty(): boolean {
    return this.reports.isEmpty;
  }

  /** Goes on with a target that has the same labels, and with other settings. */
  use(target: ScrapeTarget, settings: ScrapeConfig): void {
    this.target = target;
    if (settings.revision === this.settings.revision) return;
    this.settings = settings;
    // The same lines may mean other series now.
    this.known = new KnownSeries(this.store.sink);
    this.lookUpAllMs = -Infinity;
  }

  /** Stores what a scrape brought, stale markers for what it did not, and the series about it. Null: nothing is stored,
   *  because more than `maxNew` series are new. Then call `createSeries` first. */
  storePage(page: ScrapeResponse, timeMs: number, elapsedMs: () => number, maxNew: number): ScrapeOutcome | null {
    const { batch } = this.store;
    batch.clear();
    const before = { present: this.present, page: this.page };
    const result = page.ok ? this.read(page, timeMs, maxNew) : { ...NO_PAGE, error: page.error };
    if (result === null) return null;
    if (result.error !== null) {
      batch.clear();
      this.endAll(timeMs);
    }
    // Otherwise the page stays in memory until the next scrape.
    this.known.readFrom(NO_BYTES, timeMs);
    const bytes = page.ok ? page.bytes.length : page.error.limit === 'body size' ? -1 : 0;
    const report = { ...result, isUp: result.error === null, durationMs: elapsedMs(), bytes };
    this.reports.add(report, this.target, this.settings, timeMs);
    const stored = this.store.sink.append(batch, 'own');
    const { error, rejectedSeries } = result;
    if (stored.ok)
      return { error, rejectedSeries, storeError: null, refused: refusedOf(stored.outcomes, result.stored) };
    // The series are as they were.
    this.present = before.present;
    this.page = before.page;
    return { error, rejectedSeries, storeError: stored.reason, refused: refusedOf([], 0) };
  }

  /** Creates the new series of a page: each takes as long as dozens of known ones. Ends early when the target is gone or
   *  has other settings. */
  *createSeries(page: ReadablePage, timeMs: number, signal: AbortSignal): Sliced<void> {
    const known = this.known;
    const limit = this.settings.sampleLimit || Infinity;
    known.readFrom(page.bytes, timeMs);
    const reader = parseExposition(page.bytes, page.format, undefined, known);
    let isFull = false;
    for (let [kept, created, found] = [0, 0, 0]; kept < limit && reader.next();) {
      let series: number | ScrapeError = known.find(reader.keyStart, reader.keyEnd);
      if (series === UNKNOWN) {
        series = this.findOrCreate(reader, true);
        if (typeof series !== 'number') return;
        isFull ||= series === UNKNOWN;
        if (isFull && timeMs < this.lookUpAllMs) return;
        if (++created % NEW_A_SLICE === 0 || reader.keyEnd - reader.keyStart > LONG_KEY) yield;
        if (signal.aborted || known !== this.known) return;
      } else if (++found > known.size + MAX_REPEATS) return;
      if (series !== DROPPED && series !== UNKNOWN) kept++;
    }
    if (isFull) this.lookUpAllMs = timeMs + LOOK_UP_ALL_MS;
  }

  /** Ends all series, also those about the scrapes: the target is gone. */
  end(timeMs: number): void {
    const { batch, sink } = this.store;
    batch.clear();
    this.endAll(timeMs);
    this.reports.end(timeMs);
    sink.append(batch, 'own');
  }

  private read(page: ReadablePage, timeMs: number, maxNew: number): PageResult | null {
    const { batch, metadata } = this.store;
    const { honorTimestamps, trackTimestampsStaleness, metricRelabelConfigs } = this.settings;
    const limit = this.settings.sampleLimit || Infinity;
    const mayDrop = metricRelabelConfigs.length > 0;
    const known = this.known;
    known.readFrom(page.bytes, timeMs);
    const reader = parseExposition(page.bytes, page.format, metadata, known);
    let [scraped, kept, created, found, rejectedSeries] = [0, 0, 0, 0, 0];
    /** Positions of samples whose series do not get stale markers. */
    const untracked: number[] = [];
    while (reader.next()) {
      scraped++;
      let series: number | ScrapeError = known.find(reader.keyStart, reader.keyEnd);
      if (series === UNKNOWN) {
        created += reader.keyEnd - reader.keyStart > LONG_KEY ? maxNew + 1 : 1;
        if (created > maxNew) return null;
        const isLookedUp = rejectedSeries === 0 || timeMs >= this.lookUpAllMs;
        // Labels of series beyond the limit only matter to relabelling, which may drop them.
        if (isLookedUp && (kept < limit || mayDrop)) series = this.findOrCreate(reader, kept < limit);
        // There is no room for the series. It does not count, because relabelling might have dropped it.
        if (series === UNKNOWN && (!isLookedUp || kept < limit)) {
          rejectedSeries++;
          continue;
        }
      } else if (++found > known.size + MAX_REPEATS) return { ...NO_PAGE, error: scrapeError(REPEATS), scraped, kept };
      if (series === DROPPED) continue;
      if (typeof series !== 'number') return { ...NO_PAGE, error: series, scraped, kept };
      // Samples beyond the limit are only counted.
      if (++kept > limit) continue;
      const hasOwnTime = reader.hasTime && honorTimestamps;
      if (hasOwnTime && !trackTimestampsStaleness) untracked.push(batch.length);
      batch.add(series, hasOwnTime ? reader.timeMs : timeMs, reader.value);
    }
    if (reader.error !== null) return { ...NO_PAGE, error: scrapeError(reader.error), scraped, kept };
    if (kept > limit) return { ...NO_PAGE, error: scrapeError('sample limit exceeded', 'samples'), scraped, kept };
    if (rejectedSeries > 0 && timeMs >= this.lookUpAllMs) this.lookUpAllMs = timeMs + LOOK_UP_ALL_MS;
    const stored = batch.length;
    const added = this.compare(untracked, timeMs);
    return { error: null, rejectedSeries, stored, scraped, kept, added };
  }

  /** The number of the series of a line that is not known, `DROPPED`, or why the scrape fails. `UNKNOWN`: it does not
   *  exist, and there is no room for it. */
  private findOrCreate(reader: ExpositionParser, mayCreate: boolean): number | ScrapeError {
    const labels = reader.labels();
    if (labels === null) return scrapeError(reader.error ?? 'invalid labels');
    const stored = storedLabels(labels, this.target.labels, this.settings);
    if (stored.kind === 'invalid') return stored.error;
    if (stored.kind === 'labels' && !mayCreate) return UNKNOWN;
    const series = stored.kind === 'dropped' ? DROPPED : (this.store.sink.seriesOf(stored.labels) ?? UNKNOWN);
    if (series !== UNKNOWN) this.known.remember(series);
    return series;
  }

  /** Compares the samples in the batch with the last page. Adds stale markers for series that have ended, and returns how
   *  many are new. */
  private compare(untracked: readonly number[], timeMs: number): number {
    const { batch } = this.store;
    const all = batch.series.subarray(0, batch.length);
    const isSame = isDeepStrictEqual(all, this.page);
    const page = isSame ? this.page : all.slice();
    const added = isSame ? 0 : countOthers(page, this.page);
    const present = untracked.length === 0 ? page : withoutPositions(page, untracked);
    if (present !== this.present) this.endMissing(new Set(present), timeMs);
    this.page = page;
    this.present = present;
    return added;
  }

  private endAll(timeMs: number): void {
    this.endMissing(new Set(), timeMs);
    this.present = NO_SERIES;
  }

  private endMissing(present: ReadonlySet<number>, timeMs: number): void {
    const { batch, sink } = this.store;
    for (const series of this.present) if (!present.has(series) && sink.has(series)) batch.addStale(series, timeMs);
  }
}

function refusedOf(outcomes: ArrayLike<Outcome>, length: number): ScrapeOutcome['refused'] {
  const counts = new Map<SampleRefusal, number>();
  for (let at = 0; at < length; at++) {
    const refusal = refusalOf(outcomes[at]!);
    if (refusal !== null) counts.set(refusal, (counts.get(refusal) ?? 0) + 1);
  }
  return counts;
}

/** The numbers of the series of a page, in its order. */
type PageSeries = Uint32Array;

const NO_SERIES: PageSeries = new Uint32Array();

/** How many of the series are not among the others. */
function countOthers(series: PageSeries, others: PageSeries): number {
  const known = new Set(others);
  return new Set(series.filter((one) => !known.has(one))).size;
}

/** `positions`: ascending. */
function withoutPositions(series: PageSeries, positions: readonly number[]): PageSeries {
  if (positions.length === series.length) return NO_SERIES;
  const removed = new Set(positions);
  return series.filter((_, at) => !removed.has(at));
}
