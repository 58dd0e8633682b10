import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { testDirectory } from '@tocsin/common/testing/test-directory';
import { HttpPeer } from '@tocsin/http/testing/http-peer';
import { peerForTests } from '@tocsin/http/testing/peer-for-tests';
import { describe, expect, it } from 'vitest';
import type { Notification } from '../../integration';
import { aNotification, aNotifiedAlert, httpIntegrationContract } from '../../integration.contract';
import type { NotifiedAlert } from '../../../storage/notifications/notification-record';
import { NotificationFacts } from '../../templates/notification-facts';
import type { Templates } from '../../templates/templates';
import { BROKEN, BROKEN_SECRET, fakeTemplates } from '../../templates/testing/fake-templates';
import { builtIntegration, rendered } from '../../testing/built-integration';
import { encodeAlertsMessage, buildWebhookMessage } from './webhook.integration';

httpIntegrationContract({
  kind: 'webhook',
  create: (address, secret, templates, broken) =>
    builtIntegration(
      'webhook',
      {
        url: `${address}/${secret}?key=${secret}`,
        http_config: {
          basic_auth: { username: 'u', password: secret },
          http_headers: { 'X-Key': { secrets: [secret] } },
        },
        ...(broken && { payload: '{{ broken }}' }),
      },
      { templates },
    ),
  success: (_, response) => response.writeHead(204).end(),
  retried: [500, 502, 503, 504],
  rejected: [301, 400, 401, 403, 404, 408, 410, 413, 429],
});

