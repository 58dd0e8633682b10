import { MetricsRegistry } from '@tocsin/common/metrics/registry.metrics';
import { FakeClock } from '@tocsin/common/testing/fake-clock';
import { toMetricDocRow, documentedMetrics } from '@tocsin/common/testing/metrics-doc';
import { describe, expect, it } from 'vitest';
import { queryingMetrics, QueryRunner, registerQueryingMetrics } from '../requests/query-runner.service';

describe('metrics of queries', () => {
  it('are documented in docs/reference/metrics.md', () => {
    expect(documentedMetrics('Built-in metrics store, queries')).toEqual(
      Object.values(queryingMetrics).map(toMetricDocRow),
    );
  });

  it('count running and waiting queries', async () => {
    const registry = new MetricsRegistry(false);
    const clock = new FakeClock(0);
    const runner = new QueryRunner(clock, { timeoutMs: 1e9, maxConcurrency: 1 });
    registerQueryingMetrics(registry, runner);
    const canceling = new AbortController();
    const endless = function* (): Generator<void, void, void> {
      for (;;) {
        clock.set(clock.nowMs() + 10);
        yield;
      }
    };
    const queries = [1, 2, 3].map(() => runner.run(() => endless(), null, canceling.signal));
    expect(await registry.metrics()).toContain('\nprometheus_engine_queries 3\n');
    expect(await registry.metrics()).toContain('\nprometheus_engine_queries_concurrent_max 1\n');
    canceling.abort();
    await Promise.all(queries);
    expect(await registry.metrics()).toContain('\nprometheus_engine_queries 0\n');
  });
});
