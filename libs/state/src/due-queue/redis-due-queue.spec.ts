import { beforeEach, describe, expect, it } from 'vitest';
import { FirstDueTimes, MAX_POLLED_PARTITIONS } from './redis-due-queue';

const partitions = Array.from({ length: 10 * MAX_POLLED_PARTITIONS }, (_, index) => ({
  partition: `p${index}`,
  max: 1,
}));
const last = partitions.at(-1)!.partition;

describe('FirstDueTimes', () => {
  let times: FirstDueTimes;
  const select = (nowMs: number): string[] => times.select(partitions, nowMs).asked.map(({ partition }) => partition);

  beforeEach(() => {
    times = new FirstDueTimes();
    // The response to the first claim: only one partition has a member.
    expect(select(0)).toHaveLength(partitions.length);
    times.add(last, 100);
  });

  it('selects only partitions in which something is due until the next second', () => {
    expect(times.select(partitions, 99)).toEqual({ asked: [], othersDueMs: 100 });
    expect(select(100)).toEqual([last]);
    expect(select(999)).toEqual([]);
    expect(select(1_000)).toHaveLength(MAX_POLLED_PARTITIONS);
  });

  it.each([1_000, 50])(
    'polls each partition in turn with a claim every %i ms, in case a message was lost',
    (stepMs) => {
      select(100);
      const polled = Array.from({ length: 10_000 / stepMs }, (_, step) => select(1_000 + step * stepMs)).flat();
      expect([polled.length, new Set(polled).size]).toEqual([partitions.length, partitions.length]);
    },
  );

  it('keeps polling after the clock was set back', () => {
    select(3_600_000);
    expect(select(5_000)).toHaveLength(MAX_POLLED_PARTITIONS);
  });

  it('selects a partition to which work was added, also during a claim', () => {
    select(1);
    times.add('p2000', 2);
    times.add('p2000', 50);
    expect(select(2)).toContain('p2000');
    times.add('p2000', 3);
    // The response does not know that yet.
    times.add('p2000', 4_000);
    expect(select(3)).toContain('p2000');
  });

  it('selects all partitions after a claim without a response, and those that were left out of the last one', () => {
    times.forget();
    expect(select(1)).toHaveLength(partitions.length);
    times.select(partitions.slice(0, -1), 1);
    expect(select(1)).toContain(last);
  });
});
