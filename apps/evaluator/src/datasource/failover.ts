import { ascending } from '@tocsin/common/order';
import { hasPassed } from '@tocsin/common/time/set-back';
import type { HttpResult } from '@tocsin/http/client/http-result';
import type { PrometheusError } from './prometheus-response.schema';

/** Whether a result is final (`none`), or the request should fail over to `another` replica. */
type NextServer = 'none' | 'another';

/** Errors of the query itself, which every replica would return. Source: Prometheus' HTTP API, `errorType`. */
const QUERY_ERRORS: ReadonlySet<string> = new Set(['bad_data', 'execution', 'canceled', 'timeout', 'not_found']);

/**
 * Decides whether to fail over to another replica.
 *
 * `apiStatus` is null if the response isn't in Prometheus's format, which suggests a proxy whose backend is down.
 */
export function chooseNextServer(result: HttpResult, apiStatus: 'success' | PrometheusError | null): NextServer {
  if (result.kind === 'response') {
    if (result.truncated) return 'none';
    if (apiStatus === null) return 'another';
    if (apiStatus === 'success' || QUERY_ERRORS.has(apiStatus.errorType)) return 'none';
    return isTemporaryFailure(result.status) ? 'another' : 'none';
  }
  return result.code === 'network' || result.code === 'timeout' || result.code === 'tls' ? 'another' : 'none';
}

/** Returns whether a status points to a problem with the server. 501 doesn't, because Azure rejects queries with it. */
export function isTemporaryFailure(status: number): boolean {
  return status === 429 || (status >= 500 && status !== 501);
}

/** How long a datasource server is tried last after it has failed. */
const DEMOTED_MS = 30_000;

/** The order in which to try replicas: the configured order, with recently failed replicas moved to the end. */
export class ReplicaOrder {
  private readonly failedAtMs: number[];

  constructor(count: number) {
    this.failedAtMs = new Array<number>(count).fill(-Infinity);
  }

  /** Returns the indexes of all replicas, in the order to try them. */
  at(nowMs: number): readonly number[] {
    const replicas = this.failedAtMs.map((failedAtMs, index) => ({ index, failedAtMs }));
    const healthy = replicas.filter(({ failedAtMs }) => hasPassed(DEMOTED_MS, failedAtMs, nowMs));
    const demoted = replicas.filter((replica) => !healthy.includes(replica));
    demoted.sort(ascending('failedAtMs'));
    return [...healthy, ...demoted].map(({ index }) => index);
  }

  failed(index: number, nowMs: number): void {
    this.failedAtMs[index] = nowMs;
  }

  succeeded(index: number): void {
    this.failedAtMs[index] = -Infinity;
  }
}
