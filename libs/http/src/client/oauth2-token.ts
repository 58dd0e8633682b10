import { createPrivateKey, type KeyObject, randomUUID, sign } from 'node:crypto';
import { isRecord, parseJson } from '@tocsin/common/json';
import type { Clock } from '@tocsin/common/time/clock';
import { isSecretName } from '@tocsin/config/secret';
import type { TextMap } from '@tocsin/go/maps';
import { type OAuth2, SIGNED_GRANT, type SignedGrant } from './http-config';
import { basicCredentials, CredentialError, resolveSecret } from './http-credentials';
import { excerpt, isSuccess, type HttpResult } from './http-result';
import { redact } from './redact';

/** Posts a form to the token endpoint. */
export type PostForm = (url: string, headers: Record<string, string>, body: string) => Promise<HttpResult>;

/** Tokens are renewed this long before they expire, ms. Source: Go `oauth2`. */
const EXPIRY_MARGIN_MS = 10_000;

interface Token {
  readonly text: string;
  /** The secret with which the token was fetched. A changed secret invalidates the token. */
  readonly secret: string;
  readonly expiresAtMs: number;
}

interface TokenRequest {
  readonly form: TextMap;
  readonly headers?: TextMap;
  /** The values to redact from error messages. */
  readonly secrets: readonly string[];
}

/** One way to authenticate a token request. `secret` is the client secret, or the key of a signed grant. */
type AuthMethod = (config: OAuth2, secret: string, nowMs: number) => TokenRequest;

/** Fetches access tokens and caches them until shortly before they expire. */
export class OAuth2Token {
  private token: Token | null = null;
  private fetching: Promise<Token> | null = null;
  /** The client authentication methods to try, in order. After a success, only the method that worked is kept. */
  private methods: readonly AuthMethod[];

  constructor(
    private readonly config: OAuth2,
    private readonly post: PostForm,
    private readonly clock: Clock,
  ) {
    this.methods = config.signedGrant === null ? [secretInHeader, secretInForm] : [signed(config.signedGrant)];
  }

  /** Returns a valid token. Throws a `CredentialError` if none can be fetched. */
  async get(): Promise<string> {
    const { clientSecret, clientSecretFile, signedGrant } = this.config;
    const secret = await (signedGrant === null
      ? resolveSecret(clientSecret, clientSecretFile, 'oauth2 client secret')
      : resolveSecret(signedGrant.key, signedGrant.keyFile, 'oauth2 client certificate key'));
    const { token } = this;
    if (token?.secret === secret && this.clock.nowMs() < token.expiresAtMs) return token.text;
    this.fetching ??= this.fetch(secret).finally(() => {
      this.fetching = null;
    });
    this.token = await this.fetching;
    return this.token.text;
  }

  /** Discards the cached token after a server has rejected it. */
  invalidate(): void {
    this.token = null;
  }

  private async fetch(secret: string): Promise<Token> {
    const { endpointParams } = this.config;
    const inParams = Object.entries(endpointParams).flatMap(([name, value]) => (isSecretName(name) ? [value] : []));
    let problem = '';
    for (const method of this.methods) {
      const request = method(this.config, secret, this.clock.nowMs());
      const response = await this.requestToken(request);
      const token = parseToken(response, secret, this.clock.nowMs());
      if (token !== null) {
        this.methods = [method];
        return token;
      }
      problem = describeTokenError(response, [...request.secrets, ...inParams]);
    }
    throw new CredentialError(`oauth2: cannot fetch token: ${problem}`);
  }

  private requestToken({ form, headers }: TokenRequest): Promise<HttpResult> {
    const { scopes, endpointParams, tokenUrl } = this.config;
    const scope = scopes.join(' ');
    const body = new URLSearchParams({ ...form, ...(scope !== '' && { scope }), ...endpointParams });
    return this.post(tokenUrl, { 'content-type': 'application/x-www-form-urlencoded', ...headers }, body.toString());
  }
}

const CLIENT_CREDENTIALS = { grant_type: 'client_credentials' };

const secretInHeader: AuthMethod = ({ clientId }, secret) => {
  const basic = basicCredentials(encodeURIComponent(clientId), encodeURIComponent(secret));
  return { form: CLIENT_CREDENTIALS, headers: { authorization: `Basic ${basic}` }, secrets: [secret, basic] };
};

const secretInForm: AuthMethod = ({ clientId }, secret) => ({
  form: { ...CLIENT_CREDENTIALS, client_id: clientId, ...(secret !== '' && { client_secret: secret }) },
  secrets: [secret],
});

function signed(grant: SignedGrant): AuthMethod {
  return (config, key, nowMs) => {
    const assertion = createSignedToken(config, grant, key, nowMs);
    return { form: { grant_type: SIGNED_GRANT, assertion }, secrets: [assertion] };
  };
}

function parseToken(response: HttpResult, secret: string, nowMs: number): Token | null {
  if (response.kind === 'error' || !isSuccess(response.status)) return null;
  const fields = parseJson(response.body);
  if (!isRecord(fields)) return null;
  const text = fields['access_token'];
  if (typeof text !== 'string' || text === '') return null;
  const lifetimeS = Number(fields['expires_in'] ?? 0);
  const expiresAtMs = lifetimeS > 0 ? nowMs + lifetimeS * 1000 - EXPIRY_MARGIN_MS : Number.POSITIVE_INFINITY;
  return { text, secret, expiresAtMs };
}

function describeTokenError(response: HttpResult, secrets: readonly string[]): string {
  if (response.kind === 'error') return redact(response.message, secrets);
  if (isSuccess(response.status)) return 'server response missing access_token';
  return `status ${response.status}: ${excerpt(redact(response.body, secrets))}`;
}

/** Lifetime of the signed token, s. Source: prometheus/common. */
const LIFETIME_S = 600;

/**
 * Creates the JWT that identifies the client. `key` is an RSA key in PEM format. Throws a `CredentialError` if it is
 * invalid.
 */
function createSignedToken(
  { clientId, tokenUrl, scopes }: OAuth2,
  { algorithm, keyId, issuer, audience, claims }: SignedGrant,
  key: string,
  nowMs: number,
): string {
  const issuedAtS = Math.floor(nowMs / 1000);
  const header = { alg: algorithm, typ: 'JWT', ...(keyId !== '' && { kid: keyId }) };
  const payload = {
    iss: issuer || clientId,
    sub: clientId,
    jti: randomUUID(),
    aud: audience || tokenUrl,
    iat: issuedAtS,
    exp: issuedAtS + LIFETIME_S,
    ...(scopes.length > 0 && { scope: scopes.join(' ') }),
    ...claims,
  };
  const content = [header, payload].map((part) => Buffer.from(JSON.stringify(part)).toString('base64url')).join('.');
  const signature = sign(algorithm.replace('RS', 'RSA-SHA'), Buffer.from(content), rsaKey(key));
  return `${content}.${signature.toString('base64url')}`;
}

function rsaKey(pem: string): KeyObject {
  let key: KeyObject | null = null;
  try {
    key = createPrivateKey(pem);
  } catch {
    // OpenSSL's message is just "unsupported", so the error below replaces it.
  }
  if (key?.asymmetricKeyType === 'rsa') return key;
  throw new CredentialError(
    'oauth2 client certificate key: expected an RSA private key in PEM form, without passphrase',
  );
}
