import { isDeepStrictEqual } from 'node:util';
import { addCount } from '@tocsin/common/collections';
import type { Sliced } from '@tocsin/common/time/slices';
import type { ScrapeConfig } from '@tocsin/prometheus-config/scrape-config';
import type { SampleOutcome } from '@tocsin/series-store/series-sink';
import type { ExpositionParser } from '../formats/exposition-parser';
import { parseExposition } from '../formats/parse-exposition';
import { DROPPED, SeriesKeyCache, UNKNOWN } from '../ingesting/series-key-cache';
import { toSampleRejection, type SampleRejection } from '../ingesting/rejected-samples';
import { buildStoredLabels } from './sample-labels';
import { ReportSeries, type ScrapeStore } from './scrape-store';
import { type ScrapeResponse, type ScrapeError, scrapeError } from './scrape.client';
import type { ScrapeTarget } from './target-labels';

export interface ScrapeOutcome {
  /** Null if the scrape succeeded. */
  readonly error: ScrapeError | null;
  /**
   * The number of new series that were dropped because the store is full. The scrape still succeeds, because that isn't
   * the target's fault.
   */
  readonly rejectedSeries: number;
  /** Why nothing could be stored, not even `up`. Null if storing succeeded. */
  readonly storeError: string | null;
  /** The number of samples that the store rejected, by reason. Stale markers are not counted. */
  readonly rejected: ReadonlyMap<SampleRejection, number>;
}

type SuccessfulScrape = ScrapeResponse & { readonly ok: true };

/** The counts from parsing one scrape response. */
interface ParsedScrape {
  readonly error: ScrapeError | null;
  readonly rejectedSeries: number;
  /** Number of samples in the batch. */
  readonly stored: number;
  readonly scraped: number;
  readonly kept: number;
  readonly added: number;
}

/** The number of series to create between yields, which takes about 2 ms. */
const NEW_A_SLICE = 100;
/** A series whose name and labels exceed this many bytes is slow to create, so it gets a time slice to itself. */
const LONG_KEY = 16 * 1024;
/** While the store is full, how often to check whether a response's uncached series exist in the store after all. */
const LOOK_UP_ALL_MS = 10 * 60_000;
/** The limit on duplicate series in a response. Parsing doesn't yield, and the series limit doesn't cap duplicates. */
const MAX_REPEATS = 100_000;
const REPEATS = `the response repeats series more than ${MAX_REPEATS} times: write each of them once`;
const NO_BYTES = new Uint8Array();
const NO_SAMPLES = { rejectedSeries: 0, stored: 0, scraped: 0, kept: 0, added: 0 };

/** Stores one target's scrapes, and tracks its series so that those that disappear get stale markers. */
export class TargetSeries {
  private known: SeriesKeyCache;
  /** Series that get a stale marker when a scrape does not have them. */
  private present = NO_SERIES;
  /** All series of the last response that was parsed successfully. */
  private lastScraped = NO_SERIES;
  private readonly reports: ReportSeries;
  /**
   * When to next look up every uncached series in the store, in epoch ms. Until then, once the full store has rejected
   * one series of a scrape, the remaining uncached series are dropped unparsed, because parsing labels is slow.
   */
  private lookUpAllMs = -Infinity;

  constructor(
    private target: ScrapeTarget,
    private settings: ScrapeConfig,
    private readonly store: ScrapeStore,
  ) {
    this.known = new SeriesKeyCache(store.sink);
    this.reports = new ReportSeries(store);
  }

  /** Whether the target has no stored series that would need stale markers. */
  get isEmpty(): boolean {
    return this.reports.isEmpty;
  }

  /** Switches to a target with the same labels, and to new settings. */
  use(target: ScrapeTarget, settings: ScrapeConfig): void {
    this.target = target;
    if (settings.revision === this.settings.revision) return;
    this.settings = settings;
    // Clear the cache, because with new relabeling settings the same scraped line may map to a different series.
    this.known = new SeriesKeyCache(this.store.sink);
    this.lookUpAllMs = -Infinity;
  }

