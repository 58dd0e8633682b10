import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { testDirectory } from '@tocsin/common/testing/test-directory';
import type { PeerHandler, ReceivedRequest } from '@tocsin/http/testing/http-peer';
import { peerForTests } from '@tocsin/http/testing/peer-for-tests';
import { describe, expect, it } from 'vitest';
import type { Integration, Notification } from '../../integration';
import { aNotification, aNotifiedAlert, httpIntegrationContract } from '../../integration.contract';
import type { Templates } from '../../templates/templates';
import { BROKEN_SECRET, fakeTemplates } from '../../templates/testing/fake-templates';
import { builtIntegration, builtWithSender, configOf, rendered } from '../../testing/built-integration';
import { eventV1, eventV2, send } from './pagerduty.integration';

const accepted: PeerHandler = (_, response) => response.writeHead(202).end('{"status":"success"}');

/** PagerDuty rejects events larger than 512 kB. */
const tooLarge = (requests: readonly ReceivedRequest[]): string | undefined =>
  requests.some(({ body }) => Buffer.byteLength(body) > 512_000) ? 'an event larger than 512 kB' : undefined;

httpIntegrationContract({
  kind: 'pagerduty',
  create: (address, secret, templates, broken) =>
    builtIntegration(
      'pagerduty',
      {
        url: `${address}/${secret}`,
        routing_key: secret,
        description: broken ? '{{ broken }}' : '{{ huge }}',
        details: { huge: '{{ huge }}' },
        http_config: { authorization: { credentials: secret } },
      },
      { templates },
    ),
  success: accepted,
  retried: [429, 500, 503],
  rejected: [400, 401, 403, 404],
  tooLarge,
});

interface Event {
  readonly event_action: string;
}

const withV1 = (entry: object, v1Url: string, templates: Templates = fakeTemplates()): Integration =>
  builtWithSender('pagerduty', entry, (config, attempt) => send(config, attempt, v1Url), { templates });

describe('sending to pagerduty with the Events API v1', () => {
  httpIntegrationContract({
    kind: 'pagerduty',
    create: (address, secret, templates, broken) =>
      withV1(
        {
          service_key: secret,
          description: broken ? '{{ broken }}' : '{{ huge }}',
          details: { huge: '{{ huge }}' },
          http_config: { authorization: { credentials: secret } },
        },
        `${address}/${secret}`,
        templates,
      ),
    success: accepted,
    retried: [403, 500, 503],
    rejected: [400, 401, 404, 429],
    tooLarge,
  });
});

describe('sending to pagerduty', () => {
  const peer = peerForTests(accepted);
  const signal = new AbortController().signal;

  it.each([
    ['service_key', 'rateLimited'],
    ['routing_key', 'authError'],
  ])('with a %s takes a 403 for %s', async (key, reason) => {
    peer.answer = (_, response) => response.writeHead(403).end();
    const integration = withV1({ [key]: 'k', url: peer.origin() }, peer.origin());
    expect(await integration.notify(aNotification(), signal)).toMatchObject({ reason });
  });

  it.each([
    ['routing_key', 'routing_key'],
    ['service_key', 'service_key'],
  ])('reads the file of %s for each notification, and renders it', async (name, member) => {
    const file = join(testDirectory(), 'key');
    const entry = { [`${name}_file`]: file, url: peer.origin() };
    const integration = withV1(entry, peer.origin(), fakeTemplates({ team: 'ops' }));
    for (const key of ['first\n', ' {{ team }} ']) {
      writeFileSync(file, key);
      expect(await integration.notify(aNotification(), signal)).toEqual({ kind: 'delivered' });
    }
    expect(peer.requests.map(({ body }) => JSON.parse(body)[member])).toEqual(['first', 'ops']);
  });

  it('repeats both events if only the end of an acknowledged incident was accepted', async () => {
    const actions = (): unknown[] => peer.requests.map(({ body }) => (JSON.parse(body) as Event).event_action);
    const previous = { sequence: 1, atMs: 1, firing: ['a'], resolved: [], acknowledged: { a: 1 } };
    const integration = builtIntegration('pagerduty', { routing_key: 'r', url: peer.origin() });
    peer.answer = ({ body }, response) => response.writeHead(body.includes('"trigger"') ? 500 : 202).end();
    expect(await integration.notify(aNotification({ previous }), signal)).toMatchObject({ kind: 'retryable' });
    peer.answer = accepted;
    expect(await integration.notify(aNotification({ previous }), signal)).toEqual({ kind: 'delivered' });
    expect(actions()).toEqual(['resolve', 'trigger', 'resolve', 'trigger']);
  });

  it('uses v1 if both keys are configured', async () => {
    const entry = { routing_key: 'r', service_key: 's', url: `${peer.origin()}/v2` };
    const integration = withV1(entry, `${peer.origin()}/v1`);
    await integration.notify(aNotification(), signal);
    expect(peer.only.target).toBe('/v1');
  });

  it.each([
    ['an empty routing key', '{{ nothing }}', 'routing key cannot be empty'],
    ['a template error in the routing key', '{{ broken }}', `failed to template routing key: ${BROKEN_SECRET}`],
  ])('does not send an event with %s', async (_, routing_key, message) => {
    const templates = fakeTemplates({ nothing: '' });
    const integration = builtIntegration('pagerduty', { routing_key, url: peer.origin() }, { templates });
    const outcome = await integration.notify(aNotification(), signal);
    expect(outcome).toEqual({ kind: 'rejected', reason: 'other', message });
    expect(peer.requests).toEqual([]);
  });

  it.each([
    ['message and errors', '{"message":"Event object is invalid","errors":["a","b"]}', 'Event object is invalid: a,b'],
    ['the message only', '{"message":"Event object is invalid"}', 'Event object is invalid'],
    ['the whole response if it has no error message', '<html>', '<html>'],
  ])('reports %s', async (_, body, error) => {
    peer.answer = (_, response) => response.writeHead(400).end(body);
    const integration = builtIntegration('pagerduty', { routing_key: 'r', url: peer.origin() });
    expect(await integration.notify(aNotification(), signal)).toEqual({
      kind: 'rejected',
      reason: 'clientError',
      message: `unexpected status code 400: ${error}`,
    });
  });
});

