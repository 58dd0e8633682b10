import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { testDirectory } from '@tocsin/common/testing/test-directory';
import { encodeJson } from '@tocsin/go/encoding/json';
import type { PeerHandler } from '@tocsin/http/testing/http-peer';
import { peerForTests } from '@tocsin/http/testing/peer-for-tests';
import { describe, expect, it } from 'vitest';
import type { Notification } from '../../integration';
import { aNotification, aNotifiedAlert, httpIntegrationContract } from '../../integration.contract';
import { BROKEN_SECRET, fakeTemplates } from '../../templates/testing/fake-templates';
import { builtIntegration, configOf, rendered } from '../../testing/built-integration';
import { buildOpsgenieRequests } from './opsgenie.integration';

const accepted: PeerHandler = (_, response) => response.writeHead(202).end('{"result":"Request will be processed"}');

httpIntegrationContract({
  kind: 'opsgenie',
  create: (address, secret, templates, broken) =>
    builtIntegration(
      'opsgenie',
      {
        api_url: `${address}/${secret}`,
        api_key: secret,
        message: '{{ huge }}',
        description: broken ? '{{ broken }}' : '{{ huge }}',
        update_alerts: true,
      },
      { templates },
    ),
  success: accepted,
  sendsSeveral: true,
  retried: [429, 500, 503],
  rejected: [400, 401, 403, 404, 422],
});

describe('sending to opsgenie', () => {
  const peer = peerForTests(accepted);
  const signal = new AbortController().signal;

  it('reads the key file for each notification, and renders it', async () => {
    const file = join(testDirectory(), 'key');
    const templates = fakeTemplates({ key: ' second ' });
    const integration = builtIntegration('opsgenie', { api_url: peer.origin(), api_key_file: file }, { templates });
    for (const key of ['first\n', '{{ key }}']) {
      writeFileSync(file, key);
      expect(await integration.notify(aNotification(), signal)).toEqual({ kind: 'delivered' });
    }
    const keys = peer.requests.map(({ headers }) => headers.authorization);
    expect(keys).toEqual(['GenieKey first', 'GenieKey second']);
  });

  it('uses the API key instead of the authorization of `http_config`', async () => {
    const http_config = { authorization: { credentials: 'another' } };
    const integration = builtIntegration('opsgenie', { api_url: peer.origin(), api_key: 'own', http_config });
    await integration.notify(aNotification(), signal);
    expect(peer.only.headers).toMatchObject({ authorization: 'GenieKey own', 'content-type': 'application/json' });
  });

  it('reports a template error in the API key', async () => {
    const integration = builtIntegration('opsgenie', { api_url: peer.origin(), api_key: '{{ broken }}' });
    expect(await integration.notify(aNotification(), signal)).toEqual({
      kind: 'rejected',
      reason: 'other',
      message: `failed to template API key: ${BROKEN_SECRET}`,
    });
  });

  it('stops at the first failed request, and repeats all requests in the next attempt', async () => {
    const methods = (): string[] => peer.requests.map(({ method, target }) => `${method} ${target.slice(0, 11)}`);
    peer.answer = (request, response) => response.writeHead(request.method === 'PUT' ? 500 : 202).end();
    const integration = builtIntegration('opsgenie', { api_url: peer.origin(), api_key: 'k', update_alerts: true });
    expect(await integration.notify(aNotification(), signal)).toMatchObject({ kind: 'retryable' });
    expect(methods()).toEqual(['POST /v2/alerts', 'PUT /v2/alerts/']);
    peer.answer = accepted;
    expect(await integration.notify(aNotification(), signal)).toEqual({ kind: 'delivered' });
    expect(peer.requests).toHaveLength(5);
  });
});

const ALIAS = '17c4e445d234645c9e547ff6d32a864af0ebdadcd1902771c24c8d366637ff41';
const ALERT = `http://opsgenie.test/api/v2/alerts/${ALIAS}`;

type Rest = [notification?: Partial<Notification>, values?: Record<string, string>];
const requestsOf = (own: object, ...[notification, values]: Rest): [string, string, string][] => {
  const config = configOf('opsgenie', { api_key: 'k', api_url: 'http://opsgenie.test/api', ...own });
  const requests = rendered(
    (rendering) => buildOpsgenieRequests(config, rendering),
    notification,
    fakeTemplates(values),
  );
  return requests.map(({ method, url, body }) => [method, url, encodeJson(body)]);
};
const bodyOf = (...rest: Parameters<typeof requestsOf>): object => JSON.parse(requestsOf(...rest)[0]![2]) as object;

const HEAD = `{"alias":"${ALIAS}","message":"opsgenie.default.message","description":"opsgenie.default.description",`;

