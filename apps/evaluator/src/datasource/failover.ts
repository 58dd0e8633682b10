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
    const indexes = [...this.failedAtMs.keys()];
    const isDemoted = (index: number): boolean => !hasPassed(DEMOTED_MS, this.failedAtMs[index]!, nowMs);
    const demoted = indexes.filter(isDemoted).sort((a, b) => this.failedAtMs[a]! - this.failedAtMs[b]!);
    return [...indexes.filter((index) => !isDemoted(index)), ...demoted];
  }

  failed(index: number, nowMs: number): void {
    this.failedAtMs[index] = nowMs;
  }

  succeeded(index: number): void {
    this.failedAtMs[index] = -Infinity;
  }
}
