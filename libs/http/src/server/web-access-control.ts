import { readFileSync } from 'node:fs';
import type { IncomingMessage, ServerResponse } from 'node:http';
import type { Log } from '@tocsin/common/log/log';
import type { Clock } from '@tocsin/common/time/clock';
import { type RateLimit, takeToken, type TokenBucket } from '@tocsin/common/time/token-bucket';
import { UNRESTRICTED } from './access/identity';
import type { Credentials } from './access/permission';
import { setIdentity } from './access/request-identity.service';
import { BasicAuth, type LoginResult, parseUserName } from './basic-auth';
import { onRequestEnd } from './request-end';
import type { WebConfig } from './web-config';
import { type LoadedWebConfig, WebConfigFile } from './web-config.loader';

/** An incoming request that still has to pass authentication and rate limiting, with callbacks for the result. */
export interface Admission {
  readonly request: IncomingMessage;
  readonly response: ServerResponse;
  readonly needs: Credentials;
  /** Handles the request. `isAnonymous` is true if the server requires a login and the request has proved none. */
  readonly proceed: (isAnonymous: boolean) => void;
  /** Called before a response with status 401 or 429. */
  readonly onRejected: (status: number, reason: string) => void;
}

/** The user whose password a request has. */
interface PasswordUser {
  readonly name: string;
  /** False if the request has only the password, as a token. */
  readonly isNamed: boolean;
}

/** Applies a `--web.config.file` to connections and requests: TLS, passwords, headers, rate limit. */
export class WebAccessControl {
  private readonly auth = new BasicAuth();
  /** Failed logins are rate-limited separately, so that they can't use up the rate limit of authenticated users. */
  private readonly admittedBudget = new RequestBudget();
  private readonly rejectedBudget = new RequestBudget();
  /** The last valid settings. Keeping them saves a look at the file for each step of a request. */
  private config: Pick<WebConfig, 'headers' | 'users' | 'rateLimit'> = {
    headers: {},
    users: new Map(),
    rateLimit: null,
  };
  /** Whether connections use TLS. It is fixed at startup, so that editing the file can't turn encryption off. */
  readonly isSecure: boolean;

  constructor(
    private readonly file: WebConfigFile,
    private readonly clock: Pick<Clock, 'nowMs'>,
  ) {
    const { tls } = file.current();
    this.isSecure = tls.ok && tls.value !== null;
  }

  /** TLS settings for new connections. */
  tls(): LoadedWebConfig['tls'] {
    return this.file.current().tls;
  }

  /** Whether clients need a password or a certificate. */
  get authenticates(): boolean {
    const { config, tls } = this.file.current();
    if (!config.ok || !tls.ok || config.value.users.size > 0) return true;
    const { clientAuth = 'none', clientAllowedSans = null } = tls.value ?? {};
    return clientAuth.startsWith('require') || clientAllowedSans !== null;
  }

  /**
   * Responds with an error, or calls `proceed`. Does neither if the client disconnects while its password waits to be
   * checked.
   */
  admit(admission: Admission): void {
    const { request, response, needs } = admission;
    if (!this.prepareResponse(response)) return;
    if (!this.hasUsers) return this.proceedWithinLimit(admission);
    // Probes bypass the rate limit. Otherwise, anyone could make them fail and get the server restarted.
    if (needs === 'nothing') return admission.proceed(true);
    this.checkPassword(admission, (user) => {
      if (user === null) return this.rejectPassword(admission);
      if (user.isNamed) setIdentity(request, { ...UNRESTRICTED, login: user.name, via: 'basic_auth' });
      this.proceedWithinLimit(admission);
    });
  }

  /**
   * Reads the file again if it has changed, and sets its headers. If the file is invalid, it responds with an error and
   * returns false.
   */
  prepareResponse(response: ServerResponse): boolean {
    const { config } = this.file.current();
    if (!config.ok) {
      sendError(response, 500, 'Internal Server Error');
      return false;
    }
    this.config = config.value;
    for (const [name, value] of Object.entries(this.config.headers)) response.setHeader(name, value);
    return true;
  }

  /** Whether the file had users at the last `prepareResponse`. */
  get hasUsers(): boolean {
    return this.config.users.size > 0;
  }

