import type { Sliced } from '@tocsin/common/time/slices';
import { type Labels, createLabels, sortedNames } from '@tocsin/labels/label-set';
import { ensureLength } from '../columns';
import { copyText, type LabelName, LabelPairs } from './label-pairs';
import { NumberLists } from './number-lists';
import { IdentityTable, NO_ROW, SeriesNumbers } from './series-rows';

export const NO_PAIR = -1;

/** The number of postings to clean between yields. */
const CLEANED_NUMBERS = 100_000;

/**
 * The inverted index of all series. Each series has an ID, which is never reused, and a data row, which is. Its labels
 * are stored as pair IDs, and each pair has a postings list of its series in ascending order.
 */
export class SeriesIndex {
  readonly pairs = new LabelPairs();
  readonly numbers = new SeriesNumbers();
  /** The pairs of each row, ordered by name. */
  readonly labels = new NumberLists();
  /** The series with each pair. Removed ones stay until `clean`. */
  readonly postings = new NumberLists();
  /** One match cache per matcher position in a selector. */
  private readonly verdicts: PairMatchCache[] = [];
  private readonly identities = new IdentityTable(this.labels);
  /** The ID of the series in each row. */
  private series = new Uint32Array(64);
  /** One more than the highest row in use. */
  rows = 0;
  private readonly freeRows: number[] = [];
  /** Pairs that removed series had. */
  private readonly uncleaned = new Set<number>();
  private readonly found: number[] = [];

  /** The number of series. */
  get size(): number {
    return this.rows - this.freeRows.length;
  }

  /** Whether the next series gets the row of a removed one. */
  get hasFreeRow(): boolean {
    return this.freeRows.length > 0;
  }

  get bytes(): number {
    return this.pairs.bytes + this.labels.bytes + this.postings.bytes + this.identities.bytes;
  }

  /** The row of the series with these labels. */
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

  /** The pairs of labels, which are created if necessary. */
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

  /** The pair of a series with this name, or `NO_PAIR`. */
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

  /** Removes a series. Its row can be used by the next one. */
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
 * Remembers for a while which label pairs a matcher accepts. Many series have the same pair, and a `Map` would take
 * longer than most regexes.
 */
export class PairMatchCache {
  /** For each pair twice the round of the last test, plus 1 if it was accepted. */
  private marks = new Uint32Array(0);
  private round = 0;

  /**
   * Returns the test for pairs below `pairCount`, which calls `test` once for each. It is valid until the next call.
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
