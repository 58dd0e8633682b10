import { STATUS_CODES } from 'node:http';
import type { Readable } from 'node:stream';
import { extractErrorMessage, parseJson } from '@tocsin/common/json';
import { describeError } from '@tocsin/common/log/log';
import { machineClock } from '@tocsin/common/time/clock';
import { hideUrlSecrets } from '@tocsin/config/secret';
import type { HttpClient, HttpClientOptions } from '@tocsin/http/client/http-client';
import { DEFAULT_HTTP_CONFIG, type HttpConfig, NO_PROXY_CONFIG } from '@tocsin/http/client/http-config';
import { getUrlBasicCredentials } from '@tocsin/http/client/http-credentials';
import {
  getHeader,
  type HttpResponse,
  type HttpResult,
  isSuccess,
  retryAfter,
  statusText,
} from '@tocsin/http/client/http-result';
import { redact } from '@tocsin/http/client/redact';
import { UsageError } from '../command-line/command';
import type { FlagValues } from '../command-line/parse-flags';
import { VERSION } from '../command-line/version';
import { readToken, type Token } from './read-token';

/** The options for all HTTP clients that CLI commands create. */
export const HTTP_OPTIONS: HttpClientOptions = {
  userAgent: `Tocsin/${VERSION}`,
  clock: machineClock,
  environment: process.env,
};

/** An HTTP request that a CLI command sends to a notifier or an evaluator. */
interface CliRequest {
  /** A field that a notifier's response always has, so that another server's JSON isn't mistaken for a result. */
  readonly expectedField?: string;
  /** Default: `GET`. */
  readonly method?: 'GET' | 'POST' | 'DELETE';
  /** The path and optional query string, which are appended to the server's URL. */
  readonly path: string;
  /** Sent as JSON. */
  readonly body?: unknown;
  /** Additional headers, with lowercase names. */
  readonly headers?: Readonly<Record<string, string>>;
}

/** The connection settings for a request by `callApi`. */
export interface CallOptions {
  readonly timeoutMs: number;
  /** The path of a file with an `http_config`. Empty if there is none. */
  readonly httpConfigFile: string;
  /** Sent unless the URL or the `http_config` has credentials. */
  readonly token?: Token | null;
  /** The flag that gave the URL, without dashes, for error messages. */
  readonly urlFlag: string;
}

/** The HTTP settings without `--http.config.file`. Like amtool, the CLI then honors the proxy environment variables. */
const DEFAULT_CLIENT_CONFIG: HttpConfig = {
  ...DEFAULT_HTTP_CONFIG,
  proxy: { ...NO_PROXY_CONFIG, fromEnvironment: true },
};

/** The response body for an unknown path. An Alertmanager returns it if the CLI requests a Tocsin-only API path. */
const UNKNOWN_PATH = '404 page not found';

/** A shorter token could be an ordinary word in a successful response, so it is redacted only in errors. */
const MIN_DISTINCT_TOKEN_LENGTH = 16;

/** A limit that is far above the size of any real response. */
const MAX_RESPONSE_BYTES = 1024 * 1024 * 1024;

/**
 * Calls the notifier at `--notifier.url`; returns its JSON response. Throws a `UsageError` if the request fails or the
 * response isn't a notifier's.
 */
export async function callNotifier<Response>(flags: FlagValues, call: CliRequest): Promise<Response> {
  const response = parseJson(await callServer(flags, call));
  const { expectedField } = call;
  const isExpected =
    expectedField === undefined ? response !== undefined : Object.hasOwn(response ?? {}, expectedField);
  if (!isExpected) throw wrongServerError(flags, 'notifier');
  return response as Response;
}

/** Like `callNotifier`, for a GET request whose response is an array. */
export async function listFromNotifier<Item>(flags: FlagValues, path: string): Promise<Item[]> {
  const response = await callNotifier(flags, { path });
  if (!Array.isArray(response)) throw wrongServerError(flags, 'notifier');
  return response as Item[];
}

/**
 * Calls the evaluator at `--evaluator.url`; returns `data` of its response. Throws a `UsageError` if the request fails
 * or the response isn't an evaluator's.
 */
export async function callEvaluator<Data>(flags: FlagValues, call: CliRequest): Promise<Data> {
  return readData(await callServer(flags, call, 'evaluator.url'), flags, 'evaluator');
}

/**
 * Like `callEvaluator`, but asks the notifier for `forwardedPath` if there is no evaluator at the default address. The
 * notifier may know of one elsewhere.
 */
export async function readFromEvaluator<Data>(flags: FlagValues, path: string, forwardedPath = path): Promise<Data> {
  try {
    return await callEvaluator<Data>(flags, { path });
  } catch (error) {
    if (!isAbsentAtDefaultUrl(error, flags, 'evaluator.url')) throw error;
  }
  const absence = `no evaluator is running at ${flags.text('evaluator.url')}`;
  const body = await callServer(flags, { path: forwardedPath }).catch((error: unknown) => {
    if (!isAbsentAtDefaultUrl(error, flags, 'notifier.url')) throw error;
    throw new UsageError(
      `${absence}, and no notifier at ${flags.text('notifier.url')}; set --evaluator.url or --notifier.url`,
    );
  });
  if (body === '')
    throw new UsageError(`${absence}, and the notifier knows of none that has this data; set --evaluator.url`);
  return readData(body, flags, 'notifier');
}