  /**
   * Calls `onChecked` with the user whose password the request has, or with null. It doesn't if the client disconnects,
   * or if it responds with 503 because too many passwords are waiting.
   */
  checkPassword({ request, response, needs }: Admission, onChecked: (user: PasswordUser | null) => void): void {
    const header = request.headers.authorization;
    const login = { header, users: this.config.users, acceptsToken: needs === 'password' };
    const finish = (result: LoginResult): void => {
      if (result === 'wrong') return onChecked(null);
      if (result === 'user') return onChecked({ name: parseUserName(header) ?? '', isNamed: true });
      if (result === 'token') return onChecked({ name: this.auth.findUser(login) ?? '', isNamed: false });
      // Senders retry after a 503. After a 401, remote write would drop its samples.
      response.setHeader('Retry-After', '1');
      sendError(response, 503, 'Too many passwords are waiting to be checked, try again later');
    };
    const cached = this.auth.checkCached(login);
    if (cached !== null) return finish(cached);
    const disconnected = new AbortController();
    const stopWatching = onRequestEnd(request, response, () => disconnected.abort());
    void this.auth.check(login, request.socket.remoteAddress ?? '', disconnected.signal).then((result) => {
      stopWatching();
      if (!disconnected.signal.aborted) finish(result);
    });
  }

  /** Returns whether the password that a request was admitted with is still in the file. */
  isPasswordStillValid({ headers }: IncomingMessage): boolean {
    const { config } = this.file.current();
    const { users } = config.ok ? config.value : this.config;
    return this.auth.checkCached({ header: headers.authorization, users, acceptsToken: false }) === 'user';
  }

  /** Counts a request toward `rate_limit`. Above the limit, it responds with 429 and returns false. */
  takeFromRateLimit(admission: Admission, isStranger: boolean): boolean {
    const budget = isStranger ? this.rejectedBudget : this.admittedBudget;
    const isWithinLimit = budget.take(this.config.rateLimit, this.clock.nowMs());
    if (!isWithinLimit) rejectOverLimit(admission);
    return isWithinLimit;
  }

  async close(): Promise<void> {
    await this.auth.close();
  }

  private rejectPassword(admission: Admission): void {
    const { request, response } = admission;
    if (!this.takeFromRateLimit(admission, true)) return;
    const hasCredentials = request.headers.authorization !== undefined;
    admission.onRejected(401, hasCredentials ? 'the user name or password is wrong' : 'the request has no password');
    response.setHeader('WWW-Authenticate', 'Basic');
    sendError(response, 401, 'Unauthorized');
  }

  private proceedWithinLimit(admission: Admission): void {
    if (this.takeFromRateLimit(admission, false)) admission.proceed(false);
  }
}

/** The token bucket that enforces `rate_limit`. It starts full again whenever the configured limit changes. */
class RequestBudget {
  private limit: RateLimit | null = null;
  private bucket: TokenBucket | null = null;

  take(limit: RateLimit | null, nowMs: number): boolean {
    if (limit === null) return true;
    const isSame = this.limit?.burst === limit.burst && this.limit.perSecond === limit.perSecond;
    const { allowed, next } = takeToken(isSame ? this.bucket : null, limit, nowMs);
    this.limit = limit;
    this.bucket = next;
    return allowed;
  }
}

function rejectOverLimit({ response, onRejected }: Admission): void {
  onRejected(429, 'the rate_limit of --web.config.file was exceeded');
  sendError(response, 429, 'Too Many Requests');
}

/**
 * Loads a `--web.config.file`, or returns null if `path` is null. Throws with all errors and their positions if it is
 * invalid.
 */
export function openWebAccessControl(
  path: string | null,
  clock: Pick<Clock, 'nowMs'>,
  log: Log,
): WebAccessControl | null {
  return path === null ? null : new WebAccessControl(new WebConfigFile(path, log), clock);
}

/** Responds like Go's `http.Error`. */
function sendError(response: ServerResponse, status: number, text: string): void {
  response.statusCode = status;
  response.setHeader('Content-Type', 'text/plain; charset=utf-8');
  response.setHeader('X-Content-Type-Options', 'nosniff');
  response.end(`${text}\n`);
}

/**
 * Returns the host names under which browsers reach this machine: those of the external URLs, and the machine's own.
 */
export function readOwnHosts(externalUrls: readonly string[], hostname: string): readonly string[] {
  const external = externalUrls.flatMap((url) => URL.parse(url)?.hostname ?? []);
  return [...external, ...listMachineNames(hostname, readResolverConfig())];
}

/** Returns the host name by itself and qualified with each DNS search domain. Source: resolv.conf(5). */
export function listMachineNames(hostname: string, resolverConfig: string): string[] {
  const domains = [...resolverConfig.matchAll(/^(?:search|domain)[ \t]+([^\r\n]+)/gm)].flatMap(([, list = '']) =>
    list.split(/[ \t]/).filter((domain) => domain !== ''),
  );
  return [hostname, ...domains.map((domain) => `${hostname}.${domain.replace(/\.$/, '')}`)];
}

function readResolverConfig(): string {
  try {
    return readFileSync('/etc/resolv.conf', 'utf8');
  } catch {
    return '';
  }
}
