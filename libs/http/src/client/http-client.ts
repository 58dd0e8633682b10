import { isIP } from 'node:net';
import type { Duplex } from 'node:stream';
import { getErrorCode } from '@tocsin/common/errors/error-code';
import { describeError, type Log } from '@tocsin/common/log/log';
import { formatStack, isBug } from '@tocsin/common/log/stack';
import type { Clock } from '@tocsin/common/time/clock';
import { hideUrlSecrets } from '@tocsin/config/secret';
import type { TextMap } from '@tocsin/go/maps';
import type { Client, Dispatcher } from 'undici';
import { ConnectionPools } from './connection-pools';
import {
  type EgressPolicy,
  EgressBlockedError,
  type Environment,
  isForwarded,
  restrictLookup,
  proxyAuthorization,
  selectProxy,
  listProxySecrets,
} from './egress';
import { type OutgoingRequest, exchange, failure, type ChunkedBody, type HttpRequest, RequestLimit } from './exchange';
import { DEFAULT_HTTP_CONFIG, type HttpConfig } from './http-config';
import {
  getUrlBasicCredentials,
  type Headers,
  listSentUrlParts,
  type RequestCredentials,
  requestCredentials,
  listSecretsSentTo,
} from './http-credentials';
import {
  getHeader,
  type HttpResponse,
  type HttpResult,
  type HttpStream,
  describeNetworkError,
  describeNumericHost,
} from './http-result';
import { OAuth2Token, type PostForm } from './oauth2-token';
import { redact, redactWords, formatRedirectTarget } from './redact';
import { type TlsConnect, TlsOptions } from './tls-options';

/** The settings that all HTTP clients of an application share. */
export abstract class HttpClientOptions {
  abstract readonly userAgent: string;
  abstract readonly clock: Clock;
  /** For `proxy_from_environment`. */
  abstract readonly environment: Environment;
  /** Receives the bugs that end in a failed request or a fallback. By default, they aren't logged. */
  abstract readonly log?: Log;
  /** Traces requests. Default: no tracing. */
  abstract readonly spans?: ClientSpans;
  /** Where requests may be sent. Default: anywhere. */
  abstract readonly egress?: EgressPolicy;
  /** Number of hosts to which connections are kept. Default 32. */
  abstract readonly maxHosts?: () => number;
}

/** Traces the requests of a client. */
export interface ClientSpans {
  /** Runs `send` inside a tracing span, and passes it the trace context headers to add to the request. */
  around<Result extends HttpResult | HttpStream>(
    request: { readonly method: string; readonly host: string },
    send: (headers: TextMap) => Promise<Result>,
  ): Promise<Result>;
}

/** What the owner of a dispatcher learns about its requests. See `HttpClient.createDispatcher`. */
interface DispatchObserver {
  onError(error: Error): void;
  /** Receives the socket of a WebSocket connection, which `HttpClient.close` doesn't close. */
  onUpgrade(socket: Duplex): void;
}

/** The part of a dispatcher that undici's `WebSocket` uses. Without `webSocketOptions`, messages have no size limit. */
type WebSocketDispatcher = Pick<Dispatcher, 'dispatch'> & { readonly webSocketOptions: Client.WebSocketOptions };

const MAX_MESSAGE_BYTES = 4 * 1024 * 1024;
const MAX_MESSAGE_FRAGMENTS = 4_096;

const REDIRECTS: ReadonlySet<number> = new Set([301, 302, 303, 307, 308]);
const REDIRECTS_TO_GET: ReadonlySet<number> = new Set([301, 302, 303]);
const MAX_REDIRECTS = 10;
/** The timeout for fetching an OAuth 2.0 token. The fetch has its own timeout because several requests may share it. */
const TOKEN_TIMEOUT_MS = 30_000;

/** Sends requests as configured in an `http_config`. */
export class HttpClient {
  private readonly tls: TlsOptions;
  /** Null without `oauth2`. */
  readonly token: OAuth2Token | null = null;
  private readonly tokenClient: HttpClient | null = null;
  private pools: ConnectionPools;
  /** Aborts token requests when the client closes. Null without `oauth2`. */
  private readonly closing: AbortController | null = null;
  private running = 0;
  private whenIdle: (() => void) | null = null;

