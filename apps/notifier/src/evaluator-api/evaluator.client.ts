import { Injectable } from '@nestjs/common';
import { OnStop } from '@tocsin/common/lifecycle/lifecycle.service';
import { runInSlices } from '@tocsin/common/time/slices';
import { formatPrometheusDuration } from '@tocsin/common/time/prometheus-duration';
import { HttpClient, HttpClientOptions } from '@tocsin/http/client/http-client';
import { DEFAULT_HTTP_CONFIG, type HttpConfig } from '@tocsin/http/client/http-config';
import { hideTargetSecrets, hideWarningSecrets } from '@tocsin/http/client/reported-secrets';
import { RemoteEvaluatorClient } from './remote-evaluator.client';
import { type Evaluator, EVALUATOR_TIMEOUT_MS, type EvaluatorResponse, readResponseData } from './rule-lookup';

/**
 * The base URLs of one or more evaluators, or the evaluator of this process, which is called directly. Null if none is
 * configured. Any evaluator of a cluster will do, because each knows the state of all rules. The URLs may also
 * be those of Prometheus or vmalert replicas.
 */
export type KnownEvaluator = readonly string[] | LocalEvaluator | null;

interface LocalEvaluator {
  /** Throws when `signal` aborts, which also cancels the request to the datasource. */
  get(path: string, signal: AbortSignal): Promise<{ status: number; body: string }>;
}

/** The settings for reaching an evaluator. */
export abstract class EvaluatorOptions {
  /** Returns the evaluator whose rules the web UI shows: the one in this process, or that of `--evaluator.url`. */
  abstract readonly evaluator: () => KnownEvaluator;
  /** Credentials and TLS settings for the evaluators. Default: none. Source: `--evaluator.http-config-file`. */
  abstract readonly evaluatorHttp?: HttpConfig;
}

interface ServedResponse {
  readonly response: EvaluatorResponse;
  /** Sends further requests to the same evaluator, without failover. */
  readonly server: Evaluator;
}

/** The default timeout for a remote server, which allows for slow queries. */
const TIMEOUT_MS = 60_000;
const MAX_BYTES = 64 * 1024 * 1024;

/** Requests rules and metrics from an evaluator, for the web UI and `tocsin explain`. */
@Injectable()
export class EvaluatorClient {
  private readonly http: HttpClient;
  private readonly remotesByUrl = new Map<string, Evaluator>();
  /** The base URL that responded last. It is tried first, so that a stopped evaluator delays only one request. */
  private preferredUrl: string | null = null;

  constructor(
    private readonly options: EvaluatorOptions,
    private readonly client: HttpClientOptions,
  ) {
    // A flag names the evaluator, not the configuration, so the limits on where receivers may send do not apply.
    this.http = new HttpClient(options.evaluatorHttp ?? DEFAULT_HTTP_CONFIG, client);
  }

  /** Sends a GET request. `path` is relative to the evaluator's URL, such as `api/v1/rules?type=alert`. */
  async get(path: string, timeoutMs?: number, maxBytes?: number): Promise<EvaluatorResponse> {
    return (await this.getWithServer(path, timeoutMs, maxBytes)).response;
  }

  /** Like `get`, but also returns the evaluator that responded, for requests whose responses must belong together. */
  async getWithServer(path: string, timeoutMs?: number, maxBytes?: number): Promise<ServedResponse> {
    const evaluator = this.options.evaluator();
    if (evaluator === null) return { response: { kind: 'no evaluator' }, server: this };
    if (!('get' in evaluator)) return this.requestWithFailover(evaluator, path, timeoutMs ?? TIMEOUT_MS, maxBytes);
    return { response: await this.requestLocally(evaluator, path, timeoutMs), server: this };
  }

  /** Returns the evaluators of `--evaluator.url`, except for the one that responded last. */
  listStandbys(): Evaluator[] {
    const evaluator = this.options.evaluator();
    if (evaluator === null || 'get' in evaluator) return [];
    return evaluator.filter((url) => url !== this.preferredUrl).map((url) => this.getRemote(url));
  }

