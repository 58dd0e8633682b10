import type { PrometheusErrorType, PrometheusResponse } from '@tocsin/api/rules';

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