  /** Throws if a TLS file cannot be read or used. */
  constructor(
    private readonly config: HttpConfig,
    private readonly options: HttpClientOptions,
  ) {
    this.tls = new TlsOptions(config.tls);
    this.pools = this.openPools(this.tls.current());
    if (config.oauth2) {
      const { tls, proxy } = config.oauth2;
      const client = new HttpClient({ ...DEFAULT_HTTP_CONFIG, tls, proxy }, options);
      this.closing = new AbortController();
      const { signal } = this.closing;
      // The form may contain the client secret.
      const post: PostForm = (url, headers, body) =>
        client.post(url, { headers, body, signal, secrets: [body], timeoutMs: TOKEN_TIMEOUT_MS });
      this.token = new OAuth2Token(config.oauth2, post, options.clock);
      this.tokenClient = client;
    }
  }

  post(url: string, request: HttpRequest): Promise<HttpResult> {
    return this.request('POST', url, request);
  }

  /** Sends a request. Network and server errors are returned as results, not thrown. */
  async request(method: string, url: string, request: HttpRequest): Promise<HttpResult> {
    const result = await this.run(method, url, request, false);
    if (result.kind !== 'stream') return result;
    throw new Error('unexpected stream');
  }

  /** Like `request`, but returns a successful response's body as a stream. The timeout doesn't cover reading it. */
  stream(method: string, url: string, request: HttpRequest): Promise<HttpResult | HttpStream> {
    return this.run(method, url, request, true);
  }

  private async run(
    method: string,
    url: string,
    request: HttpRequest,
    streams: boolean,
  ): Promise<HttpResult | HttpStream> {
    const limit = new RequestLimit(this.options.clock, request.timeoutMs, request.signal);
    this.running++;
    try {
      const { spans } = this.options;
      const result = spans
        ? await spans.around({ method, host: URL.parse(url)?.host ?? '' }, (headers) => {
            const traced = { ...request, headers: { ...request.headers, ...headers } };
            return limit.race(this.perform(url, { method, request: traced, streams, limit }));
          })
        : await limit.race(this.perform(url, { method, request, streams, limit }));
      return result.kind === 'error' ? { ...result, message: describeNetworkError(result.message) } : result;
    } finally {
      limit.clear();
      this.running--;
      if (this.running === 0) this.whenIdle?.();
    }
  }

  /**
   * Returns a dispatcher for a library that uses undici's `WebSocket`. Its connections follow the proxy settings, the
   * TLS settings, and the egress policy, but get no credentials and no timeout. An oversized message closes them.
   */
  createDispatcher(observer: DispatchObserver): WebSocketDispatcher {
    return {
      webSocketOptions: { maxPayloadSize: MAX_MESSAGE_BYTES, maxFragments: MAX_MESSAGE_FRAGMENTS },
      dispatch: (request, handler) => {
        const observed: Dispatcher.DispatchHandler = {
          ...handler,
          onError(error) {
            observer.onError(error);
            handler.onError?.call(this, error);
          },
          onUpgrade(status, headers, socket) {
            observer.onUpgrade(socket);
            handler.onUpgrade?.call(this, status, headers, socket);
          },
        };
        try {
          const url = new URL(`${String(request.origin)}${request.path}`);
          const { pool, ...target } = this.route(url, request.headers as Headers, '');
          return pool.dispatch({ ...request, ...target }, observed);
        } catch (error) {
          observed.onError?.(error as Error);
          return false;
        }
      },
    };
  }

  /** Waits for running requests and closes all connections. */
  async close(): Promise<void> {
    if (this.running > 0) await new Promise<void>((resolve) => (this.whenIdle = resolve));
    this.closing?.abort();
    await Promise.all([this.pools.close(), this.tokenClient?.close()]);
  }

  private async perform(text: string, call: OutgoingRequest): Promise<HttpResult | HttpStream> {
    const { request } = call;
    const url = URL.parse(text);
    if (url === null) return failure(new Error(describeNumericHost(text) ?? 'not a valid address'));
    const urls: [URL, ...URL[]] = [url];
    let secrets: readonly string[] = [];
    const run = async (): Promise<HttpResult | HttpStream> => {
      const { token } = this;
      const credentials = await requestCredentials(this.config, url, token && (() => token.get()));
      ({ secrets } = credentials);
      request.onCredentials?.(secrets);
      return this.follow(call, credentials, urls);
    };
    const hide = (message: string): string => {
      const { config, options } = this;
      const toProxies = urls.flatMap((sentTo) => listProxySecrets(config.proxy, sentTo, options.environment));
      const configuredUrl = URL.parse(request.baseUrl ?? '') ?? url;
      const own = [...listSecretsSentTo(configuredUrl), ...toProxies, ...secrets, ...(request.secrets ?? [])];
      // The server's error may also quote a URL of its own, such as that of its upstream.
      return hideUrlSecrets(redactWords(redact(message, own), urls.slice(1).flatMap(listSentUrlParts)));
    };
    const result = await run().catch((error: unknown) => {
      // Node.js rejects a bad header or URL with a `TypeError` too, but gives it a code.
      if (isBug(error) && getErrorCode(error) === '') {
        const fields = { host: url.host, err: hide(describeError(error)), stack: formatStack(error) };
        this.options.log?.error('Unexpected error in an outgoing request', fields);
      }
      return failure(error);
    });
    return withoutSecrets(result, request, hide);
  }

