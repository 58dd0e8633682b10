import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { testFolder } from '@tocsin/common/testing/test-folder';
import { describe, expect, it, onTestFinished } from 'vitest';
import { aNotification, httpIntegrationContract } from '../../notifications/integration.contract';
import { builtIntegration } from '../testing/built-integration';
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

describe('NtfySender', () => {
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
    expect(await integration.notify(aNotification(), signal)).toEqual({ kind: 'delivered' });
    expect(ntfy.of('ops')).toMatchObject([{ title: 'ntfy.default.title', message: 'ntfy.default.message' }]);
  });

  it.each([
    ['a token', { token: 'tk_alice' }],
    ['a user', { http_config: { basic_auth: { username: 'alice', password: 'pass' } } }],
  ])('authenticates with %s', async (_, credentials) => {
    const ntfy = await startNtfy(alice);
    const integration = builtIntegration('ntfy', { api_url: ntfy.url, topic: 'ops', ...credentials });
    expect(await integration.notify(aNotification(), signal)).toEqual({ kind: 'delivered' });
    expect(ntfy.of('ops')).toHaveLength(1);
  });

  it('reads the file of the token for each notification', async () => {
    const ntfy = await startNtfy(alice);
    const token_file = join(testFolder(), 'token');
    const integration = builtIntegration('ntfy', { api_url: ntfy.url, topic: 'ops', token_file });
    writeFileSync(token_file, 'tk_old\n');
    expect(await integration.notify(aNotification(), signal)).toMatchObject({ kind: 'rejected', reason: 'authError' });
    writeFileSync(token_file, 'tk_alice\n');
    expect(await integration.notify(aNotification(), signal)).toEqual({ kind: 'delivered' });
  });

  it.each([
    [{ topic: 'ops', token: 'tk_bob' }, 'unexpected status code 401: unauthorized'],
    [{ topic: 'private', token: 'tk_alice' }, 'unexpected status code 403: forbidden'],
    [{ topic: '{{ team }}', token: 'tk_alice' }, 'unexpected status code 400: invalid request: topic invalid'],
  ])('reports why ntfy refuses a message: %j', async (entry, message) => {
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
