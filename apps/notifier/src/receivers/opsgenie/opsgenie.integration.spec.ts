import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { testFolder } from '@tocsin/common/testing/test-folder';
import type { Answer } from '@tocsin/http/testing/http-peer';
import { peerForTests } from '@tocsin/http/testing/peer-for-tests';
import { describe, expect, it } from 'vitest';
import { aNotification, httpIntegrationContract } from '../../notifications/integration.contract';
import { BROKEN_SECRET, fakeTemplates } from '../templates/testing/fake-templates';
import { builtIntegration } from '../testing/built-integration';

const accepted: Answer = (_, response) => response.writeHead(202).end('{"result":"Request will be processed"}');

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

describe('OpsgenieSender', () => {
  const peer = peerForTests(accepted);
  const signal = new AbortController().signal;

  it('reads the key file for each notification, and renders it', async () => {
    const file = join(testFolder(), 'key');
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
