import type { PrometheusErrorType } from '@tocsin/api/rules';

/** HTTP statuses of errors. Source: Prometheus' HTTP API. */
export const PROMETHEUS_STATUSES: Readonly<Record<PrometheusErrorType, number>> = {
  bad_data: 400,
  not_found: 404,
  not_acceptable: 406,
  execution: 422,
  canceled: 499,
  internal: 500,
  timeout: 503,
  unavailable: 503,
};
