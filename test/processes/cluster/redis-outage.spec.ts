import type { Labels } from '@tocsin/api/labels';
import { UNTIL_RESOLVED } from '@tocsin/api/silences';
import { redisKeys } from '@tocsin/state/redis/redis-keys';
import { afterEach, describe, expect, it } from 'vitest';
import type { InProcessNotifier } from '../../in-process/support/in-process-notifier';
import { type ClusterOptions, REDIS_USER, SimulatedCluster } from '../../in-process/support/simulated-cluster';
import { getAlerts, metric, postAlerts, postBody } from '../../support/alertmanager-api';
import { anAlert, toResolved, type PostableAlert } from '../../support/alerts';
import { gist } from '../../support/webhook-sink';

const GRACE_MS = 10_000;
const GROUP_WAIT_MS = 300;
const GROUP_INTERVAL_MS = 1_000;

/** Maximum time to detect an outage, ms: a check, its timeout and a poll of the queue. */
const DETECTION_LIMIT_MS = 4_000;

/** Pause before notifiers claim work after an outage, ms. Leases last as long. */
const CLAIM_PAUSE_MS = 4_000;

const config = (url: string) => `
route: { receiver: team, group_by: [alertname], group_wait: 300ms, group_interval: 1s, repeat_interval: 24h }
receivers:
  - name: team
    webhook_configs: [{ url: "${url}" }]
`;

/** With these settings, Redis loses no data when it is killed. */
const DURABLE = ['appendonly yes', 'appendfsync always'];

let cluster: SimulatedCluster;
let one: InProcessNotifier;
let two: InProcessNotifier;
afterEach(() => cluster.stop());

async function startCluster(options: Partial<ClusterOptions> = {}): Promise<void> {
  cluster = await SimulatedCluster.start(config, { graceMs: GRACE_MS, ...options });
  [one, two] = cluster.notifiers as [InProcessNotifier, InProcessNotifier];
}

const gists = (): string[] => cluster.sink.accepted.map((arrival) => gist(arrival)).sort();

const alert = (alertname: string, forMs = 3_600_000): PostableAlert => {
  const startsAtMs = cluster.clock.nowMs();
  return anAlert({ alertname }, { startsAtMs, endsAtMs: startsAtMs + forMs });
};

const resolved = (alerts: readonly PostableAlert[]) => toResolved(alerts, cluster.clock.nowMs());

const post = (notifier: InProcessNotifier, alerts: readonly PostableAlert[]) =>
  cluster.during(postAlerts(notifier.url, alerts));

const notified = (...expected: string[]): Promise<void> =>
  cluster.until(
    () => `${expected.join(' | ')}; notified were ${gists().join(' | ')}`,
    () => expected.every((text) => gists().includes(text)),
  );

/** Lets time pass for some more flushes of every group. */
const quiet = (): Promise<void> => cluster.pass(4 * GROUP_INTERVAL_MS);

/** Waits until the notifiers are in outage mode, or share their state again. */
async function waitForOutageMode(isInOutageMode: boolean, ...notifiers: InProcessNotifier[]): Promise<void> {
  for (const notifier of notifiers) {
    await cluster.until(isInOutageMode ? 'a notifier in outage mode' : 'a notifier with shared state', async () => {
      const { status, text } = await ready(notifier);
      return status === 200 && text.includes('is in outage mode') === isInOutageMode;
    });
  }
}

const metricOf = (notifier: InProcessNotifier, series: string) => cluster.during(metric(notifier.url, series));

async function ready(notifier: InProcessNotifier): Promise<{ status: number; text: string }> {
  const response = await fetch(`${notifier.url}/-/ready`);
  return { status: response.status, text: await response.text() };
}

async function silence(notifier: InProcessNotifier, alertname: string, annotations: Labels = {}): Promise<void> {
  const nowMs = cluster.clock.nowMs();
  const body = {
    matchers: [{ name: 'alertname', value: alertname, isRegex: false, isEqual: true }],
    startsAt: new Date(nowMs).toISOString(),
    endsAt: new Date(nowMs + 600_000).toISOString(),
    createdBy: 'test',
    comment: 'test',
    annotations,
  };
  const response = await cluster.during(
    fetch(`${notifier.url}/api/v2/silences`, {
      method: 'POST',
      body: JSON.stringify(body),
      headers: { 'content-type': 'application/json' },
    }),
  );
  if (!response.ok) throw new Error(`POST silences: ${response.status} ${await response.text()}`);
}

async function silenced(notifier: InProcessNotifier): Promise<string[]> {
  const response = await fetch(`${notifier.url}/api/v2/silences`);
  const silences = (await response.json()) as { matchers: { value: string }[] }[];
  return silences.map(({ matchers }) => matchers[0]?.value ?? '').sort();
}