describe('buildOpsgenieRequests', () => {
  it('creates an alert', () => {
    const body = `${HEAD}"details":{"alertname":"DiskFull","instance":"a"},"source":"opsgenie.default.source"}\n`;
    expect(requestsOf({})).toEqual([['POST', 'http://opsgenie.test/api/v2/alerts', body]]);
  });

  it('contains all settings', () => {
    const own = {
      details: { instance: '{{ x }}', zone: 'z', 'Job x': 'j' },
      source: 's',
      responders: [
        { id: '{{ x }}', type: 'USER' },
        { name: 'n', username: 'u', type: '{{ .kind }}' },
        { name: ' a,{{ x }},, b ', type: 'teams' },
        { name: '{{ nothing }}', type: '{{ .nothing }}' },
      ],
      tags: ' a,b,,{{ x }}, c ',
      note: 'n',
      priority: '{{ priority }}',
      entity: 'e',
      actions: 'restart',
    };
    const values = { x: '1', kind: 'schedule', nothing: '', priority: 'P1' };
    expect(requestsOf(own, {}, values)[0]?.[2]).toBe(
      `${HEAD}"details":{"Job x":"j","alertname":"DiskFull","instance":"1","zone":"z"},"source":"s",` +
        '"responders":[{"id":"1","type":"USER"},{"name":"n","username":"u","type":"schedule"},' +
        '{"name":"a","type":"team"},{"name":"1","type":"team"},{"name":" b","type":"team"}],' +
        '"tags":["a","b","1"," c"],"note":"n","priority":"P1","entity":"e","actions":["restart"]}\n',
    );
  });

  it('updates message and description with `update_alerts`', () => {
    const own = { update_alerts: true, message: 'm', description: '{{ nothing }}' };
    expect(requestsOf(own, {}, { nothing: '' }).slice(1)).toEqual([
      ['PUT', `${ALERT}/message?identifierType=alias`, '{"message":"m"}\n'],
      ['PUT', `${ALERT}/description?identifierType=alias`, '{}\n'],
    ]);
  });

  it('closes the alert of a resolved group, even if templates fail', () => {
    const resolved = { alerts: [aNotifiedAlert({ endsAtMs: 1 })] };
    expect(requestsOf({ update_alerts: true, message: '{{ broken }}' }, resolved)).toEqual([
      ['POST', `${ALERT}/close?identifierType=alias`, '{"source":"opsgenie.default.source"}\n'],
    ]);
  });

  it('keeps the query of the API URL', () => {
    const [[, url] = []] = requestsOf({ api_url: 'http://opsgenie.test?proxy=1' });
    expect(url).toBe('http://opsgenie.test/v2/alerts?proxy=1');
  });

  it('truncates the message', () => {
    const own = { message: '{{ huge }}', update_alerts: true };
    const requests = requestsOf(own, {}, { huge: '😀'.repeat(200) });
    for (const [, , body] of requests.slice(0, 2)) {
      expect(JSON.parse(body)).toMatchObject({ message: `${'😀'.repeat(129)}…` });
    }
  });

  it('keeps all fields within the limits of Opsgenie', () => {
    const own = {
      ...{ description: '{{ huge }}', source: '{{ huge }}', note: '{{ huge }}', entity: '{{ huge }}' },
      ...{ tags: '{{ list }}', actions: '{{ list }}', details: { a: '{{ huge }}', b: 'c' }, priority: '{{ high }}' },
      responders: [{ name: '{{ list }}', type: 'teams' }],
    };
    const list = Array.from({ length: 60 }, (_, at) => `${at}${'x'.repeat(60)}`).join(',');
    const message = '😀'.repeat(30_000);
    const { details, ...body } = bodyOf(own, {}, { huge: message, list, high: 'high' }) as Record<string, string[]>;
    const lengths = Object.entries(body).map(([name, value]) => [name, [...value].length]);
    expect(Object.fromEntries(lengths)).toEqual({
      ...{ alias: 64, message: 24, description: 15_000, source: 100, note: 25_000, entity: 512 },
      ...{ tags: 20, actions: 10, responders: 60 },
    });
    expect(body['tags']?.[0]).toBe(`0${'x'.repeat(48)}…`);
    expect(JSON.stringify(details).length).toBeLessThan(8_100);
    expect(details).toMatchObject({ b: 'c' });
  });

  it('does not render templates in rendered values', () => {
    const own = { responders: [{ name: '{{ team }}', type: 'teams' }] };
    expect(bodyOf(own, {}, { team: '{{ broken }}' })).toMatchObject({
      responders: [{ name: '{{ broken }}', type: 'team' }],
    });
  });

  it('fails instead of leaving out a responder whose template fails', () => {
    expect(() => bodyOf({ responders: [{ name: '{{ broken }}', type: 'team' }] })).toThrow(
      'failed to template responders',
    );
  });

  it('is a fallback message if a template fails', () => {
    const own = { description: '{{ broken }}', details: { bad: '{{ broken }}' }, priority: 'P1' };
    expect(bodyOf(own)).toEqual({
      alias: ALIAS,
      message: '[FIRING:1] DiskFull',
      description: expect.stringMatching(/DiskFull.*it is broken/s),
      details: { alertname: 'DiskFull', instance: 'a', bad: '' },
      source: 'opsgenie.default.source',
      priority: 'P1',
    });
  });
});
