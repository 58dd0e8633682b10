import type { Sliced } from '@tocsin/common/time/slices';
import { formatDuration } from '@tocsin/go/time/duration';
import { type Evaluation, startInstant, startRange } from '@tocsin/promql-engine/evaluate-query';
import type { QueryResult, QueryValue } from '@tocsin/promql-engine/query-result';
import type { RequestParameters } from '../requests/requests';
import { type QueryResponse, badData, type QueryFailure, type QueryJob } from './query-response';
import { readDuration, readExpression, readLimit, readTime, throwBadData } from './parameter-values';
import type { QueryContext } from './query-context';
import { serializeResult } from './result-json';

export const TRUNCATED = 'results truncated due to limit';

const MAX_POINTS = 11_000;

/** Handles `/api/v1/query`. */
export function instantQuery(parameters: RequestParameters, context: QueryContext): QueryJob {
  const limit = readLimit(parameters);
  const timeMs = readTime(parameters, 'time', context.nowMs);
  return queryJob(parameters, context, limit, (query, options) => startInstant(query, context.source, timeMs, options));
}

/** Handles `/api/v1/query_range`. */
export function rangeQuery(parameters: RequestParameters, context: QueryContext): QueryJob {
  const limit = readLimit(parameters);
  const startMs = readTime(parameters, 'start');
  const endMs = readTime(parameters, 'end');
  if (endMs < startMs) throwBadData('end timestamp must not be before start time', 'end');
  const stepMs = readDuration(parameters.text('step'), (error) => throwBadData(error, 'step'));
  if (!(stepMs > 0))
    throwBadData('zero or negative query resolution step widths are not accepted. Try a positive integer', 'step');
  if (Math.floor((endMs - startMs) / stepMs) > MAX_POINTS) {
    const advice = 'Try decreasing the query resolution (?step=XX)';
    throwBadData(`exceeded maximum resolution of 11,000 points per timeseries. ${advice}`);
  }
  const range = { startMs, endMs, stepMs: Math.max(1, Math.floor(stepMs)) };
  return queryJob(parameters, context, limit, (query, options) => startRange(query, context.source, range, options));
}

type Start = (query: Parameters<typeof startInstant>[0], options: QueryContext['options']) => Evaluation;

function queryJob(parameters: RequestParameters, context: QueryContext, limit: number, start: Start): QueryJob {
  const text = parameters.text('query');
  const timeout = parameters.text('timeout');
  const timeoutMs = timeout === '' ? null : readDuration(timeout, (error) => throwBadData(error, 'timeout'));
  if (timeoutMs !== null && timeoutMs <= 0)
    throwBadData(`timeout must be positive, got ${formatDuration(BigInt(Math.trunc(timeoutMs * 1e6)))}`, 'timeout');
  const noLookback = (error: string) => throwBadData(`error parsing lookback delta duration: ${error}`);
  const lookbackMs = Math.floor(readDuration(parameters.text('lookback_delta') || '0', noLookback));
  const expression = readExpression(text, context.features);
  const options = lookbackMs > 0 ? { ...context.options, lookbackMs } : context.options;
  const work = () => buildQueryResponse(start({ text, expression }, options), limit);
  return { ok: true, kind: 'query', timeoutMs: timeoutMs && Math.floor(timeoutMs), work };
}

/** Converts a failed evaluation into an API error with Prometheus's error type. */
export function toFailure({ reason, error }: Extract<QueryResult, { ok: false }>): QueryFailure {
  if (reason === 'invalid') return badData(`invalid parameter "query": ${error}`);
  return { ok: false, errorType: reason, error };
}

function* buildQueryResponse(evaluation: Evaluation, limit: number): Sliced<QueryResponse> {
  const result = yield* evaluation;
  if (!result.ok) return toFailure(result);
  const { warnings, infos } = result.annotations;
  const value = limit > 0 ? firstSeries(result.value, limit) : result.value;
  const data = yield* serializeResult(value);
  return { ok: true, data, warnings: value === result.value ? warnings : [...warnings, TRUNCATED], infos };
}

/** Truncates a result to `limit` series. Returns the same object if it is within the limit. */
function firstSeries(value: QueryValue, limit: number): QueryValue {
  if (value.type === 'vector' && value.labels.length > limit) {
    return { ...value, labels: value.labels.slice(0, limit), values: value.values.slice(0, limit) };
  }
  if (value.type === 'matrix' && value.series.length > limit) {
    return { ...value, series: value.series.slice(0, limit) };
  }
  return value;
}
