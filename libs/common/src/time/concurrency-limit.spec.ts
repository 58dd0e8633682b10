import { describe, expect, it } from 'vitest';
import { ConcurrencyLimit } from './concurrency-limit';

describe('ConcurrencyLimit', () => {
  it('starts waiting tasks in order when a running one ends or fails', async () => {
    const limit = new ConcurrencyLimit(2);
    const started: number[] = [];
    const ends: ((error?: Error) => void)[] = [];
    const task = (id: number) => () => {
      started.push(id);
      return new Promise<number>((resolve, reject) => {
        ends[id] = (error) => (error ? reject(error) : resolve(id));
      });
    };
    const results = [0, 1, 2, 3].map((id) => limit.run(task(id)));
    expect(started).toEqual([0, 1]);
    ends[1]?.(new Error('no'));
    await expect(results[1]).rejects.toThrow('no');
    expect(started).toEqual([0, 1, 2]);
    ends[0]?.();
    expect(await results[0]).toBe(0);
    expect(started).toEqual([0, 1, 2, 3]);
    ends[2]?.();
    ends[3]?.();
    expect(await Promise.all([results[2], results[3]])).toEqual([2, 3]);
  });
});
