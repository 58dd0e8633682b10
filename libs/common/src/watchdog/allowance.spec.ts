import { describe, expect, it } from 'vitest';
import { getAllowanceMs } from './allowance';

describe('getAllowanceMs', () => {
  it.each([
    ['adds nothing for a small state, however long the process has run', false, 3_600_000, 100, 0],
    ['grows with the CPU time that the startup has needed', true, 2_600, 100, 26_000],
    ['grows with a large heap', false, 3_600_000, 628, 50_000],
  ])('%s', (_, isStarting, cpuMs, heapMib, expectedMs) => {
    expect(getAllowanceMs({ isStarting, cpuMs, heapBytes: heapMib * 2 ** 20 })).toBe(expectedMs);
  });
});
