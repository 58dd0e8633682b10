import type { PrometheusErrorType } from '@tocsin/api/rules';
import type { TextMap } from '@tocsin/go/maps';

/** An HTTP request in a form that can be passed to a worker thread. */
export interface ApiRequest {
  readonly method: string;
  /** The raw path without the route prefix, such as `/api/v1/query`. */
  readonly path: string;
  /** The query without `?`; '' if there is none. */
  readonly search: string;
  /** Names are in lower case. */
  readonly headers: TextMap;
  /** The raw body, which may be compressed. */
  readonly body: Uint8Array;
}

/** The response to an `ApiRequest`. */
export interface ApiResponse {
  readonly status: number;
  readonly headers: TextMap;
  readonly body: string | Uint8Array;
}

/** A request handler. It must not throw for invalid input. `signal` is aborted when the client disconnects. */
export type ApiHandler = (request: ApiRequest, signal?: AbortSignal) => ApiResponse | Promise<ApiResponse>;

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
