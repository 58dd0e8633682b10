import { request as httpRequest } from 'node:http';
import type { Explanation } from '@tocsin/api/explanation';
import type { TimelinePage } from '@tocsin/api/timeline';
import { nullLog } from '@tocsin/common/log/log';
import { FakeClock } from '@tocsin/common/testing/fake-clock';
import type { NotifierOptions } from '@tocsin/notifier/app/notifier-options';
import { hashSync } from 'bcryptjs';
import { afterEach, describe, expect, it } from 'vitest';
import { Started } from '../support/started';
import { TempDirectory } from '../support/temp-directory';
import { ClockedNotifier } from './support/clocked-notifier';
import { NOON_MS } from './support/notifier-run';

const started = new Started();
afterEach(() => started.stopAll());

const MINUTE_MS = 60_000;
const HEADERS = { 'content-type': 'application/json', authorization: `Basic ${btoa('ops:secret')}` };
const labels = { alertname: 'Full', instance: 'db1' };
const BAD_LINK = { labels, generatorURL: 'grafana.example.com' };

interface Post {
  readonly path?: string;
  readonly method?: string;
  readonly headers?: Record<string, string>;
  readonly body?: unknown;
}

async function start(options: Partial<NotifierOptions> = {}) {
  const directory = await started.add(new TempDirectory());
  const webConfigFile = directory.write('web.yml', `basic_auth_users: { ops: '${hashSync('secret', 4)}' }`);
  const warnings: unknown[] = [];
  const log = { ...nullLog, warn: (_: string, fields?: object) => void warnings.push(fields), child: () => log };
  const notifier = await started.add(new ClockedNotifier(new FakeClock(NOON_MS), { webConfigFile, log, ...options }));
  await notifier.start('route: { receiver: a }\nreceivers: [{ name: a }]');
  warnings.length = 0;
  const send = ({ path = '/api/v2/alerts', method = 'POST', headers, body = [{ labels }] }: Post) =>
    fetch(notifier.url + path, {
      method,
      headers: { ...HEADERS, ...headers },
      body: typeof body === 'string' ? body : JSON.stringify(body),
    });
  return {
    notifier,
    warnings,
    post: async (post: Post): Promise<number> => (await send(post)).status,
    async explain(asked: object = { alertname: 'Full' }): Promise<string> {
      const response = await send({ path: '/api/tocsin/v1/explain', body: { labels: asked } });
      return ((await response.json()) as Explanation).firing.sentence;
    },
    async timeline(query = ''): Promise<string[]> {
      const url = `${notifier.url}/api/tocsin/v1/timeline?kind=rejected&${query}`;
      const { events } = (await (await fetch(url, { headers: HEADERS })).json()) as TimelinePage;
      return events.map(({ message }) => message);
    },
  };
}

