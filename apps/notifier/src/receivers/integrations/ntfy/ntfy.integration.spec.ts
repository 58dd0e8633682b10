import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { testDirectory } from '@tocsin/common/testing/test-directory';
import { encodeJson } from '@tocsin/go/encoding/json';
import { describe, expect, it, onTestFinished } from 'vitest';
import type { Notification } from '../../integration';
import { aNotification, aNotifiedAlert, httpIntegrationContract, manyAlerts } from '../../integration.contract';
import { GoTemplates } from '../../templates/go-templates';
import type { Templates } from '../../templates/templates';
import { fakeTemplates } from '../../templates/testing/fake-templates';
import { builtIntegration, configOf, rendered } from '../../testing/built-integration';
import { type NtfyMessage, buildNtfyMessage } from './ntfy.integration';
import { NtfyPeer, type NtfyUser } from './testing/ntfy-peer';
import { publish } from './testing/ntfy-publish';

httpIntegrationContract({
  kind: 'ntfy',
  create: (address, secret, templates, broken) =>
    builtIntegration(
      'ntfy',
      {
        api_url: address,
        topic: secret,
        token: secret,
        title: '{{ huge }}',
        message: broken ? '{{ broken }}' : '{{ huge }}',
        actions: [{ action: 'http', label: 'a', url: 'http://a.test', headers: { Authorization: secret } }],
      },
      { templates },
    ),
  success: (_, response) => response.end('{"id":"sPs71M8A2T","event":"message"}'),
  kept: { receiverData: { sequenceId: expect.stringMatching(/^\w{1,64}$/) } },
  retried: [429, 500, 507],
  rejected: [400, 401, 403, 404, 413],
  refusals: [
    ['the login page of a proxy', (_, response) => response.end('<html>Please log in</html>'), 'retryable'],
    ['no text', (_, response) => response.end(), 'retryable'],
  ],
  tooLarge: (requests) => {
    const refused = requests.map(({ body }) => publish(body)).find(({ ok }) => !ok);
    return refused?.ok === false ? refused.error.error : undefined;
  },
});

describe('sending to ntfy', () => {
  const signal = new AbortController().signal;
  const alice: NtfyUser = { name: 'alice', password: 'pass', token: 'tk_alice', topics: ['ops'] };

  async function startNtfy(...users: NtfyUser[]): Promise<NtfyPeer> {
    const ntfy = await NtfyPeer.start(users);
    onTestFinished(() => ntfy.stop());
    return ntfy;
  }

  it('publishes to the topic', async () => {
    const ntfy = await startNtfy();
    const integration = builtIntegration('ntfy', { topic: 'ops' }, { global: { ntfy_api_url: ntfy.url } });
    expect(await integration.notify(aNotification(), signal)).toMatchObject({ kind: 'delivered' });
    expect(ntfy.of('ops')).toMatchObject([{ title: 'ntfy.default.title', message: 'ntfy.default.message' }]);
  });

  it.each([
    ['a token', { token: 'tk_alice' }],
    ['a user', { http_config: { basic_auth: { username: 'alice', password: 'pass' } } }],
  ])('authenticates with %s', async (_, credentials) => {
    const ntfy = await startNtfy(alice);
    const integration = builtIntegration('ntfy', { api_url: ntfy.url, topic: 'ops', ...credentials });
    expect(await integration.notify(aNotification(), signal)).toMatchObject({ kind: 'delivered' });
    expect(ntfy.of('ops')).toHaveLength(1);
  });

  it('reads the file of the token for each notification', async () => {
    const ntfy = await startNtfy(alice);
    const token_file = join(testDirectory(), 'token');
    const integration = builtIntegration('ntfy', { api_url: ntfy.url, topic: 'ops', token_file });
    writeFileSync(token_file, 'tk_old\n');
    expect(await integration.notify(aNotification(), signal)).toMatchObject({ kind: 'rejected', reason: 'authError' });
    writeFileSync(token_file, 'tk_alice\n');
    expect(await integration.notify(aNotification(), signal)).toMatchObject({ kind: 'delivered' });
  });

  it.each([
    [{ topic: 'ops', token: 'tk_bob' }, 'unexpected status code 401: unauthorized'],
    [{ topic: 'private', token: 'tk_alice' }, 'unexpected status code 403: forbidden'],
    [{ topic: '{{ team }}', token: 'tk_alice' }, 'unexpected status code 400: invalid request: topic invalid'],
  ])('reports why ntfy rejects a message: %j', async (entry, message) => {
    const ntfy = await startNtfy(alice);
    const integration = builtIntegration('ntfy', { api_url: ntfy.url, ...entry });
    expect(await integration.notify(aNotification(), signal)).toMatchObject({ kind: 'rejected', message });
  });

  it('waits as long as ntfy says if there are too many requests', async () => {
    const ntfy = await startNtfy();
    ntfy.remainingRequests = 0;
    const integration = builtIntegration('ntfy', { api_url: ntfy.url, topic: 'ops' });
    expect(await integration.notify(aNotification(), signal)).toEqual({
      kind: 'retryable',
      reason: 'rateLimited',
      message: 'unexpected status code 429: limit reached: too many requests',
      retryAfterMs: 5_000,
    });
  });
});

