import { compileSeriesMatcher, getLiteralValues } from '@tocsin/promql-engine/series-source';
import type { LabelMatcher } from '@tocsin/promql/ast';
import type { PackedIntLists } from './number-lists';
import { NO_PAIR, type SeriesIndex } from './series-index';
import { NO_ROW } from './series-rows';

type RowTest = (row: number) => boolean;

const NO_SERIES = new Uint32Array();

/** The IDs of the series that match all matchers and pass a test, each once. */
export function selectSeries(index: SeriesIndex, matchers: readonly LabelMatcher[], isWanted: RowTest): Uint32Array {
  const start = findStart(index, matchers);
  if (start?.series === 0) return NO_SERIES;
  const tests = matchers
    .filter((matcher) => matcher !== start?.matcher)
    .map((matcher, place) => compileRowTest(index, matcher, place));
  const passes = (row: number): boolean => isWanted(row) && tests.every((test) => test(row));
  return start === null ? allSeries(index, passes) : seriesWith(index, start.pairs, passes);
}

/** The matcher that a search starts from, and the IDs of the label pairs that it matches. */
interface Start {
  readonly matcher: LabelMatcher;
  readonly pairs: readonly number[];
  /** The number of series with these pairs. */
  readonly series: number;
}

/**
 * Picks the matcher whose postings the search starts from: the most selective one with literal values, or else the
 * first one that requires its label to be present. Null if there is none.
 */
function findStart(index: SeriesIndex, matchers: readonly LabelMatcher[]): Start | null {
  let best: Start | null = null;
  for (const matcher of matchers) {
    const values = getLiteralValues(matcher);
    if (values === null || values.has('')) continue;
    const pairs = [...values].flatMap((value) => index.pairs.find(matcher.name, value) ?? []);
    const series = countSeries(index.postings, pairs);
    if (best === null || series < best.series) best = { matcher, pairs, series };
    if (series === 0) return best;
  }
  if (best !== null) return best;
  const matcher = matchers.find((candidate) => !compileSeriesMatcher(candidate)(''));
  if (matcher === undefined) return null;
  const pairs = acceptedPairs(index, matcher);
  return { matcher, pairs, series: countSeries(index.postings, pairs) };
}

function acceptedPairs(index: SeriesIndex, matcher: LabelMatcher): number[] {
  const matches = compileSeriesMatcher(matcher);
  const pairs: number[] = [];
  for (const [value, pair] of index.pairs.withName(matcher.name)?.pairs ?? []) if (matches(value)) pairs.push(pair);
  return pairs;
}

function countSeries(postings: PackedIntLists, pairs: readonly number[]): number {
  return pairs.reduce((count, pair) => count + postings.lengths[pair]!, 0);
}

function seriesWith({ numbers, postings }: SeriesIndex, pairs: readonly number[], passes: RowTest): Uint32Array {
  const found = new Uint32Array(countSeries(postings, pairs));
  let count = 0;
  for (const pair of pairs) {
    const start = postings.starts[pair]!;
    const end = start + postings.lengths[pair]!;
    for (let at = start; at < end; at++) {
      const series = postings.numbers[at]!;
      const row = numbers.getRow(series);
      if (row !== NO_ROW && passes(row)) found[count++] = series;
    }
  }
  return found.subarray(0, count);
}

function allSeries(index: SeriesIndex, passes: RowTest): Uint32Array {
  const found = new Uint32Array(index.size);
  let count = 0;
  for (let row = 0; row < index.rows; row++) {
    if (index.isUsed(row) && passes(row)) found[count++] = index.seriesIn(row);
  }
  return found.subarray(0, count);
}

function compileRowTest(index: SeriesIndex, matcher: LabelMatcher, place: number): RowTest {
  const { operator, value } = matcher;
  const name = index.pairs.withName(matcher.name);
  const matches = compileSeriesMatcher(matcher);
  const matchesMissing = matches('');
  if (name === undefined) return () => matchesMissing;
  if (value !== '' && (operator === '=' || operator === '!=')) {
    const pair = name.pairs.get(value);
    if (pair === undefined) return () => operator === '!=';
    return (row) => index.hasPair(row, pair) === (operator === '=');
  }
  const accepts = index.getMatchCache(place).remember(index.pairs.end, (pair) => matches(index.pairs.getValue(pair)));
  return (row) => {
    const pair = index.findPair(row, name);
    return pair === NO_PAIR ? matchesMissing : accepts(pair);
  };
}
