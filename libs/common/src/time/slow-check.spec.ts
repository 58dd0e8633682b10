import { describe, expect, it, vi } from 'vitest';
import { FakeClock } from '../testing/fake-clock';
import { SlowCheck } from './slow-check';

describe('SlowCheck', () => {
  it('reuses a result until it is too old or the input changes', async () => {
    const clock = new FakeClock(0);
    let runs = 0;
    const check = new SlowCheck<string, number>(clock, async () => ++runs);
    expect([await check.read('a', 10), await check.read('a', 10), await check.read('b', 10)]).toEqual([1, 1, 2]);
    clock.set(10);
    expect(await check.read('b', 10)).toBe(3);
  });

  it('waits only once for a run that hangs, and starts no other', async () => {
    const clock = new FakeClock(0);
    const run = vi.fn(() => new Promise<never>(() => {}));
    const check = new SlowCheck<string, never>(clock, run);
    const reading = check.read('a', 0);
    await clock.advance(1_000);
    expect([await reading, await check.read('a', 0), run.mock.calls.length]).toEqual([null, null, 1]);
  });
});
