import { Injectable } from '@nestjs/common';
import { counter, DEFAULT_BUCKETS, gauge, histogram } from '@tocsin/common/metrics/metric-definition';
import { MetricsRegistry, registerMetrics } from '@tocsin/common/metrics/registry.metrics';
import type { GetLimit } from '@tocsin/http/server/get-limit';
import type { CompletedRequest } from '@tocsin/http/server/http-server-options';

/** Names, types and labels are those of Alertmanager. */
export const httpMetrics = {
  duration: histogram('alertmanager_http_request_duration_seconds', 'Duration of HTTP requests.', DEFAULT_BUCKETS, [
    'handler',
    'method',
    'code',
  ]),
  responseSize: histogram(
    'alertmanager_http_response_size_bytes',
    'Size of HTTP responses, except those of the API v2.',
    [1e2, 1e3, 1e4, 1e5, 1e6, 1e7, 1e8],
    ['handler', 'method'],
  ),
  inFlight: gauge('alertmanager_http_requests_in_flight', 'GET requests in progress.', ['method']),
  refused: counter(
    'alertmanager_http_concurrency_limit_exceeded_total',
    'GET requests rejected because of --web.get-concurrency.',
    ['method'],
  ),
} as const;

const GET = { method: 'get' };

/** Metrics of the notifier's HTTP server. */
@Injectable()
export class HttpMetrics {
  private readonly metrics;

  constructor(registry: MetricsRegistry) {
    this.metrics = registerMetrics(registry, httpMetrics);
    this.metrics.inFlight.set(GET, 0);
    this.metrics.refused.inc(GET, 0);
  }

  /** A limit for concurrent GET requests that updates these metrics. */
  getLimit(max: number): GetLimit {
    return {
      max,
      inFlightChanged: (inFlight) => this.metrics.inFlight.set(GET, inFlight),
      refused: () => this.metrics.refused.inc(GET),
    };
  }

  /** Records a finished request. `handler` is the route's path pattern, or '' if no route matched. */
  answered({ handler, method, status, durationMs, responseBytes }: CompletedRequest): void {
    const labels = { handler: handler.replace(/:(\w+)/g, '{$1}'), method: method.toLowerCase() };
    this.metrics.duration.observe({ ...labels, code: status }, durationMs / 1000);
    if (handler === '' || handler.startsWith('/api/v2/')) return;
    this.metrics.responseSize.observe(labels, responseBytes);
  }
}
