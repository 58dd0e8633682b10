import { Readable } from 'node:stream';
import { unzip } from 'node:zlib';
import type { Clock, Timer } from '@tocsin/common/time/clock';
import type { TextMap } from '@tocsin/go/maps';
import type { Dispatcher } from 'undici';
import { EgressBlockedError } from './egress';
import { CredentialError } from './http-credentials';
import { getHeader, type HttpFailure, type HttpResult, type HttpStream } from './http-result';
import { wasIdle } from './undici';

/** A large request body, which needn't be in memory as a whole. */
export interface ChunkedBody {
  readonly totalBytes: number;
  /** Returns the same chunks at every call, because a redirect sends the body again. No secret spans two chunks. */
  readChunks(): Iterable<Uint8Array>;
}

/** The content and options of an outgoing request. */
export interface HttpRequest {
  readonly headers?: TextMap | undefined;
  readonly body?: string | Uint8Array | ChunkedBody | undefined;
  readonly signal?: AbortSignal | undefined;
  /** Unix socket to connect to, instead of the host of the URL or a proxy. Default: none. */
  readonly socketPath?: string | undefined;
  /** The time limit, including redirects and fetching an OAuth token. By default, there is none. */
  readonly timeoutMs?: number | undefined;
  /** The size at which the response body is truncated. Default 64 KiB. */
  readonly maxBodyBytes?: number | undefined;
  /** Whether to return the body as bytes. Nothing removes secrets from them. Default false. */
  readonly asBytes?: boolean | undefined;
  /** Whether to resend the request if a reused keep-alive connection turns out to be closed. Default: only for GET. */
  readonly isRepeatable?: boolean | undefined;
  /**
   * Whether a 301, 302, or 303 is followed with a GET without a body, as in Go. By default, the method and body are
   * repeated.
   */
  readonly redirectsAsGet?: boolean | undefined;
  /** Secrets in headers and body. They are removed from the result if the server repeats them. */
  readonly secrets?: readonly string[] | undefined;
  /** Gets the secrets that the `http_config` adds, before the request is sent. Not called if they are unavailable. */
  readonly onCredentials?: ((secrets: readonly string[]) => void) | undefined;
  /**
   * The part of the URL that the user configured, if Tocsin appended a path or parameters to it. Only this part can be
   * secret, so the rest stays readable in errors. Default: the whole URL.
   */
  readonly baseUrl?: string | undefined;
  /** Whether to remove secrets also from successful responses. Default: only from errors. */
  readonly hidesSuccess?: boolean | undefined;
}

const MAX_BODY_BYTES = 64 * 1024;

/** A request that is being sent, including its redirects. */
export interface OutgoingRequest {
  readonly method: string;
  readonly request: HttpRequest;
  /** Whether to return the body of a successful response as a stream of any length. */
  readonly streams: boolean;
  readonly limit: RequestLimit;
}

/** Sends one request and returns the response. On a timeout or abort (`call.limit`), it closes the connection. */
export function exchange(
  dispatcher: Dispatcher,
  sent: Dispatcher.DispatchOptions,
  call: OutgoingRequest,
): Promise<HttpResult | HttpStream> {
  return new Promise((resolve) => {
    if (call.limit.reached) return resolve(call.limit.reached);
    const send = (): void => {
      try {
        dispatcher.dispatch(sent, handler);
      } catch (error) {
        handler.end(failure(error));
      }
    };
    const handler = new Handler(call, resolve, send);
    send();
  });
}

class Handler implements Dispatcher.DispatchHandler {
  private controller: Dispatcher.DispatchController | null = null;
  private ended = false;
  private status = 0;
  private headers: HttpHeaders = {};
  private readonly chunks: Buffer[] = [];
  private bytes = 0;
  private body: Readable | null = null;

  constructor(
    private readonly call: OutgoingRequest,
    private readonly resolve: (result: HttpResult | HttpStream) => void,
    private readonly sendAgain: () => void,
  ) {
    call.limit.onReached(() => this.cancel());
  }

  onRequestStart(controller: Dispatcher.DispatchController): void {
    this.controller = controller;
    this.call.limit.sending();
    // The request may have timed out or been aborted while it was waiting for a connection.
    if (this.ended) controller.abort(new Error('cancelled'));
  }

  onResponseStart(controller: Dispatcher.DispatchController, status: number, headers: HttpHeaders): void {
    this.status = status;
    this.headers = headers;
    this.call.limit.responding(status);
    if (!this.call.streams || this.ended || status < 200 || status >= 300) return;
    this.body = streamed(controller);
    this.end({ kind: 'stream', status, headers, body: this.body });
  }

  onResponseData(controller: Dispatcher.DispatchController, chunk: Buffer): void {
    if (this.body !== null) {
      if (!this.body.push(chunk)) controller.pause();
      return;
    }
    this.chunks.push(chunk);
    this.bytes += chunk.length;
    if (this.bytes > (this.call.request.maxBodyBytes ?? MAX_BODY_BYTES)) this.respond(true);
  }

  onResponseEnd(): void {
    if (this.body === null) this.respond(false);
    else this.body.push(null);
  }

  onResponseError(_: Dispatcher.DispatchController, error: Error): void {
    const { isRepeatable = this.call.method === 'GET' } = this.call.request;
    // Retry on a stale keep-alive connection, as Go does. This can't loop forever, because each failure removes one
    // stale connection from the pool.
    if (!this.ended && isRepeatable && wasIdle(error)) return queueMicrotask(this.sendAgain);
    this.body?.destroy(error);
    this.end({ ...failure(error), isSent: this.controller !== null, ...(this.status > 0 && { status: this.status }) });
  }

