import { peerForTests } from '@tocsin/http/testing/peer-for-tests';
import { describe, expect, it } from 'vitest';
import type { Integration } from './integration';
import { aNotification } from './integration.contract';
import { send as sendToPushover } from './integrations/pushover/pushover.integration';
import { builtIntegration, builtWithSender } from './testing/built-integration';

const TOKEN = 'secret-token';

/** The contact methods that use HTTP. Each sends to the given URL. */
const METHODS = {
  ntfy: (url) => builtIntegration('ntfy', { api_url: url, topic: 'alice' }),
  phone: (url) =>
    builtIntegration('twilio', {
      api_url: url,
      account_sid: 'AC1',
      auth_token: TOKEN,
      from: '+12025550100',
      to: '+12025550123',
    }),
  pushover: (url) =>
    builtWithSender('pushover', { token: TOKEN, user_key: 'alice' }, (config, attempt) =>
      sendToPushover(config, attempt, url),
    ),
  slack: (url) => builtIntegration('slack', { api_url: url, channel: 'U1' }),
  telegram: (url) => builtIntegration('telegram', { api_url: url, bot_token: TOKEN, chat_id: 1 }),
  webhook: (url) => builtIntegration('webhook', { url }),
} satisfies Record<string, (url: string) => Integration>;

type Method = keyof typeof METHODS;

const ACCEPTED: Record<Method, string> = {
  ntfy: '{"id":"1","event":"message"}',
  phone: '{"sid":"CA1","status":"queued"}',
  pushover: '{"status":1,"request":"1"}',
  slack: '{"ok":true}',
  telegram: '{"ok":true}',
  webhook: '',
};

describe('a response with status 200', () => {
  const peer = peerForTests();
  const { signal } = new AbortController();
  const notifyReceiver = (method: Method) => METHODS[method](peer.origin()).notify(aNotification(), signal);
  const pagePerson = (method: Method) =>
    METHODS[method](peer.origin()).notify(aNotification({ isForPerson: true }), signal);

  it.each(Object.entries(ACCEPTED) as [Method, string][])('delivers a page by %s with %j', async (method, body) => {
    peer.answer = (_, response) => response.end(body);
    expect(await pagePerson(method)).toMatchObject({ kind: 'delivered' });
  });

  it.each<[Method, string, string]>([
    ['pushover', '{"info":"no active devices to send to","status":1}', 'no active devices to send to'],
    ['pushover', '{"status":0,"errors":["user is disabled"]}', 'user is disabled'],
    ['pushover', '{"status":0}', '{"status":0}'],
    ['phone', '{"sid":"CA1","status":"failed"}', 'the call has the status failed'],
    ['phone', '{"sid":"CA1","status":"canceled"}', 'the call has the status canceled'],
    ['webhook', '{"ok":false,"error":"unknown recipient"}', 'unknown recipient'],
  ])('fails a page by %s with %s, but not a notification to a receiver', async (method, body, error) => {
    peer.answer = (_, response) => response.end(body);
    const message = `not delivered despite status 200: ${error}`;
    expect(await pagePerson(method)).toMatchObject({ kind: 'rejected', message });
    expect(await notifyReceiver(method)).toMatchObject({ kind: 'delivered' });
  });

  it.each<[Method, string, string]>([
    ['ntfy', '<html>Sign in</html>', 'not an ntfy server'],
    ['slack', '{"ok":false,"error":"user_disabled"}', 'user_disabled'],
    ['telegram', '{"ok":false,"description":"bot was blocked by the user"}', 'bot was blocked'],
  ])('fails a page by %s with %s', async (method, body, error) => {
    peer.answer = (_, response) => response.end(body);
    expect(await pagePerson(method)).toMatchObject({ message: expect.stringContaining(error) });
  });

  it.each(Object.keys(METHODS) as Method[])('fails a page by %s if a redirect dropped the body', async (method) => {
    peer.answer = ({ target }, response) =>
      target === '/login' ? response.end(ACCEPTED[method]) : response.writeHead(302, { location: '/login' }).end();
    expect(await pagePerson(method)).toMatchObject({
      kind: 'rejected',
      message: expect.stringContaining('redirected'),
    });
    expect(await notifyReceiver(method)).toMatchObject({ kind: 'delivered' });
  });

  it('does not reveal a secret that the service repeats in its error', async () => {
    peer.answer = (_, response) => response.end(`{"status":0,"errors":["${TOKEN} is invalid"]}`);
    expect(await pagePerson('pushover')).toMatchObject({ message: expect.not.stringContaining(TOKEN) });
  });
});
