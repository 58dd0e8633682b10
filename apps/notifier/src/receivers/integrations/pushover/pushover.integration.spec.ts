import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { testDirectory } from '@tocsin/common/testing/test-directory';
import { peerForTests } from '@tocsin/http/testing/peer-for-tests';
import { describe, expect, it } from 'vitest';
import type { Integration, Notification } from '../../integration';
import { aNotification, aNotifiedAlert, httpIntegrationContract } from '../../integration.contract';
import type { Templates } from '../../templates/templates';
import { BROKEN_SECRET, fakeTemplates } from '../../templates/testing/fake-templates';
import { builtWithSender, configOf, rendered } from '../../testing/built-integration';
import { buildPushoverParameters, send } from './pushover.integration';

const built = (apiUrl: string, entry: object, templates: Templates = fakeTemplates()): Integration =>
  builtWithSender('pushover', { priority: '1', ...entry }, (config, attempt) => send(config, attempt, apiUrl), {
    templates,
  });

httpIntegrationContract({
  kind: 'pushover',
  create: (address, secret, templates, broken) =>
    built(
      `${address}/messages.json`,
      {
        token: secret,
        user_key: `${secret}-user`,
        title: '{{ huge }}',
        url: '{{ huge }}',
        message: broken ? '{{ broken }}' : '{{ huge }}',
        http_config: { authorization: { credentials: secret } },
      },
      templates,
    ),
  success: (_, response) => response.end('{"status":1}'),
  retried: [500, 503],
  rejected: [400, 403, 404, 429],
  tooLarge: (requests) =>
    requests.some(({ target }) => target.length > 32_000) ? 'a URL that is too long for servers' : undefined,
});

describe('sending to pushover', () => {
  const peer = peerForTests();
  const signal = new AbortController().signal;

  it('sends all parameters in the URL', async () => {
    const entry = { token: 't', user_key: 'u', title: 'a b', message: 'm&n', url: 'http://x.test/?y=*', html: true };
    const integration = built(`${peer.origin()}/messages.json`, entry);
    expect(await integration.notify(aNotification(), signal)).toEqual({ kind: 'delivered' });
    expect(peer.only).toMatchObject({ method: 'POST', body: '' });
    expect(peer.only.headers).toMatchObject({ 'content-type': 'text/plain', 'content-length': '0' });
    expect(peer.only.target).toBe(
      '/messages.json?device=&expire=3600&html=1&message=m%26n&priority=1&retry=60&sound=&title=a+b&token=t' +
        '&url=http%3A%2F%2Fx.test%2F%3Fy%3D%2A&url_title=&user=u',
    );
  });

  it('reads the key files for each notification and renders them', async () => {
    const [token_file, user_key_file] = [join(testDirectory(), 'token'), join(testDirectory(), 'user')];
    const integration = built(peer.origin(), { token_file, user_key_file }, fakeTemplates({ who: 'me' }));
    for (const [token, user] of [
      ['t1', 'u1\n'],
      ['t2', '{{ who }}'],
    ] as const) {
      writeFileSync(token_file, token);
      writeFileSync(user_key_file, user);
      expect(await integration.notify(aNotification(), signal)).toEqual({ kind: 'delivered' });
    }
    const keys = peer.requests.map(({ target }) => new URL(target, 'http://x').searchParams);
    expect(keys.map((query) => [query.get('token'), query.get('user')])).toEqual([
      ['t1', 'u1'],
      ['t2', 'me'],
    ]);
  });

  it('does not send an empty key file', async () => {
    const user_key_file = join(testDirectory(), 'user');
    writeFileSync(user_key_file, '\n');
    const integration = built(peer.origin(), { token: 't', user_key_file });
    expect(await integration.notify(aNotification(), signal)).toEqual({
      kind: 'retryable',
      reason: 'other',
      message: `read user_key_file ${user_key_file}: it is empty`,
    });
    expect(peer.requests).toEqual([]);
  });

  it('reports a missing key file', async () => {
    const file = join(testDirectory(), 'none');
    const integration = built(peer.origin(), { token: 't', user_key_file: file });
    expect(await integration.notify(aNotification(), signal)).toMatchObject({
      message: `read user_key_file ${file}: no such file`,
    });
  });

  it('does not send a message if the template of a key fails', async () => {
    const integration = built(peer.origin(), { token: 't', user_key: '{{ broken }}' });
    expect(await integration.notify(aNotification(), signal)).toEqual({
      kind: 'rejected',
      reason: 'other',
      message: `failed to template user key: ${BROKEN_SECRET}`,
    });
    expect(peer.requests).toEqual([]);
  });

  it('redacts short keys in error messages', async () => {
    peer.answer = (_, response) => response.writeHead(400).end('{"token":"k123","user":"u123"}');
    const integration = built(peer.origin(), { token: 'k123', user_key: 'u123' });
    expect(await integration.notify(aNotification(), signal)).toMatchObject({
      message: 'unexpected status code 400: {"token":"<redacted>","user":"<redacted>"}',
    });
  });
});

const keys = { token: 'T', user: 'U' };
type Rest = [notification?: Partial<Notification>, templates?: Templates];
const parametersOf = (own: object, ...rest: Rest): object =>
  rendered(
    (rendering) =>
      buildPushoverParameters(configOf('pushover', { token: 't', user_key: 'u', ...own }), keys, rendering),
    ...rest,
  );

