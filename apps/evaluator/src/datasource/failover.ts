import { hasPassed } from '@tocsin/common/time/set-back';
import type { HttpResult } from '@tocsin/http/client/http-result';
import type { PrometheusError } from './prometheus-response.schema';

/** Where to send a request next. `none`: the result is final. `another`: to another replica. */
export type NextServer = 'none' | 'another';

/** Errors of the query itself, which every replica would return. Source: Prometheus' HTTP API, `errorType`. */
const QUERY_ERRORS: ReadonlySet<string> = new Set(['bad_data', 'execution', 'canceled', 'timeout', 'not_found']);

/** `answer`: what a response says in Prometheus' format. Null: it has another one, so it is that of a proxy whose server may
 *  be gone. */
export function nextServer(result: HttpResult, answer: 'success' | PrometheusError | null): NextServer {
  if (result.kind === 'response') {
    if (result.truncated) return 'none';
    if (answer === null) return 'another';
    if (answer === 'success' || QUERY_ERRORS.has(answer.errorType)) return 'none';
    return result.status >= 500 || result.status === 429 ? 'another' : 'none';
  }
  return result.code === 'network' || result.code === 'timeout' || result.code === 'tls' ? 'another' : 'none';
}

/** How long a replica that failed is tried last, ms. */
const DEMOTED_MS = 30_000;

/** The order in which to try replicas: as configured, but those that failed recently last. */
export class ReplicaOrder {
  private readonly failedAtMs: number[];

  constructor(count: number) {
    this.failedAtMs = new Array<number>(count).fill(-Infinity);
  }

  /** Indexes of all replicas. */
  at(nowMs: number): readonly number[] {
    const demoted = this.failedAtMs.map((failedAtMs) =>
      hasPassed(DEMOTED_MS, failedAtMs, nowMs) ? -Infinity : failedAtMs,
    );
    const order = demoted.map((_, index) => index);
    return order.sort((a, b) => compare(demoted[a], demoted[b]) || a - b);
  }

  failed(index: number, nowMs: number): void {
    this.failedAtMs[index] = nowMs;
  }

  succeeded(index: number): void {
    this.failedAtMs[index] = -Infinity;
  }
}

function compare(a = 0, b = 0): number {
  return a === b ? 0 : a < b ? -1 : 1;
}
