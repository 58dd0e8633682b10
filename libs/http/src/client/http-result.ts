import type { Readable } from 'node:stream';

/** The result of a request, without credentials or secret parts of the URL. */
export type HttpResult = HttpResponse | HttpFailure;

/** A complete HTTP response, with any status. */
export interface HttpResponse {
  readonly kind: 'response';
  readonly status: number;
  /** By lower-case name. */
  readonly headers: Readonly<Record<string, string | string[] | undefined>>;
  /** Empty if the request asked for `bytes`. */
  readonly body: string;
  /** The body as it arrived, if the request asked for it. */
  readonly bytes?: Uint8Array;
  /** Whether the body was longer than the limit. */
  readonly truncated: boolean;
  /**
   * The redacted target of the last redirect, for messages. If it wasn't followed, `status` is that of the redirect.
   */
  readonly redirectedTo?: string;
  /** The status of the redirect that turned the request into a GET without a body. Absent if there was none. */
  readonly turnedIntoGetBy?: number;
}

/** A successful response whose body has not arrived yet. */
export interface HttpStream extends Pick<HttpResponse, 'status' | 'headers'> {
  readonly kind: 'stream';
  /** Must be read or destroyed. Fails if the server does not complete it. */
  readonly body: Readable;
}

/** A request that got no complete response. */
export interface HttpFailure {
  readonly kind: 'error';
  /**
   * The cause. `credentials` means that a secret file or an OAuth token was unavailable. `refused` means that Tocsin's
   * own restrictions on outgoing connections (`EgressPolicy`) blocked the request.
   */
  readonly code: 'timeout' | 'aborted' | 'network' | 'tls' | 'credentials' | 'refused';
  /** A readable reason, without the URL. */
  readonly message: string;
  /** Whether the server may have received the request. */
  readonly isSent: boolean;
  /** Set if the status arrived, but not the whole response. */
  readonly status?: number;
}

export function isSuccess(status: number): boolean {
  return status >= 200 && status < 300;
}

/** Returns a response header by its lowercase name. If it occurs several times, returns the first value. */
export function getHeader(response: Pick<HttpResponse, 'headers'>, name: string): string | undefined {
  const value = response.headers[name];
  return Array.isArray(value) ? value[0] : value;
}

/**
 * Formats a status for messages: `401`, or `401 (redirected to https://login.example/start)`. `phrase` follows the
 * number.
 */
export function statusText(
  { status, redirectedTo }: Pick<HttpResponse, 'status' | 'redirectedTo'>,
  phrase = '',
): string {
  const text = `${status} ${phrase}`.trim();
  return redirectedTo === undefined ? text : `${text} (redirected to ${redirectedTo})`;
}

/**
 * Returns whether a response reports a rate limit. Old Rocket.Chat uses 400 for that; GitHub and PagerDuty's v1 API use
 * 403.
 */
export function isRateLimited({ status, body }: Pick<HttpResponse, 'status' | 'body'>): boolean {
  return (
    status === 429 || ((status === 400 || status === 403) && /\b(?:too[- ]many[- ]requests|rate[- ]limit)/i.test(body))
  );
}

/**
 * Returns how long a response asks the client to wait, ms, or null if it doesn't say. It reads `Retry-After`, and the
 * JSON field `retry_after` of Telegram and Discord.
 */
export function retryAfter(response: HttpResponse, nowMs: number): number | null {
  // Without a version in the URL, Discord sends `Retry-After` in milliseconds. Its other header is always in seconds.
  const discord = response.status === 429 ? getHeader(response, 'x-ratelimit-reset-after') : undefined;
  const header = (discord ?? getHeader(response, 'retry-after') ?? '').trim();
  if (/^\d+(?:\.\d+)?$/.test(header)) return Math.ceil(Number(header) * 1000);
  // `Date.parse` also accepts other texts, such as -5.
  const dateMs = /^[A-Za-z]{3}/.test(header) ? Date.parse(header) : NaN;
  if (!Number.isNaN(dateMs)) return Math.max(0, dateMs - nowMs);
  const seconds = /"retry_after"\s*:\s*(\d+(?:\.\d+)?)/.exec(response.body)?.[1];
  return seconds === undefined ? null : Math.ceil(Number(seconds) * 1000);
}