const alertnames = async (notifier: InProcessNotifier): Promise<string[]> =>
  (await getAlerts(notifier.url)).map(({ labels }) => labels['alertname'] ?? '').sort();

describe('Redis unavailable', () => {
  it.each([
    ['killed, and restarted with its data', DURABLE, 'SIGKILL'],
    ['killed, and restarted without its data', [], 'SIGKILL'],
    ['hanging, and resumed', [], 'SIGSTOP'],
  ] as const)('%s: notifications are sent, and none is repeated afterwards', async (_, redisSettings, signal) => {
    await startCluster({ redisSettings });
    await post(one, [alert('before')]);
    await notified('firing before');
    await cluster.recorded(1);

    await cluster.interruptRedis(signal);
    const interruptedAtMs = cluster.clock.nowMs();
    const duringOutage = alert('alone');
    const early = postBody(one.url, JSON.stringify([duringOutage]));
    await waitForOutageMode(true, one, two);
    await early;
    await notified('firing alone');
    const tookMs = cluster.clock.nowMs() - interruptedAtMs;
    expect(tookMs).toBeLessThan(GRACE_MS + GROUP_WAIT_MS + DETECTION_LIMIT_MS);
    expect(await ready(one)).toMatchObject({
      status: 200,
      text: expect.stringContaining('is in outage mode') as string,
    });
    expect(await metricOf(one, 'tocsin_outage_mode')).toBe(1);
    expect(await metricOf(one, 'tocsin_outage_notifications_total')).toBe(1);
    expect(await metricOf(one, 'tocsin_state_available')).toBe(0);
    await silence(one, 'silenced alone');
    await post(one, [alert('silenced alone')]);
    await quiet();
    expect(gists()).toEqual(['firing alone', 'firing before']);

    await cluster.resumeRedis();
    await waitForOutageMode(false, one, two);
    expect(await metricOf(one, 'tocsin_outage_mode')).toBe(0);
    const all = ['alone', 'before', 'silenced alone'];
    await cluster.until('both notifiers to have all alerts', async () => (await alertnames(two)).join() === all.join());
    expect(await alertnames(one)).toEqual(all);
    expect(await silenced(two)).toEqual(['silenced alone']);
    await quiet();
    expect(gists()).toEqual(['firing alone', 'firing before']);

    await post(two, resolved([duringOutage]));
    await post(two, [alert('after')]);
    await notified('firing after', 'resolved alone');
    await quiet();
    expect(gists()).toEqual(['firing after', 'firing alone', 'firing before', 'resolved alone']);
  });

  it.each([
    ['demoted by a failover', 'REPLICAOF 127.0.0.1 1', 'REPLICAOF NO ONE'],
    ['out of memory', 'CONFIG SET maxmemory 1', 'CONFIG SET maxmemory 0'],
    ['without its replicas', 'CONFIG SET min-replicas-to-write 1', 'CONFIG SET min-replicas-to-write 0'],
    [
      'without the permission for scripts',
      `ACL SETUSER ${REDIS_USER} -eval -evalsha`,
      `ACL SETUSER ${REDIS_USER} +eval +evalsha`,
    ],
    ['without access to its keys', `ACL SETUSER ${REDIS_USER} resetkeys`, `ACL SETUSER ${REDIS_USER} ~{test}:*`],
  ])('for writes, %s: notifications are sent, and none is repeated afterwards', async (_, spoil, mend) => {
    await startCluster();
    await post(one, [alert('before')]);
    await notified('firing before');
    await cluster.recorded(1);

    const operate = (command: string) => cluster.operator.call(...(command.split(' ') as [string, ...string[]]));
    await operate(spoil);
    const duringOutage = alert('alone');
    const answer = await cluster.during(postBody(one.url, JSON.stringify([duringOutage])));
    expect(answer.status).toBe(503);
    await waitForOutageMode(true, one, two);
    expect(await metricOf(one, 'tocsin_state_available')).toBe(0);
    expect((await ready(one)).text).toContain('is in outage mode');
    await notified('firing alone');

    await operate(mend);
    await waitForOutageMode(false, one, two);
    await cluster.until(
      'both notifiers to have all alerts',
      async () => (await alertnames(two)).join() === 'alone,before',
    );
    await post(two, resolved([duringOutage]));
    await notified('resolved alone');
    await quiet();
    expect(gists()).toEqual(['firing alone', 'firing before', 'resolved alone']);
  });

  it('does not resolve alerts that senders could not update', async () => {
    await startCluster();
    await post(one, [alert('short', 30_000)]);
    await notified('firing short');
    await cluster.interruptRedis('SIGKILL');
    await waitForOutageMode(true, one, two);
    await cluster.pass(35_000);
    // It may be repeated: the notification may not have been recorded when Redis was killed.
    expect(gists()).not.toContain('resolved short');
  });

  it.each([
    ['with its data', DURABLE],
    ['without its data', []],
  ])('for longer than alerts live, and restarted %s: none of them resolves', async (_, redisSettings) => {
    await startCluster({ redisSettings });
    await silence(one, 'silenced', UNTIL_RESOLVED);
    await post(one, [alert('short', 30_000), alert('silenced', 30_000)]);
    await notified('firing short');
    await cluster.recorded(1);
    await cluster.interruptRedis('SIGKILL');
    await waitForOutageMode(true, one, two);
    await cluster.pass(60_000);
    const three = await cluster.addNotifier();
    await cluster.resumeRedis();
    await waitForOutageMode(false, one, two, three);
    await quiet();
    expect(gists()).toEqual(['firing short']);
    await cluster.pass(40_000);
    await notified('resolved short');
    expect(gists()).toEqual(['firing short', 'resolved short']);
  });

  it.each([0, 6_000])('for %i ms while receivers respond: each is notified once', async (unavailableMs) => {
    await startCluster({ redisSettings: DURABLE, graceMs: 30_000 });
    const { sink } = cluster;
    let answer = (): void => undefined;
    await sink.behave({ kind: 'accept', after: new Promise((resolve) => (answer = resolve)) });
    const names = Array.from({ length: 20 }, (_, index) => `a${index}`);
    await post(
      one,
      names.map((name) => alert(name)),
    );
    await cluster.until('all notifications to be in flight', () => sink.arrivals.length === names.length);
    await cluster.interruptRedis('SIGKILL');
    answer();
    await cluster.pass(unavailableMs);
    await cluster.resumeRedis();
    await cluster.pass(CLAIM_PAUSE_MS);
    await quiet();
    expect(gists()).toEqual(names.map((name) => `firing ${name}`).sort());
  });

  it('until it is restored with older data, as after a failover: no notification is repeated', async () => {
    await startCluster({ graceMs: 30_000 });
    const { sink } = cluster;
    let answer = (): void => undefined;
    await sink.behave({ kind: 'accept', after: new Promise((resolve) => (answer = resolve)) });
    await post(one, [alert('a')]);
    await cluster.until('the notification to be in flight', () => sink.arrivals.length === 1);
    await cluster.operator.save();
    answer();
    await notified('firing a');
    await cluster.pass(2_000);
    await cluster.interruptRedis('SIGKILL');
    await cluster.resumeRedis();
    await cluster.pass(2 * CLAIM_PAUSE_MS);
    await quiet();
    expect(gists()).toEqual(['firing a']);
  });

  it('at the start: the notifier is not ready until the grace period ends', async () => {
    await startCluster({ graceMs: 60_000, notifiers: 0 });
    await cluster.interruptRedis('SIGKILL');
    const notifier = await cluster.addNotifier();
    expect((await fetch(`${notifier.url}/-/healthy`)).status).toBe(200);
    expect(await ready(notifier)).toEqual({
      status: 503,
      text: 'Redis is unavailable; this notifier will enter outage mode 60 s after its start\n',
    });
    expect((await cluster.during(postBody(notifier.url, JSON.stringify([alert('a')])))).status).toBe(503);
    for (const path of ['failed-notifications', 'escalations', 'groups']) {
      const response = await fetch(`${notifier.url}/api/tocsin/v1/${path}`);
      expect([response.status, await response.text()]).toEqual([503, expect.stringContaining('Redis is unavailable')]);
    }
    await cluster.pass(30_000);
    expect((await ready(notifier)).status).toBe(503);
    await waitForOutageMode(true, notifier);
    const timeline = await fetch(`${notifier.url}/api/tocsin/v1/timeline`);
    expect([timeline.status, await timeline.text()]).toEqual([503, 'Redis is unavailable\n']);
    await post(notifier, [alert('a')]);
    await notified('firing a');
    await cluster.resumeRedis();
    await waitForOutageMode(false, notifier);
    await quiet();
    expect(gists()).toEqual(['firing a']);
    expect(await alertnames(notifier)).toEqual(['a']);
  });
});

