import { type Sliced, sortInSlices } from '@tocsin/common/time/slices';
import { byteLength } from '@tocsin/go/text/strings';
import { parseExpression } from '@tocsin/promql/parse-expression';
import type { MetadataEntry } from '@tocsin/series-store/metric-metadata';
import type { RequestParameters } from '../requests/requests';
import { type QueryResponse, badData, type QueryJob, success } from './query-response';
import { MAX_TIME_MS, MIN_TIME_MS, readInteger, readSelector, readTime, throwBadData } from './parameter-values';
import type { QueryContext } from './query-context';

/** Handles `/api/v1/metadata`, which returns the types and descriptions of metrics. */
export function metadata(parameters: RequestParameters, context: QueryContext): QueryResponse {
  const limit = readInteger(parameters, 'limit', -1);
  const limitPerMetric = readInteger(parameters, 'limit_per_metric', -1);
  const { entries } = context.metadata;
  const metric = parameters.text('metric');
  const found: [string, readonly MetadataEntry[]][] = [];
  for (const [name, all] of metric === '' ? entries : [[metric, entries.get(metric) ?? []] as const]) {
    if (limit >= 0 && found.length >= limit) break;
    if (all.length > 0) found.push([name, limitPerMetric > 0 ? all.slice(0, limitPerMetric) : all]);
  }
  return success(Object.fromEntries(found));
}

/** Handles `/api/v1/targets`, which lists the scrape targets and their health. */
export function targets(parameters: RequestParameters, { scraped, hostname }: QueryContext): QueryResponse {
  const state = parameters.text('state');
  const scrapePool = parameters.text('scrapePool');
  return success(scraped.targets({ state, scrapePool, hostname }));
}

/** Handles `/api/v1/scrape_pools`, which lists the job names. */
export function scrapePools(_: RequestParameters, { scraped }: QueryContext): QueryResponse {
  return success(scraped.scrapePools());
}

/** Handles `/api/v1/targets/metadata`, which returns the metric metadata of each target. */
export function targetMetadata(parameters: RequestParameters, { scraped, source }: QueryContext): QueryResponse {
  const limit = readInteger(parameters, 'limit', -1);
  const selector = parameters.text('match_target');
  const metric = parameters.text('metric');
  const matchers = selector === '' ? [] : readSelector(selector, 'match_target');
  return success(scraped.targetMetadata(source, { matchers, metric, limit: limit < 0 ? Infinity : limit }));
}

/** Handles `/api/v1/query_exemplars`. Tocsin stores no exemplars, so every valid request gets an empty list. */
export function queryExemplars(parameters: RequestParameters, { features }: QueryContext): QueryResponse {
  if (readTime(parameters, 'start', MIN_TIME_MS) > readTime(parameters, 'end', MAX_TIME_MS))
    throwBadData('end timestamp must not be before start timestamp');
  const parsed = parseExpression(parameters.text('query'), features);
  return parsed.ok ? success([]) : badData(parsed.error);
}

const MAX_LIMIT = 10_000;

/** The number of series to process between yields. */
const SERIES = 200;

/** Handles `/api/v1/status/tsdb`, which returns cardinality statistics. */
export function storeStatus(parameters: RequestParameters, context: QueryContext): QueryJob {
  const limit = readInteger(parameters, 'limit', 10, 'a positive number');
  if (limit < 1) throwBadData('limit must be a positive number');
  if (limit > MAX_LIMIT) throwBadData(`limit must not exceed ${MAX_LIMIT}`);
  return { ok: true, kind: 'search', work: () => countAll(context, limit) };
}

function* countAll({ source }: QueryContext, limit: number): Sliced<QueryResponse> {
  const byMetric = new Counts();
  const byPair = new Counts();
  const valuesByName = new Counts();
  const bytesByName = new Counts();
  const found = source.select([], MIN_TIME_MS, MAX_TIME_MS);
  for (let at = 0; at < found.length; at++) {
    for (const [name, value] of Object.entries(source.labels(found[at]!))) {
      if (name === '__name__') byMetric.add(value, 1);
      if (byPair.add(`${name}=${value}`, 1) === 1) valuesByName.add(name, 1);
      bytesByName.add(name, byteLength(name) + byteLength(value));
    }
    if (at % SERIES === 0) yield;
  }
  return success({
    headStats: { numSeries: found.length, numLabelPairs: byPair.counts.size },
    seriesCountByMetricName: yield* byMetric.highest(limit),
    labelValueCountByLabelName: yield* valuesByName.highest(limit),
    memoryInBytesByLabelName: yield* bytesByName.highest(limit),
    seriesCountByLabelValuePair: yield* byPair.highest(limit),
  });
}

class Counts {
  readonly counts = new Map<string, number>();

  /** Returns the new count. */
  add(name: string, count: number): number {
    const next = (this.counts.get(name) ?? 0) + count;
    this.counts.set(name, next);
    return next;
  }

  *highest(limit: number): Sliced<readonly object[]> {
    const names = yield* sortInSlices([...this.counts.keys()], (a, b) => this.counts.get(b)! - this.counts.get(a)!);
    return names.slice(0, limit).map((name) => ({ name, value: this.counts.get(name) }));
  }
}
