import { describe, expect, it } from 'vitest';
import { getBackoffMs } from './backoff';

describe('getBackoffMs', () => {
  it.each([
    [0, 0],
    [1, 100],
    [2, 200],
    [4, 800],
    [5, 1_000],
    [10_000, 1_000],
  ])('waits after %i failures for %i ms', (failures, ms) => {
    expect(getBackoffMs(failures, { firstMs: 100, maxMs: 1_000 })).toBe(ms);
  });

  it('grows by the given factor', () => {
    expect(getBackoffMs(3, { firstMs: 100, maxMs: 1_000, factor: 1.5 })).toBe(225);
  });
});
