import { type Log, nullLog } from '@tocsin/common/log/log';
import { FakeClock } from '@tocsin/common/testing/fake-clock';
import { sleep } from '@tocsin/common/time/clock';
import type { Platform } from '@tocsin/state/instance/platform';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import type { StateStatus } from '../../storage/connection/state-status';
import type { LocalStateService } from './local-state.service';
import type { MergeBackService } from './merge-back.service';
import { OutageModeService } from './outage-mode.service';
import { OutageReportService } from './outage-report.service';
import type { StatePorts } from '../ports/state-ports';
import { notReadyBecause, readyNote } from '../state-readiness.service';
import type { StateSwitch } from './state-switch.store';
import { createSwitchedState } from './switched-state.store';
import { diskPorts } from '../testing/disk-ports';

const GRACE_MS = 30_000;
const RESTORING = 'restoring self';

class FakeRedis {
  epoch = 'e1';
  position = 10;
  checks = 0;
  isDown = false;
  isHanging = false;
  /** Whether no one gets the restore lock. */
  refusesRight = false;
  private published = 0;

  readonly port = {
    instance: 'one',
    restoring: RESTORING,
    check: async () => {
      if (this.isDown) throw new Error('down');
      if (this.isHanging) await new Promise(() => undefined);
      return { epoch: this.epoch, position: this.position, checks: ++this.checks };
    },
    take: async (expected: string) => {
      if (this.refusesRight || (this.epoch !== expected && this.epoch !== RESTORING)) return false;
      this.epoch = RESTORING;
      return true;
    },
    publish: async () => (this.epoch === RESTORING ? (this.epoch = `new ${++this.published}`) : null),
  };
}

let clock: FakeClock;
let redis: FakeRedis;
let shared: StatePorts & { alertStore: { position: number } };
let stateSwitch: StateSwitch;
let mode: OutageModeService;
/** `lostData` of each merge. */
let merges: boolean[];
let events: string[];
let infos: string[];
let phases: StateStatus['phase'][];
let mergeError: Error | null;
let readsForever: boolean;
/** How long each part of the shared state takes to read. */
let partDurationsMs: number[];

beforeEach(async () => {
  clock = new FakeClock();
  redis = new FakeRedis();
  const ports = diskPorts(clock);
  shared = {
    ...ports,
    alertStore: Object.create(ports.alertStore, { position: { value: 0, writable: true } }) as typeof ports.alertStore,
  };
  merges = [];
  events = [];
  infos = [];
  phases = [];
  mergeError = null;
  readsForever = false;
  partDurationsMs = [];
  const switched = createSwitchedState(shared, clock);
  stateSwitch = switched.stateSwitch;
  const load = async (onProgress: () => void) => {
    for (const durationMs of partDurationsMs) await sleep(clock, durationMs).then(onProgress);
    if (readsForever) await new Promise(() => undefined);
    Object.assign(shared.alertStore, { position: redis.position });
  };
  const open: LocalStateService['open'] = async () => {
    const none: ReadonlySet<string> = new Set();
    const changed = { alerts: none, groups: none, rows: new Map() };
    return {
      ports: diskPorts(clock),
      reachedAtMs: 0,
      openedAtMs: 0,
      lastKnownMs: new Map(),
      suspendedTimeouts: new Map(),
      changed,
    };
  };
  const mergeBack: MergeBackService['mergeBack'] = async (_, lostData) => {
    if (mergeError !== null) throw mergeError;
    merges.push(lostData);
    return { alerts: 0, silences: 0, acknowledgements: 0, records: 0 };
  };
  const log: Log = { ...nullLog, info: (message) => void infos.push(message) };
  mode = new OutageModeService(
    { redisOutageGraceMs: GRACE_MS },
    switched,
    { ...redis.port, load },
    { open } as LocalStateService,
    { mergeBack } as MergeBackService,
    new OutageReportService({ record: ({ message }) => void events.push(message) }, {
      instance: 'one',
      log,
    } as Platform),
    clock,
  );
  mode.onChange(({ phase }) => phase === 'starting' || phases.at(-1) === phase || phases.push(phase));
});
afterEach(() => mode.stop());

const start = async (): Promise<void> => {
  mode.start();
  await clock.advance(0);
};

