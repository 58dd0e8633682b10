import type { Readable } from 'node:stream';

/** The result of a request, without credentials or secret parts of the URL. */
export type HttpResult = HttpResponse | HttpFailure;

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
  /** Where the request was redirected to, for messages. If that was not followed, the status is that of the redirect. */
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

export interface HttpFailure {
  readonly kind: 'error';
  /** `credentials`: a file could not be read, or a token not be fetched. `refused`: see `EgressPolicy`. */
  readonly code: 'timeout' | 'aborted' | 'network' | 'tls' | 'credentials' | 'refused';
  /** In plain words, without the URL. */
  readonly message: string;
  /** Whether the server may have received the request. */
  readonly isSent: boolean;
  /** Set if the status arrived, but not the whole response. */
  readonly status?: number;
}

export function isSuccess(status: number): boolean {
  return status >= 200 && status < 300;
}

/** A response header; the first one if there are several. */
export function headerOf(response: Pick<HttpResponse, 'headers'>, name: string): string | undefined {
  const value = response.headers[name];
  return Array.isArray(value) ? value[0] : value;
}

/** The status for messages: `401`, or `401 (redirected to https://login.example/start)`. `phrase` follows the number. */
export function statusText(
  { status, redirectedTo }: Pick<HttpResponse, 'status' | 'redirectedTo'>,
  phrase = '',
): string {
  const text = `${status} ${phrase}`.trim();
  return redirectedTo === undefined ? text : `${text} (redirected to ${redirectedTo})`;
}

/** Whether the server got too many requests. Old versions of Rocket.Chat answer 400 then, PagerDuty's first API and
 *  GitHub 403. */
export function isRateLimited({ status, body }: Pick<HttpResponse, 'status' | 'body'>): boolean {
  return (
    status === 429 || ((status === 400 || status === 403) && /\b(?:too[- ]many[- ]requests|rate[- ]limit)/i.test(body))
  );
}

/** How long a response asks to wait before the next attempt, ms: `Retry-After`, or `retry_after` in JSON, which Telegram and Discord send.
 *  Null: it does not say so. */
export function retryAfter(response: HttpResponse, nowMs: number): number | null {
  // Without a version in the URL, Discord sends `Retry-After` in milliseconds. Its other header is always in seconds.
  const discord = response.status === 429 ? headerOf(response, 'x-ratelimit-reset-after') : undefined;
  const header = (discord ?? headerOf(response, 'retry-after') ?? '').trim();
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
  // Of Unix sockets.
  [/^connect ENOENT (.+)$/, 'no such socket: $1'],
  [/^connect EACCES (.+)$/, 'permission denied: $1'],
  [/^connect (?:EHOSTUNREACH|ENETUNREACH)\b/, 'no route to host'],
  [/^connect ETIMEDOUT\b|^Connect Timeout Error/, 'connecting timed out'],
  [/^timed out after (\d+)000 ms$/, 'timed out after $1 s'],
  // Of `AbortSignal.timeout`.
  [/^The operation was aborted due to timeout$/, 'timed out'],
  [/^getaddrinfo ENOTFOUND (\S+)$/, 'no such host: $1'],
  [/^getaddrinfo EAI_AGAIN (\S+)$/, 'DNS does not answer: looking up $1 failed'],
  [/^read ECONNRESET$|^write EPIPE$|^other side closed$|^socket hang up$/, 'the server closed the connection'],
  [/does not match the HTTP\/1\.1 protocol/, 'the answer is not HTTP'],
  [/:wrong version number:/, 'the server does not use TLS on this port'],
  [/^self[- ]signed certificate|^unable to (?:verify the first|get (?:local )?issuer) certificate/, UNKNOWN_AUTHORITY],
  [/^certificate has expired$/, 'the certificate has expired'],
  [/^Hostname\/IP does not match certificate's altnames/, 'the certificate is for another name'],
  [/^Invalid URL protocol/, 'the scheme must be http or https'],
];

/** Why a connection or request failed, in plain words. */
export function plainReason(message: string): string {
  const reason = message.trim();
  const known = REASONS.find(([pattern]) => pattern.test(reason));
  if (known === undefined) return reason;
  const [pattern, words] = known;
  return words.replace('$1', pattern.exec(reason)?.[1] ?? '');
}

/** Why a URL is invalid if its host ends in a number; otherwise null. Go looks up such names, but by the standard for URLs they can
 *  only be IP addresses. */
export function whyNoAddress(url: string): string | null {
  const [, host = ''] = /^\w+:\/\/(?:[^/?#]*@)?([^/?#:]*)/.exec(url) ?? [];
  const last = host.replace(/\.$/, '').split('.').at(-1) ?? '';
  if (URL.canParse(url) || !/^(?:\d+|0x[\da-f]*)$/i.test(last)) return null;
  return `${host} is not an IP address, and the last part of a name must not be a number: use an alias`;
}

/** A URL for messages and metric labels: without credentials and parameters. */
export function displayUrl(url: string): string {
  const { protocol, host, pathname } = new URL(url);
  return `${protocol}//${host}${pathname.replace(/(?<!\/)\/+$/, '')}`;
}

/** The beginning of a text from elsewhere, such as an unexpected response, on one line. If it is cut, it ends with `…`. */
export function excerpt(text: string, maxLength = 120): string {
  const line = text.trim().replace(/\s+/g, ' ');
  if (line.length <= maxLength) return line;
  // Half of a surrogate pair is no character.
  return `${line.slice(0, maxLength - 1).replace(/[\ud800-\udbff]$/, '')}…`;
}