  /**
   * Stores a scrape's samples, stale markers for missing series, and report series such as `up`. Returns null, and
   * stores nothing, if more than `maxNew` series are new; call `createSeries` and then try again.
   */
  storeResponse(
    response: ScrapeResponse,
    timeMs: number,
    elapsedMs: () => number,
    maxNew: number,
  ): ScrapeOutcome | null {
    const { batch } = this.store;
    batch.clear();
    const before = { present: this.present, lastScraped: this.lastScraped };
    const result = response.ok ? this.read(response, timeMs, maxNew) : { ...NO_SAMPLES, error: response.error };
    if (result === null) return null;
    if (result.error !== null) {
      batch.clear();
      this.endAll(timeMs);
    }
    // Release the response, which would otherwise stay in memory until the next scrape.
    this.known.readFrom(NO_BYTES, timeMs);
    const bytes = response.ok ? response.bytes.length : response.error.limit === 'body size' ? -1 : 0;
    const report = { ...result, isUp: result.error === null, durationMs: elapsedMs(), bytes };
    this.reports.add(report, this.target, this.settings, timeMs);
    const stored = this.store.sink.append(batch, 'own');
    const { error, rejectedSeries } = result;
    if (stored.ok)
      return { error, rejectedSeries, storeError: null, rejected: countRejections(stored.outcomes, result.stored) };
    // Nothing was stored, so roll back the tracking of which series need stale markers.
    this.present = before.present;
    this.lastScraped = before.lastScraped;
    return { error, rejectedSeries, storeError: stored.reason, rejected: countRejections([], 0) };
  }

