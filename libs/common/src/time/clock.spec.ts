import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { FakeClock } from '../testing/fake-clock';
import { MachineClock, sleep, getMsUntilNextSecond } from './clock';

describe('MachineClock', () => {
  let wallMs = 0;
  let monotonicMs = 0;
  const clock = (): MachineClock => {
    return new MachineClock(
      () => wallMs,
      () => monotonicMs,
    );
  };

  beforeEach(() => {
    wallMs = 1_000_000;
    monotonicMs = 500.4;
  });

  it('starts at the wall time and runs with the monotonic time', () => {
    const subject = clock();
    wallMs += 250;
    monotonicMs += 250;
    expect(subject.nowMs()).toBe(1_000_250);
  });

  it('follows a wall clock that is set back', () => {
    const subject = clock();
    wallMs += 300_000;
    monotonicMs += 3_000;
    expect(subject.nowMs()).toBe(1_300_000);
    wallMs -= 297_000;
    expect(subject.nowMs()).toBe(1_003_000);
  });

  it('runs at half speed instead if the difference is small', () => {
    const subject = clock();
    const times = [0, 400, 400, 1_000].map((ms, at) => {
      wallMs += ms;
      monotonicMs += ms;
      const nowMs = subject.nowMs();
      if (at === 0) wallMs -= 600;
      return nowMs - 1_000_000;
    });
    expect(times).toEqual([0, 200, 400, 1_200]);
  });

  it('includes the time of a suspension', () => {
    const subject = clock();
    wallMs += 60_000;
    expect(subject.nowMs()).toBe(1_060_000);
  });

  it('is never behind the wall clock, not even by a fraction of a ms', () => {
    const subject = clock();
    wallMs += 1;
    monotonicMs += 0.3;
    expect(subject.nowMs()).toBe(1_000_001);
    wallMs += 400;
    monotonicMs += 1;
    expect(subject.nowMs()).toBe(1_000_401);
  });

  it('returns whole ms', () => {
    const subject = clock();
    monotonicMs += 0.9;
    expect(subject.nowMs()).toBe(1_000_000);
  });
});

describe('timers of MachineClock', () => {
  let suspendedMs = 0;

  beforeEach(() => {
    suspendedMs = 0;
    vi.useFakeTimers();
  });

  afterEach(() => {
    // First, because restoring a spy on a fake timer makes it global again.
    vi.restoreAllMocks();
    vi.useRealTimers();
  });

  const start = (delayMs: number) => {
    const run = vi.fn();
    const clock = new MachineClock(
      () => Date.now() + suspendedMs,
      () => performance.now(),
    );
    return { run, timer: clock.setTimer(delayMs, run) };
  };

  it('fire once, at their time', () => {
    const { run } = start(1_000);
    vi.advanceTimersByTime(999);
    expect(run).not.toHaveBeenCalled();
    vi.advanceTimersByTime(60_000);
    expect(run).toHaveBeenCalledTimes(1);
  });

  it('never have a negative delay, about which Node.js prints a warning', () => {
    const setTimeout = vi.spyOn(globalThis, 'setTimeout');
    const { run } = start(-8);
    expect(setTimeout).toHaveBeenCalledWith(expect.any(Function), 0);
    vi.advanceTimersByTime(0);
    expect(run).toHaveBeenCalledTimes(1);
  });

  it('may be longer than Node allows', () => {
    const days30 = 30 * 86_400_000;
    const { run } = start(days30);
    vi.advanceTimersByTime(days30 - 1);
    expect(run).not.toHaveBeenCalled();
    vi.advanceTimersByTime(1);
    expect(run).toHaveBeenCalledTimes(1);
  });

  it('fire soon after a suspension of the machine', () => {
    const { run } = start(3_600_000);
    suspendedMs = 3_600_000;
    vi.advanceTimersByTime(60_000);
    expect(run).toHaveBeenCalledTimes(1);
  });

  it('do not wait longer if the wall clock is set back', () => {
    suspendedMs = 86_400_000;
    const { run } = start(100_000);
    vi.advanceTimersByTime(30_000);
    suspendedMs = 0;
    vi.advanceTimersByTime(69_999);
    expect(run).not.toHaveBeenCalled();
    vi.advanceTimersByTime(1);
    expect(run).toHaveBeenCalledTimes(1);
  });

  it('can be cancelled, even after the first check of the clock', () => {
    const { run, timer } = start(200_000);
    vi.advanceTimersByTime(130_000);
    timer.cancel();
    vi.advanceTimersByTime(200_000);
    expect(run).not.toHaveBeenCalled();
  });
});

describe('getMsUntilNextSecond', () => {
  it.each([
    [5_000, 1_000],
    [5_001, 999],
    [5_999, 1],
  ])('of %i ms is %i ms', (nowMs, delayMs) => {
    expect(getMsUntilNextSecond(nowMs)).toBe(delayMs);
  });
});

describe('sleep', () => {
  it('ends after the given time', async () => {
    const clock = new FakeClock();
    const done = vi.fn();
    void sleep(clock, 100).then(done);
    await clock.advance(99);
    expect(done).not.toHaveBeenCalled();
    await clock.advance(1);
    expect(done).toHaveBeenCalled();
  });

  it.each(['before', 'during'])('ends early and removes its timer when aborted %s it', async (when) => {
    const clock = new FakeClock();
    const abort = new AbortController();
    if (when === 'before') abort.abort();
    const sleeping = sleep(clock, 100, abort.signal);
    abort.abort();
    await sleeping;
    expect(clock.pendingTimers).toBe(0);
  });
});