function readData<Data>(body: string, flags: FlagValues, server: 'notifier' | 'evaluator'): Data {
  const response = parseJson(body) as { status?: string; data?: Data } | null | undefined;
  if (response?.status !== 'success' || response.data === undefined) throw wrongServerError(flags, server);
  return response.data;
}

function wrongServerError(flags: FlagValues, server: 'notifier' | 'evaluator'): UsageError {
  return new UsageError(`${hideUrlSecrets(flags.text(`${server}.url`))} is not a Tocsin ${server}`);
}

/** Returns whether a request failed because the user gave no URL, and nothing listens at the default one. */
export function isAbsentAtDefaultUrl(error: unknown, flags: FlagValues, urlFlag: string): boolean {
  return error instanceof UnreachableError && error.message.includes('connection refused') && !flags.isSet(urlFlag);
}

/** Calls the server that `urlFlag` names; returns the text of its response. */
export async function callServer(flags: FlagValues, call: CliRequest, urlFlag = 'notifier.url'): Promise<string> {
  return callApi(flags.text(urlFlag), call, toCallOptions(flags, urlFlag));
}

/** A request that got no HTTP response. */
export class UnreachableError extends UsageError {}

/** A response with an error status other than 401. */
export class ResponseError extends UsageError {
  constructor(
    message: string,
    readonly status: number,
  ) {
    super(message);
  }
}

/** Sends a request and returns the response body. Throws a `UsageError` with the server's message unless it is 2xx. */
export async function callApi(baseUrl: string, call: CliRequest, options: CallOptions): Promise<string> {
  const connection = await connect(baseUrl, call.path, options);
  const { client, url, headers, secrets } = connection;
  const hasBody = call.body !== undefined;
  const response = await client.request(call.method ?? 'GET', url.href, {
    headers: { ...headers, ...call.headers, ...(hasBody && { 'content-type': 'application/json' }) },
    ...(hasBody && { body: JSON.stringify(call.body) }),
    timeoutMs: options.timeoutMs,
    maxBodyBytes: MAX_RESPONSE_BYTES,
    baseUrl,
    secrets,
  });
  await client.close();
  if (response.kind === 'response' && isSuccess(response.status) && !isHtml(response)) {
    return redact(
      response.body,
      secrets.filter(({ length }) => length >= MIN_DISTINCT_TOKEN_LENGTH),
    );
  }
  throw toUsageError(response, connection, options);
}

/**
 * Like `callServer`, but streams the body of a successful response to `read`. `--timeout` limits only the wait for the
 * response headers, not the download. Throws a `UsageError` if the request fails, and rethrows the errors of `read`.
 */
export async function downloadFromServer<Result>(
  flags: FlagValues,
  call: Omit<CliRequest, 'body' | 'headers'>,
  urlFlag: string,
  read: (body: Readable) => Promise<Result>,
): Promise<Result> {
  const options = toCallOptions(flags, urlFlag);
  const baseUrl = flags.text(urlFlag);
  const connection = await connect(baseUrl, call.path, options);
  const { client, url, headers, secrets } = connection;
  try {
    const request = { headers, timeoutMs: options.timeoutMs, baseUrl, secrets };
    const response = await client.stream(call.method ?? 'GET', url.href, request);
    if (response.kind !== 'stream') throw toUsageError(response, connection, options);
    return await read(response.body).finally(() => response.body.destroy());
  } finally {
    await client.close();
  }
}

function toCallOptions(flags: FlagValues, urlFlag: string): CallOptions {
  return {
    timeoutMs: flags.durationMs('timeout'),
    httpConfigFile: flags.text('http.config.file'),
    token: readToken(flags),
    urlFlag,
  };
}

/** A client, and the address and credentials of its request. */
interface Connection {
  readonly client: HttpClient;
  readonly url: URL;
  readonly headers: Record<string, string>;
  /** What to redact if the server echoes it, besides the credentials in the URL and the `http_config`. */
  readonly secrets: readonly string[];
  /** Where the user has given the credentials, such as `the token in TOCSIN_TOKEN`. Null if there are none. */
  readonly credentials: string | null;
}

