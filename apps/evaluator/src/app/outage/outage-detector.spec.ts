import { nullLog } from '@tocsin/common/log/log';
import { FakeClock } from '@tocsin/common/testing/fake-clock';
import { expect, it } from 'vitest';
import { OutageDetector } from './outage-detector.task';

it('stays in outage mode while Redis passes its checks but keeps rejecting other commands', async () => {
  const clock = new FakeClock();
  const detector = new OutageDetector(async () => {}, 30_000, clock, nullLog);
  const switches: boolean[] = [];
  detector.onSwitch(() => switches.push(detector.isInOutageMode));
  await detector.start();
  for (let second = 0; second < 60; second += 5) {
    detector.recordFailure();
    await clock.advance(5_000);
    expect(detector.isInOutageMode).toBe(second >= 30);
  }
  await clock.advance(5_000);
  expect(switches).toEqual([true, false]);
});
