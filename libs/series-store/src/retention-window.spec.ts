import { describe, expect, it } from 'vitest';
import { RetentionWindow } from './retention-window';

const MINUTE_MS = 60_000;
const HOUR_MS = 60 * MINUTE_MS;

describe('Window', () => {
  /** Where the window starts after each of these times, in hours before the first one. */
  const starts = (timesMs: readonly number[]): number[] => {
    const window = new RetentionWindow(24 * HOUR_MS, 0);
    return timesMs.map((nowMs) => {
      window.move(nowMs, 10 * MINUTE_MS);
      return window.startMs / HOUR_MS;
    });
  };

  it.each([
    ['moves with the clock', [10, 20, 30], [-24, -24 + 1 / 3, -23.5]],
    [
      'stays where it is if the clock jumps ahead for a moment',
      [10, 20, 6_000, 6_010, 50],
      [-24, -24 + 1 / 3, -24 + 1 / 3, -24 + 1 / 3, -24 + 1 / 3],
    ],
    ['follows a jump that lasts', [10, 6_000, 6_010, 6_020], [-24, -24, -24, 100 + 1 / 3 - 24]],
  ])('%s', (_, minutes, expected) => {
    const found = starts(minutes.map((minute) => minute * MINUTE_MS));
    expect(found.map((hours) => hours.toFixed(6))).toEqual(expected.map((hours) => hours.toFixed(6)));
  });

  it('ends now, or at the earlier time after a jump of the clock', () => {
    const window = new RetentionWindow(24 * HOUR_MS, 0);
    const ends = [10, 20, 6_000, 5, 15, 25].map((minute) => {
      window.move(minute * MINUTE_MS, 10 * MINUTE_MS);
      return window.endMs / MINUTE_MS;
    });
    expect(ends).toEqual([0, 20, 20, 5, 15, 25]);
  });
});
