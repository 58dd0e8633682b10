import { clamp } from '@tocsin/common/order';
import { parsePrometheusDuration } from '@tocsin/common/time/prometheus-duration';
import { parseFloat64, parseInteger } from '@tocsin/go/number/parse-number';
import { quote } from '@tocsin/go/text/quote';
import { RFC3339_NANO } from '@tocsin/go/time/format-time';
import { parseTime } from '@tocsin/go/time/parse-time';
import type { Expression, LabelMatcher } from '@tocsin/promql/ast';
import type { Features } from '@tocsin/promql/features';
import { parseExpression, parseMetricSelector } from '@tocsin/promql/parse-expression';
import type { RequestParameters } from '../requests/requests';

/**
 * The error for an invalid request, reported as `bad_data`. Messages match those of Prometheus's `web/api/v1/api.go`.
 */
export class BadData extends Error {}

/** Throws a `BadData` error. If `parameter` is given, the message names it. */
export function throwBadData(error: string, parameter?: string): never {
  throw new BadData(parameter === undefined ? error : `invalid parameter "${parameter}": ${error}`);
}

/** The range of times that samples can have, in epoch ms. */
export const MIN_TIME_MS = -8.64e15;
export const MAX_TIME_MS = 8.64e15;

/** How clients in Go write the earliest and the latest time. Source: Prometheus, `web/api/v1/api.go`. */
const TIME_LIMITS: ReadonlyMap<string, number> = new Map([
  ['-292273086-05-16T16:47:06Z', MIN_TIME_MS],
  ['292277025-08-18T07:12:54.999999999Z', MAX_TIME_MS],
]);

/**
 * Parses a parameter in Unix seconds or RFC 3339 into epoch ms. `missing` is the default; without it, the parameter is
 * required.
 */
export function readTime(parameters: RequestParameters, name: string, missing?: number): number {
  const text = parameters.text(name);
  if (text === '' && missing !== undefined) return missing;
  const seconds = parseFloat64(text);
  if (seconds.ok) return clampTime(Math.round(seconds.value * 1000));
  const time = parseTime(RFC3339_NANO, text);
  if (time.ok) return time.instant.epochSec * 1000 + Math.floor(time.instant.nanosecond / 1e6);
  const before = missing === undefined ? '' : `invalid time value for '${name}': `;
  return TIME_LIMITS.get(text) ?? throwBadData(`${before}cannot parse ${quote(text)} to a valid timestamp`, name);
}

function clampTime(ms: number): number {
  return Number.isNaN(ms) ? MIN_TIME_MS : clamp(ms, MIN_TIME_MS, MAX_TIME_MS);
}

/** Go keeps durations as ns in 64 bits. */
const MAX_SECONDS = 9_223_372_036;

/** Parses a number of seconds, or a duration such as `5m`, into fractional ms. */
export function readDuration(text: string, invalid: (error: string) => never): number {
  const error = `cannot parse ${quote(text)} to a valid duration`;
  const seconds = parseFloat64(text);
  if (seconds.ok)
    return Math.abs(seconds.value) <= MAX_SECONDS ? seconds.value * 1000 : invalid(`${error}. It overflows int64`);
  const duration = parsePrometheusDuration(text);
  return duration.ok ? duration.ms : invalid(error);
}

/** Parses the `limit` parameter. 0 means no limit. */
export function readLimit(parameters: RequestParameters): number {
  const read = parseInteger(parameters.text('limit') || '0');
  if (!read.ok) throwBadData(read.error, 'limit');
  return read.value < 0 ? throwBadData('limit must be non-negative', 'limit') : read.value;
}

/** Parses an integer parameter that defaults to `missing`. */
export function readInteger(parameters: RequestParameters, name: string, missing: number, what = 'a number'): number {
  const read = parseInteger(parameters.text(name) || `${missing}`);
  return read.ok ? read.value : throwBadData(`${name} must be ${what}`);
}

/** Parses a series selector into its matchers. Unlike in a query, the selector may match every series. */
export function readSelector(text: string, parameter?: string): readonly LabelMatcher[] {
  const parsed = parseMetricSelector(text);
  return parsed.ok ? parsed.matchers : throwBadData(parsed.error, parameter);
}

/** Parses the text of the parameter `query`. Throws `BadData` if it isn't valid PromQL. */
export function readExpression(text: string, features: Features): Expression {
  const parsed = parseExpression(text, features);
  return parsed.ok ? parsed.expression : throwBadData(parsed.error, 'query');
}
