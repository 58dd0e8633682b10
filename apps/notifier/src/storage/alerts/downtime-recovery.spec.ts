import { type Log, nullLog } from '@tocsin/common/log/log';
import { AdjustableClock } from '@tocsin/common/testing/adjustable-clock';
import { FakeClock } from '@tocsin/common/testing/fake-clock';
import type { Clock } from '@tocsin/common/time/clock';
import { MemoryStore } from '@tocsin/state/disk/disk-table';
import type { Platform } from '@tocsin/state/instance/platform';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { anAlert } from '../../app/testing/an-alert';
import type { StateConnection } from '../connection/state-connection';
import type { RowTables } from '../shared-rows/row-tables';
import { DowntimeRecoveryService } from './downtime-recovery.service';
import { FakeAlertStore } from './fake-alert-store';
import { DiskLiveness, type Liveness, DOWNTIME_AFTER_MS } from './liveness.store';

const MINUTE_MS = 60_000;

class Setup {
  readonly clock = new FakeClock();
  readonly store = new MemoryStore();
  readonly alertStore = new FakeAlertStore();
  liveness: Omit<Liveness, 'lastBeatMs'> = new DiskLiveness(this.store);

  readonly listTables = vi.fn(() => []);

  guard(log: Log = nullLog, clock: Clock = this.clock): DowntimeRecoveryService {
    const tables = { all: this.listTables } as unknown as RowTables;
    const platform = { instance: 'self' } as Platform;
    const connection = { onSwitch: () => {} } as unknown as StateConnection;
    return new DowntimeRecoveryService(
      this.alertStore,
      this.liveness as Liveness,
      tables,
      platform,
      clock,
      log,
      connection,
    );
  }

  /** Stores an alert that was refreshed now. */
  put(fingerprint: string, lifetimeMs = 4 * MINUTE_MS): void {
    const nowMs = this.clock.nowMs();
    this.alertStore.put({ ...anAlert(fingerprint), endsAtMs: nowMs + lifetimeMs, updatedAtMs: nowMs });
  }

  endsIn(fingerprint: string): number {
    return (this.alertStore.alerts.get(fingerprint)?.endsAtMs ?? 0) - this.clock.nowMs();
  }

  /** Runs a notifier, then stops it for `ms`. Returns when it stopped. */
  async outage(ms: number, whileUp: () => void | Promise<void> = () => {}): Promise<number> {
    const guard = this.guard();
    await guard.start();
    await whileUp();
    const sinceMs = this.clock.nowMs();
    await guard.stop();
    this.clock.set(sinceMs + ms);
    return sinceMs;
  }
}

