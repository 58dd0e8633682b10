import type { FiringGroups } from '@tocsin/api/acknowledgements';
import type { Escalations, Receivers, Schedules } from '@tocsin/api/receivers';
import { peerForTests } from '@tocsin/http/testing/peer-for-tests';
import { afterEach, describe, expect, it } from 'vitest';
import { postAlerts } from '../support/alertmanager-api';
import { anAlert } from '../support/alerts';
import { Started } from '../support/started';
import { TempDirectory } from '../support/temp-directory';
import type { InProcessNotifier } from './support/in-process-notifier';
import { NotifierRun } from './support/notifier-run';
import { type ClusterOptions, SimulatedCluster } from './support/simulated-cluster';

const MINUTE_MS = 60_000;

/** `seconds`: until the second person is notified; `firstSeconds`: until the first one is. */
const configOf =
  (seconds: number, groupIntervalSeconds = 0.7 * seconds, firstSeconds = 0) =>
  (url: string) =>
    `
route: { receiver: db-oncall, group_wait: 0s, group_interval: ${groupIntervalSeconds}s, repeat_interval: 24h }
receivers:
  - { name: db-oncall }
  - { name: alice, webhook_configs: [{ url: "${url}alice", send_acknowledgements: true }] }
  - { name: bob, webhook_configs: [{ url: "${url}bob", send_acknowledgements: true }] }
  - { name: carol, webhook_configs: [{ url: "${url}carol", send_acknowledgements: true }] }
escalation_policies:
  db-oncall:
    steps:
      - { after: ${firstSeconds}s, notify: [receiver: alice] }
      - { after: ${seconds}s, notify: [receiver: bob] }
      - { after: ${2 * seconds}s, notify: [receiver: carol] }
`;

const started = new Started();
let cluster: SimulatedCluster | null = null;
afterEach(async () => {
  await started.stopAll();
  await cluster?.stop();
  cluster = null;
});

