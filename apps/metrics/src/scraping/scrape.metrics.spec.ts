import { MetricsRegistry } from '@tocsin/common/metrics/registry.metrics';
import { toMetricDocRow, documentedMetrics } from '@tocsin/common/testing/metrics-doc';
import { describe, expect, it } from 'vitest';
import { ScrapeMetrics, scrapeMetrics } from './scrape.metrics';

describe('scrape metrics', () => {
  it('are documented in docs/reference/metrics.md', () => {
    expect(documentedMetrics('Built-in metrics store, scraping')).toEqual(
      Object.values(scrapeMetrics).map(toMetricDocRow),
    );
  });

  it('exist while the job is configured', async () => {
    const registry = new MetricsRegistry(false);
    const metrics = new ScrapeMetrics(registry);
    metrics.discovered('node', { active: [1, 2, 3], dropped: [4], problems: [] });
    const text = await registry.metrics();
    expect(text).toContain('prometheus_target_scrape_pool_targets{scrape_job="node"} 3');
    expect(text).toContain('prometheus_target_sync_failed_total{scrape_job="node"} 0');
    expect(text).toContain('prometheus_sd_discovered_targets{name="scrape",config="node"} 4');
    metrics.jobRemoved('node');
    expect(await registry.metrics()).not.toContain('node');
  });
});
