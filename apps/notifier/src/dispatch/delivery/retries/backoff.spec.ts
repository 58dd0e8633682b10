import { describe, expect, it } from 'vitest';
import { getRetryDelayMs } from './backoff';

describe('getRetryDelayMs', () => {
  it.each([
    [1, 0, 250],
    [1, 0.5, 500],
    [2, 0.5, 750],
    [30, 0.5, 60_000],
  ])('is, after attempt %i with jitter %d, %i ms', (attempts, jitter, ms) =>
    expect(getRetryDelayMs(attempts, jitter)).toBe(ms),
  );
});