describe('an escalation policy', () => {
  const acknowledge = async ({ notifier }: NotifierRun, by: string): Promise<void> => {
    const { groups } = (await notifier.request('GET', '/api/tocsin/v1/groups')) as FiringGroups;
    await notifier.request('POST', `/api/tocsin/v1/groups/${groups[0]?.id}/acknowledgement`, { by });
  };

  it('notifies the next person until someone acknowledges, even if the notifier restarts in between', async () => {
    const run = await NotifierRun.start(started, configOf(600));
    const { notifier } = run;
    await notifier.fire(['DiskFull'], {}, 24 * 60 * MINUTE_MS);
    await notifier.pass(8 * MINUTE_MS);
    await notifier.halt();
    await notifier.start();
    await notifier.pass(5 * MINUTE_MS);
    await acknowledge(run, 'bob');
    await notifier.pass(60 * MINUTE_MS);
    await notifier.resolve(['DiskFull']);
    await notifier.pass(7 * MINUTE_MS);
    // No one else is notified. The order of notifications with the same time is not defined.
    expect([...run.notifications].sort()).toEqual([
      '0s alice firing DiskFull',
      '4620s alice resolved DiskFull',
      '4620s bob resolved DiskFull',
      '600s bob firing DiskFull',
      '780s alice firing DiskFull',
      '780s bob firing DiskFull',
    ]);
  });

  it('pages again for an acknowledged alert that resolves and fires again', async () => {
    const run = await NotifierRun.start(started, configOf(600, 60));
    const { notifier } = run;
    await notifier.fire(['DiskFull'], {}, 24 * 60 * MINUTE_MS);
    await notifier.pass(MINUTE_MS);
    await acknowledge(run, 'alice');
    await notifier.pass(2 * MINUTE_MS);
    await notifier.resolve(['DiskFull']);
    await notifier.pass(3 * MINUTE_MS);
    await notifier.fire(['DiskFull'], {}, 24 * 60 * MINUTE_MS);
    await notifier.pass(2 * MINUTE_MS);
    expect(run.notifications).toEqual([
      '0s alice firing DiskFull',
      // She has acknowledged it.
      '60s alice firing DiskFull',
      '240s alice resolved DiskFull',
      '360s alice firing DiskFull',
    ]);
  });

  it('says that an alert is flapping from its third return within an hour, in the page and in explain', async () => {
    const { notifier, sink } = await NotifierRun.start(started, configOf(7_200, 60));
    const explain = async () =>
      JSON.stringify(await notifier.request('POST', '/api/tocsin/v1/explain', { labels: { alertname: 'DiskFull' } }));
    const hints: (string | undefined)[][] = [];
    for (const pauseMinutes of [5, 5, 5, 5, 70, 5]) {
      await notifier.fire(['DiskFull']);
      await notifier.pass(2 * MINUTE_MS);
      const texts = [JSON.stringify(sink.accepted.at(-1)?.body), await explain()];
      hints.push(texts.map((text) => /fired (\d+) times in the last hour\. Set keep_firing_for/.exec(text)?.[1]));
      await notifier.resolve(['DiskFull']);
      await notifier.pass(pauseMinutes * MINUTE_MS);
    }
    const none = [undefined, undefined];
    expect(hints).toEqual([none, none, none, ['4', '4'], ['5', '5'], none]);
  });

  it('rejects an acknowledgement without names if all firing alerts of the group are new', async () => {
    const run = await NotifierRun.start(started, configOf(600));
    await run.notifier.fire(['DiskFull']);
    await run.notifier.pass(MINUTE_MS);
    await run.notifier.fire(['DiskSlow']);
    await run.notifier.resolve(['DiskFull']);
    await expect(acknowledge(run, 'alice')).rejects.toThrow('are new; list their fingerprints');
  });

  it('notifies the person on call, and the API says who that is', async () => {
    const config = (url: string) => `${configOf(600)(url).replace(/steps:[^]*$/, '')}
    steps: [{ notify: [schedule: db] }]
schedules:
  db: { rotations: [{ people: [alice, bob], start: 2026-01-05 11:00, shift: 2h }] }
`;
    const { notifier, notifications } = await NotifierRun.start(started, config).then(async (run) => {
      await run.notifier.fire(['DiskFull'], {}, 24 * 60 * MINUTE_MS);
      await run.notifier.pass(95 * MINUTE_MS);
      return run;
    });
    const pages = notifications.filter((text) => !text.includes('TocsinHandoff'));
    expect(pages).toEqual(['0s alice firing DiskFull', '3600s bob firing DiskFull']);
    const { schedules } = (await notifier.request('GET', '/api/tocsin/v1/schedules')) as Schedules;
    expect(schedules).toMatchObject([{ name: 'db', location: 'UTC', currentSince: '2026-01-05T13:00:00.000Z' }]);
    const { receivers } = (await notifier.request('GET', '/api/tocsin/v1/receivers')) as Receivers;
    expect(receivers[0]?.escalation?.[0]?.onCall).toEqual([{ schedule: 'db', person: 'bob' }]);
    expect(schedules[0]?.shifts.slice(0, 2)).toEqual([
      { person: 'bob', from: '2026-01-05T13:35:00.000Z', until: '2026-01-05T15:00:00.000Z' },
      { person: 'alice', from: '2026-01-05T15:00:00.000Z', until: '2026-01-05T17:00:00.000Z' },
    ]);
    expect(schedules[0]?.shifts.at(-1)?.until).toBeNull();
    const longer = (await notifier.request('GET', '/api/tocsin/v1/schedules?weeks=5')) as Schedules;
    expect(longer.schedules[0]!.shifts.length - schedules[0]!.shifts.length).toBe(7 * 12);
    const policyName = receivers[0]?.name;
    expect(await notifier.request('GET', '/api/tocsin/v1/timeline/notifications')).toMatchObject({
      escalations: [{ receiver: policyName, hours: [{ sent: 1 }, { sent: 1 }], last: { outcome: 'delivered' } }],
    });
    expect(
      await notifier.request('GET', `/api/tocsin/v1/timeline?kind=delivered&receiver=${policyName}`),
    ).toMatchObject({
      events: [{ receiver: 'bob' }, { receiver: 'alice' }],
    });
    const { escalations } = (await notifier.request('GET', '/api/tocsin/v1/escalations')) as Escalations;
    expect(escalations).toMatchObject([
      { summary: expect.arrayContaining(['bob was paged at ', { time: '2026-01-05T13:00:00.000Z' }]) },
    ]);
    expect(
      await notifier.request('POST', '/api/tocsin/v1/explain', { labels: { alertname: 'DiskFull' } }),
    ).toMatchObject({
      groups: [{ pages: expect.arrayContaining([{ name: 'bob', at: '2026-01-05T13:00:00.000Z', state: 'paged' }]) }],
    });
    const metrics = await fetch(`${notifier.url}/metrics`);
    expect(await metrics.text()).toContain('tocsin_oncall_uncovered{schedule="db"} 0');
  });

  it('delays no notification of a new alert', async () => {
    const run = await NotifierRun.start(started, configOf(600));
    const { notifier } = run;
    await notifier.fire(['A'], {}, 24 * 60 * MINUTE_MS);
    await notifier.pass(11 * MINUTE_MS);
    await notifier.fire(['B'], {}, 24 * 60 * MINUTE_MS);
    await notifier.pass(5 * MINUTE_MS);
    await acknowledge(run, 'bob');
    await notifier.fire(['C'], {}, 24 * 60 * MINUTE_MS);
    await notifier.pass(6 * MINUTE_MS);
    // The step at 600 s and the acknowledgement at 960 s do not change the times of the regular flushes: every 420 s.
    expect(run.notifications.filter((line) => line.includes(' bob '))).toEqual([
      '600s bob firing A',
      '840s bob firing A, B',
      '960s bob firing A, B',
    ]);
    // Bob works on the others, so the steps start from the beginning for C.
    const { path, body } = run.sink.accepted.at(-1)!;
    expect(path).toContain('alice');
    expect(body.alerts.map(({ acknowledgedBy }) => acknowledgedBy)).toEqual([undefined, 'bob', 'bob']);
  });

  it.each([
    ['ends', { by: 'bob', until: '5m' }, 0, '330s'],
    ['is removed', { by: 'bob' }, 3, '210s'],
    ['is removed before the end of group_wait', { by: 'bob' }, 0.25, '60s'],
  ])('starts immediately if an acknowledgement from before the first notification %s', async (_, body, minutes, at) => {
    const run = await NotifierRun.start(started, (url) =>
      configOf(600)(url).replace('group_wait: 0s', 'group_wait: 60s'),
    );
    const { notifier } = run;
    await notifier.fire(['DiskFull'], {}, 24 * 60 * MINUTE_MS);
    await notifier.pass(0.5 * MINUTE_MS);
    const { groups } = (await notifier.request('GET', '/api/tocsin/v1/groups')) as FiringGroups;
    const path = `/api/tocsin/v1/groups/${groups[0]?.id}/acknowledgement`;
    await notifier.request('POST', path, body);
    await notifier.pass(minutes * MINUTE_MS);
    if (minutes > 0) await notifier.request('DELETE', path);
    await notifier.pass(6 * MINUTE_MS);
    expect(run.notifications).toEqual([`${at} alice firing DiskFull`]);
  });

  it('notifies of the end also those whom a reload has removed from the steps', async () => {
    const run = await NotifierRun.start(started, configOf(600));
    const { notifier, sink } = run;
    await notifier.fire(['DiskFull'], {}, 24 * 60 * MINUTE_MS);
    await notifier.pass(11 * MINUTE_MS);
    const without = configOf(600)(sink.url).replace('notify: [receiver: bob]', 'notify: [receiver: alice]');
    expect(await notifier.reload(without)).toMatchObject({ ok: true });
    await notifier.resolve(['DiskFull']);
    await notifier.pass(7 * MINUTE_MS);
    await notifier.fire(['DiskFull'], {}, 24 * 60 * MINUTE_MS);
    await notifier.pass(15 * MINUTE_MS);
    expect(run.notifications.filter((line) => line.includes(' bob '))).toEqual([
      '600s bob firing DiskFull',
      '840s bob resolved DiskFull',
    ]);
  });
});

