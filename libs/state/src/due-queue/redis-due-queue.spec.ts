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

  it('selects partitions in which something is due, and some others in turn', () => {
    const { asked, othersDueMs } = times.select(partitions, 99);
    expect([asked.length, othersDueMs]).toEqual([MAX_POLLED_PARTITIONS, 100]);
    const selected = select(100);
    expect(selected).toHaveLength(MAX_POLLED_PARTITIONS + 1);
    expect(selected).toContain(last);
    expect(select(100)).not.toContain(last);
  });

  it('selects each partition after some claims, in case a message was lost', () => {
    const seen = new Set(Array.from({ length: 10 }, () => select(1)).flat());
    expect(seen.size).toBe(partitions.length);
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
