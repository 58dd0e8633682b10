import { ensureLength } from '../columns';
import type { LocalIdMap } from './local-numbers';
import type { ByteReader, ByteWriter } from './records';

/** The labels of series, each a list of pairs of name and value. */
export interface LabelPairs {
  /** Returns the IDs of a series' label pairs, ordered by label name. */
  getPairs(series: number): ArrayLike<number>;
  pairName(pair: number): string;
  pairValue(pair: number): string;
}

/**
 * Writes the definitions of the series with file-local IDs `first` to `end` (exclusive), along with any label pairs
 * that the file doesn't define yet. `pairs` tracks the label pairs that the file defines, and is updated.
 */
export function writeSeries(
  into: ByteWriter,
  labels: LabelPairs,
  series: LocalIdMap,
  pairs: LocalIdMap,
  first: number,
  end: number,
): void {
  const knownPairs = pairs.length;
  for (let number = first; number < end; number++) {
    const own = labels.getPairs(series.toGlobal(number));
    for (let at = 0; at < own.length; at++) if (pairs.toLocal(own[at]!) < 0) pairs.add(own[at]!);
  }
  writePairs(into, labels, pairs, knownPairs);
  into.varint(first);
  into.varint(end - first);
  let before: number[] = [];
  let newest = 0;
  for (let number = first; number < end; number++) {
    const own = Array.from(labels.getPairs(series.toGlobal(number)), (pair) => pairs.toLocal(pair));
    newest = writePairNumbers(into, own, before, newest);
    before = own;
  }
}

function writePairs(into: ByteWriter, labels: LabelPairs, pairs: LocalIdMap, known: number): void {
  into.varint(known);
  into.varint(pairs.length - known);
  const names = new Map<string, number>();
  for (let pair = known; pair < pairs.length; pair++) {
    const name = labels.pairName(pairs.toGlobal(pair));
    const place = names.get(name);
    into.varint(place ?? 0);
    if (place === undefined) {
      into.text(name);
      names.set(name, names.size + 1);
    }
    into.text(labels.pairValue(pairs.toGlobal(pair)));
  }
}

/**
 * Writes only those label pair IDs of a series that differ from the previous series, which shares most labels. Each ID
 * is delta-encoded against `newest`, the last ID written. Returns the new value of `newest`.
 */
function writePairNumbers(into: ByteWriter, own: readonly number[], before: readonly number[], newest: number): number {
  into.varint(own.length);
  for (let start = 0; start < own.length; start += 8) {
    const maskAt = into.length;
    into.byte(0);
    for (let at = start; at < Math.min(start + 8, own.length); at++) {
      if (own[at] === before[at]) continue;
      into.bytes[maskAt]! |= 1 << (at - start);
      into.signed(own[at]! - newest);
      newest = own[at]!;
    }
  }
  return newest;
}

/** The series and label pairs that a file defines, by their IDs in that file. Some may be missing after corruption. */
export class SeriesTable implements LabelPairs {
  private readonly names: string[] = [];
  private readonly values: string[] = [];
  /** The pairs of all series, one after the other. */
  private pairs = new Uint32Array(1_024);
  private pairsEnd = 0;
  /** For each series, where its label pairs start, and their count plus one (0 if its labels were lost). */
  private starts = new Uint32Array(256);
  private lengths = new Uint32Array(256);
  /** The ID of the next new series. */
  seriesCount = 0;

  /** One more than the highest ID of a label pair. */
  get pairCount(): number {
    return this.values.length;
  }

  /** Whether the series and all its labels are known. */
  has(series: number): boolean {
    return this.lengths[series]! > 0;
  }

  getPairs(series: number): Uint32Array {
    const start = this.starts[series]!;
    return this.pairs.subarray(start, start + this.lengths[series]! - 1);
  }

  pairName(pair: number): string {
    return this.names[pair]!;
  }

  pairValue(pair: number): string {
    return this.values[pair]!;
  }

  /** Reads what `writeSeries` wrote. */
  read(from: ByteReader): void {
    this.readPairs(from);
    const first = from.varint();
    const count = from.varint();
    this.seriesCount = first + count;
    this.starts = ensureLength(this.starts, this.seriesCount);
    this.lengths = ensureLength(this.lengths, this.seriesCount);
    let before = this.pairsEnd;
    let newest = 0;
    for (let series = first; series < first + count && !from.isOverrun; series++) {
      const start = this.pairsEnd;
      const length = from.varint();
      this.pairsEnd += length;
      this.pairs = ensureLength(this.pairs, this.pairsEnd);
      let isKnown = true;
      for (let at = 0, mask = 0; at < length; at++) {
        if ((at & 7) === 0) mask = from.byte();
        const pair = ((mask >> (at & 7)) & 1) === 0 ? this.pairs[before + at]! : (newest += from.signed());
        isKnown &&= this.values[pair] !== undefined;
        this.pairs[start + at] = pair;
      }
      before = start;
      this.starts[series] = start;
      this.lengths[series] = isKnown ? length + 1 : 0;
    }
  }

  private readPairs(from: ByteReader): void {
    const first = from.varint();
    const count = from.varint();
    const names: string[] = [];
    for (let pair = first; pair < first + count && !from.isOverrun; pair++) {
      const place = from.varint();
      if (place === 0) names.push(from.text());
      this.names[pair] = names[place === 0 ? names.length - 1 : place - 1]!;
      this.values[pair] = from.text();
    }
  }
}
