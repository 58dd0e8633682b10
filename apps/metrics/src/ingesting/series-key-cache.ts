import { hasPassed } from '@tocsin/common/time/set-back';
import type { SeriesSink } from '@tocsin/series-store/series-sink';
import type { ExpectedKeys } from '../formats/exposition-parser';
import { ROOT, SeriesKeyTable } from './series-key-table';

/**
 * The result of `find` for an unknown key. The caller then parses the labels, gets the series, and calls `remember`.
 */
export const UNKNOWN = -1;

/** The result of `find` for a key whose series is dropped by relabeling. */
export const DROPPED = -2;

/** Keys that have been unused for this long are evicted when the table is full. */
const UNUSED_MS = 10 * 60_000;

/**
 * A cache from series keys (the raw bytes of name and labels) to series IDs, which avoids creating strings. Series
 * usually arrive in the same order each time, so a lookup first tries the key that came next last time. Any key may be
 * evicted.
 *
 * Use one instance per scrape target, and replace it when the target's labels or relabeling change: the same bytes must
 * always mean the same series.
 */
export class SeriesKeyCache implements ExpectedKeys {
  private keys = new SeriesKeyTable(64, 8192);
  private bytes: DataView = new DataView(new ArrayBuffer(0));
  private nowMs = 0;
  /** The key that was found or remembered last. */
  private last = ROOT;
  // The key that `find` was last asked for.
  private start = 0;
  private end = 0;
  /** The index of the key that `find` just missed, if it is cached but its series was removed. Otherwise `ROOT`. */
  private outdated = ROOT;
  /** The predicted key that `endOfExpected` matched, and its offset in the buffer. `ROOT` if there was no match. */
  private expected = ROOT;
  private expectedAt = 0;

  /** When the cache last hit `maxBytes`. It waits a while before it looks for unused keys again. */
  private fullAtMs = -Infinity;

  /** `maxBytes` limits the total size of the keys. Beyond it, new keys are not cached. */
  constructor(
    private readonly store: Pick<SeriesSink, 'has'>,
    private readonly maxBytes = 512 * 1024 * 1024,
  ) {}

  get size(): number {
    return this.keys.length - 1;
  }

  /** Sets the buffer that the offsets of the following calls refer to. */
  readFrom(bytes: Uint8Array, nowMs: number): void {
    this.bytes = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
    this.nowMs = nowMs;
    this.expected = ROOT;
  }

  endOfExpected(start: number): number {
    const keys = this.keys;
    const expected = keys.followers[this.last]!;
    const end = start + keys.lengths[expected]!;
    if (expected === ROOT || end > this.bytes.byteLength || !keys.isAt(expected, this.bytes, start, end)) return -1;
    this.expected = expected;
    this.expectedAt = start;
    return end;
  }

  /** Returns the series ID for the key from `start` to `end` (exclusive), or `DROPPED` or `UNKNOWN`. */
  find(start: number, end: number): number {
    const keys = this.keys;
    const key = this.place(start, end);
    const series = key === ROOT ? UNKNOWN : keys.series[key]!;
    if (series === UNKNOWN || (series !== DROPPED && !this.store.has(series))) {
      this.start = start;
      this.end = end;
      this.outdated = key;
      return UNKNOWN;
    }
    this.follow(key);
    return series;
  }

  private place(start: number, end: number): number {
    const keys = this.keys;
    const isCompared = this.expected !== ROOT && this.expectedAt === start;
    const expected = isCompared ? this.expected : keys.followers[this.last]!;
    this.expected = ROOT;
    if (isCompared && keys.lengths[expected] === end - start) return expected;
    return keys.isAt(expected, this.bytes, start, end) ? expected : keys.find(this.bytes, start, end);
  }

  /** Caches a series ID, or `DROPPED`, for the key for which `find` has just returned `UNKNOWN`. */
  remember(series: number): void {
    if (this.outdated !== ROOT) {
      this.keys.series[this.outdated] = series;
      this.follow(this.outdated);
      return;
    }
    const length = this.end - this.start;
    if (!this.keys.hasRoomFor(length) && hasPassed(UNUSED_MS, this.fullAtMs, this.nowMs)) this.makeRoom(length);
    if (this.keys.hasRoomFor(length)) {
      this.follow(this.keys.add(this.bytes, this.start, this.end, series));
    }
  }

  private follow(key: number): void {
    this.keys.followers[this.last] = key;
    this.keys.usedAtMs[key] = this.nowMs;
    this.last = key;
  }

  /** Evicts unused keys by copying the recently used keys to a new table with twice the space that they need. */
  private makeRoom(length: number): void {
    const old = this.keys;
    const kept = old.usedWithin(UNUSED_MS, this.nowMs);
    const bytes = 2 * (kept.bytes + length);
    if (bytes > this.maxBytes) this.fullAtMs = this.nowMs;
    this.keys = new SeriesKeyTable(2 * kept.keys.length + 64, Math.min(bytes, this.maxBytes));
    this.last = ROOT;
    for (const key of kept.keys) {
      const start = old.starts[key]!;
      const copy = this.keys.add(old.text, start, start + old.lengths[key]!, old.series[key]!);
      this.keys.usedAtMs[copy] = old.usedAtMs[key]!;
      this.keys.followers[this.last] = copy;
      this.last = copy;
    }
  }
}
