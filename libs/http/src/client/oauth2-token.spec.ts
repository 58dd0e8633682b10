import { generateKeyPairSync, verify } from 'node:crypto';
import { FakeClock } from '@tocsin/common/testing/fake-clock';
import { Secret } from '@tocsin/config/secret';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { type PeerHandler, HttpPeer } from '../testing/http-peer';
import { HttpClient } from './http-client';
import { DEFAULT_HTTP_CONFIG, NO_PROXY_CONFIG, NO_TLS_CONFIG, type OAuth2, SIGNED_GRANT } from './http-config';

let clock: FakeClock;
let receiver: HttpPeer;
let receiverStatus: number;
let ends: (() => Promise<void>)[];

beforeEach(async () => {
  clock = new FakeClock();
  receiverStatus = 200;
  receiver = await HttpPeer.start((_, response) => response.writeHead(receiverStatus).end());
  ends = [() => receiver.stop()];
});

afterEach(async () => {
  for (const end of ends) await end();
});

/** Gives out tokens `t1`, `t2`, …. */
function tokens(fields: Record<string, unknown> = { expires_in: 60 }): PeerHandler {
  let count = 0;
  return (_, response) =>
    response.end(JSON.stringify({ access_token: `t${++count}`, token_type: 'bearer', ...fields }));
}

async function setUp(answer: PeerHandler, config: Partial<OAuth2> = {}) {
  const issuer = await HttpPeer.start(answer);
  const oauth2: OAuth2 = {
    clientId: 'id',
    clientSecret: new Secret('s3cret/'),
    clientSecretFile: '',
    signedGrant: null,
    scopes: [],
    tokenUrl: `${issuer.origin()}/token`,
    endpointParams: {},
    tls: NO_TLS_CONFIG,
    proxy: NO_PROXY_CONFIG,
    ...config,
  };
  const options = { userAgent: 'Tocsin/test', clock, environment: {} };
  const client = new HttpClient({ ...DEFAULT_HTTP_CONFIG, oauth2 }, options);
  ends.push(
    () => issuer.stop(),
    () => client.close(),
  );
  return { issuer, post: (host?: string) => client.post(receiver.origin(host), { body: '' }) };
}

const sentTokens = (): unknown[] => receiver.requests.map(({ headers }) => headers.authorization);

describe('OAuth 2.0 client credentials', () => {
  it('have precedence over those in the URL', async () => {
    const { post } = await setUp(tokens());
    await post('me:pw@127.0.0.1');
    expect(sentTokens()).toEqual(['Bearer t1']);
  });

  it('fetches a token and sends it to the receiver', async () => {
    const { issuer, post } = await setUp(tokens(), { scopes: ['a', 'b'], endpointParams: { audience: 'x' } });
    expect(await post()).toMatchObject({ status: 200 });
    expect(sentTokens()).toEqual(['Bearer t1']);
    expect(issuer.only).toMatchObject({ method: 'POST', target: '/token' });
    expect(issuer.only.headers).toMatchObject({
      'content-type': 'application/x-www-form-urlencoded',
      authorization: `Basic ${btoa('id:s3cret%2F')}`,
    });
    expect(Object.fromEntries(new URLSearchParams(issuer.only.body))).toEqual({
      grant_type: 'client_credentials',
      scope: 'a b',
      audience: 'x',
    });
  });

  it('caches a token until shortly before it expires', async () => {
    const { post } = await setUp(tokens({ expires_in: 60 }));
    await post();
    clock.set(clock.nowMs() + 49_999);
    await post();
    clock.set(clock.nowMs() + 1);
    await post();
    expect(sentTokens()).toEqual(['Bearer t1', 'Bearer t1', 'Bearer t2']);
  });

  it('caches a token that does not expire', async () => {
    const { post } = await setUp(tokens({}));
    await post();
    clock.set(clock.nowMs() + 1e10);
    await post();
    expect(sentTokens()).toEqual(['Bearer t1', 'Bearer t1']);
  });

  it('fetches one token for concurrent requests', async () => {
    const { issuer, post } = await setUp(tokens());
    await Promise.all([post(), post(), post()]);
    expect(issuer.requests).toHaveLength(1);
    expect(receiver.requests).toHaveLength(3);
  });

  it('fetches another token after it was rejected', async () => {
    const { post } = await setUp(tokens());
    receiverStatus = 401;
    await post();
    await post();
    expect(sentTokens()).toEqual(['Bearer t1', 'Bearer t2']);
  });

  it('sends credentials in the form if the server requires it', async () => {
    const give = tokens({ expires_in: 1 });
    const { issuer, post } = await setUp((request, response, incoming) => {
      if (request.headers.authorization !== undefined) response.writeHead(401).end();
      else give(request, response, incoming);
    });
    await post();
    await post();
    expect(sentTokens()).toEqual(['Bearer t1', 'Bearer t2']);
    expect(issuer.requests.map(({ headers }) => headers.authorization !== undefined)).toEqual([true, false, false]);
    expect(Object.fromEntries(new URLSearchParams(issuer.requests[1]?.body))).toEqual({
      grant_type: 'client_credentials',
      client_id: 'id',
      client_secret: 's3cret/',
    });
  });

  it.each<[string, PeerHandler, RegExp]>([
    [
      'a refusal',
      (request, response) => response.writeHead(400).end(`bad s3cret/ in ${request.body}`),
      /oauth2: cannot fetch token: status 400: bad <redacted> in /,
    ],
    ['an answer without a token', (_, response) => response.end('{}'), /missing access_token$/],
    ['an answer that is no JSON', (_, response) => response.end('<html>'), /missing access_token$/],
    [
      'a broken connection',
      (_, response) => response.destroy(),
      /cannot fetch token: the server closed the connection$/,
    ],
  ])('reports %s without showing secrets', async (_, answer, message) => {
    const { post } = await setUp(answer);
    const result = await post();
    expect(result).toMatchObject({ kind: 'error', code: 'credentials', message: expect.stringMatching(message) });
    expect(JSON.stringify(result)).not.toContain('s3cret');
    expect(receiver.requests).toEqual([]);
  });
});

