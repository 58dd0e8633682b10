import { FakeClock } from '@tocsin/common/testing/fake-clock';
import { redisKeys } from '@tocsin/state/redis/redis-keys';
import { Redis } from 'ioredis';
import { afterEach, describe, expect, it } from 'vitest';
import { postAlerts } from '../support/alertmanager-api';
import { anAlert, toResolved } from '../support/alerts';
import { startRedis } from '../support/redis';
import { Started } from '../support/started';
import { waitFor } from '../support/wait-for';
import { gist, WebhookSink } from '../support/webhook-sink';
import { ClockedNotifier } from './support/clocked-notifier';
import { FakePagerduty } from './support/fake-pagerduty';
import { InProcessNotifier } from './support/in-process-notifier';
import { MovableClock } from './support/movable-clock';
import { NOON_MS, NotifierRun } from './support/notifier-run';

const HOUR_MS = 3_600_000;

const started = new Started();
afterEach(() => started.stopAll());

type Change = 'reload' | 'restart';
const CHANGES: readonly Change[] = ['reload', 'restart'];

async function change(notifier: ClockedNotifier, how: Change, config: string): Promise<void> {
  if (how === 'reload') {
    expect(await notifier.reload(config)).toMatchObject({ ok: true });
    return;
  }
  await notifier.halt();
  await notifier.start(config);
}

describe('undoing the edit of a matcher', () => {
  const config = (url: string, matcher: string, parentGroupBy: string) => `
route:
  receiver: team
  group_by: [${parentGroupBy}]
  routes: [{ matchers: ['${matcher}'], group_by: [] }]
receivers: [{ name: team, webhook_configs: [{ url: "${url}" }] }]
`;

  it('does not notify the original group again, even if the parent route was edited earlier', async () => {
    const run = await NotifierRun.start(started, (url) => config(url, 'team="db"', 'job'));
    const { notifier, sink } = run;
    await notifier.fire(['a'], { team: 'db' }, HOUR_MS);
    await notifier.pass(60_000);
    for (const matcher of ['team="db"', 'team=~"db|dba"', 'team="db"']) {
      await change(notifier, 'reload', config(sink.url, matcher, 'instance'));
      await notifier.pass(60_000);
    }
    expect(sink.arrivals.map(({ body }) => body.groupKey)).toEqual(['{}/{team="db"}:{}', '{}/{team=~"db|dba"}:{}']);
  });
});

describe.each(CHANGES)('another receiver with the same PagerDuty service, by %s', (how) => {
  const config = (url: string, receiver: string, service = 'service') => `
global: { pagerduty_url: "${url}" }
route:
  receiver: "null"
  routes: [{ matchers: [severity=critical], receiver: ${receiver}, group_by: [alertname] }]
receivers:
  - name: "null"
  - name: pagerduty
    pagerduty_configs: [{ routing_key: service }]
  - name: pagerduty-and-chat
    pagerduty_configs: [{ routing_key: ${service}, description: another text }]
`;

  async function startFiring() {
    const pagerduty = await started.add(FakePagerduty.start());
    const notifier = await started.add(new ClockedNotifier(new FakeClock(NOON_MS)));
    await notifier.start(config(pagerduty.url, 'pagerduty'));
    await notifier.fire(['a'], { severity: 'critical' }, 24 * HOUR_MS);
    await notifier.pass(HOUR_MS);
    expect(pagerduty.changes).toEqual(['opened service']);
    return { pagerduty, notifier };
  }

  it('keeps the incident open until the alert ends', async () => {
    const { pagerduty, notifier } = await startFiring();
    await change(notifier, how, config(pagerduty.url, 'pagerduty-and-chat'));
    await notifier.pass(HOUR_MS);
    expect(pagerduty.changes).toEqual(['opened service']);
    await notifier.resolve(['a'], { severity: 'critical' });
    await notifier.pass(HOUR_MS);
    expect(pagerduty.changes).toEqual(['opened service', 'resolved service']);
  });

  it('opens an incident in another service, and does not resolve the first one while the alert fires', async () => {
    const { pagerduty, notifier } = await startFiring();
    await change(notifier, how, config(pagerduty.url, 'pagerduty-and-chat', 'other'));
    await notifier.pass(HOUR_MS);
    expect(pagerduty.changes.toSorted()).toEqual(['opened other', 'opened service']);
  });
});

interface Settings {
  readonly receiver?: string;
  readonly groupBy?: string;
  readonly interval?: string;
  readonly routes?: readonly string[];
}

const TEAMS = ['{ matchers: [team=x], receiver: x, group_by: [alertname] }', '{ matchers: [job=j], receiver: j }'];

const config = (
  url: string,
  { receiver = 'chat', groupBy = 'alertname', interval = '5m', routes = TEAMS }: Settings,
) => `
route:
  receiver: ${receiver}
  group_by: [${groupBy}]
  group_wait: 3s
  group_interval: ${interval}
  repeat_interval: 24h
  routes: [${routes.join(', ')}]
receivers:
${['chat', 'other', 'x', 'j'].map((name) => `  - { name: ${name}, webhook_configs: [{ url: "${url}${name}" }] }`).join('\n')}
`;