describe('an incident in PagerDuty', () => {
  const peer = peerForTests((_, response) => response.writeHead(202).end('{"status":"success"}'));

  it('notifies people again, once, if one of its alerts is no longer acknowledged', async () => {
    const { notifier } = await NotifierRun.start(
      started,
      () => `
route: { receiver: team, group_wait: 0s, group_interval: 5m, repeat_interval: 24h }
receivers:
  - name: team
    pagerduty_configs: [{ url: "${peer.origin()}", routing_key: key }]
escalation_policies:
  team:
    steps: [{ after: 10m, notify: [receiver: team] }, { after: 20m, notify: [receiver: team] }]
`,
    );
    const actions = (): string[] =>
      peer.requests.splice(0).map(({ body }) => (JSON.parse(body) as { event_action: string }).event_action);
    const acknowledge = async (until?: string): Promise<void> => {
      const { groups } = (await notifier.request('GET', '/api/tocsin/v1/groups')) as FiringGroups;
      await notifier.request('POST', `/api/tocsin/v1/groups/${groups[0]?.id}/acknowledgement`, { by: 'bob', until });
      await notifier.pass(MINUTE_MS);
    };
    await notifier.fire(['A'], {}, 24 * 60 * MINUTE_MS);
    await notifier.pass(MINUTE_MS);
    await acknowledge();
    expect(actions()).toEqual(['trigger', 'acknowledge']);
    await notifier.fire(['B'], {}, 24 * 60 * MINUTE_MS);
    await notifier.pass(5 * MINUTE_MS);
    expect(actions()).toEqual(['resolve', 'trigger']);
    // Two steps.
    await notifier.pass(25 * MINUTE_MS);
    expect(actions()).toEqual(['trigger', 'trigger']);
    await acknowledge('10m');
    expect(actions()).toEqual(['acknowledge']);
    await notifier.pass(10 * MINUTE_MS);
    expect(actions()).toEqual(['resolve', 'trigger']);
  });
});