  /**
   * Creates a response's new series in slices, because each costs as much as dozens of known ones. Stops early if the
   * target is removed or reconfigured.
   */
  *createSeries(response: SuccessfulScrape, timeMs: number, signal: AbortSignal): Sliced<void> {
    const known = this.known;
    const limit = this.settings.sampleLimit || Infinity;
    known.readFrom(response.bytes, timeMs);
    const reader = parseExposition(response.bytes, response.format, undefined, known);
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

  /** Marks all series as stale, including `up`, because the target has been removed. */
  end(timeMs: number): void {
    const { batch, sink } = this.store;
    batch.clear();
    this.endAll(timeMs);
    this.reports.end(timeMs);
    sink.append(batch, 'own');
  }

  private read(response: SuccessfulScrape, timeMs: number, maxNew: number): ParsedScrape | null {
    const { batch, metadata } = this.store;
    const { honorTimestamps, trackTimestampsStaleness, metricRelabelConfigs } = this.settings;
    const limit = this.settings.sampleLimit || Infinity;
    const mayDrop = metricRelabelConfigs.length > 0;
    const known = this.known;
    known.readFrom(response.bytes, timeMs);
    const reader = parseExposition(response.bytes, response.format, metadata, known);
    let scraped = 0;
    let kept = 0;
    let created = 0;
    let found = 0;
    let rejectedSeries = 0;
    /** Positions of samples whose series do not get stale markers. */
    const untracked: number[] = [];
    while (reader.next()) {
      scraped++;
      let series: number | ScrapeError = known.find(reader.keyStart, reader.keyEnd);
      if (series === UNKNOWN) {
        created += reader.keyEnd - reader.keyStart > LONG_KEY ? maxNew + 1 : 1;
        if (created > maxNew) return null;
        const isLookedUp = rejectedSeries === 0 || timeMs >= this.lookUpAllMs;
        // Past `sample_limit`, parse the labels only if relabeling might drop the sample, so that it wouldn't count.
        if (isLookedUp && (kept < limit || mayDrop)) series = this.findOrCreate(reader, kept < limit);
        // The store has no room for this series. Don't count it toward `sample_limit`: relabeling might have dropped
        // it.
        if (series === UNKNOWN && (!isLookedUp || kept < limit)) {
          rejectedSeries++;
          continue;
        }
      } else if (++found > known.size + MAX_REPEATS)
        return { ...NO_SAMPLES, error: scrapeError(REPEATS), scraped, kept };
      if (series === DROPPED) continue;
      if (typeof series !== 'number') return { ...NO_SAMPLES, error: series, scraped, kept };
      // Samples beyond the limit are only counted.
      if (++kept > limit) continue;
      const hasOwnTime = reader.hasTime && honorTimestamps;
      if (hasOwnTime && !trackTimestampsStaleness) untracked.push(batch.length);
      batch.add(series, hasOwnTime ? reader.timeMs : timeMs, reader.value);
    }
    if (reader.error !== null) return { ...NO_SAMPLES, error: scrapeError(reader.error), scraped, kept };
    if (kept > limit) return { ...NO_SAMPLES, error: scrapeError('sample limit exceeded', 'samples'), scraped, kept };
    if (rejectedSeries > 0 && timeMs >= this.lookUpAllMs) this.lookUpAllMs = timeMs + LOOK_UP_ALL_MS;
    const stored = batch.length;
    const added = this.compare(untracked, timeMs);
    return { error: null, rejectedSeries, stored, scraped, kept, added };
  }

  /**
   * Returns the series ID for a line with an unknown key, `DROPPED`, or an error that fails the scrape. Returns
   * `UNKNOWN` if the series doesn't exist and can't be created.
   */
  private findOrCreate(reader: ExpositionParser, mayCreate: boolean): number | ScrapeError {
    const labels = reader.labels();
    if (labels === null) return scrapeError(reader.error ?? 'invalid labels');
    const stored = buildStoredLabels(labels, this.target.labels, this.settings);
    if (stored.kind === 'invalid') return stored.error;
    if (stored.kind === 'labels' && !mayCreate) return UNKNOWN;
    const series = stored.kind === 'dropped' ? DROPPED : (this.store.sink.getOrCreateSeries(stored.labels) ?? UNKNOWN);
    if (series !== UNKNOWN) this.known.remember(series);
    return series;
  }

  /**
   * Compares the samples in the batch with the last scrape. Adds stale markers for series that have ended, and returns
   * how many are new.
   */
  private compare(untracked: readonly number[], timeMs: number): number {
    const { batch } = this.store;
    const all = batch.series.subarray(0, batch.length);
    const isSame = isDeepStrictEqual(all, this.lastScraped);
    const response = isSame ? this.lastScraped : all.slice();
    const added = isSame ? 0 : countOthers(response, this.lastScraped);
    const present = untracked.length === 0 ? response : withoutPositions(response, untracked);
    if (present !== this.present) this.endMissing(new Set(present), timeMs);
    this.lastScraped = response;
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

function countRejections(outcomes: ArrayLike<SampleOutcome>, length: number): ScrapeOutcome['rejected'] {
  const counts = new Map<SampleRejection, number>();
  for (let at = 0; at < length; at++) {
    const rejection = toSampleRejection(outcomes[at]!);
    if (rejection !== null) addCount(counts, rejection);
  }
  return counts;
}

/** The series IDs of a scrape response, in order. */
type ScrapedSeriesIds = Uint32Array;

const NO_SERIES: ScrapedSeriesIds = new Uint32Array();

/** How many of the series are not among the others. */
function countOthers(series: ScrapedSeriesIds, others: ScrapedSeriesIds): number {
  const known = new Set(others);
  return new Set(series.filter((one) => !known.has(one))).size;
}

/** Returns the series without those at `positions`, which must be ascending. */
function withoutPositions(series: ScrapedSeriesIds, positions: readonly number[]): ScrapedSeriesIds {
  if (positions.length === series.length) return NO_SERIES;
  const removed = new Set(positions);
  return series.filter((_, at) => !removed.has(at));
}
