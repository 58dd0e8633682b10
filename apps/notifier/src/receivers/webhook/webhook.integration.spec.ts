import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { testFolder } from '@tocsin/common/testing/test-folder';
import { HttpPeer } from '@tocsin/http/testing/http-peer';
import { peerForTests } from '@tocsin/http/testing/peer-for-tests';
import { describe, expect, it } from 'vitest';
import { aNotification, aNotifiedAlert, httpIntegrationContract } from '../../notifications/integration.contract';
import type { Templates } from '../templates/templates';
import { BROKEN, BROKEN_SECRET, fakeTemplates } from '../templates/testing/fake-templates';
import { builtIntegration } from '../testing/built-integration';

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

describe('WebhookSender', () => {
  const peer = peerForTests();

  const signal = new AbortController().signal;

  it('posts JSON', async () => {
    const integration = builtIntegration('webhook', { url: `${peer.origin()}/hook` });
    expect(await integration.notify(aNotification(), signal)).toEqual({ kind: 'delivered' });
    expect(peer.only).toMatchObject({ method: 'POST', target: '/hook' });
    expect(peer.only.headers).toMatchObject({ 'content-type': 'application/json', 'user-agent': 'Tocsin/test' });
    expect(JSON.parse(peer.only.body)).toMatchObject({ receiver: 'team', externalURL: 'http://tocsin.test' });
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
    const file = join(testFolder(), 'url');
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
    const file = join(testFolder(), 'url');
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
