// Tests how ingestion, outage mode, and the downtime recovery work together while Redis is half alive (ADR 59).
import { nullLog as log } from '@tocsin/common/log/log';
import { MetricsRegistry } from '@tocsin/common/metrics/registry.metrics';
import { FakeClock } from '@tocsin/common/testing/fake-clock';
import { type Alert, isResolved } from '@tocsin/labels/alert';
import type { Platform } from '@tocsin/state/instance/platform';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { activateConfig } from '../../config/active-config';
import { IngestAlertsService } from '../../ingest/ingest-alerts.service';
import { KeptAlertsService } from '../../ingest/kept-alerts.service';
import { IntegrationRegistry } from '../../receivers/configured.integration';
import { DowntimeRecoveryService } from '../../storage/alerts/downtime-recovery.service';
import type { StateConnection } from '../../storage/connection/state-connection';
import { NO_TIMELINE } from '../../storage/timeline/timeline-event';
import { aNotifierConfig } from '../../app/testing/a-config';
import { anAlertWith } from '../../app/testing/an-alert';
import { LocalStateService } from './local-state.service';
import { MergeBackService } from './merge-back.service';
import { OutageModeService } from './outage-mode.service';
import { OutageReportService } from './outage-report.service';
import { OutageMetrics } from './outage.metrics';
import { NotificationReplica } from '../replica/replicated-notification-log.store';
import type { SharedDataSet } from './shared-data-set';
import { knownGroups } from '../ports/state-ports';
import { createSwitchedState } from './switched-state.store';
import { diskPorts } from '../testing/disk-ports';
import { post } from '../testing/test-notifier';

const COMMANDS = ['check', 'beat', 'commit'] as const;
type Command = (typeof COMMANDS)[number];

/** A Redis that rejects some of its commands. */
class FailingRedis {
  rejected: readonly Command[] = [];
  error = new Error("OOM command not allowed when used memory > 'maxmemory'");
  isLoadHanging = false;
  readonly ports;
  readonly dataSet;

  constructor(clock: FakeClock) {
    this.ports = diskPorts(clock);
    const { alertStore, liveness } = this.ports;
    Object.assign(alertStore, { commit: this.failing('commit', alertStore.commit.bind(alertStore)) });
    Object.assign(liveness, { beat: this.failing('beat', liveness.beat.bind(liveness)) });
    let checks = 0;
    this.dataSet = {
      check: this.failing('check', async () => ({ epoch: 'e1', position: alertStore.position, checks: ++checks })),
      load: () => new Promise<void>((resolve) => void (this.isLoadHanging || resolve())),
    } as unknown as SharedDataSet;
  }

  private failing<Args extends unknown[], Result>(command: Command, run: (...args: Args) => Promise<Result>) {
    return (...args: Args) => (this.rejected.includes(command) ? Promise.reject(this.error) : run(...args));
  }
}

async function startNotifier(redis: FailingRedis, clock: FakeClock) {
  const switched = createSwitchedState(redis.ports, clock);
  const { alertStore, liveness, rows } = switched.ports;
  const active = activateConfig({ config: aNotifierConfig(), integrations: new IntegrationRegistry([]) }, alertStore);
  const groups = { read: () => knownGroups(active, Infinity) };
  const replica = new NotificationReplica();
  const platform = { instance: 'one', log } as Platform;
  const mode = new OutageModeService(
    { redisOutageGraceMs: 30_000 },
    switched,
    redis.dataSet,
    new LocalStateService(switched, replica, groups, new OutageMetrics(new MetricsRegistry(false)), clock),
    new MergeBackService(redis.ports, replica, groups, clock),
    new OutageReportService(NO_TIMELINE, platform),
    clock,
  );
  const connection = {
    status: () => mode.status(),
    onSwitch: (listener) => switched.stateSwitch.onSwitch((_, after) => listener(after === redis.ports)),
  } as StateConnection;
  const downtime = new DowntimeRecoveryService(alertStore, liveness, rows, platform, clock, log, connection);
  const store = new IngestAlertsService(alertStore, active, clock, NO_TIMELINE, undefined, downtime);
  const memory = { heapLimitBytes: 2 ** 30 };
  const noBudget = undefined as never;
  const intake = new KeptAlertsService(memory, store, noBudget, alertStore, active, connection, downtime, clock, log);
  mode.start();
  onTestFinished(() => mode.stop());
  await downtime.start();
  const mayFlush = () => switched.stateSwitch.mayClaim() && downtime.isClear(clock.nowMs());
  return { mode, intake, alertStore, mayFlush };
}

