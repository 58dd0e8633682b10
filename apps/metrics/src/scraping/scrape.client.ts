import { STATUS_CODES } from 'node:http';
import { promisify } from 'node:util';
import { gunzip, gunzipSync } from 'node:zlib';
import { getErrorCode } from '@tocsin/common/errors/error-code';
import { describeError } from '@tocsin/common/log/log';
import { clamp } from '@tocsin/common/order';
import { runInSlices } from '@tocsin/common/time/slices';
import type { CallMain } from '@tocsin/common/worker/channel';
import type { TextMap } from '@tocsin/go/maps';
import { quote } from '@tocsin/go/text/quote';
import { HttpClient, type HttpClientOptions } from '@tocsin/http/client/http-client';
import { getHeader, type HttpResponse, statusText } from '@tocsin/http/client/http-result';
import { SCRAPE_PROTOCOLS, type ScrapeConfig } from '@tocsin/prometheus-config/scrape-config';
import type { ExpositionFormat } from '../formats/exposition-parser';
import { convertProtobufToText } from '../formats/pushed-protobuf';
import type { ScrapeTarget } from './target-labels';

/** Why a scrape failed. */
export interface ScrapeError {
  readonly reason: string;
  /** The kind of limit that it exceeded; null if it was something else. */
  readonly limit: 'body size' | 'samples' | 'labels' | null;
}

export function scrapeError(reason: string, limit: ScrapeError['limit'] = null): ScrapeError {
  return { reason, limit };
}

/** A target's decompressed response and its format, or the reason why the scrape failed. */
export type ScrapeResponse =
  | { readonly ok: true; readonly bytes: Uint8Array; readonly format: ExpositionFormat }
  | { readonly ok: false; readonly error: ScrapeError };

/** Fetches scrape responses for the targets of one job. */
export interface ScrapeFetcher {
  /** Scrapes a target. Target and network errors are returned rather than thrown. */
  scrape(target: ScrapeTarget, signal: AbortSignal): Promise<ScrapeResponse>;
  close(): Promise<void>;
}

/** The size limit for a response if `body_size_limit` is not set. */
const MAX_RESPONSE_BYTES = 512 * 1024 * 1024;

/**
 * Larger responses, which can reach hundreds of megabytes, are decompressed in the thread pool. For smaller ones, the
 * handoff would cost more than the work.
 */
const MAX_SYNC_GUNZIP_BYTES = 64 * 1024;

const gunzipAsync = promisify(gunzip);

/** The HTTP client that scrapes the targets of one job. */
export class ScrapeClient implements ScrapeFetcher {
  /** The HTTP client. It is created during a scrape, so that unreadable TLS files fail that scrape and are retried. */
  private client: HttpClient | null = null;
  private readonly headers: TextMap;

  constructor(
    private readonly config: ScrapeConfig,
    private readonly options: HttpClientOptions,
  ) {
    this.headers = {
      accept: acceptHeader(config),
      'accept-encoding': config.enableCompression ? 'gzip' : 'identity',
    };
  }

  async scrape({ url, socketPath, timeoutMs }: ScrapeTarget, signal: AbortSignal): Promise<ScrapeResponse> {
    try {
      this.client ??= new HttpClient(this.config.http, this.options);
    } catch (error) {
      return failed(describeError(error));
    }
    const maxBytes = this.config.bodySizeLimit || MAX_RESPONSE_BYTES;
    const response = await this.client.request('GET', url, {
      headers: { ...this.headers, 'x-prometheus-scrape-timeout-seconds': String(timeoutMs / 1_000) },
      timeoutMs,
      signal,
      socketPath,
      // Prometheus also rejects a response whose size equals the limit.
      maxBodyBytes: maxBytes - 1,
      asBytes: true,
    });
    if (response.kind === 'error') return failed(response.message);
    if (response.status !== 200) {
      return failed(`server returned HTTP status ${statusText(response, STATUS_CODES[response.status])}`);
    }
    return this.toScrapeResponse(response, maxBytes);
  }

  async close(): Promise<void> {
    await this.client?.close();
  }