describe('OAuth 2.0 with a signed grant', () => {
  const { publicKey, privateKey } = generateKeyPairSync('rsa', {
    modulusLength: 2048,
    publicKeyEncoding: { type: 'spki', format: 'pem' },
    privateKeyEncoding: { type: 'pkcs8', format: 'pem' },
  });
  const grant = { keyFile: '', keyId: '', algorithm: 'RS256', issuer: '', audience: '', claims: {} } as const;
  const read = (part = ''): unknown => JSON.parse(Buffer.from(part, 'base64url').toString());

  it('sends a token that only the owner of the key can sign', async () => {
    const signedGrant = { ...grant, key: new Secret(privateKey), keyId: '7', claims: { role: 'x' } };
    const { issuer, post } = await setUp(tokens(), { scopes: ['a', 'b'], endpointParams: { extra: 'y' }, signedGrant });
    expect(await post()).toMatchObject({ status: 200 });
    expect(sentTokens()).toEqual(['Bearer t1']);
    expect(issuer.only.headers).not.toHaveProperty('authorization');
    const { assertion = '', ...form } = Object.fromEntries(new URLSearchParams(issuer.only.body));
    expect(form).toEqual({ grant_type: SIGNED_GRANT, scope: 'a b', extra: 'y' });
    const [header, payload, signature = ''] = assertion.split('.');
    const isSigned = verify(
      'RSA-SHA256',
      Buffer.from(`${header}.${payload}`),
      publicKey,
      Buffer.from(signature, 'base64url'),
    );
    expect(isSigned).toBe(true);
    expect(read(header)).toEqual({ alg: 'RS256', typ: 'JWT', kid: '7' });
    const nowS = Math.floor(clock.nowMs() / 1000);
    expect(read(payload)).toEqual({
      iss: 'id',
      sub: 'id',
      jti: expect.any(String) as string,
      aud: `${issuer.origin()}/token`,
      iat: nowS,
      exp: nowS + 600,
      scope: 'a b',
      role: 'x',
    });
  });

  it('uses the configured algorithm, issuer and audience', async () => {
    const signedGrant = {
      ...grant,
      key: new Secret(privateKey),
      algorithm: 'RS512',
      issuer: 'me',
      audience: 'you',
    } as const;
    const { issuer, post } = await setUp(tokens(), { signedGrant });
    await post();
    const [header, payload] = new URLSearchParams(issuer.only.body).get('assertion')?.split('.') ?? [];
    expect([read(header), read(payload)]).toMatchObject([{ alg: 'RS512' }, { iss: 'me', sub: 'id', aud: 'you' }]);
  });

  it.each([
    ['that is no key', 'canary'],
    ['of another kind', generateKeyPairSync('ed25519').privateKey.export({ type: 'pkcs8', format: 'pem' }).toString()],
  ])('reports a key %s', async (_, key) => {
    const { issuer, post } = await setUp(tokens(), { signedGrant: { ...grant, key: new Secret(key) } });
    expect(await post()).toMatchObject({
      code: 'credentials',
      message: 'oauth2 client certificate key: expected an RSA private key in PEM form, without passphrase',
    });
    expect(issuer.requests).toEqual([]);
  });
});
