import { parsePrometheusDuration } from '@tocsin/common/time/prometheus-duration';
import { parseFloat64, parseInteger } from '@tocsin/go/number/parse-number';
import { quote } from '@tocsin/go/text/quote';
import { RFC3339_NANO } from '@tocsin/go/time/format-time';
import { parseTime } from '@tocsin/go/time/parse-time';
import { compileSeriesMatcher } from '@tocsin/promql-engine/series-source';
import type { LabelMatcher } from '@tocsin/promql/ast';
import { parseMetricSelector } from '@tocsin/promql/parse-expression';

/** All errors read as in Prometheus' `web/api/v1/api.go`. */
export type Read<Value> = { readonly ok: true; readonly value: Value } | { readonly ok: false; readonly error: string };

function failed(error: string): { ok: false; error: string } {
  return { ok: false, error };
}

/** Beyond these no series has samples. */
export const MIN_TIME_MS = -8.64e15;
export const MAX_TIME_MS = 8.64e15;

/** How clients in Go write the earliest and the latest time. Source: Prometheus, `web/api/v1/api.go`. */
const TIME_LIMITS: ReadonlyMap<string, number> = new Map([
  ['-292273086-05-16T16:47:06Z', MIN_TIME_MS],
  ['292277025-08-18T07:12:54.999999999Z', MAX_TIME_MS],
]);

/** Unix seconds or RFC 3339, as epoch ms. */
export function readTime(text: string): Read<number> {
  const seconds = parseFloat64(text);
  if (seconds.ok) return { ok: true, value: clamp(Math.round(seconds.value * 1000)) };
  const time = parseTime(RFC3339_NANO, text);
  if (time.ok) {
    const { epochSec, nanosecond } = time.instant;
    return { ok: true, value: epochSec * 1000 + Math.floor(nanosecond / 1e6) };
  }
  const limit = TIME_LIMITS.get(text);
  return limit === undefined ? failed(`cannot parse ${quote(text)} to a valid timestamp`) : { ok: true, value: limit };
}

/** As a parameter that may be missing. */
export function readOptionalTime(name: string, text: string, missing: number): Read<number> {
  if (text === '') return { ok: true, value: missing };
  const time = readTime(text);
  return time.ok ? time : failed(`invalid time value for '${name}': ${time.error}`);
}

function clamp(ms: number): number {
  return Number.isNaN(ms) ? MIN_TIME_MS : Math.min(Math.max(ms, MIN_TIME_MS), MAX_TIME_MS);
}

/** Go keeps durations as ns in 64 bits. */
const MAX_SECONDS = 9_223_372_036;

/** Seconds or a duration such as `5m`, as ms with decimals. */
export function readDuration(text: string): Read<number> {
  const seconds = parseFloat64(text);
  if (seconds.ok) {
    const isInRange = Math.abs(seconds.value) <= MAX_SECONDS;
    if (isInRange) return { ok: true, value: seconds.value * 1000 };
    return failed(`cannot parse ${quote(text)} to a valid duration. It overflows int64`);
  }
  const duration = parsePrometheusDuration(text);
  return duration.ok ? { ok: true, value: duration.ms } : failed(`cannot parse ${quote(text)} to a valid duration`);
}

/** 0: no limit. */
export function readLimit(text: string): Read<number> {
  if (text === '') return { ok: true, value: 0 };
  const read = parseInteger(text);
  if (!read.ok) return read;
  return read.value < 0 ? failed('limit must be non-negative') : read;
}

/** The matchers of each `match[]`. A selector may match all series. */
export function readSelectors(texts: readonly string[]): Read<readonly (readonly LabelMatcher[])[]> {
  const selectors: (readonly LabelMatcher[])[] = [];
  for (const text of texts) {
    const parsed = parseMetricSelector(text);
    if (!parsed.ok) return failed(parsed.error);
    selectors.push(parsed.matchers);
  }
  return { ok: true, value: selectors };
}

/** The same for endpoints below `/api/v1/`, where each selector must leave out some series. */
export function readNarrowSelectors(texts: readonly string[]): ReturnType<typeof readSelectors> {
  const selectors = readSelectors(texts);
  if (!selectors.ok) return selectors;
  const isNarrow = selectors.value.every((matchers) => matchers.some((matcher) => !compileSeriesMatcher(matcher)('')));
  return isNarrow ? selectors : failed('match[] must contain at least one non-empty matcher');
}

/** An integer, or `missing` for the empty text; null if it is something else. */
export function readOptionalInteger(text: string, missing: number): number | null {
  if (text === '') return missing;
  const read = parseInteger(text);
  return read.ok ? read.value : null;
}
