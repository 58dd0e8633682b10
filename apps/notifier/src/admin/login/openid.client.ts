import { getOrAdd } from '@tocsin/common/collections';
import type { Secret } from '@tocsin/config/secret';
import { HttpClient, type HttpClientOptions } from '@tocsin/http/client/http-client';
import { DEFAULT_HTTP_CONFIG, type HttpConfig, NO_PROXY_CONFIG } from '@tocsin/http/client/http-config';
import { displayUrl } from '@tocsin/http/client/http-result';
import type { OpenIdConfig } from '@tocsin/http/server/access/access-config';
import { MIB } from '@tocsin/http/server/route-flags.controller';
import type { ClientAuth, Configuration, CustomFetchOptions } from 'openid-client';
import { chooseScopes, type ClaimedPerson, lacksClaims, readPerson, type UserInfo } from './claims';
import type { LoginSecrets } from './login-attempt';
import { describeProviderError, isClientRejected } from './provider-error';

const TIMEOUT_SECONDS = 10;

const HTTP_CONFIG: HttpConfig = {
  ...DEFAULT_HTTP_CONFIG,
  followRedirects: false,
  proxy: { ...NO_PROXY_CONFIG, fromEnvironment: true },
};

const NO_USER_INFO: UserInfo = { claims: {}, error: null };

/**
 * How the client secret is sent. `preferred` is `client_secret_post` if the provider offers it, and otherwise
 * `client_secret_basic`. Google is reported to reject the encoded client ID in the header of `client_secret_basic`.
 */
type AuthMethod = 'preferred' | 'other';

/** Runs the code flow with an OpenID provider. Its methods throw if the provider fails or rejects a request. */
export class OpenIdClient {
  /** Each method needs its own discovery, because the library fixes the method in the resulting `Configuration`. */
  private readonly discoveriesByMethod = new Map<AuthMethod, Promise<Configuration>>();
  /** The method that worked last. */
  private method: AuthMethod = 'preferred';

  constructor(
    private readonly config: OpenIdConfig,
    private readonly secret: Secret,
    private readonly callbackUrl: string,
    private readonly http: HttpClientOptions,
  ) {}

  /** Returns the address of the provider's login form. */
  async buildLoginUrl({ state, nonce, verifier }: LoginSecrets): Promise<string> {
    const openId = await import('openid-client');
    const provider = await this.discover(this.method);
    return openId.buildAuthorizationUrl(provider, {
      redirect_uri: this.callbackUrl,
      scope: chooseScopes(this.config.scopes, provider.serverMetadata().scopes_supported),
      state,
      nonce,
      code_challenge: await openId.calculatePKCECodeChallenge(verifier),
      code_challenge_method: 'S256',
    }).href;
  }

  /** Exchanges the code in the query of a callback, such as `?code=…&state=…`, for the person's login and groups. */
  async fetchPerson(search: string, secrets: LoginSecrets): Promise<ClaimedPerson> {
    const tokens = await this.fetchTokens(search, secrets);
    const idToken = tokens.claims();
    if (idToken === undefined) return { ok: false, reason: 'the provider sent no ID token' };
    const needsUserInfo = lacksClaims(idToken, this.config);
    const userInfo = needsUserInfo ? await this.fetchUserInfo(tokens.access_token, idToken.sub) : NO_USER_INFO;
    return readPerson(idToken, userInfo, this.config);
  }

  /**
   * Exchanges the code for tokens. If the provider rejects the client, this tries the other method, because Authelia
   * and Hydra offer both but accept only the one that the client was registered with.
   */
  private async fetchTokens(search: string, secrets: LoginSecrets) {
    const openId = await import('openid-client');
    const callback = new URL(this.callbackUrl + search);
    const checks = { pkceCodeVerifier: secrets.verifier, expectedState: secrets.state, expectedNonce: secrets.nonce };
    const methods: AuthMethod[] = this.method === 'preferred' ? ['preferred', 'other'] : ['other', 'preferred'];
    let rejection: unknown;
    for (const method of methods) {
      const provider = await this.discover(method);
      try {
        const tokens = await openId.authorizationCodeGrant(provider, callback, checks);
        this.method = method;
        return tokens;
      } catch (error) {
        if (!isClientRejected(error)) throw error;
        rejection ??= error;
      }
    }
    throw new Error(`${describeProviderError(rejection)}; check client_id and client_secret_file`);
  }

  /** Returns a failure instead of throwing it, because the ID token may be enough. AD FS reportedly returns 401. */
  private async fetchUserInfo(accessToken: string, subject: string): Promise<UserInfo> {
    const openId = await import('openid-client');
    try {
      const provider = await this.discover(this.method);
      if (provider.serverMetadata().userinfo_endpoint === undefined) return NO_USER_INFO;
      return { claims: await openId.fetchUserInfo(provider, accessToken, subject), error: null };
    } catch (error) {
      return { claims: {}, error: describeProviderError(error) };
    }
  }

  /** Asks for the provider's endpoints at the first login, so that Tocsin starts even while the provider is down. */
  private discover(method: AuthMethod): Promise<Configuration> {
    return getOrAdd(this.discoveriesByMethod, method, () =>
      this.fetchConfiguration(method).catch((error: unknown) => {
        this.discoveriesByMethod.delete(method);
        throw new Error(`cannot use the issuer ${displayUrl(this.config.issuer)}: ${describeProviderError(error)}`);
      }),
    );
  }

  private async fetchConfiguration(method: AuthMethod): Promise<Configuration> {
    const openId = await import('openid-client');
    const issuer = new URL(this.config.issuer);
    const authenticate: ClientAuth = (server, ...request) => {
      const offersPost = server.token_endpoint_auth_methods_supported?.includes('client_secret_post') ?? false;
      const usesPost = method === 'preferred' ? offersPost : !offersPost;
      const createAuth = usesPost ? openId.ClientSecretPost : openId.ClientSecretBasic;
      createAuth(this.secret.reveal())(server, ...request);
    };
    const provider = await openId.discovery(issuer, this.config.clientId, undefined, authenticate, {
      // The access file allows plain HTTP only on loopback.
      execute: issuer.protocol === 'http:' ? [openId.allowInsecureRequests] : [],
      timeout: TIMEOUT_SECONDS,
      [openId.customFetch]: (url, request) => this.send(url, request),
    });
    // TLS already vouches for the ID token. Check its signature as well, if the provider signs with a public key.
    const algorithms = provider.serverMetadata().id_token_signing_alg_values_supported ?? [];
    if (algorithms.some((name) => /^(?:RS|PS|ES|Ed)/.test(name))) openId.enableNonRepudiationChecks(provider);
    return provider;
  }

  /** Sends the library's requests, because `fetch` ignores the proxy variables. No connection stays open. */
  private async send(url: string, { method, headers, body }: CustomFetchOptions): Promise<Response> {
    const client = new HttpClient(HTTP_CONFIG, this.http);
    const form = body instanceof URLSearchParams ? body.toString() : undefined;
    const limits = { timeoutMs: TIMEOUT_SECONDS * 1000, maxBodyBytes: MIB };
    const result = await client.request(method, url, { headers, body: form, ...limits });
    await client.close();
    if (result.kind === 'error') throw new Error(`no response from ${new URL(url).host}: ${result.message}`);
    if (result.truncated) throw new Error(`the response from ${new URL(url).host} is larger than 1 MiB`);
    const received = Object.entries(result.headers).map(([name, value]): [string, string] => [name, String(value)]);
    return new Response(result.body || null, { status: result.status, headers: received });
  }
}
