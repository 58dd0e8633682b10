import { describe, expect, it } from 'vitest';
import { forEachInSlices, runToCompletion, runInSlices, type Sliced, sortInSlices } from './slices';

/** Each step takes this long, in milliseconds. */
function* work(steps: readonly number[], pass: (ms: number) => void = () => {}): Sliced<string> {
  for (const ms of steps) {
    pass(ms);
    yield;
  }
  return 'done';
}

describe('runToCompletion', () => {
  it('returns the result', () => expect(runToCompletion(work([1, 1]))).toBe('done'));
});

describe('runInSlices', () => {
  it.each([
    ['short work without a pause', [3, 3, 3], []],
    ['a pause when 10 ms have passed', [4, 4, 4, 4, 4, 4, 1], [12, 24]],
    ['long steps one by one', [50, 1, 30], [50, 81]],
  ])('does %s', async (_, steps, expected) => {
    let nowMs = 0;
    const pauses: number[] = [];
    const pace = { nowMs: () => nowMs, pause: async () => void pauses.push(nowMs) };
    const result = runInSlices(
      work(steps, (ms) => (nowMs += ms)),
      pace,
    );
    expect(await result).toBe('done');
    expect(pauses).toEqual(expected);
  });

  it('lets everything else run in a pause', async () => {
    const events: string[] = [];
    setImmediate(() => events.push('request'));
    let nowMs = 0;
    await runInSlices(
      work([20, 20], (ms) => (nowMs += ms)),
      { nowMs: () => nowMs },
    );
    expect([...events, 'done']).toEqual(['request', 'done']);
  });

  it('throws what the work throws', async () => {
    const failing = function* (): Sliced<void> {
      yield;
      throw new Error('unreadable');
    };
    await expect(runInSlices(failing())).rejects.toThrow('unreadable');
  });
});

interface Item {
  readonly key: number;
  readonly at: number;
}

const byKey = (a: Item, b: Item): number => a.key - b.key;

describe('sortInSlices', () => {
  it.each([0, 1, 2, 511, 512, 513, 1_024, 5_000])('sorts %i items, and keeps the order of equal ones', (length) => {
    const items = Array.from({ length }, (_, at) => ({ key: (at * 7_919) % 97, at }));
    expect(runToCompletion(sortInSlices(items, byKey))).toEqual([...items].sort(byKey));
  });

  it('compares at most some thousand items without a pause', () => {
    const items = Array.from({ length: 20_000 }, (_, at) => ({ key: (at * 7_919) % 10_007, at }));
    let compared = 0;
    let most = 0;
    const sorting = sortInSlices(items, (a, b) => {
      compared++;
      return byKey(a, b);
    });
    for (let step = sorting.next(); step.done !== true; step = sorting.next()) {
      most = Math.max(most, compared);
      compared = 0;
    }
    expect(Math.max(most, compared)).toBeLessThan(6_000);
  });
});

describe('forEachInSlices', () => {
  it('visits each item in order, and yields after every 16', () => {
    const items = Array.from({ length: 40 }, (_, index) => index);
    const visited: number[] = [];
    const steps = forEachInSlices(items, (item) => visited.push(item));
    expect(Array.from(steps, () => visited.length)).toEqual([16, 32]);
    expect(visited).toEqual(items);
  });

  it('yields sooner after large items', () => {
    const visited: number[] = [];
    const steps = forEachInSlices([1, 100, 8, 8, 1], (size) => visited.push(size), Number);
    expect(Array.from(steps, () => visited.length)).toEqual([2, 4]);
  });
});