const KEY_HASH = '17c4e445d234645c9e547ff6d32a864af0ebdadcd1902771c24c8d366637ff41';
const detailTemplates = {
  '.Alerts.Firing | toJson': '[{"status":"firing","n":"1"}]',
  '.Alerts.Resolved | toJson': '[]',
  '.Alerts.Firing | len': '1',
  '.Alerts.Resolved | len': '0',
};

type Rest = [notification?: Partial<Notification>, values?: Record<string, string>];
const v2 = (own: object, notification: Rest[0] = {}, values: Rest[1] = {}): string => {
  const config = configOf('pagerduty', { routing_key: 'r', ...own });
  return rendered(
    (rendering) => eventV2(config, 'R', rendering),
    notification,
    fakeTemplates({ ...detailTemplates, ...values }),
  );
};
const v1 = (own: object, notification: Rest[0] = {}, values: Rest[1] = {}): string => {
  const config = configOf('pagerduty', { service_key: 's', ...own });
  return rendered(
    (rendering) => eventV1(config, 'S', rendering),
    notification,
    fakeTemplates({ ...detailTemplates, ...values }),
  );
};
const resolved = { alerts: [aNotifiedAlert({ endsAtMs: 1 })] };

const DETAILS = '{"firing":[{"n":"1","status":"firing"}],"num_firing":1,"num_resolved":0,"resolved":[]}';
const CLIENT = '"client":"pagerduty.default.client","client_url":"pagerduty.default.clientURL"';