describe('sending to webhook', () => {
  const peer = peerForTests();

  const signal = new AbortController().signal;

  it('posts JSON', async () => {
    const integration = builtIntegration('webhook', { url: `${peer.origin()}/hook` });
    expect(await integration.notify(aNotification(), signal)).toEqual({ kind: 'delivered' });
    expect(peer.only).toMatchObject({ method: 'POST', target: '/hook' });
    expect(peer.only.headers).toMatchObject({ 'content-type': 'application/json', 'user-agent': 'Tocsin/test' });
    expect(JSON.parse(peer.only.body)).toMatchObject({ receiver: 'team', externalURL: 'http://tocsin.test' });
  });

  it('sends a large message in chunks, with the same bytes and a Content-Length, even after a redirect', async () => {
    const alerts = Array.from({ length: 50 }, (_, n) =>
      aNotifiedAlert({ labels: { n: `${n}` }, annotations: { text: '<ü😀\ud800'.repeat(1_000) } }),
    );
    const notification = aNotification({ alerts });
    const proxy = await HttpPeer.start((_, response) => response.writeHead(307, { location: peer.origin() }).end());
    const outcome = await builtIntegration('webhook', { url: proxy.origin() }).notify(notification, signal);
    await proxy.stop();
    const facts = new NotificationFacts(notification, 'team', 'http://tocsin.test');
    const expected = encodeAlertsMessage(facts, { version: '4', truncated: 0, fallback: null });
    expect(outcome).toEqual({ kind: 'delivered' });
    expect(peer.only.body).toBe(expected);
    expect(peer.only.headers['content-length']).toBe(String(Buffer.byteLength(expected)));
  });

  it('keeps a small fallback message complete', async () => {
    const annotations = { text: 'x'.repeat(5_000) };
    const alerts = Array.from({ length: 50 }, () => aNotifiedAlert({ annotations }));
    await builtIntegration('webhook', { url: peer.origin() }).notify(
      aNotification({ alerts, useFallback: true }),
      signal,
    );
    expect(JSON.parse(peer.only.body)).toMatchObject({
      alerts: alerts.map(() => ({ annotations })),
      truncatedAlerts: 0,
    });
  });

  it('shortens a large fallback message, and lists its firing alerts first', async () => {
    const text = 'x'.repeat(500_000);
    const labels = { alertname: 'Long', text };
    const ended = Array.from({ length: 30 }, () => aNotifiedAlert({ labels, generatorURL: text, endsAtMs: 1 }));
    const alerts = [...ended, aNotifiedAlert({ labels, annotations: { text } })];
    const notification = aNotification({ alerts, groupLabels: labels, groupKey: text, useFallback: true });
    await builtIntegration('webhook', { url: peer.origin() }).notify(notification, signal);
    expect(peer.only.body.length).toBeLessThan(150_000);
    const body: unknown = JSON.parse(peer.only.body);
    expect(body).toMatchObject({ status: 'firing', truncatedAlerts: 11, commonLabels: { alertname: 'Long' } });
    expect(body).toHaveProperty('alerts.0.status', 'firing');
  });

  it('accepts a success whose response body is incomplete', async () => {
    const other = await HttpPeer.start((_, response) =>
      response.writeHead(200).write('x', () => response.socket?.destroy()),
    );
    const integration = builtIntegration('webhook', { url: other.origin() });
    expect(await integration.notify(aNotification(), signal)).toEqual({ kind: 'delivered' });
    await other.stop();
  });

  it.each([
    ['more alerts than the limit', 1, { status: 'resolved', commonLabels: { a: '1', b: '1' }, truncatedAlerts: 2 }, 1],
    ['as many alerts as the limit', 3, { status: 'firing', commonLabels: { b: '1' }, truncatedAlerts: 0 }, 3],
    ['no limit', 0, { status: 'firing', commonLabels: { b: '1' }, truncatedAlerts: 0 }, 3],
  ])('computes status and common labels after max_alerts is applied: %s', async (_, max_alerts, body, length) => {
    const integration = builtIntegration('webhook', { url: peer.origin(), max_alerts });
    const first = aNotifiedAlert({ endsAtMs: 1_000, labels: { a: '1', b: '1' } });
    const second = aNotifiedAlert({ labels: { a: '2', b: '1' } });
    await integration.notify(aNotification({ alerts: [first, second, second] }), signal);
    expect(JSON.parse(peer.only.body)).toMatchObject({ ...body, alerts: { length } });
  });

  it('renders templates after max_alerts is applied', async () => {
    const counts: Templates = {
      ...fakeTemplates(),
      of: ({ alerts }) => {
        const text = (source: string) =>
          ({ ok: true, text: source.replace(/\{\{ \.n \}\}/, `${alerts.length}`) }) as const;
        return { text, html: text };
      },
    };
    const entry = { url: `${peer.origin()}/{{ .n }}`, max_alerts: 1, payload: { n: '{{ .n }}' } };
    const integration = builtIntegration('webhook', entry, { templates: counts });
    await integration.notify(aNotification({ alerts: [aNotifiedAlert(), aNotifiedAlert()] }), signal);
    expect(peer.only).toMatchObject({ target: '/1', body: '{"n":1}\n' });
  });

  it('renders the URL', async () => {
    const templates = fakeTemplates({ team: 'a b' });
    const integration = builtIntegration('webhook', { url: `${peer.origin()}/{{ .team }}` }, { templates });
    expect(await integration.notify(aNotification(), signal)).toEqual({ kind: 'delivered' });
    expect(peer.only.target).toBe('/a%20b');
  });

  it('reads the URL file for each notification', async () => {
    const file = join(testDirectory(), 'url');
    const templates = fakeTemplates({ team: 'a' });
    const integration = builtIntegration('webhook', { url_file: file }, { templates });
    for (const path of ['/old', '/new/{{ team }}']) {
      writeFileSync(file, `  ${peer.origin()}${path}\n`);
      expect(await integration.notify(aNotification(), signal)).toEqual({ kind: 'delivered' });
    }
    expect(peer.requests.map(({ target }) => target)).toEqual(['/old', '/new/a']);
  });

  it.each([
    ['an empty file', '\n', 'retryable', 'read url_file FILE: it is empty'],
    ['an empty template result', '{{ nothing }}', 'rejected', 'webhook URL is empty after templating'],
    ['a template error', '{{ broken }}', 'rejected', `failed to template webhook URL: ${BROKEN_SECRET}`],
    ['an invalid URL', 'nonsense', 'retryable', 'not a valid address'],
    ['no file', null, 'retryable', 'read url_file FILE: no such file'],
  ])('reports %s instead of a URL', async (_, text, kind, message) => {
    const file = join(testDirectory(), 'url');
    if (text !== null) writeFileSync(file, text);
    const integration = builtIntegration('webhook', { url_file: file }, { templates: fakeTemplates({ nothing: '' }) });
    const outcome = await integration.notify(aNotification(), signal);
    expect(outcome).toMatchObject({
      kind,
      reason: 'other',
      message: expect.stringContaining(message.replace('FILE', file)),
    });
  });

  it('posts the configured payload', async () => {
    const payload = { text: '{{ title }}', count: '{{ n }}' };
    const templates = fakeTemplates({ title: 'Disk <full>', n: '3' });
    const integration = builtIntegration('webhook', { url: peer.origin(), payload }, { templates });
    expect(await integration.notify(aNotification(), signal)).toEqual({ kind: 'delivered' });
    expect(peer.only.body).toBe('{"count":3,"text":"Disk \\u003cfull\\u003e"}\n');
  });

  it('reports that a rejected message was a fallback message', async () => {
    peer.answer = (_, response) => response.writeHead(400).end('no text');
    const integration = builtIntegration('webhook', { url: peer.origin(), payload: { text: '{{ broken }}' } });
    expect(await integration.notify(aNotification(), signal)).toEqual({
      kind: 'rejected',
      reason: 'clientError',
      message: `unexpected status code 400: no text (fallback message: ${BROKEN})`,
    });
  });

  it('fails with a redacted URL', async () => {
    const integration = builtIntegration('webhook', { url: '<secret>' });
    expect(await integration.notify(aNotification(), signal)).toMatchObject({ kind: 'retryable' });
  });
});

