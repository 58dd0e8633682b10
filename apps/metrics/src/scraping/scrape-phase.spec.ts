import { describe, expect, it } from 'vitest';
import { firstScrapeMs, nextScrapeMs, getScrapeOffsetMs, sampleTimeMs } from './scrape-phase';

describe('the times of scrapes', () => {
  it('are spread over the interval', () => {
    const phases = Array.from({ length: 1_000 }, (_, at) => getScrapeOffsetMs(`target ${at}`, 15_000));
    for (const third of [0, 1, 2]) {
      const count = phases.filter((phase) => Math.floor(phase / 5_000) === third).length;
      expect(count).toBeGreaterThan(250);
    }
  });

  it.each([
    [100_000, 103_000],
    [102_999, 103_000],
    [103_000, 113_000],
    [112_000, 113_000],
  ])('begin at %i with %i', (nowMs, firstMs) => expect(firstScrapeMs(3_000, 10_000, nowMs)).toBe(firstMs));

  it.each([
    ['after a fast scrape', 103_010, 113_000],
    ['after one that took as long as the interval', 113_005, 113_000],
    ['after one that took longer than two', 123_005, 133_000],
    ['after the machine was suspended', 999_000, 1_003_000],
    ['after the clock was set back', 51_000, 53_000],
  ])('stay in phase %s', (_, nowMs, nextMs) => expect(nextScrapeMs(103_000, 10_000, nowMs)).toBe(nextMs));

  it.each([
    [10_000, 103_000, 103_000],
    [10_000, 103_002, 103_000],
    [10_000, 102_999, 103_000],
    [10_000, 103_003, 103_003],
    [100, 103_002, 103_002],
  ])('are those of the samples if they are close: interval %i, now %i', (intervalMs, nowMs, timeMs) => {
    expect(sampleTimeMs(103_000, intervalMs, nowMs)).toBe(timeMs);
  });
});
