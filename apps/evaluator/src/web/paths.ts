/** Where metrics are pushed and written to. Source: Pushgateway; the addresses that managed Prometheus services give
 *  their users; Prometheus, Cortex and Mimir. */
export const METRICS_INPUT = [
  'metrics/*',
  'api/v2/metrics/*',
  'api/v1/pushgateway/*',
  'prometheus/*',
  'api/v1/admin/wipe',
  'api/v1/write',
  'api/v1/prom/write',
  'api/v1/push',
];

export function isMetricsInput(path: string): boolean {
  return METRICS_INPUT.some((one) =>
    one.endsWith('*') ? path.startsWith(`/${one.slice(0, -1)}`) : path === `/${one}`,
  );
}

/** Queries that can be sent as a form, below `/api/v1/`. */
export const READ_OR_FORM = [
  'query',
  'query_range',
  'query_exemplars',
  'series',
  'labels',
  'format_query',
  'parse_query',
];

/** Source: Go `Request.ParseForm`, which reads the forms of Prometheus. */
const FORM_BYTES = 10 * 1024 * 1024;

/** Also the limit for the decompressed body. Source: Prometheus, remote write. */
const METRICS_BYTES = 32 * 1024 * 1024;

/** Maximum size of request bodies by path, bytes. All other paths have the server's default of 64 KiB. */
export const BODY_LIMITS: Readonly<Record<string, number>> = {
  ...Object.fromEntries(READ_OR_FORM.map((path) => [`/api/v1/${path}`, FORM_BYTES])),
  ...Object.fromEntries(METRICS_INPUT.map((path) => [`/${path}`, METRICS_BYTES])),
  // One rule.
  '/api/tocsin/v1/rules/evaluate': 1024 * 1024,
};
