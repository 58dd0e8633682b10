import { createServer } from 'node:http';
import { tocsin } from '@tocsin/cli/testing/fake-server';
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import { getPort } from '../support/get-port';
import { type RedisEndpoint, startRedis, type TestRedis } from '../support/redis';
import { Started } from '../support/started';
import { InProcessNotifier } from './support/in-process-notifier';
import { MovableClock } from './support/movable-clock';

/** Test notifications, from the API request to receivers and timeline. */

type Json = Record<string, unknown>;

const started = new Started();
afterEach(() => started.stopAll());
let redis: TestRedis;
beforeAll(async () => {
  redis = await startRedis();
});
afterAll(() => redis.stop());

/** Accepts everything. */
class Sink {
  readonly requests: { readonly path: string; readonly body: Json }[] = [];
  private readonly server = createServer((request, response) => {
    const chunks: Buffer[] = [];
    request.on('data', (chunk: Buffer) => chunks.push(chunk));
    request.on('end', () => {
      this.requests.push({ path: request.url ?? '', body: JSON.parse(Buffer.concat(chunks).toString()) as Json });
      response.writeHead(202).end(`queued\n\u001b${'x'.repeat(1_000)}`);
    });
  });

  static async start(): Promise<Sink> {
    const sink = new Sink();
    await new Promise<void>((resolve) => sink.server.listen(0, '127.0.0.1', resolve));
    return sink;
  }

  get url(): string {
    return `http://127.0.0.1:${getPort(this.server.address())}/`;
  }

  stop(): Promise<void> {
    this.server.closeAllConnections();
    return new Promise((resolve) => this.server.close(() => resolve()));
  }
}

const config = (url: string) => `
route: { receiver: used, group_wait: 1h }
receivers:
  - name: used
    webhook_configs: [{ url: "${url}used" }]
  - name: 'un/used'
    webhook_configs:
      - { url: "${url}unused" }
      - { url: "http://127.0.0.1:1/CANARY" }
    pagerduty_configs: [{ routing_key: CANARY-key, url: "${url}pagerduty" }]
`;

async function post(url: string, path: string, body: object): Promise<{ status: number; text: string }> {
  const headers = { 'content-type': 'application/json' };
  const response = await fetch(url + path, { method: 'POST', headers, body: JSON.stringify(body) });
  return { status: response.status, text: await response.text() };
}

const get = async (url: string, path: string) => (await fetch(url + path)).text();

