import { randomBytes } from 'node:crypto';
import type { IncomingMessage } from 'node:http';
import { Injectable } from '@nestjs/common';
import { formatGrant, type ReceivedClaims } from '@tocsin/api/access';
import { createFailureLog, Log } from '@tocsin/common/log/log';
import { Clock } from '@tocsin/common/time/clock';
import { HttpClientOptions } from '@tocsin/http/client/http-client';
import { type AccessConfig, findRules, listNamedGroups } from '@tocsin/http/server/access/access-config';
import type { LoadedAccessConfig } from '@tocsin/http/server/access/access-config.loader';
import { SESSION, type Session, SESSION_COOKIE } from '@tocsin/http/server/access/session';
import { type CookieSigner, formatCookie, readCookies } from '@tocsin/http/server/access/signed-cookie';
import { getClientAddress } from '@tocsin/http/server/rejected-request';
import { WebAccess } from '../../config/web-access.service';
import { ServerUrls } from '../../addresses/server-urls';
import { type ClaimedPerson, shortenReceived } from './claims';
import { LOGIN_ATTEMPT, type LoginAttempt, toAttemptCookieName } from './login-attempt';
import { OpenIdClient } from './openid.client';
import { describeProviderError, hideNetworkError } from './provider-error';
import { SessionsService } from './sessions.service';

/** The next step of a login. `cookies` are `Set-Cookie` headers. */
export type LoginStep =
  | { readonly kind: 'redirect'; readonly url: string; readonly cookies: readonly string[] }
  /** `retryUrl` begins the login again. */
  | { readonly kind: 'failed'; readonly status: number; readonly reason: string; readonly retryUrl: string }
  | { readonly kind: 'not configured' };

/** What a login needs, for one version of the access file. */
interface Provider {
  readonly loaded: LoadedAccessConfig;
  readonly client: OpenIdClient;
  readonly attempts: CookieSigner<LoginAttempt>;
  readonly sessions: CookieSigner<Session>;
}

/** Browsers silently drop a larger cookie. Source: RFC 6265. */
const MAX_COOKIE_BYTES = 4_096;

/** How many characters of a list of claims or groups are logged. Entra ID's maximum of 200 group IDs fits. */
const MAX_LOGGED_LENGTH = 8_000;

const OTHER_BROWSER = 'this login began in another browser, at another address, or more than 15 minutes ago';

/** Signs people in with OpenID Connect. A login's state is in cookies, so any notifier can handle any step. */
@Injectable()
export class LoginService {
  private provider: Provider | null = null;
  private readonly failure;

  constructor(
    private readonly access: WebAccess,
    private readonly sessions: SessionsService,
    private readonly urls: ServerUrls,
    private readonly http: HttpClientOptions,
    private readonly clock: Clock,
    private readonly log: Log,
  ) {
    this.failure = createFailureLog(log);
  }

  /** Sends the browser to the provider. `next` is the result of `parseNext`. */
  async begin(next: string): Promise<LoginStep> {
    const provider = this.getProvider();
    if (provider === null) return { kind: 'not configured' };
    const secrets = { state: createRandomText(), nonce: createRandomText(), verifier: createRandomText() };
    let url: string;
    try {
      url = await provider.client.buildLoginUrl(secrets);
    } catch (error) {
      const reason = describeProviderError(error);
      this.failure.failed('Cannot reach the OpenID provider; no one can sign in', reason);
      return this.fail(503, `${hideNetworkError(reason)}. The links in notifications still work`, next);
    }
    this.failure.recovered('The OpenID provider is reachable again');
    const value = provider.attempts.sign({ ...secrets, next, atMs: this.clock.nowMs() });
    return { kind: 'redirect', url, cookies: [this.formatAttemptCookie(secrets.state, value)] };
  }

