import type { FiringGroups } from '@tocsin/api/acknowledgements';
import type { SavedSilence } from '@tocsin/api/silences';
import { tocsin } from '@tocsin/cli/testing/fake-server';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { postAlerts } from '../support/alertmanager-api';
import { SimulatedCluster } from './support/simulated-cluster';

const buildConfig = (url: string) => `
route: { receiver: team, group_by: [alertname], group_wait: 1s }
receivers: [{ name: team, webhook_configs: [{ url: '${url}' }] }]
`;
const WARNING = 'Redis is unavailable, so other notifiers may still';

let cluster: SimulatedCluster;
let first: string;
let second: string;

async function request(method: string, url: string, body?: object, key = '') {
  const headers = { 'content-type': 'application/json', 'idempotency-key': key };
  const response = await cluster.during(fetch(url, { method, ...(body && { headers, body: JSON.stringify(body) }) }));
  return { status: response.status, text: await response.text() };
}

const run = (url: string, ...argv: string[]) => cluster.during(tocsin(...argv, `--notifier.url=${url}`));

function aSilence(alertname: string) {
  const matchers = [{ name: 'alertname', value: alertname, isRegex: false }];
  return { matchers, startsAt: new Date(0), endsAt: '2100-01-01T00:00:00Z', createdBy: alertname, comment: 'deploy' };
}

async function silence(url: string, alertname: string): Promise<SavedSilence> {
  const { text } = await request('POST', `${url}/api/v2/silences`, aSilence(alertname), alertname);
  return JSON.parse(text) as SavedSilence;
}

async function waitForMode(mode: string): Promise<void> {
  for (const { url } of cluster.notifiers) {
    const hasMode = async () =>
      (await (await fetch(`${url}/api/tocsin/v1/cluster`)).text()).includes(`"mode":"${mode}"`);
    await cluster.until(`the mode ${mode}`, hasMode);
  }
}

beforeAll(async () => {
  cluster = await SimulatedCluster.start(buildConfig, { graceMs: 5_000 });
  [first = '', second = ''] = cluster.notifiers.map(({ url }) => url);
  await cluster.during(postAlerts(first, [{ labels: { alertname: 'DiskFull' }, annotations: {} }]));
  await cluster.recorded(1);
  await cluster.interruptRedis('SIGKILL');
  await cluster.pass(10_000);
  await waitForMode('outage');
});
afterAll(() => cluster.stop());

describe('a notifier in outage mode', () => {
  it('warns when a silence is created, retried, or expired', async () => {
    const created = await silence(first, 'Noisy');
    expect(created.warnings).toEqual([expect.stringContaining(WARNING)]);
    expect(await silence(first, 'Noisy')).toEqual(created);
    const expired = await run(first, 'silence', 'expire', created.silenceID);
    expect(expired).toMatchObject({ code: 0, err: expect.stringContaining(WARNING) });
  });

  it("doesn't say that another notifier's silence is gone", async () => {
    const { silenceID: id } = await silence(first, 'Deploy');
    const responses = [
      await request('GET', `${second}/api/v2/silence/${id}`),
      await request('DELETE', `${second}/api/v2/silence/${id}`),
      await request('POST', `${second}/api/v2/silences`, { ...aSilence('Deploy'), id }),
    ];
    expect(responses.map(({ status }) => status)).toEqual([503, 503, 503]);
    const cleanup = await run(second, 'silence', 'expire', '--created-by=Deploy');
    expect(cleanup).toMatchObject({ code: 1, err: expect.stringContaining('another notifier may have') });
  });

  it("warns of its own acknowledgements, and doesn't deny those of others", async () => {
    const warned = { code: 0, err: expect.stringContaining(WARNING) };
    expect(await run(first, 'ack', 'DiskFull', '--by=alice')).toMatchObject(warned);
    const url = `${second}/api/tocsin/v1/groups`;
    const { groups } = JSON.parse((await request('GET', url)).text) as FiringGroups;
    expect(await request('DELETE', `${url}/${groups[0]?.id}/acknowledgement`)).toMatchObject({ status: 503 });
    expect(await run(first, 'unack', 'DiskFull')).toMatchObject(warned);
  });

  it('says in its status what the outage means', async () => {
    expect((await run(first, 'status')).out).toContain('silences and acknowledgements apply only on the notifier');
  });

  it('merges the silences that share a key, and stops warning, when Redis returns', async () => {
    const { silenceID } = await silence(first, 'Both');
    await silence(second, 'Both');
    await cluster.resumeRedis();
    await waitForMode('shared');
    await cluster.pass(3_000);
    const listed = await request('GET', `${second}/api/v2/silences?filter=alertname=Both`);
    expect(JSON.parse(listed.text)).toMatchObject([{ id: silenceID }]);
    expect(await request('DELETE', `${second}/api/v2/silence/${silenceID}`)).toEqual({ status: 200, text: '' });
    expect(await request('GET', `${second}/api/v2/silence/${'0'.repeat(32)}`)).toMatchObject({ status: 404 });
  });
});
