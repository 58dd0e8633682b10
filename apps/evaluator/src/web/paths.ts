/**
 * The paths that accept pushes and remote writes, as used by Pushgateway, Prometheus, Cortex, Mimir, and hosted
 * services.
 */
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

/** Returns whether a request path is one of the endpoints that accept pushed metrics or remote writes. */
export function isMetricsInput(path: string): boolean {
  return METRICS_INPUT.some((one) =>
    one.endsWith('*') ? path.startsWith(`/${one.slice(0, -1)}`) : path === `/${one}`,
  );
}
