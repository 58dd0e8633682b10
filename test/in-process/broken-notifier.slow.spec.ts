import type { Health } from '@tocsin/api/health';
import { HttpPeer } from '@tocsin/http/testing/http-peer';
import { afterEach, describe, expect, it } from 'vitest';
import { postAlerts } from '../support/alertmanager-api';
import { Started } from '../support/started';
import type { WebhookBody } from '../support/webhook-sink';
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
    // Either notifier may take the first notification, so the receiver revokes whichever secret it sees first.
    let revokedPath: string | undefined;
    const notified: unknown[] = [];
    const receiver = await started.add(
      HttpPeer.start(({ target, body }, response) => {
        revokedPath ??= target;
        if (target === revokedPath) response.writeHead(403).write('invalid_token');
        else notified.push((JSON.parse(body) as WebhookBody).groupLabels['alertname']);
        response.end();
      }),
    );
    const cluster = await started.add(SimulatedCluster.start(buildConfig, { graceMs: 30_000 }));
    const setPath = (notifier: InProcessNotifier, path: string) => {
      notifier.writeConfig(buildConfig(receiver.origin() + path));
      return cluster.during(notifier.reload());
    };
    const [first, second] = cluster.notifiers as [InProcessNotifier, InProcessNotifier];
    await setPath(first, '/first');
    await setPath(second, '/second');
    await cluster.pass(2_000);

    await cluster.during(postAlerts(first.url, [{ labels: { alertname: 'DiskFull' }, annotations: {} }]));
    await cluster.until('the notification', () => notified.length > 0, 20_000);
    await cluster.until('the built-in alert', () => notified.length > 1, 120_000);
    expect(notified).toEqual(['DiskFull', 'TocsinInstanceFailing']);

    const [broken, healthy] = revokedPath === '/first' ? [first, second] : [second, first];
    const read = (url: string) => cluster.during(fetch(url).then((response) => response.text()));
    const listProblems = async () => (JSON.parse(await read(`${healthy.url}/api/tocsin/v1/health`)) as Health).problems;
    // The healthy notifier learns of the fault with the next heartbeat.
    await cluster.pass(3_000);
    const [problem] = await listProblems();
    expect(problem?.title).toMatch(/^The notifier on .* can't notify team by webhook$/);
    expect(problem?.detail.at(-1)).toContain('invalid_token');
    expect(await read(`${broken.url}/metrics`)).toContain('tocsin_instance_failing{component="notifier"} 1');
    expect(await read(`${healthy.url}/metrics`)).toContain('tocsin_instance_failing{component="notifier"} 0');
    expect((await cluster.during(fetch(`${broken.url}/-/ready`))).status).toBe(200);

    await setPath(broken, '/renewed');
    await cluster.pass(3_000);
    expect(await listProblems()).toEqual([]);
  });
});
