import { type Failure, type Result, toFailure } from '@tocsin/go/failure';
import { quote } from '@tocsin/go/text/quote';
import { type Labels, createLabels } from '@tocsin/labels/label-set';
import { readNumber } from './literals';
import { parseMetricSelector } from './parse-expression';

/**
 * One value of a test series: a number, no sample (`none`), a stale marker, or a native histogram, whose content is
 * ignored.
 */
export type SeriesValue = number | 'none' | 'stale' | 'histogram';

/** A series as written in the `input_series` of a promtool rule test. */
export interface SeriesDescription {
  /** Including `__name__`. */
  readonly labels: Labels;
  /** The values at evenly spaced times. */
  readonly values: readonly SeriesValue[];
}

type ParsedSeries = ({ ok: true } & SeriesDescription) | Failure;
type ParsedMetric = Result<{ labels: Labels }>;

/**
 * Parses a series in a test: `up{job="a"} 1x5 0 _ stale`. Values after the first `limit` are left out: some tests have
 * millions of them, as in `0x10000000`. Source: Prometheus `promql/parser`, series descriptions.
 */
export function parseSeries(text: string, limit = Infinity): ParsedSeries {
  const trimmed = text.trim();
  const [written = ''] = metricText.exec(trimmed) ?? [];
  const metric = parseMetric(written);
  if (!metric.ok) return metric;
  const rest = trimmed.slice(written.length);
  if (!/^(?:\s|$)/.test(rest)) return toFailure(`expected a blank between the series and ${quote(rest)}`);
  const sequence = parseValues(rest, limit);
  return sequence.ok ? { ok: true, labels: metric.labels, values: sequence.values } : sequence;
}

/** Matches the metric name and labels at the start of a test series. Quoted label values may contain braces. */
const metricText = /^[^\s{]*(?:\{(?:[^"'`}]|"(?:[^"\\]|\\.)*"|'(?:[^'\\]|\\.)*'|`[^`]*`)*\})?/;

/**
 * Parses the labels of one series, such as `up{job="a"}`. An empty string yields no labels, and labels with empty
 * values are dropped. Source: Prometheus's `ParseMetric`.
 */
export function parseMetric(text: string): ParsedMetric {
  if (text.trim() === '') return { ok: true, labels: {} };
  const parsed = parseMetricSelector(text);
  if (!parsed.ok) return parsed;
  const other = parsed.matchers.find(({ operator }) => operator !== '=');
  if (other !== undefined) return toFailure(`unexpected ${quote(other.operator)} in labels, expected "="`);
  const pairs = parsed.matchers.flatMap(({ name, value }) => (value === '' ? [] : [[name, value] as const]));
  return { ok: true, labels: createLabels(pairs) };
}

type ParsedValues = Result<{ values: readonly SeriesValue[] }>;

const HISTOGRAM = String.raw`\{\{.*?\}\}`;
/** Matches a number in a test series. `Inf` and `NaN` must not be followed by a letter, so `NaNx3` is invalid. */
const NUMBER = String.raw`[+-]?(?:[0-9.][0-9._]*(?:e[+-]?[0-9]+)?|(?:inf|nan)(?!\w))`;

/** Splits a test series' values at white space, except inside native histograms (`{{…}}`), which contain spaces. */
const items = new RegExp(`${HISTOGRAM}(?:[+-]${HISTOGRAM})?\\S*|\\S+`, 'g');
const gap = /^_(?:x([0-9]+))?$/;
const histogram = new RegExp(`^${HISTOGRAM}(?:(?:[+-]${HISTOGRAM})?x([0-9]+))?$`);
const number = new RegExp(`^(${NUMBER})(?:((?=[+-])${NUMBER})?x([0-9]+))?$`, 'i');

function parseValues(text: string, limit: number): ParsedValues {
  const values: SeriesValue[] = [];
  for (const [item] of text.matchAll(items)) {
    const parsed = parseItem(item);
    if (parsed === null) {
      const expected = 'a number, _ or stale, repeated as in 1x3, 1+2x3 or _x3';
      return toFailure(`invalid value ${quote(item)}: expected ${expected}`);
    }
    let { value } = parsed;
    for (let at = 0; at < parsed.count && values.length < limit; at++) {
      values.push(value);
      // Add the step repeatedly, as Prometheus does. Multiplying it by the index would round differently.
      if (typeof value === 'number') value += parsed.step;
    }
  }
  return { ok: true, values };
}

interface Item {
  readonly value: SeriesValue;
  readonly count: number;
  /** The increment between consecutive values, such as the 2 in `1+2x3`. */
  readonly step: number;
}

function parseItem(text: string): Item | null {
  if (text === 'stale') return { value: 'stale', count: 1, step: 0 };
  const none = gap.exec(text);
  if (none !== null) return { value: 'none', count: Number(none[1] ?? 1), step: 0 };
  const native = histogram.exec(text);
  if (native !== null) return { value: 'histogram', count: Number(native[1] ?? 0) + 1, step: 0 };
  const [, first = '', added = '0', times = '0'] = number.exec(text) ?? [];
  const value = readSigned(first);
  const step = readSigned(added);
  return value === null || step === null ? null : { value, count: Number(times) + 1, step };
}

/** Parses a number with an optional sign, or returns null if it is invalid. */
export function readSigned(text: string): number | null {
  const read = readNumber(text.replace(/^[+-]/, ''));
  if (!read.ok) return null;
  return text.startsWith('-') ? -read.value : read.value;
}
