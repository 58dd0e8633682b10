import { Gauge } from 'prom-client';
import { describe, expect, it } from 'vitest';
import { toMetricDocRow, documentedMetrics } from '../testing/metrics-doc';
import { errorMetrics, faultMetrics, joinMetrics, MetricsRegistry, scrapeMetrics } from './registry.metrics';

describe('scrapeMetrics', () => {
  it('are all documented, and no others', () => {
    expect(documentedMetrics('Every application')).toEqual(
      Object.values({ ...scrapeMetrics, ...errorMetrics, ...faultMetrics }).map(toMetricDocRow),
    );
  });

  it('count previous scrapes, as in Go', async () => {
    const registry = new MetricsRegistry();
    const scrapes = async () => (await registry.metrics()).split('\n').filter((line) => line.startsWith('promhttp_'));
    const after = (ok: number, failed: number) => [
      `promhttp_metric_handler_requests_total{code="200"} ${ok}`,
      `promhttp_metric_handler_requests_total{code="500"} ${failed}`,
      'promhttp_metric_handler_requests_total{code="503"} 0',
      'promhttp_metric_handler_requests_in_flight 1',
    ];
    expect(await scrapes()).toEqual(after(0, 0));
    const collect = (): never => {
      throw new Error('no');
    };
    registry.registerMetric(new Gauge({ name: 'broken', help: '-', registers: [], collect }));
    await expect(scrapes()).rejects.toThrow('no');
    registry.removeSingleMetric('broken');
    expect(await scrapes()).toEqual(after(1, 1));
  });
});

describe('nodejs_eventloop_lag_*', () => {
  it('are delays, 0 without one', async () => {
    const registry = new MetricsRegistry();
    expect(await registry.metrics()).toContain('\nnodejs_eventloop_lag_min_seconds 0\n');
    // Prometheus's client sets the time between two measurements, which are a second apart.
    (registry.getSingleMetric('nodejs_eventloop_lag_max_seconds') as Gauge).set({}, 1.25);
    expect(await registry.getSingleMetricAsString('nodejs_eventloop_lag_max_seconds')).toMatch(/ 0\.25$/);
  });
});

const family = (name: string, ...samples: string[]) =>
  `# HELP ${name} What it is.\n# TYPE ${name} counter\n${samples.map((sample) => `${name}${sample}\n`).join('')}`;

describe('joinMetrics', () => {
  it('puts samples of the same metric together', () => {
    const first = `${family('a', '{x="1"} 1')}\n${family('b', ' 2')}`;
    const second = `${family('a', '{x="2"} 3')}\n${family('c', ' 4')}`;
    const joined = joinMetrics([first, second]).replace(/\n+/g, '\n');
    expect(joined).toBe(family('a', '{x="1"} 1', '{x="2"} 3') + family('b', ' 2') + family('c', ' 4'));
  });

  it('leaves a single text as it is, also an empty one', () => {
    expect(joinMetrics([`${family('a')}\n`])).toBe(`${family('a')}\n`);
    expect(joinMetrics([''])).toBe('');
  });
});