describe('a notification that is pending throughout an outage', () => {
  it.each([
    ['with its data', DURABLE],
    ['without its data', []],
  ])('is delivered after Redis restarts %s, and no key is used for two bodies', async (_, redisSettings) => {
    // The long interval keeps the notification in Redis from expiring during the outage.
    const slowConfig = (url: string) => config(url).replace('group_interval: 1s', 'group_interval: 1m');
    cluster = await SimulatedCluster.start(slowConfig, { graceMs: GRACE_MS, redisSettings, notifiers: 1 });
    const { sink, notifiers } = cluster;
    const notifier = notifiers[0]!;
    const postWithSummary = (summary: string) => post(notifier, [{ ...firing, annotations: { summary } }]);
    const attempted = (summary: string) =>
      cluster.until(`an attempt with "${summary}"`, () => JSON.stringify(sink.arrivals).includes(summary));
    const firing = alert('pending');
    await sink.behave({ kind: 'status', status: 503 });
    await postWithSummary('before the outage');
    await attempted('before the outage');

    await cluster.interruptRedis('SIGKILL');
    await waitForOutageMode(true, notifier);
    await postWithSummary('during the outage');
    await attempted('during the outage');
    await cluster.resumeRedis();
    await waitForOutageMode(false, notifier);
    await sink.behave({ kind: 'accept' });
    await notified('firing pending');
    await quiet();

    expect(sink.accepted).toMatchObject([{ body: { commonAnnotations: { summary: 'during the outage' } } }]);
    const keys = new Set(sink.arrivals.map(({ idempotencyKey }) => idempotencyKey));
    const requests = new Set(sink.arrivals.map(({ idempotencyKey, body }) => JSON.stringify([idempotencyKey, body])));
    expect(requests.size).toBe(keys.size);
  });

  it('does not report an alert as resolved that has fired again during the outage', async () => {
    // With `retry_for`, the notification in Redis hasn't expired when Redis is back.
    const patientConfig = (url: string) => config(url).replace(' }]', ', delivery: { retry_for: 1h } }]');
    cluster = await SimulatedCluster.start(patientConfig, { graceMs: GRACE_MS, redisSettings: DURABLE, notifiers: 1 });
    const { sink, notifiers } = cluster;
    const notifier = notifiers[0]!;
    const first = alert('flapping');
    await post(notifier, [first]);
    await notified('firing flapping');
    await sink.behave({ kind: 'status', status: 503 });
    await post(notifier, resolved([first]));
    await cluster.until('a resolved notification', () => sink.arrivals.length > 1);

    await cluster.interruptRedis('SIGKILL');
    await waitForOutageMode(true, notifier);
    await post(notifier, [alert('flapping')]);
    await quiet();
    await sink.behave({ kind: 'accept' });
    await cluster.resumeRedis();
    await waitForOutageMode(false, notifier);
    await cluster.pass(CLAIM_PAUSE_MS);
    await quiet();

    expect(gists()).toEqual(['firing flapping']);
  });
});