describe('--oncall.file', () => {
  it('is read at the start, and again by a reload unless it has errors', async () => {
    const directory = await started.add(new TempDirectory());
    const person = (name: string) => `people: {${name}: {contacts: [{webhook: "http://127.0.0.1:1/"}]}}`;
    const onCallFile = directory.write('oncall.yml', person('alice'));
    const config = 'route: {receiver: team}\nreceivers: [{name: team}]\n';
    const { notifier } = await NotifierRun.start(started, () => config, { onCallFile });
    const names = async () => {
      const { receivers } = (await notifier.request('GET', '/api/tocsin/v1/receivers')) as Receivers;
      return receivers.map(({ name }) => name);
    };
    expect(await names()).toEqual(['team', 'alice']);
    expect(await notifier.request('GET', '/api/tocsin/v1/people')).toEqual({ people: [{ name: 'alice' }] });
    directory.write('oncall.yml', person('bob'));
    expect(await notifier.reload(config)).toMatchObject({ ok: true });
    expect(await names()).toEqual(['team', 'bob']);
    directory.write('oncall.yml', 'people: {carol: {}}');
    const error = `${onCallFile}:1:17: missing field "contacts"`;
    expect(await notifier.reload(config)).toMatchObject({ ok: false, error });
    expect(await names()).toEqual(['team', 'bob']);
  });
});