describe.each(CHANGES)('changed routes, by %s', (how) => {
  const start = async (settings: Settings) => NotifierRun.start(started, (url) => config(url, settings));

  it.each<[string, Settings]>([
    ['default receiver', { receiver: 'other' }],
    ['group_by of the root, with a label that the alerts do not have', { groupBy: 'alertname, cluster' }],
  ])('notify no one whose alerts are not affected: %s', async (_, changed) => {
    const run = await start({});
    const { notifier, sink } = run;
    await notifier.fire(['a'], { team: 'x' });
    await notifier.fire(['b'], { job: 'j' });
    await notifier.pass(10_000);
    await change(notifier, how, config(sink.url, changed));
    await notifier.pass(HOUR_MS / 2);
    expect(run.notifications.toSorted()).toEqual(['3s j firing b', '3s x firing a']);
    await notifier.resolve(['a'], { team: 'x' });
    await notifier.pass(HOUR_MS / 10);
    expect(run.gists.slice(2)).toEqual(['x resolved a']);
  });

  it('notify only the new receiver if another order moves an alert', async () => {
    const run = await start({});
    const { notifier, sink } = run;
    await notifier.fire(['a'], { team: 'x', job: 'j' });
    await notifier.pass(10_000);
    await change(notifier, how, config(sink.url, { routes: TEAMS.toReversed() }));
    await notifier.pass(10_000);
    expect(run.gists.toSorted()).toEqual(['j firing a', 'x firing a']);
  });

  it.each([
    ['matcher', '{ matchers: [team=~"x|y"], receiver: x, group_by: [alertname] }'],
    ['group_by', '{ matchers: [team=x], receiver: x, group_by: [team] }'],
  ])('never send a firing alert as resolved: another %s', async (_, route) => {
    const run = await start({});
    const { notifier, sink } = run;
    await notifier.fire(['a'], { team: 'x' });
    await notifier.pass(10_000);
    await change(notifier, how, config(sink.url, { routes: [route] }));
    await notifier.pass(HOUR_MS / 2);
    // As with Alertmanager, the new group has another key and starts over.
    expect(run.gists).toEqual(['x firing a', 'x firing a']);
    const timeline = JSON.stringify(await notifier.request('GET', '/api/tocsin/v1/timeline?kind=config'));
    expect(timeline).toContain('route removed');
  });

  it('apply a shorter group_interval to groups that exist', async () => {
    const routes = [...TEAMS, '{ matchers: [team=slow], receiver: other, group_interval: 12h }'];
    const run = await start({ interval: '12h', routes });
    const { notifier, sink } = run;
    await notifier.fire(['a'], { job: 'j', instance: '1' }, 24 * HOUR_MS);
    await notifier.pass(10_000);
    await notifier.resolve(['a'], { job: 'j', instance: '1' });
    await notifier.pass(HOUR_MS);
    expect(run.gists).toEqual(['j firing a']);
    await change(notifier, how, config(sink.url, { interval: '5m', routes }));
    await notifier.pass(HOUR_MS / 10);
    expect(run.gists).toEqual(['j firing a', 'j resolved a']);
  });
});

describe('rolling update with another default receiver', () => {
  it('notifies once, although the notifiers have different configurations', async () => {
    const sink = await started.add(WebhookSink.start());
    const redis = await started.add(startRedis());
    const notified = () => sink.accepted.map((arrival) => `${arrival.path.slice(1)} ${gist(arrival, 'instance')}`);
    const startOn = async (settings: Settings) =>
      started.add(
        InProcessNotifier.start(config(sink.url, { interval: '1s', ...settings }), new MovableClock(), redis),
      );
    const alerts = ['1', '2'].map((instance) => anAlert({ alertname: 'a', team: 'x', instance }));

    const old = await startOn({});
    await postAlerts(old.url, alerts.slice(0, 1));
    await waitFor('the first notification', () => notified().length === 1);
    const updated = await startOn({ receiver: 'other' });
    await postAlerts(updated.url, alerts);
    await waitFor('the notification of the second alert', () => notified().includes('x firing 1, 2'));
    // Later than any notification of the first group by the second notifier.
    await postAlerts(updated.url, [anAlert({ alertname: 'b', team: 'x', instance: '3' })]);
    await waitFor('the notification of another group', () => notified().includes('x firing 3'));
    await old.halt();
    await postAlerts(updated.url, toResolved(alerts));
    await waitFor('the resolved notification', () => notified().includes('x resolved 1, 2'));
    expect(notified()).toEqual(['x firing 1', 'x firing 1, 2', 'x firing 3', 'x resolved 1, 2']);
  });

  it('notifies once after another notifier has stored different route ids', async () => {
    const clock = new MovableClock();
    const sink = await started.add(WebhookSink.start());
    const redis = await started.add(startRedis());
    const keys = redisKeys(redis.prefix);
    const client = new Redis(redis.url);
    await started.add({ stop: async () => client.disconnect() });
    const startOn = async (settings: Settings) =>
      started.add(InProcessNotifier.start(config(sink.url, { interval: '1s', ...settings }), clock, redis));
    const old = await startOn({});
    const { url } = await startOn({ receiver: 'other' });
    await old.halt();
    for (const [hash, text] of Object.entries(await client.hgetall(keys.usedConfigs()))) {
      await client.hset(keys.usedConfigs(), hash, JSON.stringify({ ...JSON.parse(text), keptIds: undefined }));
    }
    await startOn({ receiver: 'other' });
    await waitFor('the same ids on both notifiers', async () => {
      clock.move(1_000);
      const details = Object.values(await client.hgetall(keys.instanceDetails('notifier')));
      const partitions = details.map((text) => (JSON.parse(text) as { routes: string }).routes);
      return partitions.length === 2 && partitions[0] === partitions[1];
    });
    const notified = () => sink.accepted.map((arrival) => `${arrival.path.slice(1)} ${gist(arrival)}`);
    const alerts = [anAlert({ alertname: 'a', team: 'x' }, { startsAtMs: Date.now() - 1_000 })];
    await postAlerts(url, alerts);
    await waitFor('the notification', () => notified().length > 0);
    await postAlerts(url, toResolved(alerts));
    await waitFor('the resolved notification', () => notified().includes('x resolved a'));
    expect(notified()).toEqual(['x firing a', 'x resolved a']);
  });
});
