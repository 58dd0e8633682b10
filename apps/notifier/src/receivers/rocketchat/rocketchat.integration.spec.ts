import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { testFolder } from '@tocsin/common/testing/test-folder';
import type { Answer } from '@tocsin/http/testing/http-peer';
import { peerForTests } from '@tocsin/http/testing/peer-for-tests';
import { describe, expect, it } from 'vitest';
import { aNotification, httpIntegrationContract } from '../../notifications/integration.contract';
import { builtIntegration } from '../testing/built-integration';

const responds =
  (body: string): Answer =>
  (_, response) =>
    response.end(body);

httpIntegrationContract({
  kind: 'rocketchat',
  create: (address, secret, templates, broken) =>
    builtIntegration(
      'rocketchat',
      {
        api_url: address,
        token: secret,
        token_id: `id-${secret}`,
        title: '{{ huge }}',
        text: broken ? '{{ broken }}' : '{{ huge }}',
      },
      { templates },
    ),
  success: responds('{"success":true}'),
  retried: [500, 503],
  rejected: [400, 401, 404, 429],
  refusals: [
    ['JSON with success false', responds('{"success":false,"error":"[invalid-channel]"}'), 'rejected'],
    ['JSON with only an error', responds('{"error":"no such room"}'), 'rejected'],
  ],
});

describe('RocketchatSender', () => {
  const peer = peerForTests(responds('{"success":true}'));
  const { signal } = new AbortController();

  it.each(['', '/', '/chat', '/chat/'])('calls the API at %j with token and token ID from files', async (path) => {
    const [token_file, token_id_file] = [join(testFolder(), 'token'), join(testFolder(), 'id')];
    writeFileSync(token_file, 'tok\n');
    writeFileSync(token_id_file, 'me\n');
    const integration = builtIntegration('rocketchat', { api_url: peer.origin() + path, token_file, token_id_file });
    expect(await integration.notify(aNotification(), signal)).toEqual({ kind: 'delivered' });
    expect(peer.only).toMatchObject({
      method: 'POST',
      target: `${path.replace(/\/$/, '')}/api/v1/chat.postMessage`,
      headers: { 'x-auth-token': 'tok', 'x-user-id': 'me' },
    });
  });

  it.each(['{}', '<html>Log in</html>', ''])('sends the message again after the response %j', async (body) => {
    peer.answer = responds(body);
    const integration = builtIntegration('rocketchat', { api_url: peer.origin(), token: 't', token_id: 'i' });
    expect(await integration.notify(aNotification(), signal)).toMatchObject({ kind: 'retryable' });
  });

  it('accepts a successful response that is longer than the limit', async () => {
    peer.answer = responds(`{"message":"${'x'.repeat(1_100_000)}","success":true}`);
    const integration = builtIntegration('rocketchat', { api_url: peer.origin(), token: 't', token_id: 'i' });
    expect(await integration.notify(aNotification(), signal)).toEqual({ kind: 'delivered' });
  });

  it('reports errors with the channel', async () => {
    peer.answer = responds('{"success":false,"error":"[invalid-channel]"}');
    const entry = { api_url: peer.origin(), token: 't', token_id: 'i', channel: '#ops' };
    const integration = builtIntegration('rocketchat', entry);
    expect(await integration.notify(aNotification(), signal)).toEqual({
      kind: 'rejected',
      reason: 'clientError',
      message: 'channel "#ops": error response from Rocketchat: [invalid-channel]',
    });
  });
});
