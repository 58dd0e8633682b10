import { describe, expect, it } from 'vitest';
import { FakeClock } from '../testing/fake-clock';
import { ConfigReloader } from './config-reloader';

/** Each reload returns its number once `finish` is called. */
function someReloads() {
  const finish: (() => void)[] = [];
  const reloads = new ConfigReloader(
    () =>
      new Promise<{ ok: true; number: number }>((resolve) => {
        finish.push(() => resolve({ ok: true, number: finish.length }));
      }),
    new FakeClock(),
  );
  return { reloads, finish };
}

describe('ConfigReloader', () => {
  it('runs once more for all calls during a reload', async () => {
    const { reloads, finish } = someReloads();
    const first = reloads.reload();
    const later = [reloads.reload(), reloads.reload()];
    expect(finish).toHaveLength(1);
    finish[0]?.();
    expect(await first).toEqual({ ok: true, number: 1 });
    await expect.poll(() => finish.length).toBe(2);
    finish[1]?.();
    const second = { ok: true, number: 2 };
    expect(await Promise.all(later)).toEqual([second, second]);
  });

  it('finishes the current reload before it stops, and starts no other', async () => {
    const { reloads, finish } = someReloads();
    const first = reloads.reload();
    const second = reloads.reload();
    let isStopped = false;
    const stopped = reloads.stop().then(() => (isStopped = true));
    await Promise.resolve();
    expect(isStopped).toBe(false);
    finish[0]?.();
    await stopped;
    const refused = { ok: false, error: 'not reloaded: shutting down' };
    expect(await Promise.all([first, second, reloads.reload()])).toEqual([{ ok: true, number: 1 }, refused, refused]);
    expect(finish).toHaveLength(1);
  });

  /** `isUsable`: whether a reload succeeds. */
  function someFiles() {
    const state = { isUsable: false, times: [] as number[], clock: new FakeClock(0) };
    const reloads = new ConfigReloader(async () => {
      state.times.push(state.clock.nowMs() / 1_000);
      if (state.times.length === 2) throw new Error('no disk');
      return { ok: state.isUsable };
    }, state.clock);
    return { state, reloads };
  }

  it('repeats a failed reload that was not requested, with growing pauses, until one succeeds', async () => {
    const { state, reloads } = someFiles();
    expect(await reloads.reloadUntilDone()).toEqual({ ok: false });
    await state.clock.advance(1_000_000);
    state.isUsable = true;
    await state.clock.advance(1_000_000);
    expect(state.times).toEqual([0, 5, 15, 35, 75, 155, 315, 615, 915, 1_215]);
  });

  it('does not repeat a failed reload that was requested, and continues to repeat others until one succeeds', async () => {
    const { state, reloads } = someFiles();
    await reloads.reload();
    expect(state.clock.pendingTimers).toBe(0);
    await reloads.reloadUntilDone();
    await reloads.reload();
    expect(state.clock.pendingTimers).toBe(1);
    state.isUsable = true;
    await reloads.reload();
    expect(state.clock.pendingTimers).toBe(0);
  });

  it('repeats nothing once it is stopped', async () => {
    const { state, reloads } = someFiles();
    await reloads.reloadUntilDone();
    await reloads.stop();
    expect(state.clock.pendingTimers).toBe(0);
  });
});
