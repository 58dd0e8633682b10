import { nullLog } from '@tocsin/common/log/log';
import { MetricsRegistry } from '@tocsin/common/metrics/registry.metrics';
import { AdjustableClock } from '@tocsin/common/testing/adjustable-clock';
import { FakeClock } from '@tocsin/common/testing/fake-clock';
import { testDirectory } from '@tocsin/common/testing/test-directory';
import { evaluateInstant } from '@tocsin/promql-engine/evaluate-query';
import { parseTestQuery } from '@tocsin/promql-engine/testing/evaluate-text';
import { MetricMetadata } from '@tocsin/series-store/metric-metadata';
import { openSeriesStore } from '@tocsin/series-store/series.store';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { RecordingService } from '../recording/recording.service';
import { ScrapeService } from './scrape.service';
import { FakeTargets } from './testing/fake-targets';
import { parseScrapeConfigs } from './testing/scrape-configs';

const INTERVAL_MS = 5_000;
const CONFIG = `scrape_configs: [{job_name: node, scrape_interval: 5s, scrape_timeout: 5s, static_configs: [{targets: [a]}]}]`;

/** A target with a disk, and a recording rule that finds it when it is full. */
async function start() {
  const time = new FakeClock();
  const clock = new AdjustableClock(time);
  const warn = vi.fn();
  const log = { ...nullLog, warn, error: warn, child: () => log };
  const registry = new MetricsRegistry(false);
  const store = await openSeriesStore({
    directory: testDirectory(),
    windowMs: 86_400_000,
    limits: {},
    clock,
    log,
    metrics: registry,
  });
  const targets = new FakeTargets(clock);
  const http = { clock, userAgent: 'test', environment: {} };
  const metadata = new MetricMetadata();
  const scraping = new ScrapeService(store, metadata, http, registry, log, targets.open);
  onTestFinished(async () => {
    await scraping.stop();
    await store.close();
  });
  scraping.apply(parseScrapeConfigs(CONFIG));
  const recording = new RecordingService(store, null, clock, log);
  const valuesOf = (query: string): number[] => {
    const result = evaluateInstant(parseTestQuery(query), store.source, clock.nowMs());
    return result.ok && result.value.type === 'vector' ? [...result.value.values] : [];
  };
  return {
    clock,
    warn,
    valuesOf,
    setFree: (percent: number) => targets.pages.set('http://a/metrics', `disk_free ${percent}\n`),
    /** Scrapes and evaluates the rule. */
    async run(rounds: number): Promise<void> {
      for (let round = 0; round < rounds; round++) {
        await time.advance(INTERVAL_MS);
        const samples = valuesOf('disk_free < 5').map((value) => {
          return { labels: { __name__: 'disk_full' }, value, atMs: clock.nowMs() };
        });
        expect(recording.write(samples)).toEqual(new Map());
      }
    },
  };
}

describe('scrapes and rules after the clock was ahead', () => {
  it.each([0.1, 0.5, 2, 9, 60])('by %d minutes see new values immediately', async (minutes) => {
    const { clock, warn, valuesOf, setFree, run } = await start();
    setFree(3);
    await run(12);
    clock.setBy(minutes * 60_000);
    await run(10);
    expect(valuesOf('disk_full')).toEqual([3]);
    clock.setBy(-minutes * 60_000);
    setFree(2);
    await run(1);
    expect([valuesOf('disk_free'), valuesOf('disk_full'), valuesOf('up')]).toEqual([[2], [2], [1]]);
    await run(12);
    expect(warn).not.toHaveBeenCalled();
  });
});
