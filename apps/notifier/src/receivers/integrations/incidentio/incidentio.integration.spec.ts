import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { testDirectory } from '@tocsin/common/testing/test-directory';
import { peerForTests } from '@tocsin/http/testing/peer-for-tests';
import { describe, expect, it } from 'vitest';
import { aNotification, aNotifiedAlert, httpIntegrationContract, manyAlerts } from '../../integration.contract';
import { builtIntegration, rendered } from '../../testing/built-integration';
import { buildIncidentioMessage } from './incidentio.integration';

httpIntegrationContract({
  kind: 'incidentio',
  create: (address, secret, templates) =>
    builtIntegration('incidentio', { url: `${address}/${secret}`, alert_source_token: secret }, { templates }),
  hasTemplates: false,
  success: (_, response) => response.writeHead(202).end('{"status":"success"}'),
  retried: [429, 500, 503],
  rejected: [400, 401, 403, 404, 422],
  tooLarge: (requests) =>
    requests.some(({ body }) => Buffer.byteLength(body) > 512 * 1024) ? 'a message larger than 512 KiB' : undefined,
});

describe('sending to incidentio', () => {
  const peer = peerForTests();
  const signal = new AbortController().signal;

  it.each<[name: string, own: object, global: object, authorization: string | undefined]>([
    ['the configured token', { alert_source_token: 'own' }, {}, 'Bearer own'],
    [
      'the configured token instead of the global authorization',
      { alert_source_token: 'own' },
      { http_config: { authorization: { credentials: 'global' } } },
      'Bearer own',
    ],
    [
      'the authorization of `http_config`',
      { http_config: { authorization: { credentials: 'http' } } },
      {},
      'Bearer http',
    ],
    ['no authorization', {}, {}, undefined],
  ])('sends %s', async (_, own, global, authorization) => {
    const integration = builtIntegration('incidentio', { url: `${peer.origin()}/alerts`, ...own }, { global });
    expect(await integration.notify(aNotification(), signal)).toEqual({ kind: 'delivered' });
    expect(peer.only).toMatchObject({ method: 'POST', target: '/alerts' });
    expect(peer.only.headers.authorization).toBe(authorization);
  });

  it('reads the token file for each notification, and retries if it is missing', async () => {
    const file = join(testDirectory(), 'token');
    const integration = builtIntegration('incidentio', { url: peer.origin(), alert_source_token_file: file });
    expect(await integration.notify(aNotification(), signal)).toEqual({
      kind: 'retryable',
      reason: 'other',
      message: `read alert_source_token_file ${file}: no such file`,
    });
    for (const text of [' first\n', 'second']) {
      writeFileSync(file, text);
      expect(await integration.notify(aNotification(), signal)).toEqual({ kind: 'delivered' });
    }
    expect(peer.requests.map(({ headers }) => headers.authorization)).toEqual(['Bearer first', 'Bearer second']);
  });

  it('reads the URL file for each notification', async () => {
    const file = join(testDirectory(), 'url');
    const integration = builtIntegration('incidentio', { url_file: file, alert_source_token: 't' });
    for (const path of ['/old', '/new']) {
      writeFileSync(file, `${peer.origin()}${path}\n`);
      expect(await integration.notify(aNotification(), signal)).toEqual({ kind: 'delivered' });
    }
    expect(peer.requests.map(({ target }) => target)).toEqual(['/old', '/new']);
  });

  it('limits the number of alerts to max_alerts', async () => {
    const integration = builtIntegration('incidentio', { url: peer.origin(), alert_source_token: 't', max_alerts: 1 });
    const alerts = [aNotifiedAlert({ endsAtMs: 1_000 }), aNotifiedAlert()];
    await integration.notify(aNotification({ alerts }), signal);
    expect(JSON.parse(peer.only.body)).toMatchObject({ status: 'resolved', alerts: { length: 1 }, truncatedAlerts: 1 });
  });

  it.each([
    ['message, error and errors', '{"message":"m","error":"e","errors":["a","b"]}', 'm: e: a, b'],
    ['the error only', '{"error":"e"}', 'e'],
    ['the whole response if it has no error message', '{"status":422}', '{"status":422}'],
  ])('reports %s', async (_, body, error) => {
    peer.answer = (_, response) => response.writeHead(422).end(body);
    const integration = builtIntegration('incidentio', { url: peer.origin(), alert_source_token: 't' });
    expect(await integration.notify(aNotification(), signal)).toEqual({
      kind: 'rejected',
      reason: 'clientError',
      message: `unexpected status code 422: ${error}`,
    });
  });
});

