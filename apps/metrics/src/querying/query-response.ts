import type { PrometheusErrorType } from '@tocsin/api/rules';
import type { Sliced } from '@tocsin/common/time/slices';
import { PROMETHEUS_STATUSES } from '@tocsin/http/server/api-handler';
import { toJson } from './result-json';

/** A response of the query API, before it is serialized. */
export type QueryResponse = QuerySuccess | QueryFailure;

interface QuerySuccess {
  readonly ok: true;
  /** The JSON of the `data` field, in chunks. */
  readonly data: readonly Uint8Array[];
  readonly warnings: readonly string[];
  readonly infos: readonly string[];
}

export interface QueryFailure {
  readonly ok: false;
  readonly errorType: PrometheusErrorType;
  readonly error: string;
}

/** A validated API request that is ready to run. A `query` evaluates PromQL; a `search` finds series or labels. */
export interface QueryJob {
  readonly ok: true;
  readonly kind: 'query' | 'search';
  /** The timeout that the client asked for, if any. */
  readonly timeoutMs?: number | null;
  readonly work: () => Sliced<QueryResponse>;
}

export function badData(error: string): QueryFailure {
  return { ok: false, errorType: 'bad_data', error };
}

/** Creates a successful response. It serializes `data` without yielding, so use it only for small results. */
export function success(data: unknown): QuerySuccess {
  return { ok: true, data: [Buffer.from(toJson(data))], warnings: [], infos: [] };
}

export function getResponseStatus(response: QueryResponse): number {
  return response.ok ? 200 : PROMETHEUS_STATUSES[response.errorType];
}

/** The most warnings, and the most infos, in one response. Source: Prometheus's `annotations.AsStrings`. */
const MAX_REMARKS = 10;

/** Serializes a response in Prometheus's JSON envelope. */
export function serializeResponse(response: QueryResponse): Uint8Array {
  if (!response.ok) {
    const { errorType, error } = response;
    return Buffer.from(toJson({ status: 'error', errorType, error }));
  }
  const { data, warnings, infos } = response;
  const remarks = remarksJson('warnings', warnings, 'warning') + remarksJson('infos', infos, 'info');
  return Buffer.concat([Buffer.from('{"status":"success","data":'), ...data, Buffer.from(`${remarks}}`)]);
}

function remarksJson(field: string, remarks: readonly string[], kind: string): string {
  if (remarks.length === 0) return '';
  const omitted = remarks.length - MAX_REMARKS;
  const shown =
    omitted > 0 ? [...remarks.slice(0, MAX_REMARKS), `${omitted} more ${kind} annotations omitted`] : remarks;
  return `,"${field}":${toJson(shown)}`;
}