describe('DowntimeRecoveryService', () => {
  it('is clear after the first start', async () => {
    const setup = new Setup();
    const guard = setup.guard();
    expect(guard.isClear(setup.clock.nowMs())).toBe(false);
    expect(guard.notReadyBecause()).not.toBeNull();
    await guard.start();
    expect(guard.isClear(setup.clock.nowMs())).toBe(true);
    expect(guard.notReadyBecause()).toBeNull();
    await guard.stop();
    expect(setup.clock.pendingTimers).toBe(0);
  });

  it.each([
    ['Tocsin', true],
    ['Redis', undefined],
  ])('marks an alert as unconfirmed only if Tocsin itself was down: two hours without %s', async (what, expected) => {
    const setup = new Setup();
    const { clock, alertStore, liveness } = setup;
    const times = { updatedAtMs: clock.nowMs(), endsAtMs: clock.nowMs() + 4 * MINUTE_MS };
    await setup.outage(what === 'Tocsin' ? 120 * MINUTE_MS : 0);
    alertStore.put(anAlert('a', { ...times, generatorURL: 'http://prometheus/graph' }));
    // In outage mode, heartbeats go to a state in memory.
    const inOutageMode = vi.spyOn(liveness, 'beat').mockResolvedValue({ kind: 'ok' });
    const guard = setup.guard();
    await guard.start();
    await clock.advance(what === 'Redis' ? 120 * MINUTE_MS : 0);
    inOutageMode.mockRestore();
    await clock.advance(1_000);
    await guard.stop();
    expect([setup.endsIn('a'), alertStore.alerts.get('a')?.isUnconfirmed]).toEqual([4 * MINUTE_MS, expected]);
  });

  it('reports a suspended machine as a gap, even before its next heartbeat', async () => {
    const setup = new Setup();
    const { clock } = setup;
    const guard = setup.guard();
    await guard.start();
    const startMs = clock.nowMs();
    await clock.advance(MINUTE_MS);
    expect(guard.getGapEndMs(clock.nowMs())).toBe(startMs);
    const awakeMs = clock.nowMs() + 10 * MINUTE_MS;
    expect(guard.getGapEndMs(awakeMs)).toBe(awakeMs);
    clock.set(awakeMs);
    await clock.advance(MINUTE_MS);
    expect(guard.getGapEndMs(clock.nowMs())).toBe(awakeMs);
    await guard.stop();
  });

  it('changes no alert after a short restart', async () => {
    const setup = new Setup();
    await setup.outage(DOWNTIME_AFTER_MS, () => setup.put('x'));
    await setup.guard().start();
    expect(setup.endsIn('x')).toBe(4 * MINUTE_MS - DOWNTIME_AFTER_MS);
    expect(setup.alertStore.commits).toEqual([]);
  });

  it('gives alerts back the lifetime they had left when it stopped', async () => {
    const setup = new Setup();
    await setup.outage(6 * MINUTE_MS, async () => {
      setup.put('resolved', 10_000);
      setup.put('x');
      await setup.clock.advance(MINUTE_MS);
      // Received after the last heartbeat.
      await setup.clock.advance(500);
      setup.put('y');
    });
    const updatedAtMs = setup.alertStore.alerts.get('x')!.updatedAtMs;
    const warn = vi.fn();
    const guard = setup.guard({ ...nullLog, warn });
    await guard.start();
    expect(setup.endsIn('x')).toBe(3 * MINUTE_MS);
    expect(setup.endsIn('y')).toBe(4 * MINUTE_MS);
    expect(setup.endsIn('resolved')).toBeLessThan(0);
    expect(setup.alertStore.alerts.get('x')!.updatedAtMs).toBe(updatedAtMs);
    expect(guard.isClear(setup.clock.nowMs())).toBe(true);
    expect(warn).toHaveBeenCalledOnce();
    await guard.stop();
  });

  it('restores alerts in batches, once', async () => {
    const setup = new Setup();
    await setup.outage(6 * MINUTE_MS, async () => {
      for (let index = 0; index < 600; index++) setup.put(`f${index}`);
      await setup.clock.advance(2_000);
    });
    const guard = setup.guard();
    await guard.start();
    expect(setup.alertStore.commits.map(({ writes }) => writes.length)).toEqual([256, 256, 88]);
    await setup.clock.advance(MINUTE_MS);
    expect(setup.alertStore.commits).toHaveLength(3);
    expect(guard.isClear(setup.clock.nowMs())).toBe(true);
    await guard.stop();
  });

  it('is not clear while another notifier restores the alerts, and leaves that to it', async () => {
    const setup = new Setup();
    const sinceMs = await setup.outage(6 * MINUTE_MS, () => setup.put('x'));
    const shared = setup.liveness;
    let isLocked = true;
    setup.liveness = {
      beat: (nowMs) => shared.beat(nowMs),
      acquireRestoreLock: async (request) => (isLocked ? null : shared.acquireRestoreLock(request)),
      recovered: (owner, nowMs) => shared.recovered(owner, nowMs),
    };
    const guard = setup.guard();
    await guard.start();
    await setup.clock.advance(3_000);
    expect(guard.isClear(setup.clock.nowMs())).toBe(false);
    expect(setup.alertStore.commits).toEqual([]);

    // The other notifier has crashed without restoring any.
    isLocked = false;
    await setup.clock.advance(1_000);
    expect(guard.isClear(setup.clock.nowMs())).toBe(true);
    expect(setup.endsIn('x')).toBe(4 * MINUTE_MS - (sinceMs - setup.alertStore.alerts.get('x')!.updatedAtMs));
    await guard.stop();
  });

  it('continues where another notifier stopped, and restores no alert twice', async () => {
    const setup = new Setup();
    await setup.outage(6 * MINUTE_MS, async () => {
      for (const name of ['a', 'b', 'c']) setup.put(name);
      await setup.clock.advance(1_000);
    });
    await setup.liveness.acquireRestoreLock({ owner: 'dead', nowMs: 0, ttlMs: 1, doneTo: 'b' });
    await setup.guard().start();
    expect(setup.alertStore.commits.flatMap(({ writes }) => writes)).toMatchObject([{ fingerprint: 'c' }]);
  });

  it('ignores an alert that is refreshed while alerts are restored', async () => {
    const setup = new Setup();
    await setup.outage(6 * MINUTE_MS, async () => {
      for (const name of ['x', 'y']) setup.put(name);
      await setup.clock.advance(1_000);
    });
    setup.alertStore.beforeCommit = (alertStore) => {
      alertStore.beforeCommit = () => {};
      setup.put('x', 5 * MINUTE_MS);
    };
    await setup.guard().start();
    expect(setup.endsIn('x')).toBe(5 * MINUTE_MS);
    expect(setup.endsIn('y')).toBe(4 * MINUTE_MS - 1_000);
  });

  it('is not clear while the state is unavailable, and restores the alerts afterwards', async () => {
    const setup = new Setup();
    const shared = setup.liveness;
    let isUnavailable = false;
    setup.liveness = {
      beat: async (nowMs) => {
        if (isUnavailable) throw new Error('unavailable');
        return shared.beat(nowMs);
      },
      acquireRestoreLock: (request) => shared.acquireRestoreLock(request),
      recovered: (owner, nowMs) => shared.recovered(owner, nowMs),
    };
    const error = vi.fn();
    const guard = setup.guard({ ...nullLog, error });
    await guard.start();
    setup.put('x');
    await setup.clock.advance(1_000);
    isUnavailable = true;
    await setup.clock.advance(DOWNTIME_AFTER_MS);
    expect(guard.isClear(setup.clock.nowMs())).toBe(true);
    await setup.clock.advance(1);
    expect(guard.isClear(setup.clock.nowMs())).toBe(false);
    expect(guard.notReadyBecause()).toContain('unavailable');
    await setup.clock.advance(6 * MINUTE_MS);
    expect(error).toHaveBeenCalledOnce();
    isUnavailable = false;
    await setup.clock.advance(1_000);
    expect(guard.isClear(setup.clock.nowMs())).toBe(true);
    expect(setup.endsIn('x')).toBeGreaterThan(3 * MINUTE_MS);
    await guard.stop();
  });

  it('is not clear when Redis is in use again after an outage, until it has restored the alerts there', async () => {
    const setup = new Setup();
    const shared = setup.liveness;
    const local = new DiskLiveness(new MemoryStore());
    let current = shared;
    setup.liveness = {
      beat: (nowMs) => current.beat(nowMs),
      acquireRestoreLock: (request) => current.acquireRestoreLock(request),
      recovered: (owner, nowMs) => current.recovered(owner, nowMs),
    };
    const guard = setup.guard();
    await guard.start();
    setup.put('x');
    current = local;
    await setup.clock.advance(6 * MINUTE_MS);
    expect(guard.isClear(setup.clock.nowMs())).toBe(true);
    current = shared;
    guard.waitForHeartbeat();
    expect(guard.isClear(setup.clock.nowMs())).toBe(false);
    await setup.clock.advance(1_000);
    expect(guard.isClear(setup.clock.nowMs())).toBe(true);
    expect(setup.endsIn('x')).toBe(4 * MINUTE_MS);
    await guard.stop();
  });

  it('is not clear after the process was suspended, until the next heartbeat', async () => {
    const setup = new Setup();
    const guard = setup.guard();
    await guard.start();
    setup.put('x');
    await setup.clock.advance(1_000);
    setup.clock.set(setup.clock.nowMs() + 6 * MINUTE_MS);
    expect(guard.isClear(setup.clock.nowMs())).toBe(false);
    await setup.clock.advance(1_000);
    expect(guard.isClear(setup.clock.nowMs())).toBe(true);
    expect(setup.endsIn('x')).toBeGreaterThan(3 * MINUTE_MS);
    await guard.stop();
  });

  it.each([
    ['the clock jumped forward', 0, 'The clock jumped forward, or the machine was suspended'],
    ['the process was stopped', 2 * MINUTE_MS, 'No notifier was running for a while'],
  ])('says why alerts get back their lifetime if %s', async (_, stoppedMs, reason) => {
    const setup = new Setup();
    const warn = vi.fn();
    let monotonicMs = 0;
    const log = { ...nullLog, warn };
    const now = vi.spyOn(performance, 'now').mockImplementation(() => monotonicMs);
    onTestFinished(() => now.mockRestore());
    const guard = setup.guard(log);
    await guard.start();
    setup.put('x');
    setup.clock.set(setup.clock.nowMs() + 2 * MINUTE_MS);
    monotonicMs += stoppedMs;
    await setup.clock.advance(1_000);
    expect(warn.mock.calls).toEqual([[expect.stringContaining(reason), expect.objectContaining({ alerts: 1 })]]);
    await guard.stop();
  });

  it('does not extend alerts if the clock was ahead for a moment', async () => {
    const setup = new Setup();
    const wall = new AdjustableClock(setup.clock);
    const guard = setup.guard(nullLog, wall);
    await guard.start();
    setup.put('x');
    await setup.clock.advance(1_000);
    wall.setBy(86_400_000);
    await setup.clock.advance(3_000);
    expect(setup.endsIn('x')).toBeGreaterThan(86_400_000);
    wall.setBy(-86_400_000);
    await setup.clock.advance(1_000);
    expect(setup.endsIn('x')).toBeLessThanOrEqual(4 * MINUTE_MS);
    expect(setup.endsIn('x')).toBeGreaterThan(3 * MINUTE_MS);
    expect(guard.isClear(wall.nowMs())).toBe(true);
    await guard.stop();
  });

  it.each<[string, readonly number[], number]>([
    ['reports a clock that was ahead', [86_400_000, -86_400_000], 1],
    ['does not trust a clock that is only set back', [-86_400_000], 0],
    ['does not trust a clock that is set back by more than it was ahead', [3_600_000, -86_400_000], 0],
  ])('%s', async (_, jumps, reports) => {
    const setup = new Setup();
    const wall = new AdjustableClock(setup.clock);
    const guard = setup.guard(nullLog, wall);
    await guard.start();
    for (const ms of jumps) {
      await setup.clock.advance(3_000);
      wall.setBy(ms);
    }
    await setup.clock.advance(3_000);
    expect(setup.listTables).toHaveBeenCalledTimes(reports);
    await guard.stop();
  });
});
