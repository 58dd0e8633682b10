import { parseQuery, type QueryParameters } from '@tocsin/go/net/url';
import type { ApiRequest, ApiResponse } from '@tocsin/http/server/api-handler';

/** Largest body that clients may send, compressed or not. Source: remote write of Prometheus. */
export const MAX_BODY_BYTES = 32 * 1024 * 1024;

/** The header for 503 responses, which tells clients to retry after 5 seconds. */
export const RETRY_AFTER_HEADER = { 'retry-after': '5' } as const;

/** Creates a plain-text response, for people who read logs or use `curl`. */
export function createTextResponse(status: number, text: string, headers: ApiResponse['headers'] = {}): ApiResponse {
  return { status, headers: { 'content-type': 'text/plain; charset=utf-8', ...headers }, body: `${text}\n` };
}

const FORM = /^application\/x-www-form-urlencoded\s*(?:;|$)/i;

/** A request's parameters. Form values in the body take precedence over the URL's. Source: Go's `Request.FormValue`. */
export class RequestParameters {
  private readonly form: QueryParameters;
  private readonly url: QueryParameters;

  constructor({ method, search, headers, body }: Pick<ApiRequest, 'method' | 'search' | 'headers' | 'body'>) {
    const hasForm = method !== 'GET' && FORM.test(headers['content-type'] ?? '');
    this.form = hasForm ? parseQuery(Buffer.from(body).toString('utf8')) : {};
    this.url = parseQuery(search);
  }

  /** The first value, '' if there is none. */
  text(name: string): string {
    return this.all(name)[0] ?? '';
  }

  all(name: string): string[] {
    return [this.form, this.url].flatMap((parameters) => {
      return Object.hasOwn(parameters, name) ? (parameters[name] ?? []) : [];
    });
  }
}
