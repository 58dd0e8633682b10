import { Module } from '@nestjs/common';
import { nullLog } from '@tocsin/common/log/log';
import { Clock } from '@tocsin/common/time/clock';
import { HttpServer } from '@tocsin/http/server/http-server';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { aNotifierConfig } from '../../app/testing/a-config';
import type { ActiveConfig } from '../../config/active-config';
import { PreviewClient } from './preview.client';
import { SimulateController } from './preview.controller';

const startMs = Date.UTC(2026, 0, 5, 12);
const running = 'route: {receiver: r, group_wait: 10s}\nreceivers: [{name: r, webhook_configs: [{url: <secret>}]}]\n';
const config = aNotifierConfig({ printed: async () => running });
const active = { config } as ActiveConfig;
const preview = new PreviewClient(active, { matcherMode: 'fallback', log: nullLog });

@Module({
  controllers: [SimulateController],
  providers: [
    { provide: PreviewClient, useValue: preview },
    { provide: Clock, useValue: { nowMs: () => startMs } },
  ],
})
class TestModule {}

let server: HttpServer;
let url: string;

beforeAll(async () => {
  server = await HttpServer.create({ module: TestModule, log: nullLog });
  const { port } = await server.listen({ host: '127.0.0.1', port: 0 });
  url = `http://127.0.0.1:${port}/api/tocsin/v1/simulate`;
});
afterAll(() => Promise.all([server.close(), preview.close()]));

const post = async (body: unknown) => {
  const response = await fetch(url, {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify(body),
  });
  return { status: response.status, text: await response.text() };
};

const alerts = [{ labels: { alertname: 'a' }, annotations: { b: 'c' }, endsAt: '1m' }];

describe('POST /api/tocsin/v1/simulate', () => {
  it('simulates the running configuration from now on', async () => {
    const { status, text } = await post({ alerts, duration: '2m' });
    expect(status).toBe(200);
    const { start, end, notifications, events } = JSON.parse(text) as Record<string, unknown[]>;
    expect([start, end]).toEqual(['2026-01-05T12:00:00.000Z', '2026-01-05T12:02:00.000Z']);
    expect(notifications).toEqual([
      {
        at: '2026-01-05T12:00:10.000Z',
        receiver: 'r',
        integration: 'r/webhook/0',
        status: 'firing',
        reason: 'first notification',
        groupKey: '{}:{}',
        groupLabels: {},
        alerts: [
          {
            status: 'firing',
            fingerprint: expect.stringMatching(/^[\da-f]{16}$/),
            labels: { alertname: 'a' },
            annotations: { b: 'c' },
            startsAt: '2026-01-05T12:00:00.000Z',
          },
        ],
      },
    ]);
    expect(events).toContainEqual(
      expect.objectContaining({ at: '2026-01-05T12:00:10.000Z', kind: 'delivered', integration: 'r/webhook/0' }),
    );
  });

  it('simulates the given configuration from the given time on', async () => {
    const config =
      'route: {receiver: s, group_wait: 1s}\nreceivers: [{name: s, webhook_configs: [{url: "http://127.0.0.1:1/"}]}]\n';
    const { text } = await post({ config, alerts, start: '2026-02-01T00:00:00Z', duration: '30s' });
    expect(JSON.parse(text)).toMatchObject({ notifications: [{ at: '2026-02-01T00:00:01.000Z', receiver: 's' }] });
  });

  it.each([
    ['an invalid alert', { alerts: [{}] }, 'alerts[0].labels: expected an object\n'],
    ['an invalid pattern', { silences: [{ matchers: ['a=~"("'] }] }, /^silences\[0\]\.matchers\[0\]: /],
    ['an invalid configuration', { config: 'route: 1' }, /^config:1:\d+: /],
    ['too many alerts', { alerts: Array(1_001).fill(alerts[0]) }, 'alerts: expected at most 1000 items\n'],
    [
      'too many flushes',
      {
        config: 'route: {receiver: r, group_wait: 1ms, group_interval: 1ms}\nreceivers: [{name: r}]\n',
        alerts: Array.from({ length: 1_000 }, (_, at) => ({ labels: { a: `${at}` } })),
      },
      'too many flushes: use a shorter duration or fewer alerts\n',
    ],
  ])('rejects %s', async (_, body, message) => {
    const { status, text } = await post(body);
    expect(status).toBe(400);
    if (typeof message === 'string') expect(text).toBe(message);
    else expect(text).toMatch(message);
  });

  it('rejects a body that is too deep to be passed to a thread', async () => {
    const body = `{"alerts":${'['.repeat(100_000)}${']'.repeat(100_000)}}`;
    const response = await fetch(url, { method: 'POST', headers: { 'content-type': 'application/json' }, body });
    expect(response.status).toBe(400);
  });

  it('rejects a request without JSON', async () => {
    expect((await fetch(url, { method: 'POST' })).status).toBe(400);
    expect((await fetch(url, { method: 'POST', body: 'alerts' })).status).toBe(400);
  });

  it('lists the first 100 errors', async () => {
    const unknown = Array.from({ length: 4_000 }, (_, at) => `unknown${at}`);
    const { text } = await post(Object.fromEntries(unknown.map((key) => [key, 1])));
    expect(text.split('\n').slice(99, 102)).toEqual(['unknown99: unknown field', 'and 3900 more errors', '']);
    const config = await post({ config: unknown.map((key) => `${key}: 1\n`).join('') });
    expect(config.text).toMatch(/\nand 39\d\d more errors\n$/);
  });

  it('rejects bodies of more than 1 MiB', async () => {
    expect(await post({ config: `#${'x'.repeat(1024 * 1024)}` })).toEqual({
      status: 413,
      text: 'request body is larger than 1048576 bytes\n',
    });
  });

  it('rejects simulations if too many are waiting', async () => {
    const bodies = Array.from({ length: 30 }, () => post({ alerts, duration: '30d' }));
    const statuses = (await Promise.all(bodies)).map(({ status }) => status).sort();
    expect(statuses[0]).toBe(200);
    expect(statuses).toContain(503);
  });
});
