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
}

/** A successful response whose body has not arrived yet. */
export interface HttpStream {
  readonly kind: 'stream';
  readonly status: number;
  /** By lower-case name. */
  readonly headers: Readonly<Record<string, string | string[] | undefined>>;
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