  /** Handles the browser's return from the provider. `search` is the request's query, with its `?`. */
  async complete(request: IncomingMessage, search: string): Promise<LoginStep> {
    const provider = this.getProvider();
    if (provider === null) return { kind: 'not configured' };
    const state = new URLSearchParams(search).get('state') ?? '';
    const values = readCookies(request.headers.cookie, toAttemptCookieName(state));
    const attempts = values.map((value) => provider.attempts.verify(value, this.clock.nowMs()));
    const attempt = attempts.find((one) => one?.state === state);
    if (!attempt) return this.reject(request, 400, OTHER_BROWSER, '');
    let person: ClaimedPerson;
    try {
      person = await provider.client.fetchPerson(search, attempt);
    } catch (error) {
      return this.reject(request, 400, describeProviderError(error), attempt.next);
    }
    if (!person.ok) return this.reject(request, 403, person.reason, attempt.next);
    const { login, received } = person;
    const namedGroups = listNamedGroups(provider.loaded.config);
    const groups = received.groups.filter((group) => namedGroups.has(group));
    const cookie = this.createSessionCookie(provider, { login, groups }, received);
    if (cookie === null) {
      return this.reject(request, 403, `${login} is in too many of the groups that the access file names`, '');
    }
    this.logSignIn(provider.loaded.config, login, received);
    await this.sessions.recordSignIn(request, { login, groups });
    const cookies = [cookie, this.formatAttemptCookie(state, '')];
    return { kind: 'redirect', url: `${this.urls.external}/${attempt.next}`, cookies };
  }

  /** Returns the `Set-Cookie` header that deletes the session cookie. */
  formatDeletedCookie(): string {
    return formatCookie(SESSION_COOKIE, '', 0, this.urls.external);
  }

  /**
   * Returns the `Set-Cookie` header of a new session, and leaves out `received` if the cookie has no room for it. Null
   * if the cookie is too large even then.
   */
  private createSessionCookie(
    { sessions }: Provider,
    { login, groups }: Pick<Session, 'login' | 'groups'>,
    received: ReceivedClaims,
  ): string | null {
    const session = { id: createRandomText(), login, groups, atMs: this.clock.nowMs() };
    const cookies = [{ ...session, received: shortenReceived(received) }, session].map((content) =>
      formatCookie(SESSION_COOKIE, sessions.sign(content), SESSION.lifetimeMs, this.urls.external),
    );
    return cookies.find((cookie) => cookie.length <= MAX_COOKIE_BYTES) ?? null;
  }

  /** Logs what the provider sent, and which lines of the access file give the person a role. */
  private logSignIn(config: AccessConfig, login: string, received: ReceivedClaims): void {
    const rules = findRules(config, { name: login, via: 'openid', groups: received.groups });
    const { claims, groups, noGroupsReason } = shortenReceived(received, MAX_LOGGED_LENGTH);
    this.log.info('Signed in', {
      login,
      roles: rules.map(formatGrant).join(', ') || 'none',
      claims: claims.join(','),
      groups: groups.join(','),
      ...(noGroupsReason !== null && { noGroupsReason }),
    });
  }

  /** Returns the `Set-Cookie` header of a login attempt. An empty value deletes the cookie. */
  private formatAttemptCookie(state: string, value: string): string {
    const lifetimeMs = value === '' ? 0 : LOGIN_ATTEMPT.lifetimeMs;
    return formatCookie(toAttemptCookieName(state), value, lifetimeMs, this.callbackUrl);
  }

  private get callbackUrl(): string {
    return `${this.urls.external}/login/callback`;
  }

  private reject(request: IncomingMessage, status: number, reason: string, next: string): LoginStep {
    this.access.file?.rejectedLogins.report(getClientAddress(request), reason);
    return this.fail(status, hideNetworkError(reason), next);
  }

  private fail(status: number, reason: string, next: string): LoginStep {
    const retryUrl = `${this.urls.external}/login?next=${encodeURIComponent(next)}`;
    return { kind: 'failed', status, reason, retryUrl };
  }

  /** Returns null unless the access file has `openid`. A reload of the file creates a new provider. */
  private getProvider(): Provider | null {
    const { file } = this.access;
    if (file === null) return null;
    const loaded = file.current;
    if (this.provider?.loaded === loaded) return this.provider;
    const { config, clientSecret } = loaded;
    const attempts = file.createSigner(LOGIN_ATTEMPT);
    const sessions = file.createSigner(SESSION);
    if (config.openId === null || clientSecret === null || attempts === null || sessions === null) return null;
    const client = new OpenIdClient(config.openId, clientSecret, this.callbackUrl, this.http);
    this.provider = { loaded, client, attempts, sessions };
    return this.provider;
  }
}

function createRandomText(): string {
  return randomBytes(32).toString('base64url');
}
