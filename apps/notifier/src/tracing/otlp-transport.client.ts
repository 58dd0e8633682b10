import { type ClientHttp2Session, connect, type IncomingHttpHeaders } from 'node:http2';
import { promisify } from 'node:util';
import { gzip } from 'node:zlib';
import { describeError } from '@tocsin/common/log/log';
import { lookupName } from '@tocsin/common/network/name-lookup';
import { tryDecodeUriComponent } from '@tocsin/go/net/url';
import { checkAddress, restrictLookup } from '@tocsin/http/client/egress';
import { HttpClient, type HttpClientOptions } from '@tocsin/http/client/http-client';
import { DEFAULT_HTTP_CONFIG, NO_PROXY_CONFIG, NO_TLS_CONFIG } from '@tocsin/http/client/http-config';
import { requestCredentials } from '@tocsin/http/client/http-credentials';
import { isSuccess } from '@tocsin/http/client/http-result';
import { redact } from '@tocsin/http/client/redact';
import { type TlsConnect, TlsOptions } from '@tocsin/http/client/tls-options';
import type { ExporterConfig } from './otel-environment.loader';

type ExportOutcome =
  | { readonly kind: 'sent' }
  /** `isRetryable`: a later attempt may succeed. */
  | { readonly kind: 'failed'; readonly reason: string; readonly isRetryable: boolean };

/** Sends batches of spans to a collector. `send` never rejects. */
export interface OtlpTransport {
  send(message: Uint8Array, signal: AbortSignal): Promise<ExportOutcome>;
  close(): Promise<void>;
}

/** Source: OTLP specification, OTLP/HTTP, retryable response codes. */
const RETRYABLE_STATUSES: ReadonlySet<number> = new Set([429, 502, 503, 504]);

/** Source: OTLP specification, OTLP/gRPC, retryable status codes: cancelled, deadline exceeded, resource exhausted,
 *  aborted, out of range, unavailable, data loss. */
const RETRYABLE_GRPC_CODES: ReadonlySet<number> = new Set([1, 4, 8, 10, 11, 14, 15]);

const zip = promisify(gzip);

/** OTLP over HTTP, protobuf. */
export class OtlpHttpTransport implements OtlpTransport {
  private readonly http: HttpClient;
  private readonly url: string;

  /** Throws when a TLS file cannot be read or used. */
  constructor(
    private readonly config: ExporterConfig,
    options: Omit<HttpClientOptions, 'spans'>,
  ) {
    this.url = `${config.insecure ? 'http' : 'https'}://${config.endpoint}${config.path}`;
    const { tls, headers } = config;
    const proxy = { ...NO_PROXY_CONFIG, fromEnvironment: true };
    this.http = new HttpClient({ ...DEFAULT_HTTP_CONFIG, tls: tls ?? NO_TLS_CONFIG, headers, proxy }, options);
  }

  async send(message: Uint8Array, signal: AbortSignal): Promise<ExportOutcome> {
    const { gzip: isZipped, timeoutMs } = this.config;
    const headers = {
      'content-type': 'application/x-protobuf',
      ...(isZipped && { 'content-encoding': 'gzip' }),
    };
    const result = await this.http.post(this.url, {
      headers,
      body: isZipped ? await zip(message) : message,
      timeoutMs,
      signal,
    });
    if (result.kind === 'error') return { kind: 'failed', reason: result.message, isRetryable: true };
    const { status } = result;
    if (isSuccess(status)) return { kind: 'sent' };
    return { kind: 'failed', reason: `status ${status}`, isRetryable: RETRYABLE_STATUSES.has(status) };
  }

  close(): Promise<void> {
    return this.http.close();
  }
}

const PATH = '/opentelemetry.proto.collector.trace.v1.TraceService/Export';
/** Prefix of a message: compression flag (1 byte) and length (4 bytes). */
const FRAME_BYTES = 5;

/**
 * OTLP over gRPC. Each export is a unary call, which is a POST over HTTP/2.
 *
 * There is no gRPC library here, because it would add more packages than the rest of tracing, one of them with an
 * install script.
 */
export class OtlpGrpcTransport implements OtlpTransport {
  private readonly tls: TlsOptions | null;
  private connection: { readonly session: ClientHttp2Session; readonly tls: TlsConnect | null } | null = null;

  /** Throws when a TLS file cannot be read or used. */
  constructor(
    private readonly config: ExporterConfig,
    private readonly options: Pick<HttpClientOptions, 'userAgent' | 'clock' | 'egress'>,
  ) {
    this.tls = config.tls === null || config.insecure ? null : new TlsOptions(config.tls);
  }

