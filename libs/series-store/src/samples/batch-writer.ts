import { SampleColumns } from '@tocsin/promql-engine/sample-columns';
import { ensureLength } from '../columns';
import type { SeriesIndex } from '../index/series-index';
import { NO_ROW } from '../index/series-rows';
import { MAX_AHEAD_MS, type SampleOrigin, OUTCOME, type SampleOutcome, type SampleBatch } from '../series-sink';
import type { SeriesSamples } from './series-samples';

/**
 * A sample is too old if it is more than this far behind the newest sample in the whole store.
 * Source: Prometheus's `tsdb.Head`, which allows half of a block's duration.
 */
const MAX_AGE_MS = 3_600_000;

/** Decides which samples are accepted, as Prometheus does, and stores them. */
export class BatchWriter {
  /** Samples before this time are rejected, in epoch ms. */
  startMs = 0;
  /** The time of the newest sample of all series. */
  newestMs = -Infinity;
  /** The latest timestamp that the last call of `validate` would accept. */
  private latestMs = Infinity;
  /**
   * If a series has samples later than this, the current batch replaces them. Infinity for a batch from an external
   * sender, which never does.
   */
  private ownLatestMs = Infinity;
  private outcomes = new Uint8Array(256);
  /** For each row, the batch index of its newest accepted sample. Entries may be left over from an earlier batch. */
  private accepted = new Uint32Array(0);
  private readonly found = new SampleColumns(1);

  /** `lateMs` is the out-of-order window; with 0, no out-of-order samples are accepted. */
  constructor(
    private readonly index: SeriesIndex,
    private readonly samples: SeriesSamples,
    private readonly lateMs: number,
  ) {}

  validate(batch: SampleBatch, nowMs: number, origin: SampleOrigin): Uint8Array {
    const { length } = batch;
    this.outcomes = ensureLength(this.outcomes, length);
    this.accepted = ensureLength(this.accepted, this.index.rows);
    this.latestMs = nowMs + MAX_AHEAD_MS;
    this.ownLatestMs = origin === 'own' ? nowMs : Infinity;
    batch.replacesNewer = false;
    for (let at = 0; at < length; at++) this.outcomes[at] = this.validateSample(batch, at);
    return this.outcomes.subarray(0, length);
  }

  store({ series, samples, length }: SampleBatch, outcomes: Uint8Array): void {
    let newestMs = this.newestMs;
    for (let at = 0; at < length; at++) {
      if (outcomes[at] !== OUTCOME.stored) continue;
      const row = this.index.numbers.getRow(series[at]!);
      const timeMs = samples.timesMs[at]!;
      if (timeMs > this.samples.lastMs(row)) this.samples.append(row, samples, at);
      else outcomes[at] = this.storeOlder(row, samples, at);
      if (timeMs > newestMs) newestMs = timeMs;
    }
    this.newestMs = newestMs;
  }

  /** Restores samples from disk at startup. They aren't validated, because they were accepted before the restart. */
  add({ series, samples, length, replacesNewer }: SampleBatch): void {
    let newestMs = this.newestMs;
    for (let at = 0; at < length; at++) {
      const row = this.index.numbers.getRow(series[at]!);
      if (row === NO_ROW) continue;
      const timeMs = samples.timesMs[at]!;
      if (replacesNewer && timeMs < this.samples.lastMs(row)) this.samples.removeAfter(row, timeMs - 1);
      this.samples.add(row, samples, at);
      if (timeMs > newestMs) newestMs = timeMs;
    }
    this.newestMs = newestMs;
  }

