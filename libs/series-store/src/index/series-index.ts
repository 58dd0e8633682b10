import type { Sliced } from '@tocsin/common/time/slices';
import { type Labels, createLabels, sortedNames } from '@tocsin/labels/label-set';
import { ensureLength } from '../columns';
import { copyText, type LabelName, LabelPairs } from './label-pairs';
import { PackedIntLists } from './number-lists';
import { IdentityTable, NO_ROW, SeriesRowMap } from './series-rows';

export const NO_PAIR = -1;

/** The number of postings to clean between yields. */
const CLEANED_NUMBERS = 100_000;

/**
 * The inverted index of all series. Each series has an ID, which is never reused, and a row (its index in the
 * per-series arrays), which is reused. Each label pair has an ID and a postings list of series IDs in ascending order.
 */
export class SeriesIndex {
  readonly pairs = new LabelPairs();
  readonly numbers = new SeriesRowMap();
  /** The label pair IDs of each series, indexed by row and ordered by label name. */
  readonly labels = new PackedIntLists();
  /** The series IDs for each label pair. The IDs of removed series stay here until `clean` runs. */
  readonly postings = new PackedIntLists();
  /** One match cache per matcher position in a selector. */
  private readonly verdicts: PairMatchCache[] = [];
  private readonly identities = new IdentityTable(this.labels);
  /** The ID of the series in each row. */
  private series = new Uint32Array(64);
  /** One more than the highest row in use. */
  rows = 0;
  private readonly freeRows: number[] = [];
  /** The label pairs whose postings lists still contain removed series. */
  private readonly uncleaned = new Set<number>();
  private readonly found: number[] = [];

  /** The number of series. */
  get size(): number {
    return this.rows - this.freeRows.length;
  }

  /** Whether a removed series has left a row (an index in the per-series arrays) that a new series can reuse. */
  get hasFreeRow(): boolean {
    return this.freeRows.length > 0;
  }

  get bytes(): number {
    return this.pairs.bytes + this.labels.bytes + this.postings.bytes + this.identities.bytes;
  }

  /** Returns the row (the index in the per-series arrays) of the series with these labels, or `NO_ROW`. */
  find(labels: Labels): number {
    const pairs = this.found;
    pairs.length = 0;
    for (const name of sortedNames(labels)) {
      if (labels[name] === '') continue;
      const pair = this.pairs.find(name, labels[name]!);
      if (pair === undefined) return NO_ROW;
      pairs.push(pair);
    }
    return this.identities.find(pairs);
  }

  findByPairs(pairs: ArrayLike<number>): number {
    return this.identities.find(pairs);
  }

  /** Returns the label pair IDs for a label set, ordered by name. Creates any pairs that don't exist yet. */
  pairsFor(labels: Labels): number[] {
    return sortedNames(labels)
      .filter((name) => labels[name] !== '')
      .map(
        (name) => this.pairs.find(name, labels[name]!) ?? this.pairs.findOrAdd(copyText(name), copyText(labels[name]!)),
      );
  }

  /** Adds a series that does not exist yet. Returns its row. */
  add(pairs: ArrayLike<number>): number {
    const row = this.freeRows.pop() ?? this.rows++;
    const series = this.numbers.add(row);
    this.series = ensureLength(this.series, row + 1);
    this.series[row] = series;
    this.labels.pushAll(row, pairs);
    for (let at = 0; at < pairs.length; at++) this.postings.push(pairs[at]!, series);
    this.identities.add(row, pairs);
    return row;
  }

  seriesIn(row: number): number {
    return this.series[row]!;
  }

  isUsed(row: number): boolean {
    return this.numbers.getRow(this.series[row]!) === row;
  }

  /** Returns a row's pair IDs, ordered by name. The result is valid until the index changes. */
  getPairs(row: number): Uint32Array {
    const start = this.labels.starts[row]!;
    return this.labels.numbers.subarray(start, start + this.labels.lengths[row]!);
  }

  getLabels(row: number): Labels {
    return createLabels(
      Array.from(this.getPairs(row), (pair) => [this.pairs.getName(pair).name, this.pairs.getValue(pair)]),
    );
  }

  /** Returns the ID of the series' label pair with this label name, or `NO_PAIR` if it lacks the label. */
  findPair(row: number, name: LabelName): number {
    const { numbers, starts, lengths } = this.labels;
    const start = starts[row]!;
    const end = start + lengths[row]!;
    for (let at = start; at < end; at++) if (this.pairs.getName(numbers[at]!) === name) return numbers[at]!;
    return NO_PAIR;
  }

  hasPair(row: number, pair: number): boolean {
    const { numbers, starts, lengths } = this.labels;
    const start = starts[row]!;
    const end = start + lengths[row]!;
    for (let at = start; at < end; at++) if (numbers[at] === pair) return true;
    return false;
  }

  /** Returns the match cache for the matcher at this position of a selector. */
  getMatchCache(place: number): PairMatchCache {
    return (this.verdicts[place] ??= new PairMatchCache());
  }

  /** Removes a series, and frees its row in the per-series arrays for a new series. */
  remove(row: number): void {
    for (const pair of this.getPairs(row)) this.uncleaned.add(pair);
    this.identities.remove(row);
    this.numbers.remove(this.series[row]!);
    this.labels.clear(row);
    this.freeRows.push(row);
  }

  /**
   * Removes the IDs of removed series from the postings lists, and label pairs without series. The IDs of these
   * pairs are used again after the next call.
   */
  *clean(): Sliced<void> {
    this.pairs.releaseNumbers();
    let cleaned = 0;
    for (const pair of this.uncleaned) {
      this.uncleaned.delete(pair);
      cleaned += this.postings.lengths[pair]!;
      this.postings.filter(pair, (series) => this.numbers.getRow(series) !== NO_ROW);
      if (this.postings.lengths[pair] === 0) this.pairs.remove(pair);
      if (cleaned < CLEANED_NUMBERS) continue;
      cleaned = 0;
      yield;
    }
  }
}

const MAX_ROUND = 2 ** 31 - 1;

/**
 * Caches which label pairs a matcher accepts during one series lookup, because many series share the same pair. It
 * uses a typed array, because a `Map` lookup would be slower than most regexes.
 */
export class PairMatchCache {
  /** For each label pair, `2 * round` at the time it was last tested, plus 1 if it matched. */
  private marks = new Uint32Array(0);
  private round = 0;

  /**
   * Returns a memoized version of `test` for label pair IDs below `pairCount`. It is valid until `remember` runs again.
   */
  remember(pairCount: number, test: (pair: number) => boolean): (pair: number) => boolean {
    const marks = (this.marks = ensureLength(this.marks, pairCount));
    if (this.round === MAX_ROUND) marks.fill((this.round = 0));
    const round = ++this.round;
    return (pair) => {
      const mark = marks[pair]!;
      if (mark >>> 1 === round) return (mark & 1) === 1;
      const isAccepted = test(pair);
      marks[pair] = 2 * round + (isAccepted ? 1 : 0);
      return isAccepted;
    };
  }
}
