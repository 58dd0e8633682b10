/** The OTLP paths for metrics: the default, and those of Prometheus, Mimir, and VictoriaMetrics. */
const OTLP = ['v1/metrics', 'api/v1/otlp/v1/metrics', 'otlp/v1/metrics', 'opentelemetry/v1/metrics'];

/**
 * The paths that accept pushes and remote writes, as used by Pushgateway, Prometheus, Cortex, Mimir, and hosted
 * services, and the paths that reject OTLP.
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
  ...OTLP,
];

/** Returns whether a request path is one to which OpenTelemetry exporters send metrics. */
export function isOtlpPath(path: string): boolean {
  return OTLP.includes(path.slice(1));
}

/** Returns whether a request path is one of the endpoints that accept pushed metrics or remote writes. */
export function isMetricsInput(path: string): boolean {
  return METRICS_INPUT.some((one) =>
    one.endsWith('*') ? path.startsWith(`/${one.slice(0, -1)}`) : path === `/${one}`,
  );
}