/** Creates a client, and chooses its credentials. Throws a `UsageError` if the URL or the `http_config` is invalid. */
async function connect(baseUrl: string, path: string, options: CallOptions): Promise<Connection> {
  const { httpConfigFile, token, urlFlag } = options;
  const { url, headers } = toTarget(baseUrl, path, httpConfigFile);
  const config = await loadClientConfig(httpConfigFile);
  const secrets = token ? [token.value] : [];
  const connection = { client: await createClient(config, httpConfigFile), url, headers, secrets };
  if ('authorization' in headers) return { ...connection, credentials: `the user and password in --${urlFlag}` };
  if (config.basicAuth ?? config.authorization ?? config.oauth2) {
    return { ...connection, credentials: `--http.config.file ${httpConfigFile}` };
  }
  if (!token) return { ...connection, credentials: null };
  const authorization = `Bearer ${token.value}`;
  return { ...connection, headers: { authorization }, credentials: `the token in ${token.source}` };
}

/** Returns the URL of a request, and a header with the credentials from `baseUrl`. Throws a `UsageError` if it is invalid. */
export function toTarget(baseUrl: string, pathAndQuery: string, httpConfigFile: string) {
  const { url, headers } = withoutCredentials(baseUrl);
  if (httpConfigFile !== '' && headers['authorization'] !== undefined) {
    throw new UsageError('a user in the URL and --http.config.file cannot be used together');
  }
  const [path = '', query = ''] = pathAndQuery.split('?', 2);
  url.pathname = url.pathname.replace(/(?<!\/)\/+$/, '') + path;
  url.search = query;
  return { url, headers };
}

function toUsageError(response: HttpResult, { url, credentials }: Connection, options: CallOptions): UsageError {
  if (response.kind === 'error') {
    const check = `check that Tocsin is running at this address, or set --${options.urlFlag}`;
    return new UnreachableError(`cannot reach ${url.origin}: ${response.message}; ${check}`);
  }
  if (response.status === 401) return new UsageError(describeUnauthorized(url, credentials, options));
  const waitMs = response.status === 429 ? retryAfter(response, machineClock.nowMs()) : null;
  const advice = waitMs === null ? '' : `; try again in ${Math.ceil(waitMs / 1000)} s`;
  const message = `${url.origin}: ${statusText(response)}: ${describeProblem(response, url)}${advice}`;
  return new ResponseError(message, response.status);
}

function describeUnauthorized({ origin }: URL, credentials: string | null, { urlFlag }: CallOptions): string {
  if (credentials !== null) return `${origin} rejected the credentials (401); check ${credentials}`;
  return `${origin} requires authentication (401); set TOCSIN_TOKEN, add credentials to --${urlFlag}, or use --http.config.file`;
}

/** Creates an HTTP client with the settings in `--http.config.file`, or with the defaults if `file` is empty. */
export async function openClient(file: string): Promise<HttpClient> {
  return createClient(await loadClientConfig(file), file);
}

async function loadClientConfig(file: string): Promise<HttpConfig> {
  return file === '' ? DEFAULT_CLIENT_CONFIG : (await import('./load-http-config')).loadHttpConfig(file);
}

async function createClient(config: HttpConfig, file: string): Promise<HttpClient> {
  // Imported only if needed, so that other commands start faster.
  const { HttpClient } = await import('@tocsin/http/client/http-client');
  try {
    return new HttpClient(config, HTTP_OPTIONS);
  } catch (error) {
    throw new UsageError(`--http.config.file ${file}: ${describeError(error)}`);
  }
}

function isHtml(response: HttpResponse): boolean {
  return getHeader(response, 'content-type')?.startsWith('text/html') ?? false;
}

function describeProblem(response: HttpResponse, { pathname }: URL): string {
  const byStatus = STATUS_CODES[response.status] ?? 'unknown status';
  if (isHtml(response)) return isSuccess(response.status) ? "got HTML, possibly a proxy's login form" : byStatus;
  // The second text is vmalert's.
  const isUnknown = response.body.trim() === UNKNOWN_PATH || response.body.includes('unsupported path requested');
  if (isUnknown && pathname.includes('/api/tocsin/v1/rules/')) {
    return "this command needs Tocsin's own evaluator, not Prometheus, vmalert, or a notifier; check --evaluator.url";
  }
  if (isUnknown) return `this server does not have ${pathname}: check its address`;
  return extractErrorMessage(response.body) || byStatus;
}

/** Moves credentials from the URL to a header, so that they stay out of errors and survive a redirect to HTTPS. */
function withoutCredentials(text: string): { url: URL; headers: Record<string, string> } {
  // An unescaped `/`, `?`, or `#` would turn the rest of a password into the host name, and the error would print it.
  if (/^https?:\/\/[^/?#:]*:[^/?#]*[/?#][^@]*@/.test(text)) {
    throw new UsageError('the password in the URL contains /, ?, or #; percent-encode it or use --http.config.file');
  }
  if (!/^https?:\/\//.test(text) || !URL.canParse(text)) {
    throw new UsageError(`expected a URL such as http://localhost:9093, got '${hideUrlSecrets(text)}'`);
  }
  const url = new URL(text);
  const basic = getUrlBasicCredentials(url);
  if (basic === null) return { url, headers: {} };
  url.username = '';
  url.password = '';
  return { url, headers: { authorization: `Basic ${basic}` } };
}
