import { FakeClock } from '@tocsin/common/testing/fake-clock';
import { MemoryStore } from '@tocsin/state/disk/disk-table';
import { DiskDueQueue } from '@tocsin/state/due-queue/disk-due-queue';
import { describe, expect, it, vi } from 'vitest';
import { PhoneLine } from './phone-line.task';

const INTERVAL_MS = 120_000;

function setUp() {
  const clock = new FakeClock();
  const time = { ms: clock.nowMs() };
  vi.spyOn(clock, 'nowMs').mockImplementation(() => time.ms);
  const queue = new DiskDueQueue({ queue: 'deliveries', store: new MemoryStore(), clock });
  const line = new PhoneLine(queue, 'alice/twilio/0', { perSecond: 1_000 / INTERVAL_MS, burst: 1 }, clock);
  return { time, queue, line };
}

describe('PhoneLine', () => {
  it('grants no call to a notifier that was paused while another one called', async () => {
    const { time, queue, line } = setUp();
    vi.spyOn(queue, 'arm').mockImplementationOnce(async () => {
      time.ms += 8_000;
      expect((await line.take()).isGranted).toBe(true);
    });
    expect(await line.take()).toEqual({ isGranted: false, freeAtMs: time.ms + INTERVAL_MS });
  });

  it('grants a call after the clock was set back', async () => {
    const { time, line } = setUp();
    await line.take();
    time.ms -= 3_600_000;
    expect(await line.take()).toEqual({ isGranted: true, freeAtMs: time.ms + INTERVAL_MS });
  });
});