  private validateSample(batch: SampleBatch, at: number): SampleOutcome {
    const { series, samples } = batch;
    const number = series[at]!;
    const row = this.index.numbers.getRow(number);
    if (row === NO_ROW) throw new Error(`series ${number} does not exist`);
    const timeMs = samples.timesMs[at]!;
    if (timeMs > this.latestMs) return OUTCOME.tooNew;
    const isRecent = timeMs >= this.oldestAccepted(MAX_AGE_MS);
    const accepted = this.accepted[row]!;
    const isInBatch = accepted < at && series[accepted] === number && this.outcomes[accepted] === OUTCOME.stored;
    const acceptedMs = isInBatch ? samples.timesMs[accepted]! : -Infinity;
    const storedMs = this.samples.lastMs(row);
    const replaces = this.replacesNewer(timeMs, storedMs);
    // Record the replacement in the write-ahead log only if the clock went back by at most `MAX_AHEAD_MS`. A larger
    // jump may be a temporary clock error, so the log keeps the replaced samples and a restart can restore them.
    if (replaces && storedMs <= this.latestMs) batch.replacesNewer = true;
    const lastMs = Math.max(replaces ? -Infinity : storedMs, acceptedMs);
    if (isRecent && timeMs > lastMs) {
      this.accepted[row] = at;
      return OUTCOME.stored;
    }
    if (isRecent && timeMs === lastMs && timeMs === acceptedMs) {
      return haveSameBits(samples, accepted, samples, at) ? OUTCOME.same : OUTCOME.duplicate;
    }
    return this.validateOlder(row, samples, at, lastMs);
  }

  /**
   * Returns whether Tocsin's own sample at `timeMs` replaces later ones, which were stored while the clock was ahead.
   */
  private replacesNewer(timeMs: number, lastMs: number): boolean {
    return timeMs < lastMs && lastMs > this.ownLatestMs;
  }

  /** Returns the outcome for a sample that is not newer than the last one of its series. */
  private validateOlder(row: number, samples: SampleColumns, at: number, lastMs: number): SampleOutcome {
    const timeMs = samples.timesMs[at]!;
    const isRecent = timeMs >= this.oldestAccepted(MAX_AGE_MS);
    // The series' last sample is in the future because the clock was wrong. Accept this sample; `store` drops that one.
    if (isRecent && lastMs > this.latestMs) return OUTCOME.stored;
    const isLate = this.lateMs > 0 && timeMs >= this.oldestAccepted(this.lateMs);
    // Ignore a late stale marker without an error: the series has newer samples, so it hasn't ended.
    if (isLate && timeMs < lastMs && samples.isStale(at)) return OUTCOME.same;
    if (isLate || (isRecent && timeMs === lastMs)) return this.compare(row, samples, at);
    return isRecent && this.lateMs === 0 ? OUTCOME.outOfOrder : OUTCOME.tooOld;
  }

  private storeOlder(row: number, samples: SampleColumns, at: number): SampleOutcome {
    const timeMs = samples.timesMs[at]!;
    const lastMs = this.samples.lastMs(row);
    if (this.replacesNewer(timeMs, lastMs)) this.samples.removeAfter(row, timeMs - 1);
    else if (lastMs > this.latestMs) this.samples.removeAfter(row, this.latestMs);
    if (timeMs > this.samples.lastMs(row)) {
      this.samples.append(row, samples, at);
      return OUTCOME.stored;
    }
    const outcome = this.validateOlder(row, samples, at, this.samples.lastMs(row));
    if (outcome === OUTCOME.stored) this.samples.insert(row, samples, at);
    return outcome;
  }

  private compare(row: number, samples: SampleColumns, at: number): SampleOutcome {
    const found = this.found;
    found.clear();
    this.samples.read(row, samples.timesMs[at]!, samples.timesMs[at]!, found);
    if (found.length === 0) return OUTCOME.stored;
    return haveSameBits(found, 0, samples, at) ? OUTCOME.same : OUTCOME.duplicate;
  }

  /** Returns the oldest acceptable timestamp, given that samples may be up to `ageMs` behind the newest sample. */
  private oldestAccepted(ageMs: number): number {
    return Math.max(this.startMs, Math.min(this.newestMs, this.latestMs) - ageMs);
  }
}

function haveSameBits(a: SampleColumns, atA: number, b: SampleColumns, atB: number): boolean {
  return a.halves[2 * atA] === b.halves[2 * atB] && a.halves[2 * atA + 1] === b.halves[2 * atB + 1];
}
