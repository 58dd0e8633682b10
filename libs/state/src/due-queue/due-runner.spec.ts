import { createLog, nullLog } from '@tocsin/common/log/log';
import { AdjustableClock } from '@tocsin/common/testing/adjustable-clock';
import { FakeClock } from '@tocsin/common/testing/fake-clock';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { MemoryStore } from '../disk/disk-table';
import { DiskDueQueue } from './disk-due-queue';
import { DueRunner, type DueRunnerOptions, type LeasedClaim } from './due-runner';

const LEASE = 4_000;

describe('DueRunner', () => {
  let clock: FakeClock;
  let queue: DiskDueQueue;
  let runner: DueRunner;
  /** Batches handed out, and how to end each. */
  let handed: { at: number; claims: readonly LeasedClaim[]; end: () => void; fail: () => void }[];

  beforeEach(() => {
    clock = new FakeClock();
    queue = new DiskDueQueue({ queue: 'q', store: new MemoryStore(), clock });
    handed = [];
  });
  // Some handlers never end.
  afterEach(() => void runner.stop());

  const startMs = Date.UTC(2026, 0, 1);
  const start = (options: Partial<DueRunnerOptions> = {}): void => {
    runner = new DueRunner({
      queue,
      clock,
      leaseMs: LEASE,
      partitions: () => [{ partition: 'a', max: 100 }],
      handle: (claims) =>
        new Promise((end, reject) => {
          handed.push({ at: clock.nowMs() - startMs, claims, end, fail: () => reject(new Error('broken')) });
        }),
      mayClaim: () => true,
      onPoison: () => undefined,
      log: nullLog,
      ...options,
    });
    runner.start();
  };
  const arm = (id: string, dueMs: number): Promise<void> =>
    queue.arm([{ partition: 'a', id, dueMs: startMs + dueMs, mode: 'earlier' }]);
  const batches = (): string[][] => handed.map(({ claims }) => claims.map(({ id }) => id));
  const completeAll = async (batch: number): Promise<void> => {
    const claims = handed[batch]?.claims ?? [];
    await queue.complete(claims.map((claim) => ({ claim, unchanged: null, changed: clock.nowMs() })));
    handed[batch]?.end();
    await clock.advance(0);
  };

  it('starts a claim in every second, even if the previous claim ends in that second', async () => {
    const startedMs: number[] = [];
    queue.claim = async () => {
      startedMs.push(clock.nowMs() - startMs);
      await new Promise<void>((resolve) => clock.setTimer(2, resolve));
      return { claims: [], nextDueMs: null };
    };
    await clock.advance(999);
    start();
    await clock.advance(1_500);
    expect(startedMs).toEqual([999, 1_001, 2_000]);
  });

  it('lets selected entries overtake a backlog, which keeps its own turns', async () => {
    for (const at of [1, 2, 3]) await arm(`flood${at}`, -1_000 + at);
    await arm('page1', 0);
    await arm('page2', 100);
    start({
      partitions: (running) => [{ partition: 'a', max: 1 - running }],
      selectOvertaking: (ids) => ids.filter((id) => id.startsWith('page')),
    });
    await clock.advance(300);
    await completeAll(0);
    await completeAll(1);
    expect(batches()).toEqual([['flood1'], ['page1'], ['flood2'], ['page2']]);
  });

  it.each([
    ['never searches entries that are on time', 0, 0],
    ['searches a backlog once, however many batches it takes in that moment', -1_000, 1],
  ])('%s', async (_, dueMs, searches) => {
    for (let at = 0; at < 500; at++) await arm(`flood${at}`, dueMs);
    const selectOvertaking = vi.fn(() => []);
    start({ selectOvertaking });
    await clock.advance(0);
    expect([handed.length, selectOvertaking.mock.calls.length]).toEqual([5, searches]);
  });

  it('passes members to the handler at their due times, earliest first', async () => {
    await arm('later', 700);
    await arm('b', -1);
    await arm('a', -2);
    start();
    await clock.advance(0);
    await clock.advance(2_000);
    expect(batches()).toEqual([['a', 'b'], ['later']]);
    expect(handed.map(({ at }) => at)).toEqual([0, 700]);
  });

  it.each(['while it runs', 'before it starts'])('corrects due times after the clock was set back %s', async (when) => {
    const wall = new AdjustableClock(clock);
    queue = new DiskDueQueue({ queue: 'q', store: new MemoryStore(), clock: wall });
    const corrected: number[] = [];
    const run = () =>
      start({
        queue,
        clock: wall,
        maxDelayMs: () => 60_000,
        onBroughtForward: (count) => corrected.push(count),
      });
    if (when === 'while it runs') run();
    wall.setBy(86_400_000);
    await clock.advance(2_000);
    await arm('late', 86_430_000);
    await arm('soon', 50_000);
    wall.setBy(-86_400_000);
    if (when === 'before it starts') run();
    await clock.advance(1_000);
    expect(batches()).toEqual([['late']]);
    expect(corrected).toEqual([1]);
  });

  it('wakes up for members that are armed while it sleeps', async () => {
    await arm('far', 60_000);
    start();
    await clock.advance(100);
    await arm('near', 350);
    await arm('now', 0);
    await clock.advance(300);
    expect(handed.map(({ at }) => at)).toEqual([100, 350]);
  });

  it('claims every second without a notification', async () => {
    start({ queue: Object.assign(Object.create(queue) as DiskDueQueue, { onArmed: () => undefined }) });
    await clock.advance(1_500);
    await arm('x', 0);
    await clock.advance(499);
    expect(batches()).toEqual([]);
    await clock.advance(1);
    expect(batches()).toEqual([['x']]);
  });

  it('wakes up when a member completes with an earlier due time than all others', async () => {
    await arm('x', 0);
    start();
    await clock.advance(0);
    const [claim] = handed[0]?.claims ?? [];
    if (!claim) throw new Error('expected a claim');
    await queue.complete([{ claim, unchanged: clock.nowMs() + 50, changed: 0 }]);
    await clock.advance(50);
    expect(batches()).toEqual([['x'], ['x']]);
  });

  it('claims more while a handler is running, up to the capacity of the partitions', async () => {
    start({ partitions: () => [{ partition: 'a', max: 2 - runner.load }] });
    await arm('x', 0);
    await clock.advance(0);
    await arm('y', 0);
    await arm('z', 0);
    await clock.advance(0);
    expect(batches()).toEqual([['x'], ['y']]);
    await completeAll(0);
    expect(batches()).toEqual([['x'], ['y'], ['z']]);
  });

  it('claims at most 256 members of a partition at a time', async () => {
    await queue.arm(
      Array.from({ length: 300 }, (_, n) => ({ partition: 'a', id: `m${n}`, dueMs: startMs, mode: 'keep' as const })),
    );
    start({ partitions: () => [{ partition: 'a', max: 1_000 - runner.load }] });
    await clock.advance(0);
    expect(handed.map(({ claims }) => claims.length)).toEqual([256, 44]);
  });

  it('claims nothing while `mayClaim` is false', async () => {
    let may = false;
    await arm('x', 0);
    start({ mayClaim: () => may });
    await clock.advance(3_100);
    expect(batches()).toEqual([]);
    may = true;
    runner.wake();
    await clock.advance(0);
    expect(handed.map(({ at }) => at)).toEqual([3_100]);
  });

  it('renews the leases of running work only', async () => {
    await arm('x', 0);
    start();
    await clock.advance(20_000);
    expect(handed).toHaveLength(1);
    expect(handed[0]?.claims[0]?.isHeld()).toBe(true);
    await completeAll(0);
    await clock.advance(20_000);
    expect(handed).toHaveLength(1);
  });

  it('retries failed work when its lease has ended', async () => {
    await arm('x', 0);
    start();
    await clock.advance(0);
    handed[0]?.fail();
    await clock.advance(LEASE);
    expect(handed.map(({ at }) => at)).toEqual([0, LEASE]);
    expect(handed[1]?.claims[0]?.unfinished).toBe(1);
  });

  it.each([
    [new Error('a broken invariant'), ['partition', 'id', 'err', 'stack']],
    [new Error('Command timed out'), ['err']],
  ])('logs %s with the fields %j', async (error, names) => {
    await arm('x', 0);
    const logged: string[][] = [];
    const log = createLog((_level, _message, fields) => logged.push(Object.keys(fields)));
    start({ handle: () => Promise.reject(error), log });
    await clock.advance(0);
    expect(logged).toEqual([names]);
  });

  it('survives a handler that throws synchronously', async () => {
    await arm('x', 0);
    let calls = 0;
    start({
      handle: () => {
        calls++;
        throw new Error('at once');
      },
    });
    await clock.advance(LEASE + 1_000);
    expect(calls).toBe(2);
    expect(runner.load).toBe(0);
  });

  it('passes a member in a batch of its own after three unfinished claims', async () => {
    await queue.arm(['x', 'y'].map((id) => ({ partition: 'a', id, dueMs: startMs, mode: 'keep' as const })));
    for (let n = 0; n < 3; n++) {
      await queue.claim([{ partition: 'a', max: 9 }], 1);
      await clock.advance(1);
    }
    await arm('z', 0);
    start();
    await clock.advance(0);
    expect(batches()).toEqual([['z'], ['x'], ['y']]);
  });

  it('retries a member once a minute after five unfinished claims, and reports it', async () => {
    await arm('x', 0);
    for (let n = 0; n < 5; n++) {
      await queue.claim([{ partition: 'a', max: 9 }], 1);
      await clock.advance(1);
    }
    const poison: string[] = [];
    start({ onPoison: ({ id, unfinished }) => poison.push(`${id} ${unfinished}`) });
    await clock.advance(0);
    handed[0]?.fail();
    await clock.advance(59_000);
    expect(batches()).toEqual([['x']]);
    await clock.advance(1_001);
    expect(batches()).toEqual([['x'], ['x']]);
    expect(poison).toEqual(['x 5', 'x 6']);
    await completeAll(1);
    await arm('x', 70_000);
    await clock.advance(70_000);
    expect(handed[2]?.claims[0]?.unfinished).toBe(0);
  });

  it('claims again at the time passed to `wakeAt`', async () => {
    let max = 0;
    await arm('x', 0);
    start({ partitions: () => [{ partition: 'a', max }] });
    await clock.advance(0);
    max = 1;
    runner.wakeAt(startMs + 300);
    await clock.advance(299);
    expect(batches()).toEqual([]);
    await clock.advance(1);
    expect(batches()).toEqual([['x']]);
  });

  it('marks a claim as lost if another claimer has the member', async () => {
    await arm('x', 0);
    start();
    await clock.advance(0);
    const [claim] = handed[0]?.claims ?? [];
    if (!claim) throw new Error('expected a claim');
    await queue.complete([{ claim, unchanged: clock.nowMs() + 60_000, changed: 0 }]);
    expect(claim.isHeld()).toBe(true);
    await clock.advance(LEASE / 3);
    expect(claim.isHeld()).toBe(false);
  });

  it('does not claim its own work again after a pause longer than the lease', async () => {
    await arm('x', 0);
    start();
    await clock.advance(0);
    clock.set(clock.nowMs() + 2 * LEASE);
    expect(handed[0]?.claims[0]?.isHeld()).toBe(false);
    await clock.advance(2 * LEASE);
    expect(handed[0]?.claims[0]?.isHeld()).toBe(true);
    expect(batches()).toEqual([['x']]);
  });

  it('marks claims as lost that another claimer took during a pause', async () => {
    await arm('x', 0);
    start();
    await clock.advance(0);
    clock.set(clock.nowMs() + 2 * LEASE);
    const { claims } = await queue.claim([{ partition: 'a', max: 1 }], LEASE);
    await clock.advance(LEASE - 1);
    expect(handed[0]?.claims[0]?.isHeld()).toBe(false);
    expect(batches()).toEqual([['x']]);
    expect(await queue.extend(claims, LEASE)).toEqual([]);
  });

  it('reports a failure of the queue once, and retries with increasing delays', async () => {
    const errors = vi.fn();
    const infos = vi.fn();
    const claim = vi.spyOn(queue, 'claim').mockRejectedValue(new Error('unavailable'));
    await arm('x', 0);
    start({ log: { ...nullLog, error: errors, info: infos } });
    await clock.advance(5_000);
    expect(errors).toHaveBeenCalledTimes(1);
    expect(claim).toHaveBeenCalledTimes(6);
    claim.mockRestore();
    await clock.advance(2_000);
    expect(batches()).toEqual([['x']]);
    expect(infos).toHaveBeenCalledTimes(1);
  });

  it('renews leases immediately after a slow claim', async () => {
    await arm('x', 0);
    const claim = queue.claim.bind(queue);
    const extend = vi.spyOn(queue, 'extend');
    vi.spyOn(queue, 'claim').mockImplementationOnce(async (...args) => {
      const result = await claim(...args);
      clock.set(clock.nowMs() + 2_500);
      return result;
    });
    start();
    await clock.advance(0);
    expect(extend).toHaveBeenCalledTimes(1);
    await clock.advance(2_000);
    expect(handed[0]?.claims[0]?.isHeld()).toBe(true);
  });

  it('keeps claims until the end of their leases if renewals fail', async () => {
    const errors = vi.fn();
    await arm('x', 0);
    start({ log: { ...nullLog, error: errors } });
    await clock.advance(0);
    const extend = vi.spyOn(queue, 'extend').mockRejectedValue(new Error('unavailable'));
    await clock.advance(2_000);
    expect(handed[0]?.claims[0]?.isHeld()).toBe(true);
    extend.mockRestore();
    await clock.advance(10_000);
    expect(handed).toHaveLength(1);
    expect(errors).toHaveBeenCalledTimes(1);
  });

  describe('stop', () => {
    it('waits for running work and renews its leases', async () => {
      await arm('x', 0);
      await arm('y', 1_000);
      start();
      await clock.advance(0);
      let isStopped = false;
      void runner.stop().then(() => (isStopped = true));
      await clock.advance(10_000);
      expect(isStopped).toBe(false);
      expect(handed[0]?.claims[0]?.isHeld()).toBe(true);
      await completeAll(0);
      expect(isStopped).toBe(true);
      expect(batches()).toEqual([['x']]);
      expect(clock.pendingTimers).toBe(0);
    });

    it('releases members that were being claimed', async () => {
      await arm('x', 0);
      const claim = queue.claim.bind(queue);
      let answer = (): void => undefined;
      vi.spyOn(queue, 'claim').mockImplementation(async (...args) => {
        const result = await claim(...args);
        await new Promise<void>((done) => (answer = done));
        return result;
      });
      start();
      await clock.advance(0);
      const stopping = runner.stop();
      answer();
      await stopping;
      expect(handed).toEqual([]);
      expect(await queue.dueTimes('a', ['x'])).toEqual([startMs]);
    });
  });
});