const renderMessageText = (notification: object, truncated = 0, metadata = {}): string =>
  rendered((rendering) => buildIncidentioMessage({ metadata }, rendering, truncated), notification);

describe('buildIncidentioMessage', () => {
  it('has the data format of webhooks in version 1', () => {
    expect(renderMessageText(aNotification(), 2)).toBe(
      '{"receiver":"team","status":"firing","alerts":[' +
        '{"status":"firing","labels":{"alertname":"DiskFull","instance":"a"},"annotations":{"summary":"Disk is full"},' +
        '"startsAt":"2026-01-01T00:00:00Z","endsAt":"0001-01-01T00:00:00Z",' +
        '"generatorURL":"http://prometheus/graph","fingerprint":"5ae90ff6f82ebe6b"}],' +
        '"notification_reason":"first notification","groupLabels":{"alertname":"DiskFull"},' +
        '"commonLabels":{"alertname":"DiskFull","instance":"a"},"commonAnnotations":{"summary":"Disk is full"},' +
        '"routeLabels":{},"externalURL":"http://tocsin.test","version":"1",' +
        '"groupKey":"{}:{alertname=\\"DiskFull\\"}","truncatedAlerts":2}\n',
    );
  });

  it('contains the rendered metadata', () => {
    const metadata = { team: 'db', runbook: '{{ template "x" . }}' };
    expect(renderMessageText(aNotification(), 0, metadata)).toContain(
      '"truncatedAlerts":0,"metadata":{"runbook":"x","team":"db"}}',
    );
    expect(JSON.parse(renderMessageText(aNotification(), 0, { team: 'db', runbook: '{{ broken }}' }))).toMatchObject({
      metadata: { team: 'db', runbook: '' },
      plainMessage: expect.stringContaining('it is broken'),
    });
  });

  it('contains only the first alert if it would be larger than 512 KiB', () => {
    const alerts = [...manyAlerts(), aNotifiedAlert({ labels: { alertname: 'DiskFull' } })];
    const body = JSON.parse(renderMessageText({ alerts }));
    expect(body).toMatchObject({ commonLabels: { alertname: 'DiskFull' }, commonAnnotations: {}, truncatedAlerts: 0 });
    expect(body.alerts).toEqual([expect.objectContaining({ fingerprint: alerts[0]?.fingerprint })]);
  });

  it('has shorter annotations if a single alert would be larger', () => {
    const annotations = { summary: 's', output: '<'.repeat(100_000) };
    const message = renderMessageText({ alerts: [aNotifiedAlert({ annotations })] });
    expect(Buffer.byteLength(message)).toBeLessThan(512 * 1024);
    expect(JSON.parse(message).alerts).toEqual([
      expect.objectContaining({ annotations: { summary: 's', output: `${'<'.repeat(16_383)}…` } }),
    ]);
  });

  it('contains all alerts if it has exactly the maximum size', () => {
    const withText = (length: number): string =>
      renderMessageText({ alerts: [aNotifiedAlert(), aNotifiedAlert({ annotations: { text: 'x'.repeat(length) } })] });
    const room = 512 * 1024 - Buffer.byteLength(withText(0));
    const listed = [room, room + 1].map((length) => JSON.parse(withText(length)).alerts.length);
    expect(listed).toEqual([2, 1]);
  });
});
