import type { Log } from '@tocsin/common/log/log';
import type { Clock } from '@tocsin/common/time/clock';
import { hasPassed } from '@tocsin/common/time/set-back';
import { PrometheusClient } from './prometheus.client';
import { type Evaluator, type EvaluatorResponse, isUnknownPath } from './rule-lookup';
import { TargetCountClient } from './target-count.client';

/** How long a server is taken to be the same program, unless a request fails first. */
const KEEP_IDENTITY_MS = 10 * 60_000;

/** The server at one `--evaluator.url`. Finds out whether it is Tocsin's evaluator, and translates if it isn't. */
export class RemoteEvaluatorClient implements Evaluator {
  private identified: { readonly atMs: number; readonly api: Evaluator } | null = null;
  /** Outlives the identity, so that other failed requests don't cause more queries to a struggling server. */
  private readonly targetCount: TargetCountClient;

  constructor(
    private readonly server: Evaluator,
    private readonly clock: Clock,
    private readonly log?: Log,
  ) {
    this.targetCount = new TargetCountClient(server, clock);
  }

  async get(path: string, timeoutMs: number, maxBytes?: number): Promise<EvaluatorResponse> {
    const api = path.startsWith('api/') ? await this.identify(timeoutMs) : this.server;
    const response = 'get' in api ? await api.get(path, timeoutMs, maxBytes) : api;
    // Another program may be taking over the address, as in a migration.
    const isReplaced = path.startsWith('api/tocsin/') && isUnknownPath(response);
    if (response.kind === 'failed' || isReplaced) this.identified = null;
    return response;
  }

  /** Returns the API to use for this server, or the response that shows why it can't be used. */
  private async identify(timeoutMs: number): Promise<Evaluator | EvaluatorResponse> {
    const { server, clock, identified } = this;
    const atMs = clock.nowMs();
    if (identified !== null && !hasPassed(KEEP_IDENTITY_MS, identified.atMs, atMs)) return identified.api;
    const own = await server.get('api/tocsin/v1/rules/status', timeoutMs);
    // Either the credentials are wrong, or a proxy allows only Prometheus's API.
    const isForbidden = own.kind === 'failed' && own.isRejected;
    const status = isForbidden ? await server.get('api/v1/rules?exclude_alerts=true', timeoutMs) : own;
    if (status.kind !== 'response') return status;
    // The error may come from a proxy, and then says nothing about the server behind it.
    if (status.status >= 500) return server;
    const api =
      isForbidden || isUnknownPath(status) ? new PrometheusClient(server, this.targetCount, clock, this.log) : server;
    this.identified = { atMs, api };
    return api;
  }
}
