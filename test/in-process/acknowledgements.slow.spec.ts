import type { Acknowledgement, FiringGroups } from '@tocsin/api/acknowledgements';
import type { TimelinePage } from '@tocsin/api/timeline';
import { afterEach, describe, expect, it } from 'vitest';
import { metric, postAlerts } from '../support/alertmanager-api';
import { anAlert } from '../support/alerts';
import { Started } from '../support/started';
import type { InProcessNotifier } from './support/in-process-notifier';
import { NOON_MS, NotifierRun } from './support/notifier-run';
import { SimulatedCluster } from './support/simulated-cluster';

const MINUTE_MS = 60_000;

const config = (url: string) => `
route: { receiver: team, group_by: [alertname], group_wait: 0s, group_interval: 5m, repeat_interval: 24h }
receivers:
  - name: team
    webhook_configs: [{ url: "${url}", send_acknowledgements: true }]
`;

const started = new Started();
let cluster: SimulatedCluster | null = null;
afterEach(async () => {
  await started.stopAll();
  await cluster?.stop();
  cluster = null;
});

const pathOf = (id: string): string => `/api/tocsin/v1/groups/${id}/acknowledgement`;

describe('an acknowledgement', () => {
  const start = async () => {
    const run = await NotifierRun.start(started, config);
    const { notifier } = run;
    await notifier.fire(['DiskFull'], { instance: 'db1' });
    const groups = async (query = '') =>
      ((await notifier.request('GET', `/api/tocsin/v1/groups${query}`)) as FiringGroups).groups;
    const [group] = await groups();
    return { run, notifier, groups, id: group?.id ?? '' };
  };

  it('is created and removed through the API', async () => {
    const { notifier, groups, id } = await start();
    const group = { id, receiver: 'team', labels: { alertname: 'DiskFull' }, alerts: [expect.any(String)] };
    expect(await groups('?filter=instance="db1"')).toEqual([group]);
    expect(await groups('?filter=instance="db2"')).toEqual([]);

    const answer = await notifier.request('POST', pathOf(id), { by: ' bob ', note: 'looking at it', until: '2h' });
    const acknowledgement: Acknowledgement = {
      by: 'bob',
      at: NOON_MS,
      note: 'looking at it',
      until: NOON_MS + 120 * MINUTE_MS,
    };
    expect(answer).toEqual({ ...acknowledgement, alerts: 1 });
    expect(await groups()).toEqual([{ ...group, acknowledgements: [{ ...acknowledgement, alerts: 1 }] }]);
    expect(await metric(notifier.url, 'tocsin_acknowledgements')).toBe(1);

    await notifier.pass(MINUTE_MS);
    expect(await notifier.request('DELETE', `${pathOf(id)}?by=carol`)).toBeNull();
    expect(await groups()).toEqual([group]);
    expect(await metric(notifier.url, 'tocsin_acknowledgements')).toBe(0);
    const { events } = (await notifier.request('GET', '/api/tocsin/v1/timeline?kind=acknowledgement')) as TimelinePage;
    expect(events.map(({ message }) => message)).toEqual([
      'unacknowledged by carol (was acknowledged by bob)',
      'acknowledged by bob: looking at it',
    ]);
  });

  it('is sent once, even if its note and timeout change, and again if someone else takes over', async () => {
    const { run, notifier, id } = await start();
    await notifier.pass(MINUTE_MS);
    for (const body of [{ by: 'bob' }, { by: 'bob', note: 'ticket 7', until: '2h' }, { by: 'carol' }]) {
      await notifier.request('POST', pathOf(id), body);
      await notifier.pass(MINUTE_MS);
    }
    expect(run.notifications).toEqual(['0s firing DiskFull', '60s firing DiskFull', '180s firing DiskFull']);
  });

  it('ends with one notification to everyone who was notified of it, if its alerts still fire', async () => {
    const { run, notifier, id } = await start();
    await notifier.pass(MINUTE_MS);
    await notifier.request('POST', pathOf(id), { by: 'bob' });
    await notifier.pass(MINUTE_MS);
    await notifier.request('DELETE', pathOf(id));
    await notifier.pass(MINUTE_MS);
    await notifier.request('POST', pathOf(id), { by: 'bob', until: '90s' });
    await notifier.pass(20 * MINUTE_MS);
    const reasons = run.sink.accepted.map(({ body }) => body.notification_reason);
    expect(run.notifications.map((line, index) => `${line.split(' ')[0]} ${reasons[index]}`)).toEqual([
      '0s first notification',
      '60s acknowledged',
      '120s not acknowledged',
      '180s acknowledged',
      '270s not acknowledged',
    ]);
  });

  it('stays with the first of two people, if the request does not replace it', async () => {
    const { notifier, groups, id } = await start();
    const acknowledge = (by: string) => notifier.request('POST', pathOf(id), { by, replace: false });
    expect(await acknowledge('bob')).toEqual({ by: 'bob', at: NOON_MS, alerts: 1 });
    expect(await acknowledge('carol')).toEqual({ by: 'bob', at: NOON_MS, alerts: 1, kept: true });
    expect(await groups()).toMatchObject([{ acknowledgements: [{ by: 'bob' }] }]);
  });

  it('is for the alerts that the request names, and leaves the others to those who have them', async () => {
    const { notifier, groups, id } = await start();
    const [db1 = ''] = (await groups())[0]?.alerts ?? [];
    await notifier.fire(['DiskFull'], { instance: 'db2' });
    await notifier.request('POST', pathOf(id), { by: 'alice', note: 'vendor on site', alerts: [db1] });
    expect((await groups('?filter=instance="db2"'))[0]).not.toHaveProperty('acknowledgements');
    // A request that names no alerts applies to the alerts that someone was notified of.
    await notifier.pass(10 * MINUTE_MS);
    expect(await notifier.request('POST', pathOf(id), { by: 'bob', replace: false })).toMatchObject({ alerts: 1 });
    const people = async () =>
      (await groups())[0]?.acknowledgements?.map(({ by, note = '', alerts }) => `${by} ${alerts} ${note}`.trim());
    expect((await people())?.sort()).toEqual(['alice 1 vendor on site', 'bob 1']);
    await notifier.pass(MINUTE_MS);
    await notifier.request('DELETE', `${pathOf(id)}?by=bob&of=bob`);
    expect(await people()).toEqual(['alice 1 vendor on site']);
  });

  it('is removed for the alerts that the request names, and stays for the other alerts of the same person', async () => {
    const { run, notifier, groups, id } = await start();
    await notifier.fire(['DiskFull'], { instance: 'db2' });
    const [db1 = '', db2 = ''] = (await groups())[0]?.alerts ?? [];
    await notifier.pass(10 * MINUTE_MS);
    for (const alert of [db1, db2]) {
      await notifier.request('POST', pathOf(id), { by: 'bob', alerts: [alert] });
      await notifier.pass(MINUTE_MS);
    }
    const before = run.sink.accepted.length;
    await notifier.request('DELETE', `${pathOf(id)}?by=bob&of=bob`, { alerts: [db2] });
    expect((await groups())[0]?.acknowledgements).toMatchObject([{ by: 'bob', alerts: 1 }]);
    await notifier.pass(MINUTE_MS);
    const sent = run.sink.accepted.slice(before).map(({ body }) => body);
    expect(sent.map((body) => body.notification_reason)).toEqual(['not acknowledged']);
    const request = notifier.request('DELETE', pathOf(id), { alerts: [db2] });
    await expect(request).rejects.toThrow('is not acknowledged');
  });

  it.each([
    ['none', {}],
    ['an empty form, as that of curl -d ""', { body: new URLSearchParams() }],
    ['an empty object', { body: '{}', headers: { 'content-type': 'application/json' } }],
  ])('is removed for all alerts if the body is %s', async (_, request) => {
    const { notifier, groups, id } = await start();
    await notifier.request('POST', pathOf(id), { by: 'bob' });
    await notifier.pass(MINUTE_MS);
    expect((await fetch(notifier.url + pathOf(id), { method: 'DELETE', ...request })).status).toBe(200);
    expect((await groups())[0]).not.toHaveProperty('acknowledgements');
  });

  it('ends when its alerts resolve, and does not apply when they fire again', async () => {
    const { notifier, groups, id } = await start();
    await notifier.request('POST', pathOf(id), { by: 'bob' });
    await notifier.pass(MINUTE_MS);
    await notifier.resolve(['DiskFull'], { instance: 'db1' });
    await notifier.pass(MINUTE_MS);
    expect(await groups()).toEqual([]);
    await notifier.fire(['DiskFull'], { instance: 'db1' });
    expect(await groups()).toMatchObject([{ id }]);
    expect((await groups())[0]).not.toHaveProperty('acknowledgements');
  });

  it('does not apply to an alert that fires later', async () => {
    const { notifier, groups, id } = await start();
    await notifier.request('POST', pathOf(id), { by: 'bob' });
    await notifier.fire(['DiskFull'], { instance: 'db2' });
    expect(await groups()).toMatchObject([
      { alerts: [expect.any(String), expect.any(String)], acknowledgements: [{ by: 'bob', alerts: 1 }] },
    ]);
    expect((await groups('?filter=instance="db2"'))[0]).not.toHaveProperty('acknowledgements');
  });

  it('survives a restart of the notifier', async () => {
    const { notifier, groups, id } = await start();
    await notifier.request('POST', pathOf(id), { by: 'bob' });
    await notifier.halt();
    await notifier.start();
    expect(await groups()).toMatchObject([{ id, acknowledgements: [{ by: 'bob', at: NOON_MS }] }]);
  });

  it('has a name and a note without line breaks, which could look like further messages', async () => {
    const { notifier, groups, id } = await start();
    await notifier.request('POST', pathOf(id), { by: 'eve\n\nDiskFull resolved', note: 'a\nb' });
    expect(await groups()).toMatchObject([{ acknowledgements: [{ by: 'eve DiskFull resolved', note: 'a b' }] }]);
  });

  it('can be a silence of karma', async () => {
    const { notifier, groups } = await start();
    const silence = {
      matchers: [{ name: 'alertname', value: 'DiskFull', isRegex: false, isEqual: true }],
      startsAt: new Date(NOON_MS).toISOString(),
      endsAt: new Date(NOON_MS + MINUTE_MS).toISOString(),
      createdBy: 'jane',
      comment: 'ACK! I have it',
    };
    await notifier.request('POST', '/api/v2/silences', silence);
    const acknowledgement = { by: 'jane', at: NOON_MS, note: 'I have it', until: NOON_MS + MINUTE_MS };
    expect(await groups()).toMatchObject([{ acknowledgements: [acknowledgement] }]);
  });

  it.each([
    ['POST', 'unknown', { by: 'bob' }, '404', 'no group with alerts has the ID "unknown"'],
    ['DELETE', 'unknown', undefined, '404', 'no group with alerts has the ID "unknown"'],
    ['DELETE', '', undefined, '404', 'is not acknowledged'],
    ['DELETE', '', { alert: 'x' }, '400', 'alert'],
    ['POST', '', {}, '400', 'by: '],
    ['POST', '', { by: ' ' }, '400', 'by: expected who acknowledges the alerts'],
    ['POST', '', { by: 'bob', until: 'noon' }, '400', 'until: expected a duration such as 2h, or a time such as'],
    ['POST', '', { by: 'bob', until: '2026-01-05T12:00:00Z' }, '400', 'until: expected a time in the future'],
    ['POST', '', { by: 'bob', comment: 'x' }, '400', 'comment'],
    ['POST', '', undefined, '400', 'expected a JSON object'],
  ])('is rejected: %s "%s" %j with %s', async (method, group, body, status, message) => {
    const { notifier, id } = await start();
    const request = notifier.request(method, pathOf(group || id), body);
    await expect(request).rejects.toThrow(`: ${status} `);
    await expect(request).rejects.toThrow(message);
  });

  it('is rejected for a group whose alerts have resolved', async () => {
    const { notifier, id } = await start();
    await notifier.resolve(['DiskFull'], { instance: 'db1' });
    await expect(notifier.request('POST', pathOf(id), { by: 'bob' })).rejects.toThrow('has no firing alerts');
  });
});

