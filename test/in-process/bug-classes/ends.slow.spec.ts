import { afterEach, describe, expect, it } from 'vitest';
import { Started } from '../../support/started';
import { type ClockedNotifier } from '../support/clocked-notifier';
import { NotifierRun } from '../support/notifier-run';
import { formatNotifications, simulated } from '../support/simulated';

const started = new Started();
afterEach(() => started.stopAll());

const MINUTE_MS = 60_000;
const url = 'http://127.0.0.1:1/';

/** One group for each team. Critical alerts inhibit warnings, also those of other teams. */
const config = (to = url, route = '') => `
route:
  receiver: team
  group_by: [team]
  group_wait: 20s
  group_interval: 1h
  repeat_interval: 30h
  ${route}
  routes:
    - { matchers: [team="nights"], mute_time_intervals: [nights], group_interval: 24h }
inhibit_rules:
  - { source_matchers: [severity="critical"], target_matchers: [severity="warning"] }
time_intervals:
  - { name: nights, time_intervals: [{ times: [{ start_time: "12:00", end_time: "20:00" }] }] }
receivers:
  - { name: team, webhook_configs: [{ url: "${to}" }] }
`;

const alert = (alertname: string, more: object = {}, team = 'a') => ({ labels: { alertname, team }, ...more });

/** From noon on. */
async function linesFor(scenario: object, text = config()): Promise<string[]> {
  return formatNotifications(await simulated(text, { duration: '3h', ...scenario }));
}

describe('alerts that are no longer suppressed', () => {
  it('are notified when a mute ends, although every regular flush is within one', async () => {
    const alerts = [alert('x', { endsAt: '9h' }, 'nights'), alert('y', { at: '30h', endsAt: '33h' }, 'nights')];
    expect(await linesFor({ duration: '48h', alerts })).toEqual(['28920s firing x', '115320s firing y']);
  });

  it('are notified two minutes after a silence ends, or at the next flush if that is earlier', async () => {
    const silences = [{ matchers: ['alertname="x"'], endsAt: '10m' }];
    expect(await linesFor({ alerts: [alert('x')], silences })).toEqual(['720s firing x']);
    const late = [{ matchers: ['alertname="x"'], endsAt: '59m' }];
    expect(await linesFor({ alerts: [alert('x')], silences: late })).toEqual(['3620s firing x']);
  });

  it('do not make other alerts of their group wait longer', async () => {
    const silences = [{ matchers: ['alertname="x"'], endsAt: '10m' }];
    const alerts = [alert('x'), alert('y', { at: '13m' })];
    expect(await linesFor({ alerts, silences })).toEqual(['720s firing x', '3620s firing x, y']);
  });

  it('cause no notification if they were notified before, or have resolved', async () => {
    const silences = [{ matchers: ['alertname="x"'], startsAt: '5m', endsAt: '65m' }];
    expect(await linesFor({ alerts: [alert('x')], silences })).toEqual(['20s firing x']);
    const early = [{ matchers: ['alertname="x"'], endsAt: '10m' }];
    const alerts = [alert('x', { endsAt: '9m' }), alert('y', { at: '8m' })];
    expect(await linesFor({ alerts, silences: early })).toEqual(['3620s firing y; resolved x']);
  });

  it('are notified two minutes after an inhibition, unless they resolve with its source', async () => {
    const source = { labels: { alertname: 'source', team: 'b', severity: 'critical' }, endsAt: '10m' };
    const target = (endsAt: string) => ({ labels: { alertname: 'target', team: 'a', severity: 'warning' }, endsAt });
    const targets = async (endsAt: string) =>
      (await linesFor({ alerts: [source, target(endsAt)] })).filter((line) => line.includes('target'));
    expect(await targets('2h')).toEqual(['720s firing target', '7220s resolved target']);
    expect(await targets('700s')).toEqual([]);
  });

  it('are notified when a user expires or replaces the silence, even after a restart', async () => {
    for (const restarts of [false, true]) {
      const { notifier, ...run } = await startRun();
      const expired = await notifier.silence({ alertname: 'x' }, 600 * MINUTE_MS);
      const replaced = await notifier.silence({ alertname: 'y' }, 600 * MINUTE_MS);
      await notifier.fire(['x'], { team: 'a' });
      await notifier.fire(['y'], { team: 'b' });
      await notifier.pass(10 * MINUTE_MS);
      if (restarts) {
        await notifier.halt();
        await notifier.start();
      }
      expect(run.gists()).toEqual([]);
      await notifier.request('DELETE', `/api/v2/silence/${expired}`);
      await notifier.pass(2 * MINUTE_MS);
      expect(run.gists()).toEqual(['firing x']);
      await replaceSilence(notifier, replaced);
      await notifier.pass(2 * MINUTE_MS);
      expect(run.gists()).toEqual(['firing x', 'firing y']);
    }
  });

  it('are not notified if a script replaces the silence, or if they resolve soon after it expired', async () => {
    const { notifier, ...run } = await startRun();
    const ids = [await notifier.silence({ alertname: 'x' }), await notifier.silence({ alertname: 'y' })];
    await notifier.fire(['x'], { team: 'a' });
    await notifier.fire(['y'], { team: 'b' });
    await notifier.pass(10 * MINUTE_MS);
    for (const id of ids) await notifier.request('DELETE', `/api/v2/silence/${id}`);
    await notifier.pass(90_000);
    await notifier.silence({ alertname: 'x' });
    await notifier.resolve(['y'], { team: 'b' });
    await notifier.pass(30 * MINUTE_MS);
    expect(run.gists()).toEqual([]);
  });

  it('are not notified while a silence is extended, and neither are others before their time', async () => {
    const { notifier, ...run } = await startRun();
    const id = await notifier.silence({ alertname: 'x' }, 10 * MINUTE_MS);
    await notifier.fire(['x'], { team: 'a' }, 600 * MINUTE_MS);
    await notifier.pass(5 * MINUTE_MS);
    await extendSilence(notifier, id, 30 * MINUTE_MS);
    await notifier.fire(['y'], { team: 'a' }, 600 * MINUTE_MS);
    await notifier.pass(20 * MINUTE_MS);
    expect(run.gists()).toEqual([]);
    await notifier.pass(13 * MINUTE_MS);
    expect(run.gists()).toEqual(['firing x, y']);
  });
});

