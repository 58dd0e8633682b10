import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { testFolder } from '@tocsin/common/testing/test-folder';
import { peerForTests } from '@tocsin/http/testing/peer-for-tests';
import { describe, expect, it } from 'vitest';
import { aNotification, httpIntegrationContract } from '../../notifications/integration.contract';
import { BROKEN, fakeTemplates } from '../templates/testing/fake-templates';
import { builtIntegration } from '../testing/built-integration';

httpIntegrationContract({
  kind: 'victorops',
  create: (address, secret, templates, broken) =>
    builtIntegration(
      'victorops',
      {
        api_url: address,
        api_key: secret,
        routing_key: 'team',
        state_message: broken ? '{{ broken }}' : '{{ huge }}',
        http_config: { authorization: { credentials: secret } },
      },
      { templates },
    ),
  success: (_, response) => response.end('{"result":"success"}'),
  retried: [500, 503],
  rejected: [400, 403, 404, 429],
});

describe('VictoropsSender', () => {
  const peer = peerForTests();
  const signal = new AbortController().signal;

  it.each([
    ['without changes', '', 'key', 'team', '/key/team'],
    ['after another path', '/integrations/', 'key', 'team', '/integrations/key/team'],
    ['escaped', '', 'a?b', '{{ team }}', '/a%3Fb/two%20words'],
  ])('adds API key and routing key to the URL: %s', async (_, path, api_key, routing_key, target) => {
    const entry = { api_url: peer.origin() + path, api_key, routing_key };
    const integration = builtIntegration('victorops', entry, { templates: fakeTemplates({ team: 'two words' }) });
    expect(await integration.notify(aNotification(), signal)).toEqual({ kind: 'delivered' });
    expect(peer.only.target).toBe(target);
  });

  it('reads the key file for each notification', async () => {
    const file = join(testFolder(), 'key');
    const integration = builtIntegration('victorops', { api_url: peer.origin(), api_key_file: file, routing_key: 'r' });
    for (const key of ['first\n', ' second ']) {
      writeFileSync(file, key);
      expect(await integration.notify(aNotification(), signal)).toEqual({ kind: 'delivered' });
    }
    expect(peer.requests.map(({ target }) => target)).toEqual(['/first/r', '/second/r']);
  });

  it('redacts short keys in error messages', async () => {
    peer.answer = (request, response) => response.writeHead(400).end(`no such key: ${request.target.slice(1, 6)}`);
    const integration = builtIntegration('victorops', { api_url: peer.origin(), api_key: 'k1234', routing_key: 'r' });
    expect(await integration.notify(aNotification(), signal)).toMatchObject({
      message: 'unexpected status code 400: no such key: <redacted>',
    });
  });

  it('does not send a message if the template of the routing key fails', async () => {
    const entry = { api_url: peer.origin(), api_key: 'k', routing_key: '{{ broken }}' };
    const integration = builtIntegration('victorops', entry);
    expect(await integration.notify(aNotification(), signal)).toEqual({
      kind: 'rejected',
      reason: 'other',
      message: `failed to template routing key: ${BROKEN}`,
    });
    expect(peer.requests).toEqual([]);
  });
});