describe('eventV2', () => {
  it('triggers an incident for firing alerts', () => {
    expect(v2({})).toBe(
      `{"routing_key":"R","dedup_key":"${KEY_HASH}","event_action":"trigger","payload":` +
        '{"summary":"pagerduty.default.description","source":"pagerduty.default.client","severity":"error",' +
        `"custom_details":${DETAILS}},${CLIENT}}\n`,
    );
  });

  it('resolves the incident of resolved alerts', () => {
    expect(JSON.parse(v2({}, resolved))).toMatchObject({ event_action: 'resolve', dedup_key: KEY_HASH });
  });

  it('contains all settings', () => {
    const own = {
      client: '',
      client_url: '',
      description: 'd',
      source: 's',
      severity: '{{ severity }}',
      class: 'c1',
      component: 'c2',
      group: 'g',
      details: { firing: 'own', '{{ name }}': { '{{ name }}': ['{{ n }}', true] } },
      images: [{ src: 'i', alt: '{{ name }}', href: 'h' }, { src: '{{ nothing }}', alt: 'dropped' }, { src: 'j' }],
      links: [
        { href: 'l', text: '{{ name }}' },
        { href: '{{ nothing }}', text: 'dropped' },
      ],
    };
    const values = { severity: 'critical', name: 'x', n: '3', nothing: '' };
    expect(v2(own, {}, values)).toBe(
      `{"routing_key":"R","dedup_key":"${KEY_HASH}","event_action":"trigger","payload":` +
        '{"summary":"d","source":"s","severity":"critical","class":"c1","component":"c2","group":"g",' +
        '"custom_details":{"firing":"own","num_firing":1,"num_resolved":0,"resolved":[],"{{ name }}":{"x":[3,true]}}},' +
        '"images":[{"src":"i","alt":"x","href":"h"},{"src":"j","alt":"","href":""}],' +
        '"links":[{"href":"l","text":"x"}]}\n',
    );
  });

  it.each([
    ['Critical', 'critical'],
    ['page', 'error'],
    ['', 'error'],
  ])('has for the severity %j one that PagerDuty accepts', (severity, expected) => {
    const event = v2({ severity: '{{ severity }}', source: '{{ nothing }}' }, {}, { severity, nothing: '' });
    expect(JSON.parse(event)).toMatchObject({ payload: { severity: expected, source: 'Tocsin' } });
  });

  it('truncates the summary', () => {
    const event = v2({ description: '{{ huge }}' }, {}, { huge: '😀'.repeat(2_000) });
    expect(JSON.parse(event)).toMatchObject({ payload: { summary: `${'😀'.repeat(1_023)}…` } });
  });

  it('does not cut URLs', () => {
    const url = `http://prometheus.test/graph?g0.expr=${'%7B'.repeat(2_000)}`;
    const own = {
      client_url: '{{ url }}',
      images: [{ src: '{{ url }}', href: '{{ url }}' }],
      links: [{ href: '{{ url }}' }],
    };
    expect(JSON.parse(v2(own, {}, { url }))).toMatchObject({
      client_url: url,
      images: [{ src: url, href: url }],
      links: [{ href: url }],
    });
  });

  it('omits details if the event would be larger than 512 kB', () => {
    const own = { details: { much: '{{ much }}' } };
    const size = Buffer.byteLength(v2(own, {}, { much: '' })) - 'null'.length + '""'.length;
    const fitting = v2(own, {}, { much: 'x'.repeat(512_000 - size) });
    expect(Buffer.byteLength(fitting)).toBe(512_000);
    expect(JSON.parse(v2(own, {}, { much: 'x'.repeat(512_001 - size) }))).toMatchObject({
      payload: {
        summary: 'pagerduty.default.description',
        custom_details: {
          error: 'Custom details have been removed because the original event exceeds the maximum size of 512KB',
        },
      },
    });
  });

  it('is a fallback message if a template fails', () => {
    const own = { details: { good: '{{ n }}', bad: '{{ broken }}' }, severity: '{{ broken }}', source: '{{ broken }}' };
    const { payload } = JSON.parse(v2(own, {}, { n: '3' })) as { payload: object };
    expect(payload).toEqual({
      summary: '[FIRING:1] DiskFull',
      source: 'Tocsin',
      severity: 'error',
      custom_details: {
        ...JSON.parse(DETAILS),
        good: 3,
        plain_message: expect.stringMatching(/DiskFull.*it is broken/s),
      },
    });
  });
});

describe('eventV1', () => {
  it('triggers an incident for firing alerts', () => {
    expect(v1({ source: 'not used', links: [{ href: 'not used' }] })).toBe(
      `{"service_key":"S","incident_key":"${KEY_HASH}","event_type":"trigger",` +
        `"description":"pagerduty.default.description","event_action":"","payload":null,${CLIENT},"details":${DETAILS}}\n`,
    );
  });

  it('resolves the incident of resolved alerts without client', () => {
    expect(v1({ description: '' }, resolved)).toBe(
      `{"service_key":"S","incident_key":"${KEY_HASH}","event_type":"resolve",` +
        `"event_action":"","payload":null,"details":${DETAILS}}\n`,
    );
  });

  it('truncates texts to the limits of PagerDuty', () => {
    const own = { description: '{{ huge }}', details: { firing: '{{ huge }}' } };
    expect(JSON.parse(v1(own, {}, { huge: '😀'.repeat(130_000) }))).toMatchObject({
      description: `${'😀'.repeat(1_023)}…`,
      details: { error: expect.stringContaining('512KB') },
    });
  });

  it('is a fallback message if a template fails', () => {
    expect(JSON.parse(v1({ description: '{{ broken }}' }))).toMatchObject({
      description: '[FIRING:1] DiskFull',
      client: 'pagerduty.default.client',
      details: { num_firing: 1, plain_message: expect.stringContaining('it is broken') },
    });
  });
});
