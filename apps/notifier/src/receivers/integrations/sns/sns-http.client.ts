import { mapValues } from '@tocsin/common/records';
import type { TextMap } from '@tocsin/go/maps';
import type { HttpClient } from '@tocsin/http/client/http-client';
import { type HttpFailure, isSuccess } from '@tocsin/http/client/http-result';

/** The timeout of SDK requests that have no abort signal, such as requests for credentials. */
const TIMEOUT_MS = 30_000;

/** The error for a request to AWS that got no response. */
export class SnsTransportError extends Error {
  constructor(readonly failure: HttpFailure) {
    super(failure.message);
  }
}

interface SdkRequest {
  readonly method: string;
  readonly protocol: string;
  readonly hostname: string;
  readonly port?: number | undefined;
  readonly path: string;
  readonly query?: Readonly<Record<string, string | string[] | null>> | undefined;
  readonly headers: TextMap;
  readonly body?: unknown;
}

/** A request handler for the AWS SDK that uses Tocsin's HTTP client, so that `http_config` applies. */
export class SnsHttp {
  readonly metadata = { handlerProtocol: 'http/1.1' };

  constructor(private readonly http: HttpClient) {}

  /**
   * Sends a request. Rejects with `SnsTransportError` if there is no response, and with `Error` if the response is
   * HTML.
   */
  async handle(request: SdkRequest, { abortSignal }: { abortSignal?: unknown } = {}) {
    const headers = lowerCase(request.headers);
    const result = await this.http.request(request.method, buildUrl(request), {
      headers,
      ...(isBody(request.body) && { body: request.body }),
      ...(abortSignal instanceof AbortSignal ? { signal: abortSignal } : { timeoutMs: TIMEOUT_MS }),
      secrets: [headers['authorization'] ?? '', headers['x-amz-security-token'] ?? ''],
    });
    if (result.kind === 'error') throw new SnsTransportError(result);
    // The SDK would treat HTML that happens to be valid XML as a success.
    if (isSuccess(result.status) && /<html[\s>]/i.test(result.body))
      throw new Error('expected a response from AWS, got a web page, perhaps the login of a proxy');
    const received = mapValues(result.headers, (value = '') => String(value));
    return {
      response: { statusCode: result.status, headers: received, body: Buffer.from(result.body) },
    };
  }

  /** The SDK requires this method. It does nothing, because all HTTP settings come from `http_config`. */
  updateHttpClientConfig(): void {}

  httpHandlerConfigs(): object {
    return {};
  }
}

function lowerCase(headers: TextMap): Record<string, string> {
  return Object.fromEntries(Object.entries(headers).map(([name, value]) => [name.toLowerCase(), value]));
}

function isBody(body: unknown): body is string | Uint8Array {
  return typeof body === 'string' || body instanceof Uint8Array;
}

function buildUrl({ protocol, hostname, port, path, query = {} }: SdkRequest): string {
  const parameters = Object.entries(query).flatMap(([name, value]) =>
    [value]
      .flat()
      .map((item) =>
        item === null ? encodeURIComponent(name) : `${encodeURIComponent(name)}=${encodeURIComponent(item)}`,
      ),
  );
  const host = hostname.includes(':') && !hostname.startsWith('[') ? `[${hostname}]` : hostname;
  return `${protocol}//${host}${port === undefined ? '' : `:${port}`}${path}${parameters.length > 0 ? '?' : ''}${parameters.join('&')}`;
}