describe('a rejected alert', () => {
  it.each<[number, string, Post]>([
    [400, 'invalid label set: invalid name ""', { body: [{ labels: { ...labels, '': 'x' } }] }],
    [
      400,
      'invalid annotations: more than 1000',
      { body: [{ labels, annotations: Object.fromEntries(Array<string>(1_001).fill('x').entries()) }] },
    ],
    [400, 'cannot unmarshal number', { body: [{ labels: { ...labels, port: 80 } }] }],
    [400, 'cannot unmarshal object', { body: { labels } }],
    [422, '0.generatorURL in body must be of type uri', { body: [BAD_LINK] }],
    [415, 'unsupported media type "text/plain"', { headers: { 'content-type': 'text/plain' } }],
    [404, 'path "/alertmanager/api/v2/alerts" was not found', { path: '/alertmanager/api/v2/alerts?token=x' }],
    [405, 'method PUT is not allowed', { method: 'PUT' }],
    [410, '/api/v1/alerts was removed', { path: '/api/v1/alerts' }],
  ])('is named once in the log and the timeline, and explained (%i, %s)', async (status, text, request) => {
    const { post, explain, timeline, warnings } = await start();
    expect([await post(request), await post(request)]).toEqual([status, status]);
    const reason: unknown = expect.stringContaining(text);
    expect(warnings).toEqual([{ sender: '127.0.0.1', alertname: 'Full', status, reason }]);
    expect(await timeline('filter={instance="db1"}')).toEqual([reason]);
    expect(await explain()).toContain(`Tocsin rejected this alert at 12:00 from 127.0.0.1 (status ${status}): `);
    expect(await explain({ alertname: 'Other' })).not.toContain('rejected');
  });

  it.each<[number, string, Post]>([
    [400, 'parsing alerts body', { body: '[{"labels":' }],
    [400, 'alert 0 is longer than 1 MiB', { body: [{ labels: { big: 'x'.repeat(2 << 20) } }] }],
    [401, 'the user name or password is wrong', { headers: { authorization: `Basic ${btoa('ops:guess')}` } }],
    [403, 'other origins', { headers: { origin: 'https://elsewhere.example' } }],
  ])('is a possible reason if its name is unknown (%i, %s)', async (status, text, request) => {
    const { post, explain, timeline, warnings } = await start();
    expect([await post(request), await post(request)]).toEqual([status, status]);
    const reason: unknown = expect.stringContaining(text);
    expect(warnings).toEqual([{ sender: '127.0.0.1', status, reason }]);
    expect(await timeline()).toEqual([reason]);
    expect(await explain()).toContain('It may have been in a request that Tocsin rejected at 12:00');
  });

  it.each([
    [413, '/api/v2/alerts', HEADERS],
    [401, '/alertmanager/api/v2/alerts', {}],
  ])('is reported with status %i before its body arrives', async (status, path, headers) => {
    const { notifier, warnings } = await start();
    const request = httpRequest(notifier.url + path, {
      method: 'POST',
      headers: { ...headers, 'content-length': 2 ** 30 },
    });
    request.on('error', () => undefined).flushHeaders();
    await expect.poll(() => warnings).toMatchObject([{ status }]);
    request.destroy();
  });

  it('takes the valid alerts of its request along only if the status is 422', async () => {
    const { post, timeline } = await start();
    await post({ body: [{ labels: { alertname: 'Accepted' } }, { labels, annotations: { '': 'x' } }] });
    await post({ body: [{ labels: { alertname: 'Lost' } }, BAD_LINK] });
    expect(await timeline()).toEqual([
      expect.stringMatching(/^rejected Lost, Full from 127.0.0.1 \(status 422\)/),
      'rejected Full from 127.0.0.1 (status 400): invalid annotations: invalid name ""',
    ]);
  });

  it('is reported if --alerts.per-alertname-limit drops it', async () => {
    const { post, explain, warnings } = await start({ perAlertnameLimit: 1 });
    const first = { alertname: 'Full', instance: 'db0' };
    expect(await post({ body: [{ labels: first }, { labels }] })).toBe(200);
    expect(warnings).toMatchObject([{ sender: '127.0.0.1', alertname: 'Full' }]);
    expect(await explain(labels)).toContain(
      'from 127.0.0.1: too many alerts have this name (--alerts.per-alertname-limit=1)',
    );
    expect(await explain(first)).toBe('Firing since 12:00.');
  });

  it('is explained from the timeline by a notifier that did not reject it, until it is accepted', async () => {
    const { notifier, post, explain } = await start();
    const restart = async (): Promise<void> => {
      await notifier.halt();
      await notifier.start();
    };
    await post({ body: [BAD_LINK] });
    await restart();
    expect(await explain()).toContain('rejected this alert');

    await notifier.pass(MINUTE_MS);
    await post({});
    expect(await explain()).toBe('Firing since 12:01.');

    await notifier.pass(120 * MINUTE_MS);
    expect(await explain()).toBe('Not firing here. It may be pending: set --evaluator.url so that Tocsin can check.');
  });

  it('is recorded again if it was accepted in between', async () => {
    const { notifier, post, explain, timeline } = await start();
    for (const alert of [BAD_LINK, { labels }, BAD_LINK]) {
      await notifier.pass(MINUTE_MS);
      await post({ body: [alert] });
    }
    expect(await timeline()).toHaveLength(2);
    expect(await explain()).toMatch(/^Firing since 12:02. Tocsin rejected its latest update at 12:03/);
  });
});