async function setUp() {
  const clock = new FakeClock();
  const redis = new FailingRedis(clock);
  const { mode, intake, alertStore, mayFlush } = await startNotifier(redis, clock);
  const startsAtMs = clock.nowMs() - 1_000;
  const message = (lifetimeS: number): Alert => {
    const times = { startsAtMs, updatedAtMs: clock.nowMs(), endsAtMs: clock.nowMs() + lifetimeS * 1_000 };
    return anAlertWith({ alertname: 'A' }, { ...times, timeout: false });
  };
  /** The states in which flushes could have found the alert, without repetitions. */
  const seen: string[] = [];
  const run = async (seconds: number, rejected: readonly Command[] = []): Promise<void> => {
    redis.rejected = rejected;
    for (let step = 0; step < 2 * seconds; step++) {
      await clock.advance(500);
      const [alert] = alertStore.alerts.values();
      if (alert === undefined || !mayFlush()) continue;
      const state = isResolved(alert, clock.nowMs()) ? 'resolved' : 'firing';
      if (seen.at(-1) !== state) seen.push(state);
    }
  };
  const send = (lifetimeS: number) => intake.ingest([message(lifetimeS)], clock.nowMs());
  const sendInVain = (lifetimeS: number) => expect(send(lifetimeS)).rejects.toThrow();
  return { clock, redis, mode, intake, mayFlush, message, seen, run, send, sendInVain };
}

describe('a notifier whose Redis is failing', () => {
  it('applies an alert from a short gap without entering outage mode', async () => {
    const { run, sendInVain, seen, mode } = await setUp();
    await run(1, COMMANDS);
    await sendInVain(240);
    await run(6, COMMANDS);
    await run(5);
    expect([seen, mode.status().phase]).toEqual([['firing'], 'shared']);
  });

  it('says how many alerts it drops if it stops before Redis is back', async () => {
    const { run, sendInVain, intake } = await setUp();
    await run(1, COMMANDS);
    await sendInVain(240);
    const warn = vi.spyOn(log, 'warn');
    onTestFinished(() => warn.mockRestore());
    intake.stop();
    expect(warn).toHaveBeenCalledWith(expect.stringContaining('alerts are waiting for Redis'), { alerts: 1 });
  });

  it.each([
    [1.5, 2],
    [8, 2],
    [28, 3],
    [35, 0],
  ])('can flush a new alert in time if Redis is down for %d s and up for %d s', async (downS, upS) => {
    const { run, sendInVain, seen, mode } = await setUp();
    await run(0, COMMANDS);
    await sendInVain(240);
    for (let second = 0; second < 35; second += 0.5) await run(0.5, second % (downS + upS) < downS ? COMMANDS : []);
    expect([seen, mode.status().phase]).toEqual([['firing'], 'outage']);
    await run(12);
    expect(mode.status().phase).toBe('shared');
  });

  it("doesn't resolve an alert whose refreshes Redis rejects while it accepts checks and heartbeats", async () => {
    const { run, send, sendInVain, seen, mode, mayFlush } = await setUp();
    await send(20);
    await run(10, ['commit']);
    await sendInVain(240);
    await run(60, ['commit']);
    expect([mode.status().phase, mayFlush()]).toEqual(['outage', true]);
    await run(20);
    expect([seen, mode.status().phase]).toEqual([['firing'], 'shared']);
  });

  it("doesn't resolve an alert if Redis fails again before the alert is extended", async () => {
    const { run, send, seen, mode } = await setUp();
    await send(20);
    await run(40, COMMANDS);
    await run(1, ['beat']);
    expect(mode.status().phase).toBe('shared');
    await run(40, COMMANDS);
    expect(seen).toEqual(['firing']);
  });

  it.each([
    ['the grace period', 5],
    ['outage mode', 35],
  ])("doesn't fire an alert again that resolved during %s", async (_, resolvedAfterS) => {
    const { run, send, seen } = await setUp();
    await send(50);
    await run(resolvedAfterS, COMMANDS);
    await send(0).catch(() => null);
    await run(60, COMMANDS);
    await run(10);
    expect(seen).toEqual(['firing', 'resolved']);
  });

  it.each([
    ['resolved', 240, 0],
    ['firing', 0, 240],
  ])('leaves an alert %s if another notifier has stored that later message', async (state, keptS, laterS) => {
    const { run, sendInVain, seen, redis, message, clock } = await setUp();
    await run(1, COMMANDS);
    await sendInVain(keptS);
    await run(3, ['check']);
    await post(redis.ports, message(laterS), clock.nowMs());
    await run(6);
    expect(seen).toEqual([state]);
  });

  it('keeps flushing in outage mode while reading from Redis hangs', async () => {
    const { run, redis, mayFlush } = await setUp();
    await run(35, COMMANDS);
    redis.isLoadHanging = true;
    await run(5);
    expect(mayFlush()).toBe(true);
  });

  it("drops alerts that can't be stored for another reason, so that flushes continue", async () => {
    const { run, redis, sendInVain, mayFlush } = await setUp();
    redis.error = new Error('a bug');
    await run(0, ['commit']);
    await sendInVain(240);
    await run(3, ['commit']);
    expect(mayFlush()).toBe(true);
  });
});