  @OnStop('queues', 'evaluator')
  close(): Promise<void> {
    return this.http.close();
  }

  /** Only queries time out, because they wait for a datasource. If this process is busy, it isn't unavailable. */
  private async requestLocally(
    evaluator: LocalEvaluator,
    path: string,
    timeoutMs = Infinity,
  ): Promise<EvaluatorResponse> {
    const timeout = new AbortController();
    const isQuery = path.startsWith('api/v1/query');
    const timer = isQuery && timeoutMs < Infinity ? this.client.clock.setTimer(timeoutMs, () => timeout.abort()) : null;
    try {
      return { kind: 'response', ...(await evaluator.get(`/${path}`, timeout.signal)) };
    } catch (error) {
      if (!timeout.signal.aborted) throw error;
      return { kind: 'failed', reason: `no response within ${formatPrometheusDuration(timeoutMs)}` };
    } finally {
      timer?.cancel();
    }
  }

  /** Returns the first response below 502, or else the last failure. A proxy sends 502 or 504 for a stopped server. */
  private async requestWithFailover(
    urls: readonly string[],
    path: string,
    timeoutMs: number,
    maxBytes?: number,
  ): Promise<ServedResponse> {
    const preferred = urls.filter((url) => url === this.preferredUrl);
    let last: ServedResponse = { response: { kind: 'no evaluator' }, server: this };
    for (const baseUrl of new Set([...preferred, ...urls])) {
      const server = this.getRemote(baseUrl);
      const response = await server.get(path, timeoutMs, maxBytes);
      last = { response, server };
      if (response.kind === 'no evaluator') break;
      if (response.kind === 'failed' || response.status >= 502) continue;
      this.preferredUrl = baseUrl;
      break;
    }
    return last;
  }

  private getRemote(baseUrl: string): Evaluator {
    const server: Evaluator = { get: (path, timeoutMs, maxBytes) => this.request(baseUrl, path, timeoutMs, maxBytes) };
    const remote =
      this.remotesByUrl.get(baseUrl) ?? new RemoteEvaluatorClient(server, this.client.clock, this.client.log);
    this.remotesByUrl.set(baseUrl, remote);
    return remote;
  }

  private async request(
    baseUrl: string,
    path: string,
    timeoutMs: number,
    maxBytes = MAX_BYTES,
  ): Promise<EvaluatorResponse> {
    const url = `${baseUrl.replace(/(?<!\/)\/+$/, '')}/${path}`;
    const request = { headers: { accept: 'application/json' }, timeoutMs, maxBodyBytes: maxBytes, baseUrl };
    const result = await this.http.request('GET', url, request);
    if (result.kind === 'error') return { kind: 'failed', reason: `evaluator unavailable: ${result.message}` };
    if (result.truncated) return { kind: 'failed', reason: `response of the evaluator exceeds ${maxBytes} bytes` };
    // The evaluator rejected the notifier's credentials. Forwarding the status would make the browser ask for a
    // password.
    if (result.status === 401 || result.status === 403) {
      return {
        kind: 'failed',
        reason: `the evaluator rejected the credentials of the notifier: ${result.status}`,
        isRejected: true,
      };
    }
    const isTargets = path.split('?', 1)[0] === 'api/v1/targets';
    const body = isTargets ? await runInSlices(hideTargetSecrets(result.body)) : hideWarningSecrets(result.body);
    return { kind: 'response', status: result.status, body };
  }
}

/** Returns the `data` of the evaluator's response to a GET request, or null if there is no evaluator or it fails. */
export async function loadData<Data>(evaluator: Evaluator, path: string): Promise<Data | null> {
  const response = readResponseData<Data>(await evaluator.get(path, EVALUATOR_TIMEOUT_MS));
  return response.kind === 'data' ? response.data : null;
}
