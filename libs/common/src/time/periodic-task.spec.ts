import { describe, expect, it, vi } from 'vitest';
import { nullLog } from '../log/log';
import { FakeClock } from '../testing/fake-clock';
import { PeriodicTask } from './periodic-task';

function begin(round: () => void | Promise<void>) {
  const clock = new FakeClock(0);
  const log = { ...nullLog, error: vi.fn(), info: vi.fn() };
  const report = { log, failed: 'broken', recovered: 'works again' };
  const repeated = new PeriodicTask({ clock, delayMs: () => 1_000, round, report });
  repeated.start();
  return { clock, log, repeated };
}

describe('PeriodicTask', () => {
  it('repeats the work after the delay, even if it throws', async () => {
    const round = vi.fn<() => void>().mockImplementationOnce(() => {
      throw new Error('no');
    });
    const { clock, log } = begin(round);
    expect(round).not.toHaveBeenCalled();
    await clock.advance(1_000);
    expect(log.error).toHaveBeenCalledWith('broken', expect.anything());
    await clock.advance(2_000);
    expect(round).toHaveBeenCalledTimes(3);
    expect(log.info).toHaveBeenCalledTimes(1);
  });

  it('waits for the current round when it is stopped, and begins no other', async () => {
    let finish = (): void => {};
    const round = vi.fn(() => new Promise<void>((resolve) => (finish = resolve)));
    const { clock, repeated } = begin(round);
    await clock.advance(1_000);
    const stopped = vi.fn();
    const stopping = repeated.stop().then(stopped);
    await clock.advance(5_000);
    expect(stopped).not.toHaveBeenCalled();
    finish();
    await stopping;
    await clock.advance(5_000);
    expect(round).toHaveBeenCalledTimes(1);
  });
});
