import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { testFolder } from '@tocsin/common/testing/test-folder';
import type { Answer, ReceivedRequest } from '@tocsin/http/testing/http-peer';
import { peerForTests } from '@tocsin/http/testing/peer-for-tests';
import { describe, expect, it } from 'vitest';
import type { Integration } from '../../notifications/integration';
import { aNotification, httpIntegrationContract } from '../../notifications/integration.contract';
import type { Templates } from '../templates/templates';
import { BROKEN_SECRET, fakeTemplates } from '../templates/testing/fake-templates';
import { builtIntegration, builtWithSender } from '../testing/built-integration';
import { PagerdutySender } from './pagerduty.integration';

const accepted: Answer = (_, response) => response.writeHead(202).end('{"status":"success"}');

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
  builtWithSender('pagerduty', entry, (config) => new PagerdutySender(config, v1Url), { templates });

describe('PagerdutySender with the Events API v1', () => {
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

describe('PagerdutySender', () => {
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
    const file = join(testFolder(), 'key');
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
