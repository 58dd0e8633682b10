import type { PrometheusErrorType, PrometheusResponse } from '@tocsin/api/rules';
import { PROMETHEUS_STATUSES } from '@tocsin/http/server/prometheus-statuses';

/** The response format of Prometheus' HTTP API. */
export type Envelope = PrometheusResponse<unknown>;

export function success(data: unknown): Envelope {
  return { status: 'success', data };
}

export function badData(error: string): Envelope {
  return failure('bad_data', error);
}

export function failure(errorType: PrometheusErrorType, error: string): Envelope {
  return { status: 'error', errorType, error };
}

export const NO_DATASOURCE = failure('unavailable', 'no datasource configured: set --datasource.url');
export const QUERIES_DISABLED = failure('not_found', 'queries are disabled by --datasource.serve-queries');

export function statusOf(envelope: Envelope): number {
  return envelope.status === 'success' ? 200 : PROMETHEUS_STATUSES[envelope.errorType];
}
