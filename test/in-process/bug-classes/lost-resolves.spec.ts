import fc from 'fast-check';
import { afterEach, describe, expect, it } from 'vitest';
import { randomRuns } from '@tocsin/common/testing/random-runs';
import { Started } from '../../support/started';
import { gist } from '../../support/webhook-sink';
import { GROUP_INTERVAL_MS, GROUP_WAIT_MS, Pipeline } from '../support/pipeline';
import { formatNotifications, simulated } from '../support/simulated';
import { NOON_MS, NotifierRun } from '../support/notifier-run';

const started = new Started();
afterEach(() => started.stopAll());

const url = 'http://127.0.0.1:1/';

/** One group per team; suppressed alerts are closed. */
const closing = (to: string) => `
route:
  receiver: team
  on_muted: close
  group_by: [team]
  group_wait: 10s
  group_interval: 30s
  repeat_interval: 5m
  routes: [{ matchers: [team!=""], mute_time_intervals: [lunch] }]
inhibit_rules:
  - { source_matchers: [severity="critical"], target_matchers: [severity="warning"], equal: [team] }
time_intervals:
  - { name: lunch, time_intervals: [{ times: [{ start_time: "12:08", end_time: "12:12" }] }] }
receivers:
  - { name: team, webhook_configs: [{ url: "${to}" }] }
`;

const seconds = (least: number, most: number) => fc.integer({ min: least, max: most });
const teams = fc.constantFrom('a', 'b');

const plannedAlerts = fc.array(
  fc.record({
    name: fc.constantFrom('x', 'y', 'z'),
    team: teams,
    severity: fc.constantFrom('critical', 'warning'),
    at: seconds(0, 900),
    lasts: seconds(1, 400),
  }),
  { minLength: 1, maxLength: 8 },
);
const plannedSilences = fc.array(fc.record({ team: teams, at: seconds(0, 900), lasts: seconds(1, 300) }), {
  maxLength: 3,
});

