import type { Health } from '@tocsin/api/health';
import { HttpPeer } from '@tocsin/http/testing/http-peer';
import { afterEach, describe, expect, it } from 'vitest';
import { postAlerts } from '../support/alertmanager-api';
import { Started } from '../support/started';
import type { InProcessNotifier } from './support/in-process-notifier';
import { SimulatedCluster } from './support/simulated-cluster';

const started = new Started();
afterEach(() => started.stopAll());

const buildConfig = (url: string) => `
route: { receiver: team, group_by: [alertname], group_wait: 1s }
receivers: [{ name: team, webhook_configs: [{ url: '${url}' }] }]
`;

describe('a notifier with a revoked secret', () => {
  it('loses no notification, is named within two minutes, and stays ready', async () => {
    const revoked = await started.add(HttpPeer.start((_, response) => response.writeHead(403).end('invalid_token')));
    const cluster = await started.add(SimulatedCluster.start(buildConfig, { graceMs: 30_000 }));
    const { sink } = cluster;
    const [broken, healthy] = cluster.notifiers as [InProcessNotifier, InProcessNotifier];
    const read = (url: string) => cluster.during(fetch(url).then((response) => response.text()));
    const listProblems = async () => (JSON.parse(await read(`${healthy.url}/api/tocsin/v1/health`)) as Health).problems;
    const listNotified = () => sink.accepted.map(({ body }) => body.groupLabels['alertname']);
    broken.writeConfig(buildConfig(revoked.origin()));
    await cluster.during(broken.reload());
    await cluster.pass(2_000);

    // Either notifier may take a notification, so post until the broken one has had a few.
    const posted: string[] = [];
    while (revoked.requests.length < 3 && posted.length < 100) {
      const alertname = `Alert${posted.length}`;
      posted.push(alertname);
      await cluster.during(postAlerts(broken.url, [{ labels: { alertname }, annotations: {} }]));
      await cluster.until(alertname, () => listNotified().includes(alertname), 20_000);
    }
    await cluster.until('the built-in alert', () => listNotified().includes('TocsinInstanceFailing'), 120_000);

    expect(listNotified().toSorted()).toEqual([...posted, 'TocsinInstanceFailing'].toSorted());
    const [problem] = await listProblems();
    expect(problem?.title).toMatch(/^The notifier on .* can't notify team by webhook$/);
    expect(problem?.detail.at(-1)).toContain('invalid_token');
    expect(await read(`${broken.url}/metrics`)).toContain('tocsin_instance_failing{component="notifier"} 1');
    expect(await read(`${healthy.url}/metrics`)).toContain('tocsin_instance_failing{component="notifier"} 0');
    expect((await cluster.during(fetch(`${broken.url}/-/ready`))).status).toBe(200);

    broken.writeConfig(buildConfig(sink.url));
    await cluster.during(broken.reload());
    await cluster.pass(3_000);
    expect(await listProblems()).toEqual([]);
  });
});
