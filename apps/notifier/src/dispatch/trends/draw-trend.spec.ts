import { documentedMetrics, toMetricDocRow } from '@tocsin/common/testing/metrics-doc';
import { HOUR_MS, MINUTE_MS } from '@tocsin/common/time/units';
import { describe, expect, it } from 'vitest';
import { drawTrend, findTrendCondition, getTrendRange } from './draw-trend';
import { trendMetrics } from './trends.metrics';

/** Draws an hour. `getValue` returns null for a minute without data. */
function draw(expr: string, getValue: (minute: number) => number | null) {
  const values = Array.from({ length: 61 }, (_, minute) => getValue(minute));
  const points = values.flatMap((value, minute) => (value === null ? [] : [[minute * MINUTE_MS, value] as const]));
  return drawTrend({ ...getTrendRange(HOUR_MS), points, format: String }, findTrendCondition(expr)!);
}

describe('findTrendCondition', () => {
  it.each(['a == 1', 'a != 1', 'a > b', 'a > 1 < 5', 'a > 1 or b > 1', 'a < -1', 'a < Inf', 'absent(a)'])(
    'finds none in %s',
    (expr) => expect(findTrendCondition(expr)).toBeNull(),
  );
});

describe('drawTrend', () => {
  it.each<[what: string, expr: string, getValue: (minute: number) => number | null, line: string | undefined]>([
    ['a steady rise', 'a > 50', (minute) => minute, '▁▂▂▃▃▄▄▅▆▆▇▇ 0 → 60 in 1h'],
    ['a small change as small', 'a > 50', (minute) => 900 + minute, '▇▇▇▇▇▇▇▇▇▇▇▇ 900 → 960 in 1h'],
    ['a short spike', 'a > 50', (minute) => ({ 12: 70, 60: 65 })[minute] ?? 1, '▁▁▇▁▁▁▁▁▁▁▁▇ 1 → 65 in 1h'],
    ['a short dip', '5 > a', (minute) => ({ 12: 1, 60: 2 })[minute] ?? 70, '▇▇▁▇▇▇▇▇▇▇▇▁ 70 → 2 in 1h'],
    ['a new series', 'a > 50', (minute) => (minute < 52 ? null : minute), '··········▇▇ 52 → 60 in 8m'],
    ['nothing for two values', 'a > 0', (minute) => minute % 2, undefined],
    ['nothing for a negative value', 'a > 50', (minute) => minute - 1, undefined],
  ])('draws %s', (_, expr, getValue, line) => expect(draw(expr, getValue)?.line).toBe(line));

  it('splits the bars at the threshold, and tells zero from missing data', () => {
    const trend = draw('a >= 42', (minute) => ({ 0: 0, 4: 42, 6: 84 })[minute] ?? null);
    expect(trend).toMatchObject({ condition: 'at or above 42', thresholdHeight: 42, bars: { length: 30 } });
    expect(trend?.bars.slice(0, 4)).toEqual([
      { above: 0, below: 2, fires: false },
      { above: 0, below: 0, fires: false },
      { above: 0, below: 42, fires: true },
      { above: 42, below: 42, fires: true },
    ]);
  });
});

describe('trendMetrics', () => {
  it('are documented', () => {
    expect(documentedMetrics('Notifier, trends')).toEqual(Object.values(trendMetrics).map(toMetricDocRow));
  });
});