/** The message of version 4 with all alerts. */
function renderMessageText(notification: Partial<Notification>, receiver = 'team'): string {
  const facts = new NotificationFacts(aNotification(notification), receiver, 'http://tocsin.test/path');
  return encodeAlertsMessage(facts, { version: '4', truncated: 0, fallback: null });
}

describe('buildWebhookMessage', () => {
  it('has the members of version 4 in their order', () => {
    const notification = {
      alerts: [
        aNotifiedAlert({ labels: { job: 'node', alertname: 'DiskFull' } }),
        aNotifiedAlert({ endsAtMs: Date.UTC(2026, 0, 1, 1), fingerprint: '8f14a41207c8456c', annotations: {} }),
      ],
      reason: 'some alerts resolved' as const,
      routeLabels: { team: 'a' },
    };
    expect(renderMessageText(notification)).toBe(
      '{"receiver":"team","status":"firing","alerts":[' +
        '{"status":"firing","labels":{"alertname":"DiskFull","job":"node"},"annotations":{"summary":"Disk is full"},' +
        '"startsAt":"2026-01-01T00:00:00Z","endsAt":"0001-01-01T00:00:00Z",' +
        '"generatorURL":"http://prometheus/graph","fingerprint":"5ae90ff6f82ebe6b"},' +
        '{"status":"resolved","labels":{"alertname":"DiskFull","instance":"a"},"annotations":{},' +
        '"startsAt":"2026-01-01T00:00:00Z","endsAt":"2026-01-01T01:00:00Z",' +
        '"generatorURL":"http://prometheus/graph","fingerprint":"8f14a41207c8456c"}],' +
        '"notification_reason":"some alerts resolved","groupLabels":{"alertname":"DiskFull"},' +
        '"commonLabels":{"alertname":"DiskFull"},"commonAnnotations":{},"routeLabels":{"team":"a"},' +
        '"externalURL":"http://tocsin.test/path","version":"4",' +
        '"groupKey":"{}:{alertname=\\"DiskFull\\"}","truncatedAlerts":0}\n',
    );
  });

  const bodyOf = (alerts: NotifiedAlert[], receiver?: string): Record<string, unknown> =>
    JSON.parse(renderMessageText({ alerts }, receiver)) as Record<string, unknown>;

  it('has status resolved only if all alerts are resolved', () => {
    const resolved = aNotifiedAlert({ endsAtMs: 1_000 });
    expect(bodyOf([resolved, resolved])['status']).toBe('resolved');
    expect(bodyOf([resolved, aNotifiedAlert()])['status']).toBe('firing');
  });

  it('says who acknowledged an alert', () => {
    const { alerts } = bodyOf([aNotifiedAlert({ acknowledgedBy: 'alice' }), aNotifiedAlert()]);
    expect(alerts).toEqual([
      expect.objectContaining({ acknowledgedBy: 'alice' }),
      expect.not.objectContaining({ acknowledgedBy: 'alice' }),
    ]);
  });

  it.each<[Partial<Notification>, string]>([
    [{ loudness: 'page', why: 'You are on call for "db".' }, 'call'],
    [{ loudness: 'quiet' }, 'quiet'],
  ])('says whether it is a page, and why: %j has the loudness "%s"', (notification, expected) => {
    const { loudness, why } = JSON.parse(renderMessageText(notification)) as Record<string, unknown>;
    expect({ loudness, why }).toEqual({ loudness: expected, why: notification.why });
  });

  it('stays valid JSON if the stored reason is corrupt', () => {
    const reason = 'a"b' as Notification['reason'];
    expect(JSON.parse(renderMessageText({ reason }))).toMatchObject({ notification_reason: reason });
  });

  it('escapes the receiver as a regular expression', () => {
    expect(bodyOf([aNotifiedAlert()], 'team.x/(a)')['receiver']).toBe('team\\.x/\\(a\\)');
  });

  it.each([
    [Date.UTC(2026, 0, 1, 0, 0, 0, 120), 120, '2026-01-01T02:00:00.12+02:00'],
    [Date.UTC(2026, 0, 1), -330, '2025-12-31T18:30:00-05:30'],
  ])('keeps the offset of times', (ms, offsetMin, text) => {
    const alert = aNotifiedAlert({
      startsAtMs: ms,
      startsAtOffsetMin: offsetMin,
      endsAtMs: ms,
      endsAtOffsetMin: offsetMin,
    });
    expect(bodyOf([alert])).toMatchObject({ alerts: [{ startsAt: text, endsAt: text }] });
  });

  it.each([
    ['<a href="x">&</a>', '\\u003ca href=\\"x\\"\\u003e\\u0026\\u003c/a\\u003e'],
    ['line\u2028and\u2029', 'line\\u2028and\\u2029'],
    ['\x00\x1f\x7f\b\f\n\r\t\\', '\\u0000\\u001f\x7f\\b\\f\\n\\r\\t\\\\'],
    ['half \ud83d', 'half \ufffd'],
    ['whole 😀', 'whole 😀'],
    ['\\ud800 as text', '\\\\ud800 as text'],
  ])('encodes %j as in Go', (text, encoded) => {
    expect(renderMessageText({ alerts: [aNotifiedAlert({ annotations: { x: text } })] })).toContain(
      `"annotations":{"x":"${encoded}"}`,
    );
  });

  it('sorts members by bytes', () => {
    const groupLabels = { '😀': '1', '\uffee': '2', a: '3', 9: '4', 10: '5' };
    expect(renderMessageText({ groupLabels })).toContain(
      '"groupLabels":{"10":"5","9":"4","a":"3","\uffee":"2","😀":"1"}',
    );
  });

  it('can list only some of its alerts', () => {
    const alerts = [aNotifiedAlert({ labels: { a: '1', b: '1' } }), aNotifiedAlert({ labels: { a: '2', b: '1' } })];
    const facts = new NotificationFacts(aNotification({ alerts }), 'team', '');
    const message = encodeAlertsMessage(facts, {
      version: '1',
      truncated: 3,
      fallback: null,
      listed: alerts.slice(0, 1),
    });
    expect(JSON.parse(message)).toMatchObject({
      alerts: [{ labels: { a: '1', b: '1' } }],
      commonLabels: { b: '1' },
      version: '1',
      truncatedAlerts: 3,
    });
  });

  const payloadOf = (payload: unknown, values: Record<string, string> = {}): string =>
    rendered((rendering) => buildWebhookMessage({ payload }, rendering, 0), {}, fakeTemplates(values));

  it.each<[name: string, payload: unknown, body: string]>([
    ['a map with sorted members', { b: '{{ text }}', a: { '{{ text }}': true } }, '{"a":{"words":true},"b":"words"}'],
    ['a list', ['{{ text }}', 1, null, 1.5], '["words",1,null,1.5]'],
    ['a text', '{{ text }}', '"words"'],
    ['a text that is a number', '{{ number }}', '3'],
    ['a text that is a map', '{{ map }}', '{"a":["<>"]}'.replace('<>', '\\u003c\\u003e')],
    [
      'a template that gives a map, whose values are not rendered again',
      ['{{ inner }}'],
      '[{"a":"{{ text }}","n":"3"}]',
    ],
    ['an empty text', '{{ nothing }}', 'null'],
    ['a number', 7, '7'],
  ])('can have a payload that is %s', (_, payload, body) => {
    const values = {
      text: 'words',
      number: '3',
      map: '{"a": ["<>"]}',
      inner: `{"n": "3", "a": "{{ text }}"}`,
      nothing: '',
    };
    expect(payloadOf(payload, values)).toBe(`${body}\n`);
  });

  it('is the default message with `plainMessage` if the template of the payload fails', () => {
    expect(JSON.parse(payloadOf({ a: '{{ broken }}' }))).toMatchObject({
      version: '4',
      alerts: { length: 1 },
      plainMessage: expect.stringMatching(/DiskFull.*it is broken/s),
    });
  });
});