describe('OutageModeService', () => {
  it('uses the shared state as soon as it has been read', async () => {
    await start();
    await mode.started;
    expect(mode.status()).toMatchObject({ phase: 'shared', isAvailable: true, epoch: 'e1' });
    expect(stateSwitch.mayClaim()).toBe(true);
    expect(merges).toEqual([]);
  });

  it('keeps reading a large state as long as it makes progress, and is not ready until then', async () => {
    partDurationsMs = [20_000, 20_000, 20_000, 20_000];
    await start();
    await clock.advance(79_000);
    expect(notReadyBecause(mode.status(), GRACE_MS)).toBe('the state is being read from Redis');
    await clock.advance(1_000);
    expect(phases).toEqual(['shared']);
  });

  it('enters outage mode if reading the state stalls', async () => {
    partDurationsMs = [20_000, 60_000];
    await start();
    await clock.advance(49_000);
    expect(phases).toEqual([]);
    await clock.advance(1_000);
    expect(phases).toEqual(['outage']);
  });

  it('stops immediately while the shared state is being read', async () => {
    readsForever = true;
    await start();
    let isStopped = false;
    void mode.stop().then(() => (isStopped = true));
    await clock.advance(0);
    expect(isStopped).toBe(true);
  });

  it('sets the epoch of a new Redis, and pauses before it claims work', async () => {
    redis.epoch = '';
    await start();
    expect(mode.status()).toMatchObject({ phase: 'shared', epoch: 'new 1' });
    expect(stateSwitch.mayClaim()).toBe(false);
    await clock.advance(2_000);
    expect(stateSwitch.mayClaim()).toBe(true);
  });

  it('waits for Redis during the grace period, and pauses before it claims work again', async () => {
    await start();
    redis.isDown = true;
    await clock.advance(GRACE_MS - 2_000);
    expect(mode.status()).toMatchObject({ phase: 'shared', isAvailable: false });
    expect(notReadyBecause(mode.status(), GRACE_MS)).toContain('Redis is unavailable');
    redis.isDown = false;
    await clock.advance(2_000);
    expect(stateSwitch.mayClaim()).toBe(false);
    await clock.advance(2_000);
    expect(stateSwitch.mayClaim()).toBe(true);
    expect(phases).toEqual(['shared']);
    expect(events).toEqual(['Redis unavailable for notifier one', 'Redis available again for notifier one']);
    expect(notReadyBecause(mode.status(), GRACE_MS)).toBe(null);
  });

  it('does not count the time in which the process was suspended', async () => {
    await start();
    redis.isDown = true;
    clock.set(clock.nowMs() + 2 * GRACE_MS);
    await clock.advance(0);
    expect(mode.status()).toMatchObject({ phase: 'shared', isAvailable: false });
    redis.isDown = false;
    await clock.advance(2_000);
    expect(phases).toEqual(['shared']);
  });

  it('does not count the time in which the process was suspended during a check', async () => {
    await start();
    for (const failed of ['the first', 'another']) {
      redis.isHanging = true;
      await clock.advance(failed === 'the first' ? 1_000 : 4_000);
      clock.set(clock.nowMs() + 2 * GRACE_MS);
      await clock.advance(0);
      expect(mode.status(), failed).toMatchObject({ phase: 'shared', isAvailable: false });
      redis.isHanging = false;
      await clock.advance(2_000);
      expect(mode.status(), failed).toMatchObject({ phase: 'shared', isAvailable: true });
    }
    expect(phases).toEqual(['shared']);
  });

  it('enters outage mode after the grace period, and merges its changes when Redis is available again', async () => {
    await start();
    redis.isDown = true;
    await clock.advance(GRACE_MS + 2_000);
    expect(mode.status().phase).toBe('outage');
    expect(stateSwitch.current).not.toBe(shared);
    expect(stateSwitch.mayClaim()).toBe(true);
    expect(notReadyBecause(mode.status(), GRACE_MS)).toBe(null);
    expect(readyNote(mode.status())).toContain('is in outage mode');
    redis.isDown = false;
    redis.position = 12;
    await clock.advance(2_000);
    expect(mode.status()).toMatchObject({ phase: 'shared', epoch: 'e1' });
    expect(stateSwitch.current).toBe(shared);
    expect(merges).toEqual([false]);
    expect(phases).toEqual(['shared', 'outage', 'shared']);
    expect(events).toEqual([
      'Redis unavailable for notifier one',
      'Redis unavailable for too long: the notifier entered outage mode',
      'Redis available again for notifier one',
      'Redis is in use again: the state is shared',
    ]);
  });

  it.each([
    ['lost everything', { epoch: '', position: 0, checks: 0 }, 'new 1'],
    ['lost the latest alerts', { position: 9 }, 'new 1'],
    ['lost the latest writes, but no alerts', { checks: 0 }, 'new 1'],
    ['was restored by another notifier', { epoch: 'e2', position: 20 }, 'e2'],
  ])('restores a Redis that %s', async (_, found, epoch) => {
    await start();
    Object.assign(redis, found);
    await clock.advance(1_200);
    expect(merges).toEqual([true]);
    expect(mode.status()).toMatchObject({ phase: 'shared', epoch });
    expect(phases).toEqual(['shared', 'restoring', 'shared']);
  });

  it('ends the outage in a Redis that lost data, because merged alerts have their lifetime back', async () => {
    await start();
    await shared.liveness.beat(clock.nowMs());
    redis.isDown = true;
    await clock.advance(GRACE_MS + 2_000);
    Object.assign(redis, { isDown: false, checks: 0 });
    await clock.advance(1_000);
    expect(mode.status()).toMatchObject({ phase: 'shared', epoch: 'new 1' });
    expect(await shared.liveness.beat(clock.nowMs())).toEqual({ kind: 'ok' });
  });

  it('pauses before it claims work after outage mode, so that others can merge their notifications', async () => {
    await start();
    redis.isDown = true;
    await clock.advance(GRACE_MS + 2_000);
    redis.isDown = false;
    await clock.advance(1_000);
    expect(mode.status().phase).toBe('shared');
    expect(stateSwitch.mayClaim()).toBe(false);
    await clock.advance(2_000);
    expect(stateSwitch.mayClaim()).toBe(true);
  });

  it('checks Redis immediately when it rejects a command', async () => {
    await start();
    redis.epoch = '';
    mode.getPrecondition({ epoch: '', position: '' }).onRejected();
    await clock.advance(0);
    expect(merges).toEqual([true]);
  });

  it('waits while another notifier restores Redis, and enters outage mode if that takes longer than the grace period', async () => {
    await start();
    redis.epoch = 'restoring other';
    await clock.advance(5_000);
    expect(mode.status().phase).toBe('restoring');
    expect(stateSwitch.mayClaim()).toBe(false);
    await clock.advance(GRACE_MS);
    expect(mode.status().phase).toBe('outage');
    expect(stateSwitch.mayClaim()).toBe(true);
    redis.epoch = 'e2';
    await clock.advance(1_000);
    expect(mode.status()).toMatchObject({ phase: 'shared', epoch: 'e2' });
    expect(merges).toEqual([true]);
  });

  it('enters outage mode after the grace period if it does not get the restore lock', async () => {
    await start();
    Object.assign(redis, { epoch: '', refusesRight: true });
    await clock.advance(GRACE_MS);
    expect(mode.status().phase).toBe('restoring');
    await clock.advance(2_000);
    expect(mode.status().phase).toBe('outage');
    expect(stateSwitch.mayClaim()).toBe(true);
  });

  it('enters outage mode after the grace period if Redis fails whenever the state is merged', async () => {
    await start();
    redis.epoch = '';
    mergeError = new Error('OOM');
    await clock.advance(GRACE_MS);
    expect(mode.status().phase).toBe('restoring');
    await clock.advance(2_000);
    expect(mode.status().phase).toBe('outage');
    expect(stateSwitch.mayClaim()).toBe(true);
  });

  it('stays in outage mode while its changes cannot be merged', async () => {
    await start();
    redis.isDown = true;
    await clock.advance(GRACE_MS + 2_000);
    redis.isDown = false;
    mergeError = new Error('OOM');
    await clock.advance(12_000);
    expect(mode.status().phase).toBe('outage');
    expect(stateSwitch.mayClaim()).toBe(true);
    mergeError = null;
    await clock.advance(6_000);
    expect(mode.status().phase).toBe('shared');
  });

  it('logs that merging works again only after it has merged', async () => {
    await start();
    redis.isDown = true;
    await clock.advance(GRACE_MS + 2_000);
    redis.isDown = false;
    mergeError = new Error('OOM');
    await clock.advance(2_000);
    mergeError = null;
    redis.epoch = 'restoring other';
    await clock.advance(10_000);
    const recovered = 'Merging the state into Redis works again';
    expect(infos).not.toContain(recovered);
    redis.epoch = 'e2';
    await clock.advance(1_000);
    expect(infos).toContain(recovered);
  });

  it('starts without Redis after the grace period', async () => {
    redis.isDown = true;
    await start();
    expect(notReadyBecause(mode.status(), GRACE_MS)).toContain('30 s after its start');
    let isStarted = false;
    void mode.started.then(() => (isStarted = true));
    await clock.advance(GRACE_MS - 2_000);
    expect([isStarted, stateSwitch.mayClaim()]).toEqual([false, false]);
    await clock.advance(4_000);
    expect([isStarted, stateSwitch.mayClaim(), mode.status().phase]).toEqual([true, true, 'outage']);
  });
});
