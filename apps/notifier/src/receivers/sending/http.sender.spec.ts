import { randomBytes } from 'node:crypto';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setImmediate } from 'node:timers/promises';
import { egressPolicy } from '@tocsin/http/client/egress';
import { HttpPeer, type ReceivedRequest } from '@tocsin/http/testing/http-peer';
import { Webhook } from 'standardwebhooks';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import type { DeliveryOutcome } from '../delivery';
import { aNotification, aNotifiedAlert } from '../integration.contract';
import { builtIntegration, builtWithSender, configOf } from '../testing/built-integration';
import { type IntegrationContext, rejected } from './sender';

const aSecret = (bytes = 32): string => `whsec_${randomBytes(bytes).toString('base64')}`;

describe('HttpSender', () => {
  const { signal } = new AbortController();
  let peer: HttpPeer;
  let folder: string;

  beforeEach(async () => {
    peer = await HttpPeer.start();
    folder = mkdtempSync(join(tmpdir(), 'tocsin-signing-'));
  });
  afterEach(async () => {
    await peer.stop();
    rmSync(folder, { recursive: true });
  });

  async function notify(entry: object, context: Partial<IntegrationContext> = {}): Promise<DeliveryOutcome> {
    const integration = builtIntegration('webhook', { url: peer.origin(), ...entry }, context);
    const outcome = await integration.notify(aNotification(), signal);
    await integration.close();
    return outcome;
  }

  /** Verifies a request with the official library of Standard Webhooks, which throws if it is invalid. */
  function verify(secret: string, { headers, body }: ReceivedRequest): void {
    new Webhook(secret).verify(body, headers as Record<string, string>);
  }

  it.each([1, 20])('repeats an idempotency key only for the same notification and body: %i alerts', async (length) => {
    const alerts = Array.from({ length }, () => aNotifiedAlert({ annotations: { text: 'a'.repeat(10_000) } }));
    const withLast = (changes: object) => ({ alerts: alerts.with(-1, { ...alerts[0]!, ...changes }) });
    const variants: [settings: object, notification: object][] = [
      [{}, {}],
      [{}, { sequence: 99 }],
      [{}, { useFallback: true }],
      [{}, withLast({ fingerprint: 'other' })],
      [{}, withLast({ annotations: { text: 'other' } })],
      [{ payload: { text: 'a' } }, {}],
      [{ payload: { text: 'b' } }, {}],
    ];
    for (const [settings, notification] of [...variants, ...variants]) {
      const integration = builtIntegration('webhook', { url: peer.origin(), ...settings });
      await integration.notify(aNotification({ alerts, ...notification }), signal);
    }
    const keys = peer.requests.map(({ headers }) => headers['idempotency-key']);
    expect([...new Set(keys)]).toEqual(keys.slice(variants.length));
  });

  it.each([
    [301, '/moved', true],
    [302, '/moved', true],
    [303, '/login', true],
    [303, '/result', false],
  ])(
    'posts once if a %i redirects to %s, and reports whether that is suspicious',
    async (status, location, isSuspicious) => {
      const script = await HttpPeer.start(({ target }, response) => {
        response.writeHead(target === '/' ? status : 200, { location }).end();
      });
      const origin = script.origin();
      const outcome = await notify({ url: origin });
      await script.stop();
      expect(script.requests.map(({ method }) => method)).toEqual(['POST', 'GET']);
      expect(outcome).toEqual({ kind: 'delivered', redirectedTo: isSuspicious ? origin + location : undefined });
    },
  );

  it('reports a successful response without the secrets that it repeats', async () => {
    peer.answer = ({ target, headers }, response) => response.end(`${target} ${headers.authorization}`);
    const entry = { url: `${peer.origin()}/secret-path`, http_config: { bearer_token: 'secret-token' } };
    const bodies: string[] = [];
    const integration = builtIntegration('webhook', entry);
    await integration.notify(aNotification(), signal, ({ body }) => bodies.push(body));
    await integration.close();
    expect(bodies).toEqual(['<redacted> Bearer <redacted>']);
  });

  it('can be closed between two requests of a notification, as a reload does', async () => {
    const tokens = await HttpPeer.start((_, response) => {
      response.end('{"access_token":"a","token_type":"bearer","expires_in":1}');
    });
    const oauth2 = { client_id: 'id', client_secret: 'secret', token_url: tokens.origin() };
    const entry = { url: peer.origin(), http_config: { oauth2 } };
    let closed: Promise<void> | null = null;
    const integration = builtWithSender('webhook', entry, async (_, { request }) => {
      await request('GET', peer.origin());
      closed = integration.close();
      await setImmediate();
      const result = await request('POST', peer.origin());
      return result.kind === 'response' ? { kind: 'delivered' } : rejected(result.message);
    });
    expect(await integration.notify(aNotification(), signal)).toEqual({ kind: 'delivered' });
    await closed;
    expect(tokens.requests).toHaveLength(2);
    await tokens.stop();
  });

  it('signs the idempotency key, the time, and the body with each secret', async () => {
    const [old, current] = [aSecret(24), aSecret(64)];
    const file = join(folder, 'new');
    writeFileSync(file, `${current}\n`);
    expect(await notify({ signing: { secrets: [old], secret_files: [file] } })).toEqual({ kind: 'delivered' });
    const request = peer.only;
    verify(old, request);
    verify(current, request);
    expect(request.headers['webhook-id']).toBe(request.headers['idempotency-key']);
    expect(() => verify(aSecret(), request)).toThrow('No matching signature');
    expect(() => verify(old, { ...request, body: `${request.body} ` })).toThrow('No matching signature');
  });

  it('signs a body that is sent in chunks', async () => {
    const secret = aSecret();
    const alerts = Array.from({ length: 20 }, () => aNotifiedAlert({ annotations: { text: 'ü'.repeat(10_000) } }));
    const integration = builtIntegration('webhook', { url: peer.origin(), signing: { secrets: [secret] } });
    await integration.notify(aNotification({ alerts }), signal);
    expect(() => verify(secret, peer.only)).not.toThrow();
  });

  it('does not sign requests by default', async () => {
    await notify({});
    expect(Object.keys(peer.only.headers).filter((name) => name.startsWith('webhook-'))).toEqual([]);
  });

  it.each([
    [null, 'no such file'],
    ['\n', 'it is empty'],
    ['password', 'must be whsec_ followed by'],
  ])('retries instead of sending unsigned if the secret file comes to contain %j', async (text, error) => {
    const file = join(folder, 'secret');
    const signing = { secrets: [aSecret()], secret_files: [file] };
    const integration = builtIntegration('webhook', { url: peer.origin(), signing });
    if (text !== null) writeFileSync(file, text);
    const outcome = await integration.notify(aNotification(), signal);
    expect(outcome).toMatchObject({ kind: 'retryable', message: expect.stringContaining(error) });
    expect(peer.requests).toEqual([]);
  });

  it('cannot be built if a secret file has another format', () => {
    const file = join(folder, 'secret');
    writeFileSync(file, 'password');
    expect(() => builtIntegration('webhook', { url: peer.origin(), signing: { secret_files: [file] } })).toThrow(
      `the signing secret in ${file} must be whsec_ followed by at least 24 bytes in base64; generate one with: echo`,
    );
  });

  it('does not sign with the placeholder of a hidden secret', async () => {
    expect(await notify({ signing: { secrets: ['<secret>'] } })).toMatchObject({ kind: 'rejected' });
    expect(peer.requests).toEqual([]);
  });

  it('redacts secrets in responses', async () => {
    const secret = aSecret();
    peer.answer = (_, response) => response.writeHead(400).end(`it was ${secret}`);
    const outcome = await notify({ signing: { secrets: [secret] } });
    expect(outcome).toMatchObject({ kind: 'rejected', message: 'unexpected status code 400: it was <redacted>' });
  });

  it('does not send to hosts that are not allowed', async () => {
    const egress = egressPolicy({ allowedHosts: ['hooks.test'], blockPrivate: false });
    const outcome = await notify({}, egress.ok ? { egress: egress.policy } : {});
    expect(outcome).toMatchObject({
      kind: 'rejected',
      message: expect.stringContaining('127.0.0.1 is not an allowed host'),
    });
    expect(peer.requests).toEqual([]);
  });

  it.each<[string, object | string]>([
    ['signing needs one of secrets or secret_files', {}],
    ['signing accepts at most 2 secrets and secret_files', { secrets: ['a', 'b'], secret_files: ['c'] }],
    ['secret_files of signing must not be empty', { secret_files: [''] }],
    ['secret_files of signing takes file names', { secret_files: [aSecret()] }],
    ['generate one with', { secrets: [''] }],
    ['generate one with', { secrets: [aSecret(23)] }],
    ['generate one with', { secrets: [aSecret().replace('whsec_', 'secret')] }],
    ['generate one with', { secrets: [`${aSecret()}!`] }],
  ])('rejects the settings: %s', (message, signing) => {
    expect(() => configOf('webhook', { url: 'http://x.test/', signing })).toThrow(message);
  });

  it.each(['email', 'slack', 'pagerduty'] as const)('%s_configs do not support signing', (kind) => {
    expect(() => configOf(kind, { signing: { secrets: ['a'] } })).toThrow('unknown field "signing"');
  });
});
