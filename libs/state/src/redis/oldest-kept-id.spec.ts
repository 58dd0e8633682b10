import { describe, expect, it } from 'vitest';
import { getOldestKeptId } from './oldest-kept-id';

describe('getOldestKeptId', () => {
  it.each([
    ['keeps everything before the first entry is known', null, '0-0'],
    ['keeps entries of the last minute', '1767225600000-3', '1767225540000-0'],
    ['keeps 1,000 entries while the clock is behind the newest one', '1767225600000-1500', '1767225600000-500'],
  ])('%s', (_, newest, oldest) => {
    expect(getOldestKeptId(newest, 60_000)).toBe(oldest);
  });
});
