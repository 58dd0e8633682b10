import { createServer } from 'node:http';
import type { Receivers } from '@tocsin/api/receivers';
import type { Routes } from '@tocsin/api/routes';
import { machineClock } from '@tocsin/common/time/clock';
import { EvaluatorClient } from '@tocsin/notifier/evaluator-api/evaluator.client';
import { afterEach, describe, expect, it } from 'vitest';
import { getPort } from '../support/get-port';
import { Started } from '../support/started';
import { waitFor } from '../support/wait-for';
import { InProcessNotifier } from './support/in-process-notifier';
import { MovableClock } from './support/movable-clock';

/** API requests of the web UI about routes, receivers and rules. */

const started = new Started();
afterEach(() => started.stopAll());

const config = `
route:
  receiver: ops
  group_by: [alertname]
  group_wait: 1ms
  routes:
    - { matchers: [severity="page"], receiver: dead, continue: true, mute_time_intervals: [never] }
    - { matchers: [team="db"], receiver: ops, active_time_intervals: [never], repeat_interval: 1h }
receivers:
  - { name: ops }
  - name: dead
    webhook_configs: [{ url: "http://127.0.0.1:1/CANARY" }]
time_intervals:
  - { name: never, time_intervals: [{ years: ['1999'] }] }
  - { name: always, time_intervals: [{}] }
`;

async function get<Answer>(url: string, path: string): Promise<Answer> {
  return (await fetch(`${url}/api/tocsin/v1/${path}`)).json() as Promise<Answer>;
}

describe('API of the web UI', () => {
  it('returns routes with their alerts, and the delivery status of receivers', async () => {
    const notifier = await started.add(InProcessNotifier.start(config, new MovableClock()));
    const alerts = [
      { labels: { alertname: 'A', severity: 'page' } },
      { labels: { alertname: 'B', severity: 'page', team: 'db' } },
      { labels: { alertname: 'C' } },
    ];
    const headers = { 'content-type': 'application/json' };
    await fetch(`${notifier.url}/api/v2/alerts`, { method: 'POST', headers, body: JSON.stringify(alerts) });

    const { route, timeIntervals } = await get<Routes>(notifier.url, 'routes');
    expect(route).toMatchObject({
      receiver: 'ops',
      matchers: [],
      groupBy: ['alertname'],
      groupWait: '1ms',
      repeatInterval: '4h',
      alerts: 1,
      routes: [
        { receiver: 'dead', matchers: ['severity="page"'], continue: true, isMutedByTime: false, groups: 2, alerts: 2 },
        { receiver: 'ops', repeatInterval: '1h', activeTimeIntervals: ['never'], isMutedByTime: true, alerts: 1 },
      ],
    });
    expect(timeIntervals).toMatchObject([
      { name: 'never', isActive: false, elements: [{ years: ['1999'] }], spans: [] },
      { name: 'always', isActive: true, spans: [{ from: expect.any(String), to: expect.any(String) }] },
    ]);

    const integration = await waitFor('an attempt, and both groups', async () => {
      const { receivers } = await get<Receivers>(notifier.url, 'receivers');
      expect(receivers.map(({ name }) => name)).toEqual(['ops', 'dead']);
      expect(receivers[0]?.integrations).toEqual([]);
      const dead = receivers[1]?.integrations[0];
      return dead?.lastAttempt && dead.waiting === 2 ? dead : null;
    });
    expect(integration).toMatchObject({
      integration: 'dead/webhook/0',
      kind: 'webhook',
      sendResolved: true,
      waiting: 2,
      lastAttempt: { outcome: 'failed', error: 'connection refused' },
    });
    expect(JSON.stringify(integration)).not.toContain('CANARY');
  });

  it('returns 204 for rules without an evaluator, and forwards requests to a configured one', async () => {
    const notifier = await started.add(InProcessNotifier.start(config, new MovableClock()));
    const response = await fetch(`${notifier.url}/api/tocsin/v1/rules`);
    expect([response.status, await response.text()]).toEqual([204, '']);

    const paths: (string | undefined)[] = [];
    const evaluator = createServer(({ url }, answer) => {
      paths.push(url);
      answer.writeHead(url?.includes('secret') ? 401 : 200).end('{"status":"success"}');
    });
    await new Promise<void>((resolve) => evaluator.listen(0, '127.0.0.1', resolve));
    const url = `http://127.0.0.1:${getPort(evaluator.address())}`;
    const client = new EvaluatorClient(
      { evaluator: () => [url] },
      {
        userAgent: 'test',
        clock: machineClock,
        environment: {},
      },
    );
    try {
      expect(await client.get('api/v1/rules?type=alert')).toEqual({
        kind: 'response',
        status: 200,
        body: '{"status":"success"}',
      });
      expect(await client.get('secret')).toMatchObject({ kind: 'failed', reason: expect.stringContaining('401') });
      expect(paths).toEqual(['/api/tocsin/v1/rules/status', '/api/v1/rules?type=alert', '/secret']);
    } finally {
      await client.close();
      evaluator.closeAllConnections();
      evaluator.close();
    }
  });
});
