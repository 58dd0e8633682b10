import type { Secret } from '@tocsin/config/secret';
import type { OpenIdConfig } from '@tocsin/http/server/access/access-config';
import type { ClientAuth, Configuration } from 'openid-client';
import { chooseScopes, type ClaimedPerson, lacksClaims, readPerson } from './claims';
import type { LoginSecrets } from './login-attempt';

const TIMEOUT_SECONDS = 10;

/** Runs the code flow with an OpenID provider. Its methods throw if the provider fails or rejects a request. */
export class OpenIdClient {
  private discovery: Promise<Configuration> | null = null;

  constructor(
    private readonly config: OpenIdConfig,
    private readonly secret: Secret,
    private readonly callbackUrl: string,
  ) {}

  /** Returns the address of the provider's login form. */
  async buildLoginUrl({ state, nonce, verifier }: LoginSecrets): Promise<string> {
    const openId = await import('openid-client');
    const provider = await this.discover();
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
  async fetchPerson(search: string, secrets: LoginSecrets, needsGroups: boolean): Promise<ClaimedPerson> {
    const openId = await import('openid-client');
    const provider = await this.discover();
    const tokens = await openId.authorizationCodeGrant(provider, new URL(this.callbackUrl + search), {
      pkceCodeVerifier: secrets.verifier,
      expectedState: secrets.state,
      expectedNonce: secrets.nonce,
    });
    const idToken = tokens.claims();
    if (idToken === undefined) return { ok: false, reason: 'the provider sent no ID token' };
    const hasUserInfo = provider.serverMetadata().userinfo_endpoint !== undefined;
    const needsUserInfo = hasUserInfo && lacksClaims(idToken, this.config, needsGroups);
    const userInfo = needsUserInfo ? await openId.fetchUserInfo(provider, tokens.access_token, idToken.sub) : {};
    return readPerson(idToken, userInfo, this.config);
  }

  /** Asks for the provider's endpoints at the first login, so that Tocsin starts even while the provider is down. */
  private discover(): Promise<Configuration> {
    this.discovery ??= this.fetchConfiguration().catch((error: unknown) => {
      this.discovery = null;
      throw error;
    });
    return this.discovery;
  }

  private async fetchConfiguration(): Promise<Configuration> {
    const openId = await import('openid-client');
    const issuer = new URL(this.config.issuer);
    const authenticate: ClientAuth = (server, ...request) => {
      const methods = server.token_endpoint_auth_methods_supported ?? ['client_secret_basic'];
      const method = methods.includes('client_secret_basic') ? openId.ClientSecretBasic : openId.ClientSecretPost;
      method(this.secret.reveal())(server, ...request);
    };
    // The access file allows plain HTTP only on loopback.
    const execute = issuer.protocol === 'http:' ? [openId.allowInsecureRequests] : [];
    const options = { execute, timeout: TIMEOUT_SECONDS };
    const provider = await openId.discovery(issuer, this.config.clientId, undefined, authenticate, options);
    // TLS already vouches for the ID token. Check its signature as well, if the provider signs with a public key.
    const algorithms = provider.serverMetadata().id_token_signing_alg_values_supported ?? [];
    if (algorithms.some((name) => /^(?:RS|PS|ES|Ed)/.test(name))) openId.enableNonRepudiationChecks(provider);
    return provider;
  }
}
