import { HttpClient, type HttpClientOptions } from '@tocsin/http/client/http-client.client';
import { DEFAULT_HTTP_CONFIG } from '@tocsin/http/client/http-config';
import type { EvaluatorResponse } from './rule-lookup';

/** The base URL of an evaluator, or the evaluator of this process, which is called directly. Null: none is configured. With
 *  several evaluators any of them will do: each knows the state of all rules. */
export type KnownEvaluator = string | { get(path: string): Promise<{ status: number; body: string }> } | null;

/** Enough for slow queries. */
const TIMEOUT_MS = 60_000;
const MAX_BYTES = 64 * 1024 * 1024;

/** Requests rules and metrics from an evaluator for the web page. */
export class EvaluatorClient {
  private readonly http: HttpClient;

  constructor(
    private readonly evaluator: () => KnownEvaluator,
    options: HttpClientOptions,
  ) {
    this.http = new HttpClient(DEFAULT_HTTP_CONFIG, options);
  }

  /** `path` is relative to the evaluator's URL, such as `api/v1/rules?type=alert`. */
  async get(path: string, timeoutMs = TIMEOUT_MS): Promise<EvaluatorResponse> {
    const evaluator = this.evaluator();
    if (evaluator === null) return { kind: 'no evaluator' };
    return typeof evaluator === 'string'
      ? this.request(`${evaluator.replace(/(?<!\/)\/+$/, '')}/${path}`, timeoutMs)
      : { kind: 'response', ...(await evaluator.get(`/${path}`)) };
  }

  close(): Promise<void> {
    return this.http.close();
  }

  private async request(url: string, timeoutMs: number): Promise<EvaluatorResponse> {
    const request = { headers: { accept: 'application/json' }, timeoutMs, maxBodyBytes: MAX_BYTES };
    const result = await this.http.request('GET', url, request);
    if (result.kind === 'error') return { kind: 'failed', reason: `evaluator unavailable: ${result.message}` };
    if (result.truncated) return { kind: 'failed', reason: `response of the evaluator exceeds ${MAX_BYTES} bytes` };
    // The evaluator refused the notifier's credentials. With the same status, the browser would ask the user for a password.
    if (result.status === 401 || result.status === 403) {
      return { kind: 'failed', reason: `the evaluator refused the notifier: ${result.status}`, isRejected: true };
    }
    return { kind: 'response', status: result.status, body: result.body };
  }
}
