import type { Labels } from '@tocsin/labels/label-set';
import { ALL_FEATURES } from '@tocsin/promql/features';
import { parseExpression } from '@tocsin/promql/parse-expression';
import { compileSeriesMatcher, type SeriesSource } from '@tocsin/promql-engine/series-source';
import { describe, expect, it } from 'vitest';
import { findConvertedHistogramError } from './converted-histograms';

const NOW_MS = 3_600_000;

/** Each series with the time of its last sample. */
const SERIES: readonly (readonly [Labels, number])[] = [
  [{ __name__: 'x_bucket', le: '+Inf', job: 'shop' }, NOW_MS],
  [{ __name__: 'http.duration_bucket', le: '+Inf' }, NOW_MS],
  [{ __name__: 'nightly_bucket', le: '+Inf' }, 0],
  [{ __name__: 'was_summary', quantile: '0.5' }, 0],
  [{ __name__: 'was_summary_bucket', le: '+Inf' }, NOW_MS],
  [{ __name__: 'both', job: 'gauge' }, NOW_MS],
  [{ __name__: 'both_bucket', le: '+Inf', job: 'histogram' }, NOW_MS],
  [{ __name__: 's3_bucket', name: 'logs' }, NOW_MS],
];

const select: SeriesSource['select'] = (matchers, fromMs) =>
  SERIES.flatMap(([labels, lastMs], id) => {
    const matches = matchers.every((matcher) => compileSeriesMatcher(matcher)(labels[matcher.name] ?? ''));
    return matches && lastMs >= fromMs ? [id] : [];
  });

function findError(text: string): string | null {
  const parsed = parseExpression(text, ALL_FEATURES);
  if (!parsed.ok) throw new Error(parsed.error);
  return findConvertedHistogramError(parsed.expression, { select }, NOW_MS - 300_000, NOW_MS);
}

describe('findConvertedHistogramError', () => {
  it.each([
    ['sum by (job) (rate(x[1m]))', 'x'],
    ['histogram_quantile(0.9, x{job="shop"}) > 1 and rate(x_count[1m]) > 0', 'x'],
    ['histogram_count(x) > 1 or up == 0', 'x'],
    ['histogram_sum(x) / x_count or vector(0)', 'x'],
    ['absent(x)', 'x'],
    ['{__name__=~"y|x"}', 'x'],
    ['{"http.duration"}', 'http.duration'],
    ['nightly', 'nightly'],
    ['was_summary', 'was_summary'],
    ['both{job="histogram"}', 'both'],
  ])('reports %s', (text, name) => expect(findError(text)).toContain(`"${name}" selects nothing`));

  it.each([
    'histogram_quantile(0.9, sum by (le) (rate(x_bucket[1m])))',
    'histogram_count(rate(x[1m])) or rate(x_count[1m])',
    'x{job="other"}',
    'histogram_quantile(0.9, unknown_seconds)',
    'both > 1',
    's3',
    '{job="shop"}',
  ])('accepts %s', (text) => expect(findError(text)).toBeNull());
});
