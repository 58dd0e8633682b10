import { describe, expect, it, vi } from 'vitest';
import { nullLog } from '../log/log';
import { FakeClock } from '../testing/fake-clock';
import { captureUnhandledRejections } from '../testing/rejections';
import { PeriodicTask } from './periodic-task';

function begin(round: () => void | Promise<void>, delayMs = () => 1_000) {
  const clock = new FakeClock(0);
  const log = { ...nullLog, error: vi.fn(), info: vi.fn() };
  const report = { log, failed: 'broken', recovered: 'works again' };
  const repeated = new PeriodicTask({ clock, delayMs, round, report });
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
    expect(log.error).toHaveBeenCalledWith(
      'broken',
      { err: 'no' },
      expect.objectContaining({ file: 'periodic-task.spec.ts' }),
    );
    await clock.advance(2_000);
    expect(round).toHaveBeenCalledTimes(3);
    expect(log.info).toHaveBeenCalledTimes(1);
  });

  it('carries on while the delay throws, and logs that once', async () => {
    const round = vi.fn();
    const delayMs = vi.fn((): number => {
      throw new Error('no');
    });
    const { clock, log } = begin(round, delayMs);
    await clock.advance(15_000);
    expect([round, log.error, log.info].map(({ mock }) => mock.calls.length)).toEqual([3, 1, 0]);
    delayMs.mockReturnValue(1_000);
    await clock.advance(7_000);
    expect([round, log.error, log.info].map(({ mock }) => mock.calls.length)).toEqual([6, 1, 1]);
  });

  it('reports an exception as unhandled if it has no messages to log, and carries on', async () => {
    const reported = captureUnhandledRejections();
    const clock = new FakeClock(0);
    const defect = new Error('defect');
    new PeriodicTask({ clock, delayMs: () => 1_000, round: () => Promise.reject(defect) }).start();
    await clock.advance(2_000);
    expect(reported).toEqual([defect, defect]);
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
