import { type Sliced, sortInSlices } from '@tocsin/common/time/slices';
import { quote } from '@tocsin/go/text/quote';
import { compareBytes } from '@tocsin/go/text/strings';
import type { Labels } from '@tocsin/labels/label-set';
import { SampleColumns } from '@tocsin/promql-engine/sample-columns';
import { compileSeriesMatcher, type SeriesSource } from '@tocsin/promql-engine/series-source';
import type { RequestParameters } from '../requests/requests';
import type { QueryResponse, QueryJob } from './query-response';
import { TRUNCATED } from './evaluate-request';
import { MAX_TIME_MS, MIN_TIME_MS, readLimit, readSelector, readTime, throwBadData } from './parameter-values';
import type { QueryContext } from './query-context';
import { serializeList } from './result-json';

/** The number of series to process between yields. */
const SERIES = 500;

/** How much of the end of the time range to check first, because most series have samples there. */
const RECENT_MS = 5 * 60_000;

/** Handles `/api/v1/series`, which returns the label sets of matching series. */
export function findSeries(parameters: RequestParameters, context: QueryContext): QueryJob {
  if (parameters.all('match[]').length === 0) throwBadData('no match[] parameter provided');
  return searchJob(parameters, context, 'match[]', function* (found, limit) {
    const all: Labels[] = [];
    for (const series of found === 'all' ? [] : found) {
      if (limit > 0 && all.length > limit) break;
      if (all.push(context.source.labels(series)) % SERIES === 0) yield;
    }
    return all;
  });
}

/** Handles `/api/v1/labels`, which returns label names. */
export function findLabelNames(parameters: RequestParameters, context: QueryContext): QueryJob {
  const { source } = context;
  return searchJob(parameters, context, undefined, function* (found) {
    const names = new Set(found === 'all' ? source.labelNames() : []);
    let count = 0;
    for (const series of found === 'all' ? [] : found) {
      for (const name in source.labels(series)) names.add(name);
      if (++count % SERIES === 0) yield;
    }
    return yield* sortInSlices([...names], compareBytes);
  });
}

/** Handles `/api/v1/label/NAME/values`. */
export function findLabelValues(written: string, parameters: RequestParameters, context: QueryContext): QueryJob {
  const name = unescapeName(written);
  if (name === '' || !name.isWellFormed()) throwBadData(`invalid label name: ${quote(name)}`);
  const { source } = context;
  return searchJob(parameters, context, undefined, function* (found) {
    const values = new Set(found === 'all' ? source.labelValues(name) : []);
    let count = 0;
    for (const series of found === 'all' ? [] : found) {
      values.add(source.label(series, name));
      if (++count % SERIES === 0) yield;
    }
    values.delete('');
    return yield* sortInSlices([...values], compareBytes);
  });
}

/**
 * A function that builds the response items from the matching series; the caller truncates them to `limit`. `found` is
 * `all` if the request has no selectors, in which case the time range is ignored.
 */
type Search = (found: ReadonlySet<number> | 'all', limit: number) => Sliced<readonly unknown[]>;

/**
 * Validates a series search and returns its job. `matchParameter` is the parameter to name in selector errors, if any.
 */
function searchJob(
  parameters: RequestParameters,
  { source, nowMs }: QueryContext,
  matchParameter: string | undefined,
  search: Search,
): QueryJob {
  const limit = readLimit(parameters);
  const startMs = readTime(parameters, 'start', MIN_TIME_MS);
  const endMs = readTime(parameters, 'end', MAX_TIME_MS);
  const selectors = parameters.all('match[]').map((text) => readSelector(text, matchParameter));
  if (selectors.some((matchers) => matchers.every((matcher) => compileSeriesMatcher(matcher)(''))))
    throwBadData('match[] must contain at least one non-empty matcher', matchParameter);
  const work = function* (): Sliced<QueryResponse> {
    const found = new Set<number>();
    const hasSamples = sampleSearch(source, startMs, endMs, nowMs);
    for (const matchers of selectors) {
      const matching = source.select(matchers, startMs, endMs);
      for (let at = 0; at < matching.length; at++) {
        if (hasSamples(matching[at]!)) found.add(matching[at]!);
        if (at % SERIES === SERIES - 1) yield;
      }
      yield;
    }
    const items = yield* search(selectors.length === 0 ? 'all' : found, limit);
    const isTruncated = limit > 0 && items.length > limit;
    const data = yield* serializeList(isTruncated ? items.slice(0, limit) : items);
    return { ok: true, data, warnings: isTruncated ? [TRUNCATED] : [], infos: [] };
  };
  return { ok: true, kind: 'search', work };
}

/**
 * Returns whether a series has samples in a time range, both ends included. Reads the newest ones first, because older
 * ones are compressed.
 */
function sampleSearch(source: SeriesSource, fromMs: number, toMs: number, nowMs: number): (series: number) => boolean {
  const recentMs = Math.max(fromMs, Math.min(toMs, nowMs) - RECENT_MS);
  const samples = new SampleColumns();
  const isFoundIn = (series: number, startMs: number, endMs: number): boolean => {
    samples.clear();
    source.read(series, startMs, endMs, samples);
    return samples.length > 0;
  };
  return (series) => isFoundIn(series, recentMs, toMs) || isFoundIn(series, fromMs, recentMs - 1);
}

/**
 * Decodes a label name from a URL path. After the prefix `U__`, `__` stands for an underscore and `_2e_` for U+002E. A
 * name with an invalid escape is returned unchanged. Source: Prometheus's `model.UnescapeName`.
 */
function unescapeName(name: string): string {
  if (!name.startsWith('U__')) return name;
  const escaped = name.slice(3);
  if (!/^(?:[^_]|__|_[0-9a-f]{1,6}_)*$/i.test(escaped)) return name;
  let isInRange = true;
  const unescaped = escaped.replace(/__|_([0-9a-f]+)_/gi, (_, hex: string | undefined) => {
    if (hex === undefined) return '_';
    const code = Number.parseInt(hex, 16);
    isInRange &&= code <= 0x10ffff;
    return isInRange ? String.fromCodePoint(code) : '';
  });
  return isInRange && unescaped.isWellFormed() ? unescaped : name;
}
