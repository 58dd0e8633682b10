import { hasPassed } from '@tocsin/common/time/set-back';
import type { MetadataEntry, MetricMetadata } from '@tocsin/series-store/metric-metadata';
import type { SeriesSink } from '@tocsin/series-store/series-sink';
import type { ExpectedKeys, MetadataSink } from '../formats/exposition-parser';
import { hashOf, ROOT, SeriesKeyTable } from './series-key-table';

/** What `find` returns if it does not know the bytes: make their labels, ask the store for the series, `remember` it. */
export const UNKNOWN = -1;

/** Relabelling drops the series that the key names. */
export const DROPPED = -2;

/** Keys that nobody used for this long are forgotten when room is needed. */
const UNUSED_MS = 10 * 60_000;

/**
 * Finds series by their keys, the bytes that name them, without making strings. Senders and targets keep their order,
 * so it first compares with the series that followed the last time. It only speeds things up: it may forget any key.
 *
 * Use one object for each scraped target, and a new one when its labels or its relabelling change: the same bytes must
 * always mean the same series.
 */
export class KnownSeries implements ExpectedKeys {
  private keys = new SeriesKeyTable(64, 8192);
  private bytes: DataView = new DataView(new ArrayBuffer(0));
  private nowMs = 0;
  /** The key that was found or remembered last. */
  private last = ROOT;
  // The key that `find` was last asked for.
  private start = 0;
  private end = 0;
  /** The place of that key if it is known, but its series left the store; otherwise `ROOT`. */
  private outdated = ROOT;
  /** The key that `endOfExpected` found, and where; otherwise `ROOT`. */
  private expected = ROOT;
  private expectedAt = 0;

  /** When the memory was found to be full. Unused keys are looked for again after a while. */
  private fullAtMs = -Infinity;

  /** `maxBytes`: of keys. If those in use need more, further ones stay unknown. */
  constructor(
    private readonly store: Pick<SeriesSink, 'has'>,
    private readonly maxBytes = 512 * 1024 * 1024,
  ) {}

  get size(): number {
    return this.keys.length - 1;
  }

  /** Says where the next keys are: in a request, in a page, or in a buffer whose content changes. */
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

  /** The number of the series that the bytes from `start` to `end` (exclusive) name, `DROPPED` or `UNKNOWN`. */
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

  /** Remembers what the bytes mean for which `find` has just returned `UNKNOWN`: a series' number or `DROPPED`. */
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

  /** Forgets unused keys, and makes a table of twice the size that the others need. */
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

/** Hashes that are remembered: some bytes each. */
const MAX_KNOWN = 100_000;

/** Collects what pages say about metrics. Most of it comes again with every scrape, so it remembers what it has seen.
 *  One object is enough for all targets. */
export class NewMetadata implements MetadataSink {
  private readonly known = new Set<number>();

  constructor(private readonly metadata: MetricMetadata) {}

  isKnown(bytes: Uint8Array, start: number, end: number): boolean {
    const hash = hashOf(new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength), start, end);
    if (this.known.has(hash)) return true;
    if (this.known.size >= MAX_KNOWN) this.known.clear();
    this.known.add(hash);
    return false;
  }

  add(name: string, entry: MetadataEntry): void {
    this.metadata.add(name, entry);
  }
}
