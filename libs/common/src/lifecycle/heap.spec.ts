import { describe, expect, it } from 'vitest';
import { findOldSpaceBytes } from './heap';

const MIB = 1_024 * 1_024;

describe('findOldSpaceBytes', () => {
  it.each([
    ['--max-old-space-size=128 --max-semi-space-size=16', 176, 128],
    ['--max_old_space_size=128 --max-old-space-size=256', 448, 256],
    ['--max-old-space-size=0 --max-semi-space-size=16', 560, 512],
    ['', 4_288, 4_096],
    ['', 260, 130],
  ])('leaves out the young generation with "%s" and %i MiB in total', (flags, totalMib, expectedMib) => {
    expect(findOldSpaceBytes(flags, totalMib * MIB)).toBe(expectedMib * MIB);
  });
});
