import { MetricsRegistry } from '@tocsin/common/metrics/registry.metrics';
import { toMetricDocRow, documentedMetrics } from '@tocsin/common/testing/metrics-doc';
import { beforeEach, describe, expect, it } from 'vitest';
import { HttpMetrics, httpMetrics } from './http.metrics';

let registry: MetricsRegistry;
let metrics: HttpMetrics;
const samples = async (pattern: RegExp) => (await registry.metrics()).match(pattern);

beforeEach(() => {
  registry = new MetricsRegistry();
  metrics = new HttpMetrics(registry);
});

describe('HttpMetrics', () => {
  it('are the ones in the documentation', () => {
    expect(documentedMetrics('Notifier, HTTP server')).toEqual(Object.values(httpMetrics).map(toMetricDocRow));
  });

  it('count GET requests in progress and rejected ones, starting at 0', async () => {
    const counts = () => samples(/^alertmanager_http_(?:requests|concurrency).*$/gm);
    const expected = (inFlight: number, refused: number) => [
      `alertmanager_http_requests_in_flight{method="get"} ${inFlight}`,
      `alertmanager_http_concurrency_limit_exceeded_total{method="get"} ${refused}`,
    ];
    expect(await counts()).toEqual(expected(0, 0));
    const limit = metrics.getLimit(3);
    limit.inFlightChanged(2);
    limit.refused();
    expect([limit.max, await counts()]).toEqual([3, expected(2, 1)]);
  });

  it('measure the duration of requests, with Alertmanager’s names of handlers', async () => {
    const answered = (handler: string, method: string, status: number, durationMs: number) =>
      metrics.answered({ handler, method, status, durationMs, responseBytes: 0 });
    answered('/api/v2/silence/:silenceID', 'DELETE', 404, 100);
    answered('', 'GET', 404, 2_000);
    expect(await samples(/^alertmanager_http_request_duration_seconds_sum.*$/gm)).toEqual([
      'alertmanager_http_request_duration_seconds_sum{handler="/api/v2/silence/{silenceID}",method="delete",code="404"} 0.1',
      'alertmanager_http_request_duration_seconds_sum{handler="",method="get",code="404"} 2',
    ]);
  });

  it('have the buckets of Alertmanager', async () => {
    metrics.answered({ handler: '/api/v2/alerts', method: 'GET', status: 200, durationMs: 3, responseBytes: 0 });
    const buckets = await samples(/^alertmanager_http_request_duration_seconds_bucket.*$/gm);
    const bounds = buckets?.map((sample) => /le="([^"]+)"/.exec(sample)?.[1]).join(' ');
    expect(bounds).toBe('0.005 0.01 0.025 0.05 0.1 0.25 0.5 1 2.5 5 10 +Inf');
  });

  it('measure the size of responses, except those of the API v2', async () => {
    const answered = (handler: string, method: string, responseBytes: number) =>
      metrics.answered({ handler, method, responseBytes, status: 200, durationMs: 1 });
    answered('/metrics', 'GET', 5_000);
    answered('/api/v2/alerts', 'GET', 7);
    answered('', 'GET', 19);
    answered('/api/v1/silence/:id', 'DELETE', 100);
    expect(await samples(/^alertmanager_http_response_size_bytes_sum.*$/gm)).toEqual([
      'alertmanager_http_response_size_bytes_sum{handler="/metrics",method="get"} 5000',
      'alertmanager_http_response_size_bytes_sum{handler="/api/v1/silence/{id}",method="delete"} 100',
    ]);
  });
});