const nowMs = Date.UTC(2026, 0, 1, 3);

function renderMessageText(
  own: object,
  notification: Partial<Notification> = {},
  templates: Templates = fakeTemplates(),
): NtfyMessage {
  const config = configOf('ntfy', { topic: 'ops', priority: 'high', ...own });
  return rendered((rendering) => buildNtfyMessage(config, rendering), notification, templates);
}

/** Parses the message as the ntfy server does. Throws if ntfy would reject it. */
function published(message: NtfyMessage): object {
  const result = publish(encodeJson(message));
  if (!result.ok) throw new Error(result.error.error);
  return result.message;
}

describe('buildNtfyMessage', () => {
  it('has a title, a message, tags and a link by default', () => {
    expect(renderMessageText({})).toEqual({
      sequence_id: expect.any(String),
      topic: 'ops',
      title: 'ntfy.default.title',
      message: 'ntfy.default.message',
      priority: 4,
      tags: ['ntfy.default.tags'],
      click: 'ntfy.default.click',
    });
  });

  it('contains all settings', () => {
    const own = {
      topic: 'ops-{{ team }}',
      title: ' a\nb ',
      message: '\n*c*\n',
      tags: 'warning, disk,',
      click: 'https://x.test/{{ team }}',
      icon: 'https://x.test/icon.png',
      markdown: true,
      actions: [
        { action: 'view', label: 'Open', url: 'geo:0,0' },
        {
          action: 'http',
          label: '{{ team }}',
          url: 'https://x.test',
          method: 'PUT',
          headers: { 'X-Key': 'k' },
          body: '{{ team }}',
          clear: true,
        },
        { action: 'broadcast', label: 'Photo', extras: { cmd: '{{ team }}' } },
      ],
    };
    expect(published(renderMessageText(own, {}, fakeTemplates({ team: 'db' })))).toMatchObject({
      topic: 'ops-db',
      title: 'a b',
      message: '*c*',
      tags: ['warning', 'disk'],
      click: 'https://x.test/db',
      icon: 'https://x.test/icon.png',
      contentType: 'text/markdown',
      actions: [
        { action: 'view', label: 'Open', url: 'geo:0,0', clear: false },
        { action: 'http', label: 'db', method: 'PUT', headers: { 'X-Key': 'k' }, body: 'db', clear: true },
        { action: 'broadcast', label: 'Photo', extras: { cmd: 'db' } },
      ],
    });
  });

  it.each([
    ['5', 5],
    ['Urgent', 5],
    ['min', 1],
    [' low high\nlow ', 4],
    ['', undefined],
    ['7', 5],
    ['{{ broken }}', 5],
  ])('has for the priority %j the priority %s', (priority, expected) => {
    expect(renderMessageText({ priority }).priority).toBe(expected);
  });

  it('has a low priority if the template fails for resolved alerts', () => {
    expect(
      renderMessageText({ priority: '{{ broken }}' }, { alerts: [aNotifiedAlert({ endsAtMs: 1 })] }).priority,
    ).toBe(2);
  });

  it.each<[string, Partial<Notification>, number]>([
    ['as configured', {}, 5],
    ['as configured for a page', { loudness: 'page' }, 5],
    ['low for quiet news', { loudness: 'quiet' }, 2],
    ['low for quiet news in a fallback message', { loudness: 'quiet', useFallback: true }, 2],
  ])('has a priority that is %s', (_, notification, priority) => {
    expect(renderMessageText({ priority: 'urgent' }, notification).priority).toBe(priority);
  });

  it('omits what ntfy would reject or show empty', () => {
    const own = {
      title: '',
      message: ' ',
      tags: ' , ',
      click: '',
      icon: 'HTTPS://x.test/icon.png',
      actions: [
        { action: 'view', label: 'Runbook', url: '{{ none }}' },
        { action: 'http', label: 'Restart', url: 'https://x.test', body: '{{ none }}' },
      ],
    };
    expect(renderMessageText(own, {}, fakeTemplates({ none: '' }))).toEqual({
      sequence_id: expect.any(String),
      topic: 'ops',
      priority: 4,
      message: '(no details)',
    });
  });

  it('has buttons that act on the alerts first, and three in all', () => {
    const actions = ['a', 'b'].map((label) => ({ action: 'view', label, url: 'https://x.test' }));
    const links = { acknowledge: 'https://tocsin.test/a/1', silence: 'https://tocsin.test/a/2' };
    const message = renderMessageText({ actions }, { links });
    expect(message.actions?.map(({ label }) => label)).toEqual(['Acknowledge', 'Silence 1 h', 'a']);
    expect(published(message)).toMatchObject({
      actions: [
        { action: 'http', url: links.acknowledge, clear: true },
        { action: 'http', url: links.silence, clear: true },
        { clear: false },
      ],
    });
  });

  it.each(['x', '😀', '"', '<', '\u0001'])('is within the limits of ntfy if all texts are long: %j', (char) => {
    const huge = `a${char.repeat(50_000)}`;
    const action = { action: 'http', label: 'a', url: 'https://x.test', body: '{{ huge }}' };
    const own = {
      ...{ title: '{{ huge }}', message: '{{ huge }}', click: 'https://x.test/{{ huge }}' },
      ...{ icon: 'https://x.test/{{ huge }}', tags: `warning,${'tag,'.repeat(200)}`, markdown: true },
      actions: [action, { ...action, body: 'b'.repeat(2_000) }],
    };
    const message = published(renderMessageText(own, {}, fakeTemplates({ huge })));
    expect(message).toMatchObject({ message: expect.stringMatching(/^a.{300}.*…$/su), actions: [{ label: 'a' }] });
  });

  it('is a fallback message without markup and without incomplete buttons if a template fails', () => {
    const own = {
      message: '{{ broken }}',
      markdown: true,
      actions: [
        { action: 'view', label: 'Runbook', url: 'https://x.test' },
        { action: 'http', label: 'Restart', url: 'https://x.test', body: '{{ broken }}' },
      ],
    };
    expect(renderMessageText(own)).toEqual({
      sequence_id: expect.any(String),
      topic: 'ops',
      title: '[FIRING:1] DiskFull',
      message: expect.stringMatching(/DiskFull.*it is broken/s),
      priority: 4,
      tags: ['ntfy.default.tags'],
      click: 'ntfy.default.click',
      actions: [expect.objectContaining({ label: 'Runbook' })],
    });
  });
});