  /**
   * Sends the request to `urls[0]` and follows redirects. Appends each redirect's URL to `urls`, so that the caller can
   * redact any secrets in those URLs from error messages.
   */
  private async follow(
    original: OutgoingRequest,
    credentials: RequestCredentials,
    urls: [URL, ...URL[]],
  ): Promise<HttpResult | HttpStream> {
    const [first] = urls;
    let call = original;
    let turnedIntoGetBy: number | null = null;
    // Once a redirect leaves the original host, no later URL is trusted, because the other host chooses it.
    let trusted = true;
    for (let url = first; ;) {
      const headers = buildHeaders(url, call.request, credentials, trusted);
      const response = await this.send(url, headers, call);
      if (response.kind !== 'response') return response;
      if (response.status === 401) this.token?.invalidate();
      const next = getRedirectUrl(url, response);
      trusted &&= next !== null && isTrusted(next, first);
      const nextCall = toRedirectedCall(call, response.status);
      const isFollowed =
        next !== null &&
        this.config.followRedirects &&
        urls.length <= MAX_REDIRECTS &&
        mayFollow(next, trusted, nextCall.request);
      if (!isFollowed) {
        const named = naming(next ?? url, first, response, call.request);
        return turnedIntoGetBy === null ? named : { ...named, turnedIntoGetBy };
      }
      if (nextCall.method !== call.method) turnedIntoGetBy = response.status;
      call = nextCall;
      url = next;
      urls.push(url);
    }
  }

  private send(url: URL, own: Headers, call: OutgoingRequest): Promise<HttpResult | HttpStream> {
    const { socketPath = '', body = null } = call.request;
    const { pool, path, headers } = this.route(url, { 'user-agent': this.options.userAgent, ...own }, socketPath);
    // Without a length, the chunks would be sent in chunked encoding, which some receivers reject.
    if (isChunked(body)) headers['content-length'] = String(body.totalBytes);
    // undici takes any iterable of chunks, although its types don't say so.
    const content = (isChunked(body) ? body.readChunks() : body) as string | Uint8Array | null;
    const sent = { origin: url.origin, path, method: call.method, headers, body: content };
    return exchange(pool, sent, call);
  }

  /** Chooses the pool for a request, and adapts the request to its proxy. Throws if the egress policy blocks it. */
  private route(url: URL, headers: Headers, socketPath: string): { pool: Dispatcher; path: string; headers: Headers } {
    const proxy = socketPath === '' ? selectProxy(this.config.proxy, url, this.options.environment) : null;
    const refusal = this.findEgressProblem(url, proxy);
    if (refusal !== null) throw new EgressBlockedError(refusal);
    const pool = this.getPool(url, proxy, socketPath);
    const path = url.pathname + url.search;
    if (proxy === null || !isForwarded(url, proxy)) return { pool, path, headers };
    const forwarded: Headers = { ...headers, host: url.host };
    const authorization = proxyAuthorization(proxy);
    if (authorization !== null) forwarded['proxy-authorization'] = authorization;
    return { pool, path: url.origin + path, headers: forwarded };
  }

  /**
   * Returns why the egress policy blocks a request, or null. It checks IP addresses and proxied hosts; other host names
   * are checked later, during the DNS lookup.
   */
  private findEgressProblem(url: URL, proxy: URL | null): string | null {
    const { egress } = this.options;
    if (egress === undefined) return null;
    // A proxy from the environment is trusted, because the operator has set it.
    const isChecked = proxy !== null && !this.config.proxy.fromEnvironment && isAddress(proxy);
    const ofProxy = isChecked ? egress.refusal(proxy.hostname, null) : null;
    if (ofProxy !== null) return `proxy_url: ${ofProxy}`;
    return proxy !== null || isAddress(url) ? egress.refusal(url.hostname, null) : null;
  }

