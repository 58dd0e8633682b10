import type { PrometheusErrorType } from '@tocsin/api/rules';
import type { Sliced } from '@tocsin/common/time/slices';
import { PROMETHEUS_STATUSES } from '@tocsin/http/server/api-handler';
import { jsonText } from './result-json';

/** A response of the query API, before it is serialized. */
export type QueryResponse = Success | Failure;

export interface Success {
  readonly ok: true;
  /** The JSON of the `data` field, in chunks. */
  readonly data: readonly Uint8Array[];
  readonly warnings: readonly string[];
  readonly infos: readonly string[];
}

export interface Failure {
  readonly ok: false;
  readonly errorType: PrometheusErrorType;
  readonly error: string;
}

/** A checked request. A `query` evaluates PromQL; a `search` finds series or their labels. */
export interface Job {
  readonly ok: true;
  readonly kind: 'query' | 'search';
  /** The timeout that the client asked for, if any. */
  readonly timeoutMs?: number | null;
  readonly work: () => Sliced<QueryResponse>;
}

export function failure(errorType: PrometheusErrorType, error: string): Failure {
  return { ok: false, errorType, error };
}

export function badData(error: string): Failure {
  return failure('bad_data', error);
}

export function badParameter(name: string, error: string): Failure {
  return badData(`invalid parameter "${name}": ${error}`);
}

/** Creates a successful response. It serializes `data` without yielding, so use it only for small results. */
export function success(data: unknown, warnings: readonly string[] = []): Success {
  return { ok: true, data: [Buffer.from(jsonText(data))], warnings, infos: [] };
}

export function statusOf(answer: QueryResponse): number {
  return answer.ok ? 200 : PROMETHEUS_STATUSES[answer.errorType];
}

/** Source: Prometheus, `annotations.AsStrings`. */
const MAX_REMARKS = 10;

/** Serializes a response in Prometheus's JSON envelope. */
export function bodyOf(answer: QueryResponse): Uint8Array {
  if (!answer.ok) {
    const { errorType, error } = answer;
    return Buffer.from(jsonText({ status: 'error', errorType, error }));
  }
  const { data, warnings, infos } = answer;
  const remarks = remarksJson('warnings', warnings, 'warning') + remarksJson('infos', infos, 'info');
  return Buffer.concat([Buffer.from('{"status":"success","data":'), ...data, Buffer.from(`${remarks}}`)]);
}

function remarksJson(field: string, remarks: readonly string[], kind: string): string {
  if (remarks.length === 0) return '';
  const omitted = remarks.length - MAX_REMARKS;
  const shown =
    omitted > 0 ? [...remarks.slice(0, MAX_REMARKS), `${omitted} more ${kind} annotations omitted`] : remarks;
  return `,"${field}":${jsonText(shown)}`;
}