describe('the built-in priority, tags, and size for ntfy', () => {
  const templates = new GoTemplates(() => nowMs);
  const defaults = { priority: '{{ template "ntfy.default.priority" . }}' };
  const withSeverity = (...severities: string[]): Partial<Notification> => ({
    alerts: severities.map((severity) => aNotifiedAlert({ labels: { alertname: 'DiskFull', severity } })),
  });

  it.each([
    [['critical'], 5],
    [['info', 'critical', 'warning'], 5],
    [['warning', 'page'], 5],
    [['P1'], 5],
    [['error'], 5],
    [['warning'], 4],
    [['low'], 4],
    [['none'], 4],
    [[''], 4],
    [['info', 'info'], 2],
  ])('has for the severities %j the priority %i', (severities, expected) => {
    expect(renderMessageText(defaults, withSeverity(...severities), templates).priority).toBe(expected);
  });

  it("has a warning's priority without a severity", () => {
    const alerts = [aNotifiedAlert({ labels: { alertname: 'DiskFull' } })];
    expect(renderMessageText(defaults, { alerts }, templates).priority).toBe(4);
  });

  it('has a low priority and another symbol for resolved alerts', () => {
    const alerts = [aNotifiedAlert({ endsAtMs: nowMs, labels: { alertname: 'DiskFull', severity: 'critical' } })];
    expect(renderMessageText(defaults, { alerts }, templates)).toMatchObject({
      priority: 2,
      tags: ['white_check_mark'],
    });
    expect(renderMessageText(defaults, {}, templates)).toMatchObject({ tags: ['rotating_light'] });
  });

  it('says that there are 10 000 alerts', () => {
    const message = renderMessageText(defaults, { alerts: manyAlerts() }, templates);
    expect(message.title).toContain('[FIRING:10000] DiskFull');
    expect(message.message).toMatch(/host-0 .*10000 alerts in all/s);
    published(message);
  });
});

describe('the built-in Go message for ntfy', () => {
  const alert = (instance: string, more: object = {}) =>
    aNotifiedAlert({ labels: { alertname: 'DiskFull', instance, severity: 'critical' }, ...more });

  it('says what is wrong and where, first for what still fires', () => {
    const alerts = [alert('a', { endsAtMs: nowMs }), alert('b'), alert('c', { annotations: {} })];
    const { title, message } = renderMessageText({}, { alerts }, new GoTemplates(() => nowMs));
    expect(title).toBe('[FIRING:2] DiskFull (critical)');
    expect(message).toBe(
      'Disk is full\ninstance=b\n\nDiskFull\ninstance=c\n\nAlerts Resolved:\n\nDisk is full\ninstance=a',
    );
  });
});