describe('resolved notifications', () => {
  it('are sent exactly for alerts that were notified as firing, with on_muted: close (AM#2060, AM#2570, AM#2675, AM#2754, AM#3664, G#87007)', async () => {
    let closes = 0;
    await fc.assert(
      fc.asyncProperty(plannedAlerts, plannedSilences, async (alerts, silences) => {
        const { notifications } = await simulated(closing(url), {
          duration: '40m',
          alerts: alerts.map(({ name, team, severity, at, lasts }, index) => ({
            labels: { alertname: name, team, severity },
            at: `${at}s${index + 1}ms`,
            endsAt: `${at + lasts}s`,
          })),
          silences: silences.map(({ team, at, lasts }) => ({
            matchers: [`team="${team}"`],
            startsAt: `${at}s`,
            endsAt: `${at + lasts}s`,
          })),
        });
        const open = new Set<string>();
        for (const { alerts } of notifications) {
          for (const { fingerprint, endsAtMs } of alerts) {
            if (endsAtMs === 0) open.add(fingerprint);
            else {
              expect(open.delete(fingerprint)).toBe(true);
              closes++;
            }
          }
        }
        expect([...open]).toEqual([]);
      }),
      { numRuns: randomRuns(150) },
    );
    // Otherwise the test checked nothing.
    expect(closes).toBeGreaterThan(20);
  });

  it.each(['silence', 'inhibition'])(
    'are sent for an alert that resolved during its %s and is sent again, so that its next outage notifies',
    async (suppression) => {
      const plain = (to: string) =>
        closing(to).replace('on_muted: close', '').replace('5m', '4h').replace('[team]', '[alertname]');
      const run = await NotifierRun.start(started, plain);
      const { notifier } = run;
      const labels = { alertname: 'x', team: 'a', severity: 'warning' };
      const source = { team: 'a', severity: 'critical' };
      await notifier.fire(['x'], labels);
      await notifier.pass(15_000);
      if (suppression === 'silence') await notifier.silence({ team: 'a' }, 150_000);
      else await notifier.fire(['source'], source, 150_000);
      const endsAtMs = notifier.clock.nowMs();
      // Prometheus repeats a resolved alert once a minute.
      for (let minute = 0; minute < 5; minute++) {
        await notifier.post([{ labels, startsAtMs: NOON_MS, endsAtMs }]);
        await notifier.pass(60_000);
      }
      const lastOfX = () => run.gists.findLast((line) => /\bx\b/.test(line));
      expect(lastOfX()).toBe('resolved x');
      await notifier.fire(['x'], labels);
      await notifier.pass(60_000);
      expect(lastOfX()).toBe('firing x');
      const timeline = JSON.stringify(await notifier.request('GET', '/api/tocsin/v1/timeline?kind=received'));
      expect(timeline).not.toContain('updated');
    },
  );

  it('are sent after a silence even if the alert is sent again less often than twice the repeat_interval', async () => {
    const run = await NotifierRun.start(started, (to) =>
      closing(to).replace('on_muted: close', '').replace('5m', '30s'),
    );
    const { notifier } = run;
    const labels = { alertname: 'x', team: 'a' };
    await notifier.fire(['x'], labels);
    await notifier.pass(15_000);
    await notifier.silence({ team: 'a' }, 60_000);
    const resolved = { labels, startsAtMs: NOON_MS, endsAtMs: notifier.clock.nowMs() };
    await notifier.post([resolved]);
    await notifier.pass(180_000);
    await notifier.post([resolved]);
    await notifier.pass(15_000);
    expect(run.gists).toEqual(['firing x', 'resolved x']);
  });

  it('list an alert only once if another integration of the receiver has send_resolved: false', async () => {
    const run = await NotifierRun.start(
      started,
      (to) => `
route: { receiver: team, group_wait: 10s, group_interval: 30s }
receivers:
  - name: team
    webhook_configs: [{ url: "${to}" }, { url: "${to}firing-only", send_resolved: false }]
`,
    );
    const { notifier, sink } = run;
    await notifier.fire(['x', 'y']);
    await notifier.pass(15_000);
    await notifier.resolve(['y']);
    await notifier.pass(30_000);
    await notifier.fire(['z']);
    await notifier.pass(30_000);
    const gists = sink.arrivals.filter(({ path }) => path === '/').map((arrival) => gist(arrival));
    expect(gists).toEqual(['firing x, y', 'firing x; resolved y', 'firing x, z']);
  });

  it('are sent for an alert that fired only between two flushes, if its group is firing', async () => {
    const plain = closing(url).replace('on_muted: close', '');
    const alerts = [
      { labels: { alertname: 'x', team: 'a' }, endsAt: '90s' },
      { labels: { alertname: 'y', team: 'a' }, at: '15s', endsAt: '20s' },
    ];
    expect(formatNotifications(await simulated(plain, { alerts }))).toEqual([
      '10s firing x',
      '40s firing x; resolved y',
      '100s resolved x',
    ]);
  });

  it('are sent after a restart for an alert that is silenced (AM#2675)', async () => {
    const { notifier, notifications } = await startRunWithFiringAlert(closing);
    await notifier.silence({ team: 'a' }, 60_000);
    await notifier.halt();
    notifier.clock.set(notifier.clock.nowMs() + 3_000);
    await notifier.start();
    await notifier.resolve(['x'], { team: 'a', severity: 'critical' });
    await notifier.pass(120_000);
    expect(notifications()).toEqual(['10s firing x', '40s resolved x']);
  });

  it('are sent once the receiver is up again (AM#2754)', async () => {
    const { notifier, sink, notifications } = await startRunWithFiringAlert(closing);
    await sink.behave({ kind: 'status', status: 503 });
    await notifier.resolve(['x'], { team: 'a', severity: 'critical' });
    await notifier.pass(300_000);
    expect(notifications()).toEqual(['10s firing x']);
    await sink.behave({ kind: 'accept' });
    await notifier.pass(60_000);
    expect(notifications().map((line) => line.replace(/^\S+ /, ''))).toEqual(['firing x', 'resolved x']);
  });

  it('are not sent for an alert that resolves within group_wait (AM#878)', async () => {
    expect(
      formatNotifications(
        await simulated(closing(url), { alerts: [{ labels: { alertname: 'x', team: 'a' }, endsAt: '9s' }] }),
      ),
    ).toEqual([]);
    const plain = closing(url).replace('on_muted: close', 'on_muted: ignore');
    const scenario = {
      alerts: [
        { labels: { alertname: 'x', team: 'a' }, endsAt: '9s' },
        { labels: { alertname: 'y', team: 'a' }, at: '5s', endsAt: '20s' },
      ],
    };
    expect(formatNotifications(await simulated(closing(url), scenario))).toEqual(['10s firing y', '40s resolved y']);
    // Alertmanager includes an alert that resolved before the first notification, but sends none for it alone.
    expect(formatNotifications(await simulated(plain, scenario))).toEqual([
      '10s firing y; resolved x',
      '40s resolved y',
    ]);
    expect(formatNotifications(await simulated(plain, { alerts: scenario.alerts.slice(0, 1) }))).toEqual([]);
  });

  it('are not sent if the receiver was down while the alert was firing (AM#878)', async () => {
    const { notifier, sink, attempts, notifications } = await startRun(closing);
    await sink.behave({ kind: 'status', status: 503 });
    await notifier.fire(['x'], { team: 'a', severity: 'critical' });
    await notifier.pass(90_000);
    await notifier.resolve(['x'], { team: 'a', severity: 'critical' });
    await notifier.pass(60_000);
    await sink.behave({ kind: 'accept' });
    await notifier.pass(300_000);
    expect(new Set(attempts().map((line) => line.replace(/^\S+ /, '')))).toEqual(new Set(['firing x']));
    expect(notifications()).toEqual([]);
  });

  it('leave the receiver with the current state after random failures and restarts (AM#2447, AM#598, PR#703)', async () => {
    const steps = fc.array(
      fc.record({
        fires: fc.subarray(['a', 'b']),
        isDown: fc.boolean(),
        isLost: fc.boolean(),
        restarts: fc.boolean(),
      }),
      { minLength: 1, maxLength: 8 },
    );
    await fc.assert(
      fc.asyncProperty(steps, fc.subarray(['a', 'b']), async (trace, last) => {
        const pipeline = Pipeline.inMemory({ onMuted: 'close' });
        try {
          for (const { fires, isDown, isLost, restarts } of [...trace, { ...CALM, fires: last }]) {
            pipeline.respond = async (notification) => {
              if (!isDown) return { kind: 'delivered' };
              if (!isLost) return { kind: 'retryable', reason: 'serverError', message: 'unexpected status code 503' };
              pipeline.receive(notification);
              return { kind: 'retryable', reason: 'other', message: 'other side closed', mayBeDelivered: true };
            };
            if (fires.length > 0) await pipeline.fire(...fires);
            const resolved = ['a', 'b'].filter((name) => !fires.includes(name));
            if (resolved.length > 0) await pipeline.resolve(...resolved);
            await pipeline.workFor(GROUP_WAIT_MS + GROUP_INTERVAL_MS);
            if (restarts) await pipeline.restart();
          }
          await pipeline.workFor(30_000 + 2 * GROUP_INTERVAL_MS);
          expect(firingBy(pipeline.received)).toEqual(last);
        } finally {
          await pipeline.close();
        }
      }),
      { numRuns: randomRuns(200) },
    );
  });
});

const CALM = { isDown: false, isLost: false, restarts: false };

/** Alerts that fire according to these notifications. */
function firingBy(received: readonly string[]): string[] {
  const firing = new Set<string>();
  for (const part of received.flatMap((message) => message.split('; '))) {
    const [status, names = ''] = part.split(' ');
    for (const name of names.split(',')) {
      if (status === 'firing') firing.add(name);
      else firing.delete(name);
    }
  }
  return [...firing].sort();
}

async function startRun(config: (url: string) => string) {
  const run = await NotifierRun.start(started, config);
  return {
    notifier: run.notifier,
    sink: run.sink,
    notifications: () => run.notifications,
    attempts: () => run.attempts,
  };
}

async function startRunWithFiringAlert(config: (url: string) => string) {
  const run = await startRun(config);
  await run.notifier.fire(['x'], { team: 'a', severity: 'critical' });
  await run.notifier.pass(15_000);
  expect(run.notifications()).toEqual(['10s firing x']);
  return run;
}