  private async toScrapeResponse(response: HttpResponse, maxBytes: number): Promise<ScrapeResponse> {
    const { bytes = new Uint8Array(), truncated } = response;
    const body = getHeader(response, 'content-encoding') === 'gzip' ? await unpacked(bytes, maxBytes) : bytes;
    if (truncated || body === 'too long') return failed('body size limit exceeded', 'body size');
    if (typeof body === 'string') return failed(body);
    // As in Prometheus, an empty response is a success in any format.
    if (body.length === 0) return { ok: true, bytes: body, format: 'text' };
    const type = getHeader(response, 'content-type') ?? '';
    const { fallbackProtocol } = this.config;
    const format = detectFormat(type) ?? detectFormat(fallbackProtocol ? SCRAPE_PROTOCOLS[fallbackProtocol] : '');
    if (format === undefined) {
      const what = type === '' ? 'response without Content-Type' : `unsupported Content-Type ${quote(type)}`;
      return failed(`${what}: check metrics_path, or set fallback_scrape_protocol if the response contains metrics`);
    }
    if (format !== 'protobuf') return { ok: true, bytes: body, format };
    const text = await runInSlices(convertProtobufToText(body, MAX_RESPONSE_BYTES));
    return typeof text === 'string' ? failed(text) : { ok: true, bytes: text, format: 'text' };
  }
}

function failed(reason: string, limit: ScrapeError['limit'] = null): ScrapeResponse {
  return { ok: false, error: scrapeError(reason, limit) };
}

async function unpacked(bytes: Uint8Array, maxBytes: number): Promise<Uint8Array | string> {
  const options = { maxOutputLength: maxBytes - 1, chunkSize: chunkSizeFor(bytes.length) };
  try {
    return bytes.length > MAX_SYNC_GUNZIP_BYTES ? await gunzipAsync(bytes, options) : gunzipSync(bytes, options);
  } catch (error) {
    const isTooLong = getErrorCode(error) === 'ERR_BUFFER_TOO_LARGE';
    return isTooLong ? 'too long' : `invalid gzip data: ${describeError(error)}`;
  }
}

/** Returns a buffer size that fits most responses in one piece, given that they expand about tenfold. */
function chunkSizeFor(packedBytes: number): number {
  return clamp(16 * packedBytes, 16 * 1024, 4 * 1024 * 1024);
}

const FORMATS: ReadonlyMap<string, ExpositionFormat | 'protobuf'> = new Map([
  ['application/vnd.google.protobuf', 'protobuf'],
  ['text/plain', 'text'],
  ['application/openmetrics-text', 'openmetrics'],
]);

/** Returns the format for a `Content-Type`, or undefined if it is unsupported. Source: Prometheus's `textparse.New`. */
function detectFormat(contentType: string): ExpositionFormat | 'protobuf' | undefined {
  const [mediaType = ''] = contentType.split(';');
  const format = FORMATS.get(mediaType.trim().toLowerCase());
  // Reject OpenMetrics 2.0, which writes a whole histogram on one line that our 1.0 parser can't read.
  return format === 'openmetrics' && /;\s*version="?2\./i.test(contentType) ? undefined : format;
}

/** The `Accept` header: the formats by preference, then anything. Source: Prometheus `scrape.acceptHeader`. */
function acceptHeader({ protocols, escaping }: Pick<ScrapeConfig, 'protocols' | 'escaping'>): string {
  // Start the weights at q=0.7 to match Prometheus, whose list of formats also includes OpenMetrics 2.0.
  const highest = 7;
  const types = protocols.map((protocol, at) => {
    const parameter = protocol.endsWith('1.0.0') ? `;escaping=${escaping}` : '';
    return `${SCRAPE_PROTOCOLS[protocol]}${parameter};q=0.${highest - at}`;
  });
  return [...types, `*/*;q=0.${highest - protocols.length}`].join(',');
}

/** Creates a fetcher that gets Tocsin's own metrics directly from the main thread, bypassing HTTP auth and TLS. */
export function createSelfFetcher(callMain: CallMain): ScrapeFetcher {
  return {
    scrape: async ({ url }) => {
      try {
        const text = String(await callMain('metricsAt', new URL(url).host));
        return { ok: true, bytes: Buffer.from(text), format: 'text' };
      } catch (error) {
        return failed(describeError(error));
      }
    },
    close: async () => {},
  };
}
