import { once } from 'node:events';
import { createServer, type IncomingMessage } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import { FakeClock } from '@tocsin/common/testing/fake-clock';
import { Secret } from '@tocsin/config/secret';
import { describe, expect, it, onTestFinished } from 'vitest';
import { OpenIdClient } from './openid.client';
import { describeProviderError } from './provider-error';

/** This name doesn't resolve, so every request has to follow `HTTP_PROXY`. */
const ISSUER = 'http://id.test/realm';
const SECRETS = { state: 'state', nonce: 'nonce', verifier: 'verifier' };

type Method = 'post' | 'basic';
type Reply = readonly [status: number, body: object, headers?: Record<string, string>];

/** How a provider differs from one that accepts both methods and has everything in its ID token. */
interface Quirks {
  readonly issuer?: string;
  readonly metadata?: object;
  readonly accepts?: readonly Method[];
  readonly claims?: object;
  readonly aheadSeconds?: number;
  readonly userInfo?: Reply;
}

/** Starts a provider that is its own proxy. `methods` lists how each token request has sent the secret. */
async function start(quirks: Quirks) {
  const { issuer = ISSUER, accepts = ['post', 'basic'], aheadSeconds = 0 } = quirks;
  const methods: Method[] = [];
  const metadata = {
    issuer: ISSUER,
    token_endpoint: `${ISSUER}/token`,
    userinfo_endpoint: `${ISSUER}/userinfo`,
    token_endpoint_auth_methods_supported: ['client_secret_basic', 'client_secret_post'],
    id_token_signing_alg_values_supported: ['HS256'],
    ...quirks.metadata,
  };
  const respond = async (request: IncomingMessage): Promise<Reply> => {
    if (request.url === `${ISSUER}/.well-known/openid-configuration`) return [200, metadata];
    if (request.url === metadata.userinfo_endpoint) return quirks.userInfo ?? [200, { sub: '1' }];
    if (request.url !== metadata.token_endpoint) return [404, {}];
    const method = (await text(request)).includes('client_secret=') ? 'post' : 'basic';
    methods.push(method);
    if (!accepts.includes(method)) {
      const body = { error: 'invalid_client' };
      return method === 'post' ? [400, body] : [401, body, { 'www-authenticate': 'Basic realm="id"' }];
    }
    const iat = Math.floor(Date.now() / 1000) + aheadSeconds;
    const token = { iss: ISSUER, aud: 'tocsin', sub: '1', nonce: SECRETS.nonce, iat, nbf: iat, exp: iat + 300 };
    const claims = { ...token, email: 'alice@example.com', groups: ['sre'], ...quirks.claims };
    const parts = [{ alg: 'HS256' }, claims].map((part) => Buffer.from(JSON.stringify(part)).toString('base64url'));
    return [200, { access_token: 'a', token_type: 'Bearer', id_token: `${parts.join('.')}.AA` }];
  };
  const server = createServer((request, response) => {
    void respond(request).then(([status, body, headers]) =>
      response.writeHead(status, { 'content-type': 'application/json', ...headers }).end(JSON.stringify(body)),
    );
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());

  const environment = { HTTP_PROXY: `127.0.0.1:${(server.address() as AddressInfo).port}` };
  const claimSettings = { userClaim: 'email', groupsClaim: 'groups', allowsUnverifiedEmail: false };
  const config = { issuer, clientId: 'tocsin', clientSecretFile: '', scopes: null, ...claimSettings };
  const http = { userAgent: 'test', clock: new FakeClock(), environment };
  const client = new OpenIdClient(config, new Secret('secret'), 'http://tocsin.test/login/callback', http);
  /** Returns the login and its groups, or why there is none. */
  const signIn = (): Promise<string> =>
    client
      .fetchPerson('?code=code&state=state', SECRETS)
      .then((person) => (person.ok ? `${person.login} [${person.received.groups.join()}]` : person.reason))
      .catch(describeProviderError);
  return { signIn, methods };
}

describe('OpenIdClient', () => {
  const onlyBasic = { token_endpoint_auth_methods_supported: ['client_secret_basic'] };

  it.each<[string, Quirks, Method[]]>([
    ['accepts both methods', {}, ['post', 'post']],
    ['offers only Basic', { metadata: onlyBasic }, ['basic', 'basic']],
    ['offers both, but accepts only Basic', { accepts: ['basic'] }, ['post', 'basic', 'basic']],
    ['offers only Basic, but rejects it', { metadata: onlyBasic, accepts: ['post'] }, ['basic', 'post', 'post']],
  ])('signs in twice at a provider that %s', async (_, quirks, expected) => {
    const { signIn, methods } = await start(quirks);
    expect([await signIn(), await signIn()]).toEqual(Array(2).fill('alice@example.com [sre]'));
    expect(methods).toEqual(expected);
  });

  it('tries each method once if the secret is wrong', async () => {
    const { signIn, methods } = await start({ accepts: [] });
    expect(await signIn()).toMatch(/invalid_client \(status 400\); check client_id and client_secret_file$/);
    expect(methods).toEqual(['post', 'basic']);
  });

  const userInfo: Reply = [401, {}, { 'www-authenticate': 'Bearer error="invalid_token"' }];

  it.each<[string, Quirks, RegExp]>([
    ['userinfo fails', { userInfo }, /^alice@example.com \[sre\]$/],
    ['userinfo fails, and there are no groups', { userInfo, claims: { groups: null } }, /^alice@example.com \[\]$/],
    ['userinfo fails, and there is no login', { userInfo, claims: { email: null } }, /userinfo failed: .*status 401$/],
    ['userinfo has not verified the address', { userInfo: [200, { sub: '1', email_verified: false }] }, /not verified/],
    [
      'userinfo is about someone else',
      { userInfo: [200, { sub: '2', groups: ['sre'] }], claims: { groups: null } },
      /^alice@example.com \[\]$/,
    ],
    ['the issuer lacks its path', { issuer: 'http://id.test' }, /^cannot use the issuer http:..id.test: .*status 404$/],
    ['the issuer has a slash too many', { issuer: `${ISSUER}/` }, /found the issuer "\S+realm", but .* "\S+realm\/"$/],
    ['the token has another issuer', { claims: { iss: 'other' } }, /has the issuer "other", but discovery found "/],
    ['nothing listens', { issuer: 'http://127.0.0.1:1' }, /:1: no response from 127.0.0.1:1: connection refused$/],
    ["the provider's clock is ahead", { aheadSeconds: 3_600 }, /clock is 3\d{3} seconds ahead of Tocsin's$/],
    ["the provider's clock is behind", { aheadSeconds: -3_600 }, /clock is 3\d{3} seconds behind Tocsin's$/],
  ])('returns the login or a readable reason if %s', async (_, quirks, expected) => {
    const { signIn } = await start(quirks);
    expect(await signIn()).toMatch(expected);
  });
});