describe.each<[string, () => RedisEndpoint | null]>([
  ['embedded', () => null],
  ['with Redis', () => redis],
])('test notification, %s', (_, place) => {
  describe('to a receiver without a route', () => {
    const running = new Started();
    let sink: Sink;
    let notifier: InProcessNotifier;
    let answer: { status: number; text: string };

    beforeAll(async () => {
      sink = await running.add(Sink.start());
      notifier = await running.add(InProcessNotifier.start(config(sink.url), new MovableClock(), place()));
      const request = { labels: { severity: 'page' }, annotations: { summary: 'Hello' } };
      answer = await post(notifier.url, '/api/tocsin/v1/receivers/un%2Fused/test', request);
    });
    afterAll(() => running.stopAll());

    const sentTo = (path: string) => sink.requests.filter((request) => request.path === path).map(({ body }) => body);

    it('returns the outcome of each integration', () => {
      expect(answer.status).toBe(200);
      expect(answer.text).not.toContain('CANARY');
      const durationMs = expect.any(Number) as number;
      const response = { status: 202, body: `queued ${'x'.repeat(292)}…` };
      expect(JSON.parse(answer.text)).toEqual({
        receiver: 'un/used',
        integrations: [
          { integration: 'un/used/pagerduty/0', outcome: 'delivered', ended: true, durationMs, response },
          { integration: 'un/used/webhook/0', outcome: 'delivered', durationMs, response },
          { integration: 'un/used/webhook/1', outcome: 'failed', error: 'connection refused', durationMs },
        ],
      });
    });

    it('is marked as a test', () => {
      expect(sentTo('/unused')).toMatchObject([
        {
          receiver: 'un/used',
          status: 'firing',
          groupKey: expect.stringMatching(/^\{\}:\{tocsin_test="un\/used\/[\da-f]{16}"\}$/),
          groupLabels: { alertname: 'TocsinTest', tocsin_test: 'TEST' },
          alerts: [
            {
              labels: { alertname: 'TocsinTest', severity: 'page', tocsin_test: 'TEST' },
              annotations: { summary: '[TEST] Hello' },
            },
          ],
        },
      ]);
    });

    it('resolves the incident that it has opened', () => {
      const incidents = sentTo('/pagerduty');
      expect(incidents.map(({ event_action }) => event_action)).toEqual(['trigger', 'resolve']);
      expect(new Set(incidents.map(({ dedup_key }) => dedup_key)).size).toBe(1);
    });

    it('is recorded in the timeline', async () => {
      const timeline = await get(notifier.url, '/api/tocsin/v1/timeline?receiver=un/used');
      const { events } = JSON.parse(timeline) as { events: Json[] };
      expect(events.map(({ kind, message }) => `${kind} ${message}`).sort()).toEqual([
        'attempt test notification to un/used by webhook 2 failed: connection refused',
        'delivered test notification to un/used by pagerduty delivered',
        'delivered test notification to un/used by webhook delivered',
      ]);
      expect(timeline).not.toContain('CANARY');
    });

    it('does not change alerts, groups, failed notifications and metrics', async () => {
      expect(await get(notifier.url, '/api/v2/alerts')).toBe('[]\n');
      expect(await get(notifier.url, '/api/v2/alerts/groups')).toBe('[]\n');
      expect(await get(notifier.url, '/api/tocsin/v1/failed-notifications')).toBe(
        '{"failedNotifications":[],"next":null}',
      );
      expect(await get(notifier.url, '/metrics')).toMatch(
        /^alertmanager_notifications_total\{integration="webhook"\} 0$/m,
      );
    });
  });

  it('is rate limited', async () => {
    const sink = await started.add(Sink.start());
    const clock = new MovableClock();
    const notifier = await started.add(InProcessNotifier.start(config(sink.url), clock, place()));
    const path = '/api/tocsin/v1/receivers/used/test';
    const statuses = [];
    for (let turn = 0; turn < 4; turn++) statuses.push((await post(notifier.url, path, {})).status);
    expect(statuses).toEqual([200, 200, 200, 429]);
    expect(await post(notifier.url, path, {})).toEqual({
      status: 429,
      text: 'too many tests of receiver "used"\n',
    });
    expect(await post(notifier.url, '/api/tocsin/v1/receivers/nobody/test', {})).toEqual({
      status: 404,
      text: 'unknown receiver "nobody"\n',
    });
  });
});

describe('template rendering by the API', () => {
  it('uses the templates of the running configuration', async () => {
    const sink = await started.add(Sink.start());
    const notifier = await started.add(InProcessNotifier.start(config(sink.url), new MovableClock()));
    const template = '{{ template "__subject" . }}at {{ .ExternalURL }}';
    const { status, text } = await post(notifier.url, '/api/tocsin/v1/templates/render', {
      template,
      receiver: 'used',
    });
    expect([status, text]).toEqual([
      200,
      expect.stringMatching(/^\{"text":"\[FIRING:2\] .*at http:\/\/localhost:\d+"\}$/),
    ]);
  });
});

describe('tocsin receivers test', () => {
  it('needs no flags to make a notifier send a test notification', async () => {
    const sink = await started.add(Sink.start());
    const notifier = await started.add(InProcessNotifier.start(config(sink.url), new MovableClock()));
    const result = await tocsin('receivers', 'test', 'used', `--notifier.url=${notifier.url}`);
    expect(result).toMatchObject({ code: 0, err: '' });
    expect(sink.requests).toMatchObject([{ path: '/used', body: { commonLabels: { alertname: 'TocsinTest' } } }]);
  });
});