describe('Redis emptied', () => {
  it('is restored before any notification is repeated', async () => {
    await startCluster();
    const known = ['a', 'b', 'c'].map((name) => alert(name));
    await silence(two, 'silenced');
    await post(one, [...known, alert('silenced')]);
    await notified('firing a', 'firing b', 'firing c');
    await cluster.recorded(3);

    await cluster.operator.flushall();
    await post(two, [...known, alert('new')]);
    await notified('firing new');
    await quiet();
    expect(gists()).toEqual(['firing a', 'firing b', 'firing c', 'firing new']);
    expect(await alertnames(one)).toEqual(['a', 'b', 'c', 'new', 'silenced']);
    expect(await alertnames(two)).toEqual(['a', 'b', 'c', 'new', 'silenced']);
    expect(await silenced(one)).toEqual(['silenced']);
    await post(one, resolved(known));
    await notified('resolved a', 'resolved b', 'resolved c');
    await quiet();
    expect(gists()).toHaveLength(7);
  });

  it('gets the used configuration and the key for links again', async () => {
    await startCluster();
    const keys = redisKeys(cluster.place.prefix);
    const kept = async () => [
      await cluster.operator.hkeys(keys.usedConfigs()),
      await cluster.operator.get(keys.linkKey()),
    ];
    const before = await kept();
    expect(before).toEqual([[expect.any(String)], expect.any(String)]);
    await cluster.operator.flushall();
    await cluster.pass(10_000);
    expect(await kept()).toEqual(before);
  });

  it('is restored for a notifier that starts at the same time', async () => {
    await startCluster();
    await post(one, [alert('a')]);
    await notified('firing a');
    await cluster.recorded(1);
    await cluster.operator.flushall();
    const three = await cluster.addNotifier();
    await post(three, [alert('a')]);
    await quiet();
    expect(gists()).toEqual(['firing a']);
    expect(await alertnames(three)).toEqual(['a']);
  });
});
