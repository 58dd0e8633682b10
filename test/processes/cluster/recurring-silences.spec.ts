import type { Silence } from '@tocsin/api/silences';
import { afterEach, describe, expect, it } from 'vitest';
import type { InProcessNotifier } from '../../in-process/support/in-process-notifier';
import { SimulatedCluster } from '../../in-process/support/simulated-cluster';

const MINUTE_MS = 60_000;
const LENGTH_MS = 50_000;

let cluster: SimulatedCluster;
afterEach(() => cluster.stop());

const toTime = (ms: number): string => new Date(ms).toISOString();
const passTo = (ms: number): Promise<void> => cluster.pass(ms - cluster.clock.nowMs());

async function request(notifier: InProcessNotifier, method: string, path: string, body?: object): Promise<string> {
  const headers = { 'content-type': 'application/json' };
  const sent = fetch(`${notifier.url}/api/v2/${path}`, {
    method,
    headers,
    ...(body && { body: JSON.stringify(body) }),
  });
  const response = await cluster.during(sent);
  expect(response.status).toBe(200);
  return response.text();
}

async function listSilences(notifier: InProcessNotifier, job: string): Promise<Silence[]> {
  const silences = JSON.parse(await request(notifier, 'GET', `silences?filter=job%3D${job}`)) as Silence[];
  return silences.sort((a, b) => a.startsAt.localeCompare(b.startsAt));
}

async function waitForOutageMode(isInOutageMode: boolean): Promise<void> {
  for (const { url } of cluster.notifiers) {
    await cluster.until(`outage mode to be ${isInOutageMode}`, async () => {
      const response = await fetch(`${url}/-/ready`);
      return response.ok && (await response.text()).includes('is in outage mode') === isInOutageMode;
    });
  }
}

describe('recurring silences on two notifiers', () => {
  it('begin on time and exist once through a Redis outage, in which the changes of people win', async () => {
    const config = () => 'route: { receiver: a }\nreceivers: [{ name: a }]';
    const redisSettings = ['appendonly yes', 'appendfsync always'];
    cluster = await SimulatedCluster.start(config, { graceMs: 5_000, redisSettings });
    const [one, two] = cluster.notifiers as [InProcessNotifier, InProcessNotifier];
    const firstMs = Math.ceil((cluster.clock.nowMs() + 20_000) / MINUTE_MS) * MINUTE_MS;
    const period = (minute: number) => {
      const startMs = firstMs + minute * MINUTE_MS;
      return { startsAt: toTime(startMs), endsAt: toTime(startMs + LENGTH_MS) };
    };
    for (const job of ['plain', 'edited', 'skipped', 'stopped']) {
      const matchers = [{ name: 'job', value: job, isRegex: false }];
      const annotations = { tocsin_repeat: '* * * * *' };
      await request(one, 'POST', 'silences', { matchers, ...period(0), createdBy: 'a', comment: 'old', annotations });
    }
    await cluster.pass(1_000);
    await cluster.interruptRedis('SIGKILL');
    await waitForOutageMode(true);

    const [edited] = await listSilences(two, 'edited');
    const [skipped] = await listSilences(two, 'skipped');
    const [stopped] = await listSilences(two, 'stopped');
    await request(two, 'POST', 'silences', { ...edited, comment: 'new' });
    await request(two, 'POST', 'silences', { ...skipped, ...period(1) });
    await request(two, 'DELETE', `silence/${stopped?.id}`);
    await passTo(firstMs + 2_000);
    const plain = await listSilences(one, 'plain');
    expect(plain).toMatchObject([{ ...period(0), status: { state: 'active' } }, period(1)]);
    expect(await listSilences(two, 'plain')).toEqual(plain);

    await cluster.resumeRedis();
    await waitForOutageMode(false);
    await cluster.pass(3_000);
    expect(await listSilences(two, 'plain')).toEqual(plain);
    await cluster.during(two.halt());
    await passTo(firstMs + MINUTE_MS + 2_000);
    expect(await listSilences(one, 'plain')).toMatchObject([0, 1, 2].map(period));
    expect(await listSilences(one, 'edited')).toMatchObject([0, 1, 2].map((n) => ({ ...period(n), comment: 'new' })));
    expect(await listSilences(one, 'skipped')).toMatchObject([1, 2].map(period));
    expect(await listSilences(one, 'stopped')).toMatchObject([{ status: { state: 'expired' } }]);
  });
});