describe('GET /api/tocsin/v1/receivers', () => {
  it('shows channels as destinations, but no URLs or templates', async () => {
    const slack = (channel: string) => `{ api_url: 'http://127.0.0.1:1/secret', channel: '${channel}' }`;
    const config = `
route: { receiver: team }
receivers: [{ name: team, slack_configs: [${slack('#db')}, ${slack('{{ .Receiver }}')}], webhook_configs: [{ url: 'http://127.0.0.1:1/secret' }] }]`;
    const { notifier } = await NotifierRun.start(started, () => config);
    const { receivers } = (await notifier.request('GET', '/api/tocsin/v1/receivers')) as Receivers;
    expect(receivers[0]?.integrations.flatMap(({ destination }) => destination ?? [])).toEqual(['#db']);
  });

  it('shows the steps of escalation policies', async () => {
    const { notifier } = await NotifierRun.start(started, configOf(600));
    const { receivers } = (await notifier.request('GET', '/api/tocsin/v1/receivers')) as Receivers;
    expect(receivers.map(({ name, escalation }) => [name, escalation])).toEqual([
      [
        'db-oncall',
        [
          { after: '0s', notify: ['alice'] },
          { after: '10m', notify: ['bob'] },
          { after: '20m', notify: ['carol'] },
        ],
      ],
      ['alice', undefined],
      ['bob', undefined],
      ['carol', undefined],
    ]);
  });
});

describe('an escalation policy with Redis', () => {
  const fire = async (config: ReturnType<typeof configOf>, options: Partial<ClusterOptions> = {}) => {
    cluster = await SimulatedCluster.start(config, { graceMs: 30_000, ...options });
    const startsAtMs = cluster.clock.nowMs();
    const alert = anAlert({ alertname: 'DiskFull' }, { startsAtMs, endsAtMs: startsAtMs + 120 * MINUTE_MS });
    await cluster.during(postAlerts(cluster.notifiers[0]?.url ?? '', [alert]));
    return cluster;
  };
  const start = async (config = configOf(20), options: Partial<ClusterOptions> = {}) => {
    const cluster = await fire(config, options);
    await cluster.until('the first notification', () => paths().length === 1);
    return { cluster, one: cluster.notifiers[0]!, two: cluster.notifiers[1]! };
  };
  const paths = () => cluster?.sink.accepted.map(({ path }) => path.slice(1)) ?? [];

  const acknowledge = async ({ url }: InProcessNotifier): Promise<void> => {
    const { groups } = (await (await fetch(`${url}/api/tocsin/v1/groups`)).json()) as FiringGroups;
    const request = fetch(`${url}/api/tocsin/v1/groups/${groups[0]?.id}/acknowledgement`, {
      method: 'POST',
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify({ by: 'alice' }),
    });
    expect((await cluster?.during(request))?.status).toBe(200);
  };

  it('notifies the next person once if a notifier stops between two steps', async () => {
    const { cluster, one } = await start();
    await cluster.pass(18_000);
    await cluster.during(one.halt());
    await cluster.until('the second notification', () => paths().length > 1);
    await cluster.pass(10_000);
    expect(paths()).toEqual(['alice', 'bob']);
  });

  it('keeps to its times while Redis is unavailable, and after it has lost its data', async () => {
    // The steps are at 100 s and 200 s, the regular flushes at 140 s and 280 s.
    const { cluster } = await start(configOf(100, 140), { graceMs: 10_000, notifiers: 1 });
    await cluster.recorded(1);
    await cluster.interruptRedis('SIGKILL');
    await cluster.pass(110_000);
    expect(paths()).toEqual(['alice', 'bob']);
    await cluster.pass(40_000);
    await cluster.resumeRedis();
    await cluster.pass(60_000);
    expect(paths()).toEqual(['alice', 'bob', 'carol']);
  });

  it('keeps to its times if Redis loses its data before anyone was notified', async () => {
    const cluster = await fire(configOf(100, 140, 50), { graceMs: 10_000, notifiers: 1 });
    await cluster.pass(20_000);
    await cluster.interruptRedis('SIGKILL');
    await cluster.pass(20_000);
    await cluster.resumeRedis();
    await cluster.pass(20_000);
    expect(paths()).toEqual(['alice']);
    await cluster.pass(50_000);
    expect(paths()).toEqual(['alice', 'bob']);
  });

  it('wakes no one after an acknowledgement at the other notifier', async () => {
    const { cluster, two } = await start();
    await cluster.pass(18_000);
    await acknowledge(two);
    await cluster.during(two.halt());
    await cluster.pass(40_000);
    expect(paths()).toEqual(['alice', 'alice']);
  });
});