describe('an alert that resolves while it is suppressed', () => {
  it('is notified as resolved if the suppression ends before the next flush', async () => {
    const text = config().replace('group_interval: 1h', 'group_interval: 5m');
    const alerts = [alert('x'), alert('y', { endsAt: '12m' }), alert('z', { at: '6m' })];
    const silences = [{ matchers: ['alertname="y"'], startsAt: '6m', endsAt: '13m' }];
    expect(await linesFor({ alerts, silences }, text)).toEqual([
      '20s firing x, y',
      '620s firing x, z',
      '920s firing x, z; resolved y',
    ]);
  });
});

describe('resolved_wait', () => {
  const text = config(url, 'resolved_wait: 2m');

  it('notifies soon after all alerts of a group have resolved (AM#1510, AM#1660)', async () => {
    const alerts = [alert('x', { endsAt: '5m' }), alert('y', { endsAt: '10m' })];
    expect(await linesFor({ alerts })).toEqual(['20s firing x, y', '3620s resolved x, y']);
    expect(await linesFor({ alerts }, text)).toEqual(['20s firing x, y', '720s resolved x, y']);
  });

  it('does so when a sender reports the end', async () => {
    const { notifier, ...run } = await startRun((to) => config(to, 'resolved_wait: 2m'));
    await notifier.fire(['x'], { team: 'a' }, 600 * MINUTE_MS);
    await notifier.pass(5 * MINUTE_MS);
    await notifier.resolve(['x'], { team: 'a' });
    await notifier.pass(MINUTE_MS);
    expect(run.gists()).toEqual(['firing x']);
    await notifier.pass(MINUTE_MS);
    expect(run.gists()).toEqual(['firing x', 'resolved x']);
    // The group is new, so it does not wait for group_interval.
    await notifier.fire(['x'], { team: 'a' }, 600 * MINUTE_MS);
    await notifier.pass(MINUTE_MS);
    expect(run.gists()).toEqual(['firing x', 'resolved x', 'firing x']);
  });

  it('does not notify of each interruption of a flapping alert', async () => {
    const flapping = Array.from({ length: 5 }, (_, index) =>
      alert('x', { at: `${2 * index}m`, endsAt: `${2 * index + 1}m` }),
    );
    expect(await linesFor({ alerts: flapping }, text)).toEqual(['20s firing x', '660s resolved x']);
  });
});

async function startRun(text: (to: string) => string = (to) => config(to)) {
  const run = await NotifierRun.start(started, text);
  return { notifier: run.notifier, gists: () => run.gists };
}

interface Silence {
  readonly matchers: readonly object[];
  readonly startsAt: string;
  readonly endsAt: string;
}

async function extendSilence(notifier: ClockedNotifier, id: string, forMs: number): Promise<void> {
  const silence = (await notifier.request('GET', `/api/v2/silence/${id}`)) as Silence;
  const endsAt = new Date(notifier.clock.nowMs() + forMs).toISOString();
  await notifier.request('POST', '/api/v2/silences', { ...silence, id, endsAt });
}

/** Changes the matchers, so that no alert matches. */
async function replaceSilence(notifier: ClockedNotifier, id: string): Promise<void> {
  const silence = (await notifier.request('GET', `/api/v2/silence/${id}`)) as Silence;
  const matchers = [{ name: 'alertname', value: 'nothing', isRegex: false, isEqual: true }];
  await notifier.request('POST', '/api/v2/silences', { ...silence, id, matchers });
}
