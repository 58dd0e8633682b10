import { compress } from '@tocsin/common/snappy/snappy';
import type { Clock } from '@tocsin/common/time/clock';
import { isSecretName } from '@tocsin/config/secret';
import { HttpClient, type HttpClientOptions } from '@tocsin/http/client/http-client';
import {
  displayUrl,
  excerpt,
  type HttpResult,
  isSuccess,
  retryAfter,
  statusText,
} from '@tocsin/http/client/http-result';
import type { RemoteWriteConfig } from '@tocsin/prometheus-config/remote-write-config';

/** The 4xx statuses for which the same request may succeed later. */
const RETRYABLE: ReadonlySet<number> = new Set([401, 403, 404, 408, 425, 429]);

/** Prometheus rejects native histograms with status 500 if they are disabled. */
const DISABLED = /native histograms are disabled/;

const HEADERS = {
  'content-type': 'application/x-protobuf',
  'content-encoding': 'snappy',
  'x-prometheus-remote-write-version': '0.1.0',
};

type OnRequest = (sent: { readonly bytes: number; readonly durationMs: number }) => void;

/** Sends requests of remote write 1.0 to one target. */
export class RemoteWriteClient {
  private readonly http: HttpClient;
  private readonly displayUrl: string;
  private readonly clock: Clock;

  /** Throws if a TLS file is missing or invalid. */
  constructor(
    private readonly config: RemoteWriteConfig,
    options: HttpClientOptions,
    private readonly onRequest: OnRequest,
  ) {
    this.http = new HttpClient(config.http, options);
    this.displayUrl = displayUrl(config.url);
    this.clock = options.clock;
  }

  /** Concatenates requests from `encodeWriteRequest`, compresses them, and sends them as a single request. */
  async write(parts: readonly Uint8Array[], signal: AbortSignal): Promise<WriteOutcome> {
    const { url, headers, timeoutMs } = this.config;
    const body = compress(Buffer.concat(parts));
    const startedAtMs = this.clock.nowMs();
    // Any header can be a credential, but hiding a short value such as the tenant `1` would garble the server's errors.
    const secrets = Object.entries(headers).flatMap(([name, text]) =>
      isSecretName(name) || text.length >= 8 ? [text] : [],
    );
    const result = await this.http.post(url, { headers: { ...headers, ...HEADERS }, body, timeoutMs, signal, secrets });
    this.onRequest({ bytes: body.length, durationMs: this.clock.nowMs() - startedAtMs });
    return this.toOutcome(result);
  }

  close(): Promise<void> {
    return this.http.close();
  }

  private toOutcome(result: HttpResult): WriteOutcome {
    if (result.kind === 'error') {
      return { kind: 'failed', reason: `remote write to ${this.displayUrl}: ${result.message}`, retryAfterMs: null };
    }
    const { status, body } = result;
    if (isSuccess(status)) return { kind: 'written' };
    const said = body === '' ? '' : `: ${excerpt(body.trim())}`;
    const reason = `remote write to ${this.displayUrl}: status ${statusText(result)}${said}`;
    const isFinal = (status >= 400 && status < 500 && !RETRYABLE.has(status)) || DISABLED.test(body);
    if (isFinal) return { kind: 'rejected', reason };
    return { kind: 'failed', reason, retryAfterMs: retryAfter(result, this.clock.nowMs()) };
  }
}

/**
 * The result of a request. `failed` is worth retrying, whereas `rejected` means that the target will never accept it.
 */
export type WriteOutcome =
  | { readonly kind: 'written' }
  | { readonly kind: 'failed'; readonly reason: string; readonly retryAfterMs: number | null }
  | { readonly kind: 'rejected'; readonly reason: string };