  end(result: HttpResult | HttpStream): void {
    if (this.ended) return;
    this.ended = true;
    this.call.limit.onReached(null);
    this.resolve(result);
  }

  private respond(truncated: boolean): void {
    const { status, headers } = this;
    const { maxBodyBytes = MAX_BODY_BYTES, asBytes } = this.call.request;
    const response = { kind: 'response', status, headers, truncated } as const;
    // Fast path: most receivers respond with an empty body.
    if (this.bytes === 0 && !asBytes) return this.end({ ...response, body: '' });
    const bytes = Buffer.concat(this.chunks).subarray(0, maxBodyBytes);
    if (asBytes) this.end({ ...response, body: '', bytes });
    else if (truncated || !isCompressed(this.headers)) this.end({ ...response, body: bytes.toString() });
    else {
      unzip(bytes, { maxOutputLength: maxBodyBytes }, (error, unpacked) => {
        const isTooLong = error !== null && 'code' in error && error.code === 'ERR_BUFFER_TOO_LARGE';
        const body = isTooLong ? '' : (error === null ? unpacked : bytes).toString();
        this.end({ ...response, body, truncated: isTooLong });
      });
    }
    if (truncated) this.controller?.abort(new Error('response is too long'));
  }

  private cancel(): void {
    if (this.call.limit.reached) this.end(this.call.limit.reached);
    this.controller?.abort(new Error('cancelled'));
  }
}

/** Returns whether the body is compressed. Some servers compress every response, even without `Accept-Encoding`. */
function isCompressed(headers: HttpHeaders): boolean {
  return /^(?:x-)?gzip$|^deflate$/i.test(getHeader({ headers }, 'content-encoding') ?? '');
}

/** Returns the body as a stream with backpressure. Destroying it closes the connection. */
function streamed(controller: Dispatcher.DispatchController): Readable {
  return new Readable({
    read: () => controller.resume(),
    destroy: (error, done) => {
      controller.abort(error ?? new Error('cancelled'));
      done(error);
    },
  });
}

type HttpHeaders = Record<string, string | string[] | undefined>;

/** Converts an error to a result, assuming that nothing has been sent yet. */
export function failure(error: unknown): HttpFailure {
  const unsent = { kind: 'error', isSent: false } as const;
  if (error instanceof CredentialError) return { ...unsent, code: 'credentials', message: error.message };
  const cause = firstCause(error);
  const code = 'code' in cause ? String(cause.code) : '';
  const message = cause.message || code || 'unknown error';
  if (cause instanceof EgressBlockedError) return { ...unsent, code: 'refused', message };
  if (code === 'UND_ERR_CONNECT_TIMEOUT' || code === 'ETIMEDOUT') return { ...unsent, code: 'timeout', message };
  return { ...unsent, code: tlsCode.test(code) ? 'tls' : 'network', message };
}

const tlsCode = /^(?:ERR_TLS|ERR_SSL|ERR_OSSL|CERT_|UNABLE_TO_|EPROTO$)|SELF_SIGNED|CRL_|CERTIFICATE/;

/** Unwraps an `AggregateError`, which has one error for each address of a host, and returns the first error. */
function firstCause(error: unknown): Error {
  if (error instanceof AggregateError && error.errors.length > 0) return firstCause(error.errors[0]);
  return error instanceof Error ? error : new Error(String(error));
}

/**
 * The timeout and abort signal of one request, combined. It replaces `AbortSignal.any`, which is too slow to create for
 * every notification.
 */
export class RequestLimit {
  private why: HttpFailure | null = null;
  private isSent = false;
  private status: number | null = null;
  private readonly timer: Timer | null;
  private resolve: ((failure: HttpFailure) => void) | null = null;
  /** Stops the current step of the request. */
  private stop: (() => void) | null = null;

  constructor(
    clock: Clock,
    timeoutMs: number | undefined,
    private readonly caller: AbortSignal | undefined,
  ) {
    this.timer =
      timeoutMs === undefined
        ? null
        : clock.setTimer(timeoutMs, () => this.end('timeout', `timed out after ${timeoutMs} ms`));
    caller?.addEventListener('abort', this.aborted);
    if (caller?.aborted) this.aborted();
  }

  /** Why the request was ended, or null if it may continue. */
  get reached(): HttpFailure | null {
    return this.why;
  }

  /** Registers the function that cancels the request's current step. Pass null when that step is done. */
  onReached(stop: (() => void) | null): void {
    this.stop = stop;
    this.status = null;
  }

  /** Records that the server may receive the request from now on. */
  sending(): void {
    this.isSent = true;
  }

  /** Records that the response has begun. */
  responding(status: number): void {
    this.status = status;
  }

  /**
   * Returns the result of `work`, or a failure if the request times out or is aborted first. `work` must not reject.
   */
  race<T>(work: Promise<T>): Promise<T | HttpFailure> {
    if (this.why) return Promise.resolve(this.why);
    return new Promise((resolve) => {
      this.resolve = resolve;
      void work.then(resolve);
    });
  }

  clear(): void {
    this.timer?.cancel();
    this.caller?.removeEventListener('abort', this.aborted);
  }

  private readonly aborted = (): void => {
    const reason: unknown = this.caller?.reason;
    if (reason instanceof Error && reason.name === 'TimeoutError') this.end('timeout', reason.message);
    else this.end('aborted', 'aborted');
  };

  private end(code: HttpFailure['code'], message: string): void {
    if (this.why) return;
    this.why = {
      kind: 'error',
      code,
      message,
      isSent: this.isSent,
      ...(this.status !== null && { status: this.status }),
    };
    this.stop?.();
    this.resolve?.(this.why);
  }
}
