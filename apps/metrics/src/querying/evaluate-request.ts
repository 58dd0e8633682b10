import type { PrometheusErrorType } from '@tocsin/api/rules';
import type { Sliced } from '@tocsin/common/time/slices';
import { formatDuration } from '@tocsin/go/time/duration';
import { type Evaluation, startInstant, startRange } from '@tocsin/promql-engine/evaluate-query';
import type { FailureReason, QueryResult, QueryValue } from '@tocsin/promql-engine/query-result';
import { parseExpression } from '@tocsin/promql/parse-expression';
import type { RequestParameters } from '../requests/requests';
import { type Answer, badData, badParameter, failure, type Failure, type Job } from './answer';
import { readDuration, readLimit, readOptionalTime, readTime } from './parameter-values';
import type { QueryContext } from './query-context';
import { resultJson } from './result-json';

export const TRUNCATED = 'results truncated due to limit';

const MAX_POINTS = 11_000;

/** `query`: a query for one time. */
export function instantQuery(parameters: RequestParameters, context: QueryContext): Job | Failure {
  const limit = readLimit(parameters.text('limit'));
  if (!limit.ok) return badParameter('limit', limit.error);
  const time = readOptionalTime('time', parameters.text('time'), context.nowMs);
  if (!time.ok) return badParameter('time', time.error);
  return queryJob(parameters, context, limit.value, (query, options) => {
    return startInstant(query, context.source, time.value, options);
  });
}

/** `query_range`: a query for each step of a time range. */
export function rangeQuery(parameters: RequestParameters, context: QueryContext): Job | Failure {
  const limit = readLimit(parameters.text('limit'));
  if (!limit.ok) return badParameter('limit', limit.error);
  const start = readTime(parameters.text('start'));
  if (!start.ok) return badParameter('start', start.error);
  const end = readTime(parameters.text('end'));
  if (!end.ok) return badParameter('end', end.error);
  if (end.value < start.value) return badParameter('end', 'end timestamp must not be before start time');
  const step = readDuration(parameters.text('step'));
  if (!step.ok) return badParameter('step', step.error);
  if (!(step.value > 0)) {
    const advice = 'Try a positive integer';
    return badParameter('step', `zero or negative query resolution step widths are not accepted. ${advice}`);
  }
  if (Math.floor((end.value - start.value) / step.value) > MAX_POINTS) {
    const advice = 'Try decreasing the query resolution (?step=XX)';
    return badData(`exceeded maximum resolution of 11,000 points per timeseries. ${advice}`);
  }
  const range = { startMs: start.value, endMs: end.value, stepMs: Math.max(1, Math.floor(step.value)) };
  return queryJob(parameters, context, limit.value, (query, options) => {
    return startRange(query, context.source, range, options);
  });
}

type Start = (query: Parameters<typeof startInstant>[0], options: QueryContext['options']) => Evaluation;

function queryJob(parameters: RequestParameters, context: QueryContext, limit: number, start: Start): Job | Failure {
  const timeout = optionalDuration(parameters.text('timeout'));
  if (!timeout.ok) return badParameter('timeout', timeout.error);
  if (timeout.value !== null && timeout.value <= 0) {
    const written = formatDuration(BigInt(Math.trunc(timeout.value * 1e6)));
    return badParameter('timeout', `timeout must be positive, got ${written}`);
  }
  const lookback = optionalDuration(parameters.text('lookback_delta'));
  if (!lookback.ok) return badData(`error parsing lookback delta duration: ${lookback.error}`);
  const text = parameters.text('query');
  const parsed = parseExpression(text, context.features);
  if (!parsed.ok) return badParameter('query', parsed.error);
  const lookbackMs = Math.floor(lookback.value ?? 0);
  const options = lookbackMs > 0 ? { ...context.options, lookbackMs } : context.options;
  return {
    ok: true,
    kind: 'query',
    timeoutMs: timeout.value && Math.floor(timeout.value),
    work: () => answerOf(start({ text, expression: parsed.expression }, options), limit),
  };
}

function optionalDuration(text: string) {
  return text === '' ? ({ ok: true, value: null } as const) : readDuration(text);
}

const ERROR_TYPES: Readonly<Record<FailureReason, PrometheusErrorType>> = {
  invalid: 'bad_data',
  execution: 'execution',
  timeout: 'timeout',
  canceled: 'canceled',
};

export function failureOf({ reason, error }: Extract<QueryResult, { ok: false }>): Failure {
  return reason === 'invalid' ? badParameter('query', error) : failure(ERROR_TYPES[reason], error);
}

function* answerOf(evaluation: Evaluation, limit: number): Sliced<Answer> {
  const result = yield* evaluation;
  if (!result.ok) return failureOf(result);
  const { warnings, infos } = result.annotations;
  const value = limit > 0 ? firstSeries(result.value, limit) : result.value;
  const data = yield* resultJson(value);
  return { ok: true, data, warnings: value === result.value ? warnings : [...warnings, TRUNCATED], infos };
}

/** The same value if it has no more series. */
function firstSeries(value: QueryValue, limit: number): QueryValue {
  if (value.type === 'vector' && value.labels.length > limit) {
    return { ...value, labels: value.labels.slice(0, limit), values: value.values.slice(0, limit) };
  }
  if (value.type === 'matrix' && value.series.length > limit) {
    return { ...value, series: value.series.slice(0, limit) };
  }
  return value;
}
