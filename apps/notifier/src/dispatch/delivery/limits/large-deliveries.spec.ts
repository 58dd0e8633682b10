import { FakeClock } from '@tocsin/common/testing/fake-clock';
import { pause } from '@tocsin/common/time/slices';
import { describe, expect, it } from 'vitest';
import { aNotifiedAlert } from '../../../receivers/integration.contract';
import { isLargeNotification, LargeDeliveries } from './large-deliveries.service';

describe('isLargeNotification', () => {
  it.each([
    [10_000, 2_000, false],
    [10_001, 0, true],
    [1, 100_000, false],
    [2, 100_000, true],
  ])('judges %i alerts of %i characters', (count, length, expected) => {
    const alert = aNotifiedAlert({ annotations: { text: 'x'.repeat(length) } });
    const stored = { ...alert, resolution: undefined, timeout: false, updatedAtMs: 0, settledIn: [] };
    expect(
      isLargeNotification(
        Array.from({ length: count }, () => alert),
        { get: () => stored },
      ),
    ).toBe(expected);
  });
});

describe('LargeDeliveries', () => {
  it('runs two deliveries at a time for each integration', () => {
    const aClaim = (partition: string) => ({
      partition,
      unfinished: 0,
      id: 'g',
      token: 1,
      revision: 1,
      dueMs: 0,
    });
    const deliveries = new LargeDeliveries(new FakeClock(0));
    const claims = ['a', 'a', 'a', 'b'].map(aClaim);
    expect(claims.map((claim) => deliveries.tryEnter(claim))).toEqual([true, true, false, true]);
    deliveries.leave(claims[2]!);
    expect(deliveries.tryEnter(aClaim('a'))).toBe(false);
    deliveries.leave(claims[0]!);
    expect(deliveries.tryEnter(aClaim('a'))).toBe(true);
  });

  it('starts the first delivery right away, and the next one after a gap that follows the rendering', async () => {
    const clock = new FakeClock(0);
    const deliveries = new LargeDeliveries(clock);
    const startsMs: number[] = [];
    const render = (): void => {
      startsMs.push(clock.nowMs());
      clock.set(clock.nowMs() + 1_000);
    };
    void deliveries.waitForTurn().then(render);
    void deliveries.waitForTurn().then(render);
    await pause();
    await pause();
    await clock.advance(200);
    expect(startsMs).toEqual([0, 1_200]);
  });

  it('releases all waiting deliveries without a gap after it has stopped', async () => {
    const deliveries = new LargeDeliveries(new FakeClock(0));
    const turns = Array.from({ length: 40 }, () => deliveries.waitForTurn());
    deliveries.stop();
    expect(await Promise.all(turns)).toHaveLength(40);
  });
});