const UNKNOWN_AUTHORITY = 'the certificate is signed by an unknown authority';

/** Messages of Node.js, undici and OpenSSL, and what to say instead. */
const REASONS: readonly (readonly [RegExp, string])[] = [
  [/^connect ECONNREFUSED\b/, 'connection refused'],
  // These two come from Unix sockets.
  [/^connect ENOENT (.+)$/, 'no such socket: $1'],
  [/^connect EACCES (.+)$/, 'permission denied: $1'],
  [/^connect (?:EHOSTUNREACH|ENETUNREACH)\b/, 'no route to host'],
  [/^connect ETIMEDOUT\b|^Connect Timeout Error/, 'connecting timed out'],
  [/^timed out after (\d+)000 ms$/, 'timed out after $1 s'],
  // This comes from `AbortSignal.timeout`.
  [/^The operation was aborted due to timeout$/, 'timed out'],
  [/^getaddrinfo ENOTFOUND (\S+)$/, 'no such host: $1'],
  [/^getaddrinfo EAI_AGAIN (\S+)$/, 'DNS does not respond: looking up $1 failed'],
  [/^read ECONNRESET$|^write EPIPE$|^other side closed$|^socket hang up$/, 'the server closed the connection'],
  [/does not match the HTTP\/1\.1 protocol/, 'the response is not HTTP'],
  [/:wrong version number:/, 'the server does not use TLS on this port'],
  [/^self[- ]signed certificate|^unable to (?:verify the first|get (?:local )?issuer) certificate/, UNKNOWN_AUTHORITY],
  [/^certificate has expired$/, 'the certificate has expired'],
  [/^Hostname\/IP does not match certificate's altnames/, 'the certificate is for another name'],
  [/^Invalid URL protocol/, 'the scheme must be http or https'],
];

/** Rewrites a low-level connection error in plain words. Returns unknown messages unchanged. */
export function describeNetworkError(message: string): string {
  const reason = message.trim();
  const known = REASONS.find(([pattern]) => pattern.test(reason));
  if (known === undefined) return reason;
  const [pattern, words] = known;
  return words.replace('$1', pattern.exec(reason)?.[1] ?? '');
}

/**
 * Explains why a URL is invalid if its host name ends in a number, or else returns null. Go resolves such names, but
 * the WHATWG URL standard treats them as IP addresses.
 */
export function describeNumericHost(url: string): string | null {
  const [, host = ''] = /^\w+:\/\/(?:[^/?#]*@)?([^/?#:]*)/.exec(url) ?? [];
  const last = host.replace(/\.$/, '').split('.').at(-1) ?? '';
  if (URL.canParse(url) || !/^(?:\d+|0x[\da-f]*)$/i.test(last)) return null;
  return `${host} is not an IP address, and the last part of a name must not be a number: use an alias`;
}

/** Returns a URL without its credentials and query, for messages and metric labels. */
export function displayUrl(url: string): string {
  const { protocol, host, pathname } = new URL(url);
  return `${protocol}//${host}${pathname.replace(/(?<!\/)\/+$/, '')}`;
}

/** Shortens external text, such as an unexpected response body, to one line. Truncated text ends with `…`. */
export function excerpt(text: string, maxLength = 120): string {
  const line = text.trim().replace(/\s+/g, ' ');
  if (line.length <= maxLength) return line;
  // Drop a trailing high surrogate, in case the cut split a character in half.
  return `${line.slice(0, maxLength - 1).replace(/[\ud800-\udbff]$/, '')}…`;
}
