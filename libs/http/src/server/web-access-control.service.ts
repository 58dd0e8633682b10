import { readFileSync } from 'node:fs';
import type { IncomingMessage, RequestListener, ServerResponse } from 'node:http';
import type { Log } from '@tocsin/common/log/log';
import type { Clock } from '@tocsin/common/time/clock';
import { type RateLimit, takeToken, type TokenBucket } from '@tocsin/common/time/token-bucket';
import { BasicAuth, userOf } from './basic-auth.client';
import { type LoadedWebConfig, WebConfigFile } from './web-config.loader';

/** Which credentials a request needs if there are users. `password`: without the user name is enough. */
type Needed = 'user' | 'password' | 'nothing';

/** Requests whose user name and password have been checked. */
const authenticatedRequests = new WeakSet<IncomingMessage>();

/** Returns the user whose password this server has checked for the request. Undefined if the server has no users, or needed none. */
export function getLogin(request: IncomingMessage): string | undefined {
  return authenticatedRequests.has(request) ? userOf(request.headers.authorization) : undefined;
}

/** Applies a `--web.config.file` to connections and requests: TLS, passwords, headers, rate limit. */
export class WebAccessControl {
  private readonly auth = new BasicAuth();
  private limit: RateLimit | null = null;
  private bucket: TokenBucket | null = null;
  /** Whether connections use TLS. Does not change, so that no change of the file can turn off encryption. */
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

  /** Rejects a request or calls `proceed`. Calls `onRejected` if the client is at fault. */
  admit(
    request: IncomingMessage,
    response: ServerResponse,
    proceed: RequestListener,
    needs: Needed,
    onRejected: (request: IncomingMessage, status: number, reason: string) => void,
  ): void {
    const { config } = this.file.current();
    if (!config.ok) return refuse(response, 500, 'Internal Server Error');
    const { rateLimit, headers, users } = config.value;
    if (rateLimit !== null && !this.hasToken(rateLimit)) {
      onRejected(request, 429, 'the rate_limit of --web.config.file was exceeded');
      return refuse(response, 429, 'Too Many Requests');
    }
    for (const [name, value] of Object.entries(headers)) response.setHeader(name, value);
    if (users.size === 0 || needs === 'nothing') return void proceed(request, response);
    const client = request.socket.remoteAddress ?? '';
    const given = [request.headers.authorization, users, client] as const;
    void this.auth.admits(...given).then(async (isUser) => {
      const isAdmitted = isUser || (needs === 'password' && (await this.auth.admitsToken(...given)));
      if (response.destroyed) return;
      if (isUser) authenticatedRequests.add(request);
      if (isAdmitted) return void proceed(request, response);
      const hasCredentials = request.headers.authorization !== undefined;
      onRejected(request, 401, hasCredentials ? 'the user name or password is wrong' : 'the request has no password');
      response.setHeader('WWW-Authenticate', 'Basic');
      refuse(response, 401, 'Unauthorized');
    });
  }

  async close(): Promise<void> {
    await this.auth.close();
  }

  /** After a change of the limit, all tokens are available. */
  private hasToken(limit: RateLimit): boolean {
    const nowMs = this.clock.nowMs();
    const isSame = this.limit?.burst === limit.burst && this.limit.perSecond === limit.perSecond;
    const { allowed, next } = takeToken(isSame ? this.bucket : null, limit, nowMs);
    this.limit = limit;
    this.bucket = next;
    return allowed;
  }
}

/** The guard for a `--web.config.file`; null if there is none. Throws with all errors and their positions if the file is invalid. */
export function openWebGuard(path: string | null, clock: Pick<Clock, 'nowMs'>, log: Log): WebAccessControl | null {
  return path === null ? null : new WebAccessControl(new WebConfigFile(path, log), clock);
}

/** Responds like Go's `http.Error`. */
function refuse(response: ServerResponse, status: number, text: string): void {
  response.statusCode = status;
  response.setHeader('Content-Type', 'text/plain; charset=utf-8');
  response.setHeader('X-Content-Type-Options', 'nosniff');
  response.end(`${text}\n`);
}

/** Names at which browsers reach this machine: those of the external URLs, and the machine's own. */
export function readOwnHosts(externalUrls: readonly string[], hostname: string): readonly string[] {
  const external = externalUrls.flatMap((url) => URL.parse(url)?.hostname ?? []);
  return [...external, ...machineNames(hostname, readResolverConfig())];
}

/** The host name, alone and in each domain in which the machine looks up names. Source: resolv.conf(5). */
export function machineNames(hostname: string, resolverConfig: string): string[] {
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
