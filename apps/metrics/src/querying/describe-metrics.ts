import { addCount } from '@tocsin/common/collections';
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
  const byMetric = new Map<string, number>();
  const byPair = new Map<string, number>();
  const valuesByName = new Map<string, number>();
  const bytesByName = new Map<string, number>();
  const found = source.select([], MIN_TIME_MS, MAX_TIME_MS);
  for (let at = 0; at < found.length; at++) {
    for (const [name, value] of Object.entries(source.labels(found[at]!))) {
      if (name === '__name__') addCount(byMetric, value);
      if (addCount(byPair, `${name}=${value}`) === 1) addCount(valuesByName, name);
      addCount(bytesByName, name, byteLength(name) + byteLength(value));
    }
    if (at % SERIES === 0) yield;
  }
  return success({
    headStats: { numSeries: found.length, numLabelPairs: byPair.size },
    seriesCountByMetricName: yield* listHighest(byMetric, limit),
    labelValueCountByLabelName: yield* listHighest(valuesByName, limit),
    memoryInBytesByLabelName: yield* listHighest(bytesByName, limit),
    seriesCountByLabelValuePair: yield* listHighest(byPair, limit),
  });
}

/** Returns the `limit` names with the highest counts, highest first. */
function* listHighest(counts: ReadonlyMap<string, number>, limit: number): Sliced<object[]> {
  const sorted = yield* sortInSlices([...counts], ([, a], [, b]) => b - a);
  return sorted.slice(0, limit).map(([name, value]) => ({ name, value }));
}