const DEFAULTS = {
  token: 'T',
  user: 'U',
  title: 'pushover.default.title',
  message: 'pushover.default.message',
  url: 'pushover.default.url',
  url_title: '',
  priority: '2',
  retry: '60',
  expire: '3600',
  device: '',
  sound: '',
};

describe('buildPushoverParameters', () => {
  it('has these parameters by default', () => {
    const own = { priority: '{{ priority }}' };
    expect(parametersOf(own, {}, fakeTemplates({ priority: '2' }))).toEqual(DEFAULTS);
  });

  it('names the link that acknowledges, unless it has a title', () => {
    const links = { acknowledge: 'http://tocsin.test/a/1', silence: 'http://tocsin.test/a/2' };
    const buildTitle = (own: object) => parametersOf({ url: links.acknowledge, ...own }, { links });
    expect(buildTitle({})).toMatchObject({ url: links.acknowledge, url_title: 'Acknowledge' });
    expect(buildTitle({ url_title: 'x' })).toMatchObject({ url_title: 'x' });
    expect(buildTitle({ url: 'http://x.test' })).toMatchObject({ url_title: '' });
  });

  it('contains all settings', () => {
    const own = {
      title: 't',
      message: ' m ',
      url: 'http://x.test',
      url_title: 'x',
      device: 'd',
      sound: 's',
      priority: '1',
      retry: '1m30s500ms',
      expire: '2h',
      ttl: '1m1s',
      monospace: true,
    };
    expect(parametersOf(own)).toEqual({
      ...DEFAULTS,
      title: 't',
      message: 'm',
      url: 'http://x.test',
      url_title: 'x',
      device: 'd',
      sound: 's',
      priority: '1',
      retry: '90',
      expire: '7200',
      ttl: '61',
      monospace: '1',
    });
  });

  it('omits a ttl of less than a second', () => {
    expect(parametersOf({ ttl: '900ms' })).not.toHaveProperty('ttl');
  });

  it('renders the message as HTML with `html`', () => {
    const templates: Templates = {
      ...fakeTemplates(),
      of: () => ({ text: (text) => ({ ok: true, text }), html: (text) => ({ ok: true, text: `html:${text}` }) }),
    };
    expect(
      parametersOf({ html: true, message: '{{ x }}', title: '{{ x }}', priority: '0' }, {}, templates),
    ).toMatchObject({
      html: '1',
      message: 'html:{{ x }}',
      title: '{{ x }}',
    });
  });

  it('truncates texts to the limits of Pushover', () => {
    const huge = `${'😀'.repeat(5_000)}`;
    const own = { title: '{{ huge }}', message: '{{ huge }}', url: '{{ huge }}' };
    expect(parametersOf(own, {}, fakeTemplates({ huge }))).toMatchObject({
      title: `${'😀'.repeat(249)}…`,
      message: `${'😀'.repeat(1_023)}…`,
      url: `${'😀'.repeat(511)}…`,
    });
  });

  it('is a fallback message instead of truncated HTML', () => {
    const own = { html: true, message: '{{ huge }}' };
    const fits = 'b'.repeat(1_024);
    expect(parametersOf(own, {}, fakeTemplates({ huge: fits }))).toMatchObject({ html: '1', message: fits });
    const fallback = parametersOf(own, {}, fakeTemplates({ huge: `<b>${fits}</b>` }));
    expect(fallback).toMatchObject({
      message: expect.stringMatching(/^firing \{alertname="DiskFull"[^]*the message is too long for Pushover/),
    });
    expect(fallback).not.toHaveProperty('html');
  });

  it('has a fallback message without HTML if the HTML would be too long', () => {
    const alerts = [aNotifiedAlert({ annotations: { summary: '"'.repeat(900) } })];
    const fallback = parametersOf({ html: true, message: '{{ broken }}' }, { alerts });
    expect(fallback).toMatchObject({ message: expect.stringContaining('alertname="DiskFull"') });
    expect(fallback).not.toHaveProperty('html');
  });

  it('has only values that Pushover accepts', () => {
    const own = { priority: '{{ priority }}', retry: '5s', expire: '5h', url_title: '{{ huge }}' };
    const templates = fakeTemplates({ priority: 'high', huge: 'x'.repeat(200) });
    expect(parametersOf(own, {}, templates)).toMatchObject({
      ...{ priority: '2', retry: '30', expire: '10800', url_title: `${'x'.repeat(99)}…` },
    });
  });

  it('has a message even if it is empty', () => {
    expect(parametersOf({ message: ' \n' })).toMatchObject({ message: '(no details)' });
  });

  it.each([
    ['2', {}],
    ['0', { alerts: [aNotifiedAlert({ endsAtMs: 1 })] }],
  ])('is a fallback message with priority %s if a template fails', (priority, notification) => {
    const own = { priority: '{{ broken }}', sound: '{{ broken }}' };
    expect(parametersOf(own, notification)).toMatchObject({
      title: expect.stringContaining('DiskFull'),
      message: expect.stringMatching(/DiskFull.*it is broken/s),
      url: 'pushover.default.url',
      priority,
      sound: '',
    });
  });

  it('fails instead of sending to all devices if the template of the device fails', () => {
    expect(() => parametersOf({ device: '{{ broken }}' })).toThrow('failed to template device');
  });

  it('has an HTML fallback message with `html`', () => {
    expect(parametersOf({ html: true, message: '{{ broken }}' })).toMatchObject({
      html: '1',
      message: expect.stringContaining('alertname=&#34;DiskFull&#34;'),
    });
  });
});
