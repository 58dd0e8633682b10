import { Readable } from 'node:stream';
import { unzip } from 'node:zlib';
import type { Dispatcher } from 'undici';
import { EgressRefused } from './egress.client';
import { CredentialError } from './http-credentials.client';
import { headerOf, type HttpFailure, type HttpResult, type HttpStream } from './http-result';
import type { RequestLimit } from './request-limit.client';
import { wasIdle } from './undici.client';

export interface Exchange {
  /** Of the target, also when a proxy is used. */
  readonly origin: string;
  readonly path: string;
  readonly method: string;
  readonly headers: Record<string, string | string[]>;
  readonly body: string | Uint8Array | null;
  /** The rest of the response body is not read. */
  readonly maxBodyBytes: number;
  /** Whether to return the body of a successful response as a stream of any length. */
  readonly streams: boolean;
  /** Whether to return the body as `bytes`. */
  readonly asBytes: boolean;
  /** Whether the server may receive the request twice. */
  readonly isRepeatable: boolean;
}

/** Sends a request and returns the response. When the limit is reached, the connection is closed. */
export function exchange(
  dispatcher: Dispatcher,
  what: Exchange,
  limit: RequestLimit,
): Promise<HttpResult | HttpStream> {
  return new Promise((resolve) => {
    if (limit.reached) return resolve(limit.reached);
    const { origin, path, method, headers, body } = what;
    const send = (): void => {
      try {
        dispatcher.dispatch({ origin, path, method, headers, body } as Dispatcher.DispatchOptions, handler);
      } catch (error) {
        handler.end(failure(error));
      }
    };
    const handler = new Handler(what, resolve, limit, send);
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
    private readonly what: Exchange,
    private readonly resolve: (result: HttpResult | HttpStream) => void,
    private readonly limit: RequestLimit,
    private readonly sendAgain: () => void,
  ) {
    limit.onReached(() => this.cancel());
  }

  onRequestStart(controller: Dispatcher.DispatchController): void {
    this.controller = controller;
    this.limit.sending();
    // The limit may have been reached while it was waiting for a connection.
    if (this.ended) controller.abort(new Error('cancelled'));
  }

  onResponseStart(controller: Dispatcher.DispatchController, status: number, headers: HttpHeaders): void {
    this.status = status;
    this.headers = headers;
    this.limit.answering(status);
    if (!this.what.streams || this.ended || status < 200 || status >= 300) return;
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
    if (this.bytes > this.what.maxBodyBytes) this.respond(true);
  }

  onResponseEnd(): void {
    if (this.body === null) this.respond(false);
    else this.body.push(null);
  }

  onResponseError(_: Dispatcher.DispatchController, error: Error): void {
    // As Go does. Each of these errors ends an idle connection, so that a new one is used at last.
    if (!this.ended && this.what.isRepeatable && wasIdle(error)) return queueMicrotask(this.sendAgain);
    this.body?.destroy(error);
    this.end({ ...failure(error), isSent: this.controller !== null, ...(this.status > 0 && { status: this.status }) });
  }

  end(result: HttpResult | HttpStream): void {
    if (this.ended) return;
    this.ended = true;
    this.limit.onReached(null);
    this.resolve(result);
  }

  private respond(truncated: boolean): void {
    const { status, headers } = this;
    const { maxBodyBytes, asBytes } = this.what;
    const response = { kind: 'response', status, headers, truncated } as const;
    // As most receivers answer.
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
    if (this.limit.reached) this.end(this.limit.reached);
    this.controller?.abort(new Error('cancelled'));
  }
}

/** Some servers compress every response, although nobody asked for it. */
function isCompressed(headers: HttpHeaders): boolean {
  return /^(?:x-)?gzip$|^deflate$/i.test(headerOf({ headers }, 'content-encoding') ?? '');
}

/** The body as a stream with back pressure. Destroying it closes the connection. */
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

/** The result for an error that was thrown before anything was sent. */
export function failure(error: unknown): HttpFailure {
  const unsent = { kind: 'error', isSent: false } as const;
  if (error instanceof CredentialError) return { ...unsent, code: 'credentials', message: error.message };
  const cause = firstCause(error);
  const code = 'code' in cause ? String(cause.code) : '';
  const message = cause.message || code || 'unknown error';
  if (cause instanceof EgressRefused) return { ...unsent, code: 'refused', message };
  if (code === 'UND_ERR_CONNECT_TIMEOUT' || code === 'ETIMEDOUT') return { ...unsent, code: 'timeout', message };
  return { ...unsent, code: tlsCode.test(code) ? 'tls' : 'network', message };
}

const tlsCode = /^(?:ERR_TLS|ERR_SSL|ERR_OSSL|CERT_|UNABLE_TO_|EPROTO$)|SELF_SIGNED|CRL_|CERTIFICATE/;

/** If a host has several addresses, there is an error for each. */
function firstCause(error: unknown): Error {
  if (error instanceof AggregateError && error.errors.length > 0) return firstCause(error.errors[0]);
  return error instanceof Error ? error : new Error(String(error));
}