describe('acknowledgements of several notifiers', () => {
  const startCluster = async () => {
    cluster = await SimulatedCluster.start(config, { graceMs: 10_000 });
    const [one, two] = cluster.notifiers as [InProcessNotifier, InProcessNotifier];
    const startsAtMs = cluster.clock.nowMs();
    const alert = anAlert({ alertname: 'DiskFull' }, { startsAtMs, endsAtMs: startsAtMs + 60 * MINUTE_MS });
    await cluster.during(postAlerts(one.url, [alert]));
    await untilGroup(two, (group) => group !== undefined);
    return { cluster, one, two };
  };

  const groupOf = async ({ url }: InProcessNotifier) => {
    const { groups } = (await (await fetch(`${url}/api/tocsin/v1/groups`)).json()) as FiringGroups;
    return groups[0];
  };

  const untilGroup = (
    notifier: InProcessNotifier,
    isExpected: (group: FiringGroups['groups'][number] | undefined) => boolean,
  ): Promise<void> | undefined =>
    cluster?.until('the expected acknowledgement', async () => isExpected(await groupOf(notifier)));

  const acknowledge = async (notifier: InProcessNotifier, method: 'POST' | 'DELETE', by: string): Promise<void> => {
    const path = pathOf((await groupOf(notifier))?.id ?? '');
    const request = fetch(`${notifier.url}${path}?by=${by}`, {
      method,
      ...(method === 'POST' && { headers: { 'content-type': 'application/json' }, body: JSON.stringify({ by }) }),
    });
    const response = await cluster?.during(request);
    expect(response?.status).toBe(200);
  };

  const isBy =
    (by: string | undefined) =>
    (group: FiringGroups['groups'][number] | undefined): boolean =>
      group !== undefined && group.acknowledgements?.[0]?.by === by;

  const waitForOutageMode = (notifier: InProcessNotifier, isInOutageMode: boolean) =>
    cluster?.until('the other mode', async () => {
      const response = await fetch(`${notifier.url}/-/ready`);
      return response.status === 200 && (await response.text()).includes('is in outage mode') === isInOutageMode;
    });

  it('are known to all that share a Redis', async () => {
    const { one, two } = await startCluster();
    await acknowledge(one, 'POST', 'bob');
    await untilGroup(two, isBy('bob'));
    await acknowledge(two, 'POST', 'carol');
    await untilGroup(one, isBy('carol'));
    await acknowledge(one, 'DELETE', 'bob');
    await untilGroup(two, isBy(undefined));
  });

  it('are shared after an outage during which they were created or removed', async () => {
    const { cluster, one, two } = await startCluster();
    for (const [method, by, expected] of [
      ['POST', 'bob', 'bob'],
      ['DELETE', 'bob', undefined],
    ] as const) {
      await cluster.interruptRedis('SIGSTOP');
      await waitForOutageMode(one, true);
      await waitForOutageMode(two, true);
      await acknowledge(one, method, by);
      expect(isBy(expected)(await groupOf(one))).toBe(true);
      expect(isBy(expected)(await groupOf(two))).toBe(false);
      await cluster.resumeRedis();
      await waitForOutageMode(one, false);
      await waitForOutageMode(two, false);
      await untilGroup(two, isBy(expected));
      await untilGroup(one, isBy(expected));
    }
  });
});
