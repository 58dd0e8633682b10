import { sumBy } from '@tocsin/common/collections';
import { clamp } from '@tocsin/common/order';
import type { Clock } from '@tocsin/common/time/clock';
import { hasPassed } from '@tocsin/common/time/set-back';
import { formatRfc3339Millis } from '@tocsin/go/time/rfc3339';
import { VECTOR } from './prometheus.schema';
import { type Evaluator, isUnknownPath, readResponseData } from './rule-lookup';

/** How many targets a Prometheus has, according to its `up` series. */
export type TargetCount =
  /** `at` is RFC 3339. */
  | { readonly kind: 'counted'; readonly total: number; readonly down: number; readonly at: string }
  /** The server doesn't run the query, as vmalert doesn't, or a proxy forbids it. */
  | { readonly kind: 'unsupported' }
  | { readonly kind: 'failed' };

/** The result has at most two series, however many targets there are. */
const COUNT_PATH = `api/v1/query?${new URLSearchParams({ query: 'count_values("up", up != bool 0)' })}`;

/** A failure is kept because the server may be overloaded, and an unsupported query because vmalert logs each one. */
const KEEP_MS = { perTarget: 10, min: 10_000, max: 60_000, failed: 60_000, unsupported: 600_000 };

/** Counts the targets of a Prometheus with one query, because the list of targets can have many megabytes. */
export class TargetCountClient {
  private last: { readonly atMs: number; readonly count: TargetCount } | null = null;
  private loading: Promise<TargetCount> | null = null;

  constructor(
    private readonly server: Evaluator,
    private readonly clock: Clock,
  ) {}

  /** Returns a recent count, or why there is none. Concurrent callers share one query. Never throws. */
  async read(timeoutMs: number): Promise<TargetCount> {
    const { last, clock } = this;
    if (last !== null && !hasPassed(getKeepMs(last.count), last.atMs, clock.nowMs())) return last.count;
    this.loading ??= this.load(timeoutMs).catch(() => ({ kind: 'failed' }));
    const count = await this.loading;
    this.last = { atMs: clock.nowMs(), count };
    this.loading = null;
    return count;
  }

  /** Runs the query. Throws if the result isn't a vector. */
  private async load(timeoutMs: number): Promise<TargetCount> {
    const response = await this.server.get(COUNT_PATH, timeoutMs);
    const isForbidden = response.kind === 'failed' && response.isRejected;
    if (isForbidden || isUnknownPath(response)) return { kind: 'unsupported' };
    const envelope = readResponseData(response);
    if (envelope.kind !== 'data') return { kind: 'failed' };
    const { result } = VECTOR.parse(envelope.data);
    return {
      kind: 'counted',
      total: sumBy(result, ({ value: [, count] }) => count),
      down: sumBy(result, ({ metric, value: [, count] }) => (metric['up'] === '0' ? count : 0)),
      at: formatRfc3339Millis(this.clock.nowMs()),
    };
  }
}

function getKeepMs(count: TargetCount): number {
  if (count.kind !== 'counted') return KEEP_MS[count.kind];
  return clamp(KEEP_MS.perTarget * count.total, KEEP_MS.min, KEEP_MS.max);
}
