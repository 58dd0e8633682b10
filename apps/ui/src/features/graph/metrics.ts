import type { Labels } from '@tocsin/api/labels';
import { type LastPush, describeLastPush, findLatePush } from '@tocsin/api/pushes';
import type { InstantQueryData, RangeQueryData } from '@tocsin/api/queries';
import type { PrometheusResponse } from '@tocsin/api/rules';
import { useMemo } from 'react';
import { request, useApi } from '../../api/request';
import { useNow } from '../../time/times';
import type { TimeRange } from './chart-data';

/** The result of a PromQL query, or null if no evaluator is configured. */
export type MetricsResult<Data> = {
  readonly data: Data;
  /** The `warnings` of the response, followed by its `infos`. */
  readonly notes: readonly string[];
} | null;

/** Runs an instant query through the notifier. */
export function queryAt(expr: string, atMs: number, signal: AbortSignal): Promise<MetricsResult<InstantQueryData>> {
  return query('query', { query: expr, time: String(atMs / 1_000) }, signal);
}

/** Runs a range query through the notifier. */
export function queryRange(
  expr: string,
  range: TimeRange,
  signal: AbortSignal,
): Promise<MetricsResult<RangeQueryData>> {
  const toSeconds = (ms: number): string => String(ms / 1_000);
  const params = {
    query: expr,
    start: toSeconds(range.startMs),
    end: toSeconds(range.endMs),
    step: toSeconds(range.stepMs),
  };
  return query('query_range', params, signal);
}

/** Runs an instant query and returns the value of its first series, or null if the result is empty. */
export async function queryNumber(expr: string, atMs: number, signal: AbortSignal): Promise<number | null> {
  const data = (await queryAt(expr, atMs, signal))?.data;
  return data?.resultType === 'vector' && data.result.length > 0 ? Number(data.result[0]?.value?.[1]) : null;
}

/**
 * Finds when an expression last had a result, in epoch ms and to within five minutes. Null if not in the past 15 days.
 */
export async function findLastSeenMs(expr: string, atMs: number, signal: AbortSignal): Promise<number | null> {
  for (const steps of ['10m:1s', '6h:30s', '15d:5m']) {
    const seconds = await queryNumber(`max(last_over_time(timestamp(${expr})[${steps}]))`, atMs, signal);
    if (seconds !== null) return seconds * 1_000;
  }
  return null;
}

type Success<Data> = Extract<PrometheusResponse<Data>, { status: 'success' }> & {
  readonly warnings?: readonly string[];
  readonly infos?: readonly string[];
};

async function query<Data>(name: string, params: Record<string, string>, signal: AbortSignal) {
  const path = `tocsin/v1/metrics/${name}?${new URLSearchParams(params)}`;
  const result = await request<Success<Data> | null>(path, { signal });
  return result && { data: result.data, notes: [...(result.warnings ?? []), ...(result.infos ?? [])] };
}

const PUSHES_REFRESH_MS = 30_000;
const NONE: readonly LastPush[] = [];

/** Polls when each Pushgateway-style group last pushed its metrics. Lists only jobs with an overdue push. */
export function useLastPushes(isEnabled = true): readonly LastPush[] {
  const options = { enabled: isEnabled, refetchInterval: PUSHES_REFRESH_MS, staleTime: PUSHES_REFRESH_MS };
  return useApi<readonly LastPush[]>('tocsin/v1/pushes', options).data ?? NONE;
}

/**
 * Returns a text such as "last pushed 3 days ago" if the alert's metrics are pushed and overdue, and null otherwise.
 */
export function useLastPushed(labels: Labels): string | null {
  const pushes = useLastPushes(labels['job'] !== undefined);
  const late = useMemo(() => findLatePush(labels, pushes), [labels, pushes]);
  const nowMs = useNow(PUSHES_REFRESH_MS);
  return late && describeLastPush(late, nowMs);
}