  private openPools(tls: TlsConnect): ConnectionPools {
    const { egress, maxHosts } = this.options;
    return new ConnectionPools(this.config.proxy, tls, egress && restrictLookup(egress), maxHosts);
  }

  private getPool(url: URL, proxy: URL | null, socketPath: string): Dispatcher {
    const tls = this.tls.current();
    if (tls !== this.pools.tls) {
      void this.pools.close();
      this.pools = this.openPools(tls);
    }
    return this.pools.route(url, proxy, socketPath);
  }
}

function isAddress({ hostname }: URL): boolean {
  return isIP(hostname.replace(/^\[|\]$/g, '')) !== 0;
}

/**
 * Returns whether the first URL's credentials may follow a redirect. They go only to the same host (on any port) and
 * its subdomains, and never from HTTPS to HTTP. Source: Go's HTTP client.
 */
function isTrusted(url: URL, first: URL): boolean {
  const isSameHost = url.hostname === first.hostname || url.hostname.endsWith(`.${first.hostname}`);
  return isSameHost && (url.protocol === first.protocol || url.protocol === 'https:');
}

/** Returns the request that follows a redirect with this status. Source: Go's `http.Client`. */
function toRedirectedCall(call: OutgoingRequest, status: number): OutgoingRequest {
  if (call.request.redirectsAsGet !== true || !REDIRECTS_TO_GET.has(status)) return call;
  return { ...call, method: 'GET', request: { ...call.request, body: undefined } };
}

function isChunked(body: HttpRequest['body'] | null): body is ChunkedBody {
  return typeof body === 'object' && body !== null && 'readChunks' in body;
}

/**
 * Returns whether to follow a redirect. A body that contains secrets, such as an API key, goes only to trusted URLs.
 */
function mayFollow(url: URL, trusted: boolean, { body, secrets = [] }: HttpRequest): boolean {
  if (url.protocol !== 'http:' && url.protocol !== 'https:') return false;
  if (trusted || secrets.length === 0) return true;
  if (!isChunked(body)) return typeof body !== 'string' || !holdsSecret(body, secrets);
  return !Iterator.from(body.readChunks()).some((chunk) => holdsSecret(new TextDecoder().decode(chunk), secrets));
}

function holdsSecret(text: string, secrets: readonly string[]): boolean {
  return redact(text, secrets) !== text;
}

function buildHeaders(url: URL, request: HttpRequest, credentials: RequestCredentials, trusted: boolean): Headers {
  const headers: Headers = { ...credentials.plain };
  // The URL of a redirect may contain its own credentials.
  const basic = getUrlBasicCredentials(url);
  if (basic !== null) headers['authorization'] = `Basic ${basic}`;
  if (trusted) Object.assign(headers, credentials.secret);
  for (const [name, value] of Object.entries(request.headers ?? {})) {
    const isSecret = (): boolean =>
      name === 'authorization' || name === 'cookie' || holdsSecret(value, request.secrets ?? []);
    const describesBody = name.startsWith('content-');
    if ((trusted || !isSecret()) && (request.body !== undefined || !describesBody)) headers[name] = value;
  }
  return headers;
}

/** Sets `redirectedTo` in the response if the request was redirected. */
function naming(target: URL, first: URL, response: HttpResponse, { secrets = [] }: HttpRequest): HttpResponse {
  if (target === first) return response;
  return { ...response, redirectedTo: redact(formatRedirectTarget(target, first), secrets) };
}

/** Returns the URL to which a response redirects, or null if it isn't a redirect. */
function getRedirectUrl(url: URL, response: HttpResponse): URL | null {
  const location = getHeader(response, 'location');
  if (!REDIRECTS.has(response.status) || !location || !URL.canParse(location, url.href)) return null;
  return new URL(location, url);
}

/** Removes secrets from errors, because they are shown to users. */
function withoutSecrets(
  result: HttpResult | HttpStream,
  { hidesSuccess }: HttpRequest,
  hide: (text: string) => string,
): HttpResult | HttpStream {
  if (result.kind === 'stream') return result;
  if (result.kind === 'error') return { ...result, message: hide(result.message) };
  return result.status < 300 && hidesSuccess !== true ? result : { ...result, body: hide(result.body) };
}
