import { ALL_FEATURES } from '@tocsin/promql/features';
import { parseExpression } from '@tocsin/promql/parse-expression';
import { describe, expect, it } from 'vitest';
import { findHistogramProblem } from './lint-histograms';

function checkSelector(text: string): string | null {
  const parsed = parseExpression(text, ALL_FEATURES);
  if (!parsed.ok) throw new Error(parsed.error);
  return findHistogramProblem(parsed.expression);
}

describe('findHistogramProblem', () => {
  it.each([
    ['histogram_count(sum(rate(x[5m]))) < 1', 'use x_count'],
    ['histogram_avg(rate(x[5m]))', 'use rate(x_sum[5m]) / rate(x_count[5m])'],
    ['up and histogram_stddev(x) > 1', 'use histogram_quantile with x_bucket'],
    ['histogram_sum(x) or histogram_sum(y)', 'use x_sum'],
    ['rate(x_bucket{le="1"}[5m]) / rate(x_count[5m])', 'write le="1.0"'],
  ])('says what to write instead of %s', (text, advice) => expect(checkSelector(text)).toContain(advice));

  it.each([
    'histogram_quantile(0.9, rate(x_seconds[5m]))',
    'histogram_count(rate(x[5m])) or rate(x_count[5m])',
    'up unless histogram_count(x)',
    'absent(histogram_count(x))',
    'x_bucket{le=~"1(.0)?"} + x_bucket{le="0.5"}',
  ])('accepts %s', (text) => expect(checkSelector(text)).toBeNull());
});
