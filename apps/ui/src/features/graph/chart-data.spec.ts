import { describe, expect, it } from 'vitest';
import { toChartData, chooseRangeAround, parseRangeMs, createTimeRange } from './chart-data';

describe('toChartData', () => {
  it('puts values at their times, and nothing where a series has none or cannot be drawn', () => {
    const range = { startMs: 10_000, endMs: 30_000, stepMs: 5_000 };
    const values = [
      [10, '1'],
      [20, 'NaN'],
      [25, '+Inf'],
      [30, '-2.5'],
    ] as const;
    expect(toChartData([{ metric: {}, values }, { metric: {} }], range)).toEqual({
      times: [10, 15, 20, 25, 30],
      columns: [
        [1, null, null, null, -2.5],
        [null, null, null, null, null],
      ],
    });
  });
});

describe('createTimeRange', () => {
  it('is aligned to its step, and includes the whole range', () => {
    expect(createTimeRange(3_600_000, 10_000_001)).toEqual({ startMs: 6_396_000, endMs: 9_996_000, stepMs: 12_000 });
    expect(createTimeRange(60_000, 100_999)).toEqual({ startMs: 40_000, endMs: 100_000, stepMs: 1_000 });
  });

  it('has a length from the address: a name or seconds', () => {
    expect(['15m', '90', '', 'x', '-1'].map(parseRangeMs)).toEqual([900_000, 90_000, 3_600_000, 3_600_000, 3_600_000]);
  });
});

const MINUTE_MS = 60_000;
const nowMs = 1_000_000 * MINUTE_MS;

describe('chooseRangeAround', () => {
  it.each([
    [1, 15],
    [20, 60],
    [60, 180],
    [100, 180],
    [600, 750],
    [60_000, 10_080],
  ])('of an alert that has been firing for %i minutes are the last %i', (firing, range) => {
    const { startMs, endMs } = chooseRangeAround([{ startMs: nowMs - firing * MINUTE_MS, endMs: nowMs }], nowMs);
    expect((nowMs - endMs) / MINUTE_MS).toBeLessThan(range / 100);
    expect(Math.round((endMs - startMs) / MINUTE_MS)).toBeCloseTo(range, -1);
  });

  it('are the last three hours if nothing is firing', () => {
    const { startMs, endMs } = chooseRangeAround([], nowMs);
    expect((endMs - startMs) / MINUTE_MS).toBe(180);
  });
});