  async send(message: Uint8Array, signal: AbortSignal): Promise<ExportOutcome> {
    let secrets: readonly string[] = [];
    try {
      const credentials = await requestCredentials(
        { ...DEFAULT_HTTP_CONFIG, headers: this.config.headers },
        null,
        null,
      );
      ({ secrets } = credentials);
      const headers = { ...credentials.plain, ...credentials.secret, ...this.callHeaders() };
      const outcome = await this.call(headers, await this.frame(message), signal);
      return outcome.kind === 'sent' ? outcome : { ...outcome, reason: redact(outcome.reason, secrets) };
    } catch (error) {
      return { kind: 'failed', reason: redact(describeError(error), secrets), isRetryable: true };
    }
  }

  close(): Promise<void> {
    this.connection?.session.destroy();
    this.connection = null;
    return Promise.resolve();
  }

  private callHeaders(): Record<string, string> {
    return {
      ':method': 'POST',
      ':path': PATH,
      'content-type': 'application/grpc',
      'user-agent': this.options.userAgent,
      te: 'trailers',
      'grpc-timeout': `${this.config.timeoutMs}m`,
      ...(this.config.gzip && { 'grpc-encoding': 'gzip' }),
    };
  }

  private async frame(message: Uint8Array): Promise<Buffer> {
    const body = this.config.gzip ? await zip(message) : message;
    const frame = Buffer.alloc(FRAME_BYTES + body.length);
    frame.writeUInt8(this.config.gzip ? 1 : 0, 0);
    frame.writeUInt32BE(body.length, 1);
    frame.set(body, FRAME_BYTES);
    return frame;
  }

  private call(headers: Record<string, string | string[]>, body: Buffer, signal: AbortSignal): Promise<ExportOutcome> {
    return new Promise((resolve, reject) => {
      const session = this.session();
      const stream = session.request(headers);
      // The connection may be the cause, so the next call opens a new one.
      const cancel = (why: string): void => {
        stream.destroy(new Error(why));
        session.destroy();
      };
      const aborted = (): void => cancel('aborted');
      const { timeoutMs } = this.config;
      const timer = this.options.clock.setTimer(timeoutMs, () => cancel(`timed out after ${timeoutMs} ms`));
      signal.addEventListener('abort', aborted);
      let received: IncomingHttpHeaders = {};
      stream.on('response', (fields) => (received = fields));
      stream.on('trailers', (fields) => (received = { ...received, ...fields }));
      stream.on('error', reject);
      stream.on('close', () => {
        timer.cancel();
        signal.removeEventListener('abort', aborted);
        resolve(toExportOutcome(received));
      });
      if (signal.aborted) aborted();
      stream.resume();
      stream.end(body);
    });
  }

  /** Returns the open connection. Opens a new one if there is none or the certificates have changed. */
  private session(): ClientHttp2Session {
    const tls = this.tls?.current() ?? null;
    const open = this.connection;
    if (open !== null && open.tls === tls && !open.session.closed && !open.session.destroyed) return open.session;
    open?.session.close();
    const { egress } = this.options;
    const url = new URL(`${this.config.insecure ? 'http' : 'https'}://${this.config.endpoint}`);
    if (egress !== undefined) checkAddress(egress, url.hostname);
    const session = connect(url, { ...tls, lookup: egress ? restrictLookup(egress) : lookupName });
    // Running calls report their own errors. The idle connection must not keep the process alive.
    session.on('error', () => {});
    session.unref();
    this.connection = { session, tls };
    return session;
  }
}

/** Reads the gRPC status from headers and trailers. Source: gRPC over HTTP/2. */
function toExportOutcome(headers: IncomingHttpHeaders): ExportOutcome {
  const code = headers['grpc-status'];
  if (code === '0') return { kind: 'sent' };
  if (code === undefined) {
    const status = headers[':status'];
    const reason = status === undefined ? 'the connection was closed' : `no gRPC status, HTTP status ${status}`;
    return { kind: 'failed', reason, isRetryable: true };
  }
  const isRetryable = RETRYABLE_GRPC_CODES.has(Number(code));
  // The message should be percent-encoded, but some servers send plain text.
  const message = tryDecodeUriComponent(String(headers['grpc-message'] ?? ''));
  return { kind: 'failed', reason: `gRPC status ${String(code)}: ${message}`, isRetryable };
}
