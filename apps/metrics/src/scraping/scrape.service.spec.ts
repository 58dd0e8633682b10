import { type Log, nullLog } from '@tocsin/common/log/log';
import { MetricsRegistry } from '@tocsin/common/metrics/registry.metrics';
import { FakeClock } from '@tocsin/common/testing/fake-clock';
import { MetricMetadata } from '@tocsin/series-store/metric-metadata';
import { MemorySink } from '@tocsin/series-store/testing/memory-sink';
import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { beforeEach, describe, expect, it, onTestFinished } from 'vitest';
import { ScrapeService } from './scrape.service';
import { FakeTargets } from './testing/fake-targets';
import { parseScrapeConfigs } from './testing/scrape-configs';
import { sampleTexts } from './testing/sample-texts';

const INTERVAL_MS = 10_000;
const A = 'http://a/metrics';

let clock: FakeClock;
let sink: MemorySink;
let targets: FakeTargets;
let service: ScrapeService;
let registry: MetricsRegistry;
/** Time of the first scrape of target `a`. */
let firstMs: number;

function start(maxSeries = Infinity, log: Log = nullLog): void {
  clock = new FakeClock();
  sink = new MemorySink(maxSeries);
  targets = new FakeTargets(clock);
  registry = new MetricsRegistry(false);
  const http = { clock, userAgent: 'test', environment: {} };
  service = new ScrapeService(sink, new MetricMetadata(), http, registry, log, targets.open);
}

beforeEach(() => start());

function apply(entry: string): void {
  const text = `global: {scrape_interval: 10s, scrape_timeout: 5s}\nscrape_configs: [${entry}]`;
  service.apply(parseScrapeConfigs(text));
}

const job = (settings = '', addresses = 'a'): string =>
  `{job_name: node, static_configs: [{targets: [${addresses}]}], ${settings}}`;

/** Until just after the first scrape of `a`. */
async function firstScrape(): Promise<void> {
  while (targets.scrapes.length === 0) await clock.advance(100);
  firstMs = Date.UTC(2026, 0, 1) + targets.scrapes[0]![0];
}

const samples = (selector: string): Record<string, string> => sampleTexts(sink, selector, firstMs);

describe('ScrapeService', () => {
  it('scrapes at fixed times and stores what it gets with the labels of the target', async () => {
    targets.pages.set(A, 'temperature{room="attic"} 35\n');
    apply(job());
    await firstScrape();
    targets.pages.set(A, 'temperature{room="attic"} 36\n');
    await clock.advance(2 * INTERVAL_MS);
    expect(sampleTexts(sink, 'temperature', firstMs, [])).toEqual({
      'temperature instance=a job=node room=attic': '0s 35, 10s 36, 20s 36',
    });
  });

  it('stores series about each scrape', async () => {
    targets.pages.set(A, 'a 1\nb 2\ngo_a 3\n');
    targets.delayMs = 250;
    apply(job('metric_relabel_configs: [{source_labels: [__name__], regex: go_.*, action: drop}]'));
    await firstScrape();
    await clock.advance(1_000);
    targets.pages.set(A, 'a 1\nc 2\n');
    await clock.advance(INTERVAL_MS);
    targets.pages.delete(A);
    await clock.advance(INTERVAL_MS);
    expect(samples('{__name__=~"up|scrape_.*"}')).toEqual({
      up: '0s 1, 10s 1, 20s 0',
      scrape_duration_seconds: '0s 0.25, 10s 0.25, 20s 0.25',
      scrape_samples_scraped: '0s 3, 10s 2, 20s 0',
      scrape_samples_post_metric_relabeling: '0s 2, 10s 2, 20s 0',
      scrape_series_added: '0s 2, 10s 1, 20s 0',
    });
  });

  it('stores further series about each scrape with extra_scrape_metrics', async () => {
    targets.pages.set(A, 'a 1\n');
    apply(job('extra_scrape_metrics: true, sample_limit: 7, body_size_limit: 10B'));
    await firstScrape();
    targets.pages.set(A, 'a 1\nb 1\nc 1\n');
    await clock.advance(INTERVAL_MS);
    expect(samples('{__name__=~"scrape_(timeout|sample_limit|body).*"}')).toEqual({
      scrape_timeout_seconds: '0s 5, 10s 5',
      scrape_sample_limit: '0s 7, 10s 7',
      scrape_body_size_bytes: '0s 4, 10s -1',
    });
  });

  it('ends a series that is missing, and continues it when it comes back', async () => {
    targets.pages.set(A, 'a 1\nb 1\n');
    apply(job());
    await firstScrape();
    for (const page of ['b 1\n', 'b 1\n', 'b 1\na 2\n']) {
      targets.pages.set(A, page);
      await clock.advance(INTERVAL_MS);
    }
    expect(samples('{__name__=~"a|b"}')).toEqual({ a: '0s 1, 10s stale, 30s 2', b: '0s 1, 10s 1, 20s 1, 30s 1' });
  });

  it.each([
    ['cannot be reached', new Error('timed out'), ''],
    ['has a line that cannot be read', 'a 1\nb 1\n{', ''],
    ['has more samples than the limit', 'a 1\nb 1\nc 1\n', 'sample_limit: 2'],
    ['has a label that is too long', 'a 1\nb{name="longer"} 1\n', 'label_value_length_limit: 4, relabel_configs: []'],
  ])('ends all series when the target %s', async (_, page, settings) => {
    targets.pages.set(A, 'a 1\nb 1\n');
    apply(job(settings));
    await firstScrape();
    targets.pages.set(A, page);
    await clock.advance(2 * INTERVAL_MS);
    targets.pages.set(A, 'a 1\nb 1\n');
    await clock.advance(INTERVAL_MS);
    expect(samples('{__name__=~"a|b|c|up"}')).toEqual({
      a: '0s 1, 10s stale, 30s 1',
      b: '0s 1, 10s stale, 30s 1',
      up: '0s 1, 10s 0, 20s 0, 30s 1',
    });
  });

  it('ends all series when the job has too many targets', async () => {
    for (const url of [A, 'http://b/metrics']) targets.pages.set(url, 'a 1\n');
    apply(job('target_limit: 1'));
    await firstScrape();
    apply(job('target_limit: 1', 'a, b'));
    await clock.advance(INTERVAL_MS);
    expect(samples('{__name__=~"a|up", instance="a"}')).toEqual({ a: '0s 1, 10s stale', up: '0s 1, 10s 0' });
    expect(service.targets({ hostname: 'h' }).activeTargets[0]?.lastError).toBe(
      'target_limit exceeded (number of targets: 2, limit: 1)',
    );
  });

  it('uses the times of samples, and ends their series only with track_timestamps_staleness', async () => {
    const page = `own ${1} ${Date.UTC(2026, 0, 1)}\nother 1\n`;
    const results = [];
    for (const settings of ['', 'track_timestamps_staleness: true', 'honor_timestamps: false']) {
      start();
      targets.pages.set(A, page);
      apply(job(settings));
      await firstScrape();
      targets.pages.set(A, 'other 1\n');
      await clock.advance(INTERVAL_MS);
      results.push(samples('own')['own']);
    }
    const ownTime = `${(Date.UTC(2026, 0, 1) - firstMs) / 1_000}s 1`;
    expect(results).toEqual([ownTime, `${ownTime}, 10s stale`, '0s 1, 10s stale']);
  });

  it('drops single samples that the store rejects, and counts them', async () => {
    targets.pages.set(A, 'a 1\na 2\nb 1\n');
    apply(job());
    await firstScrape();
    expect(samples('{__name__=~"a|b|up"}')).toEqual({ a: '0s 1', b: '0s 1', up: '0s 1' });
    expect(await registry.metrics()).toContain('prometheus_target_scrapes_sample_duplicate_timestamp_total 1\n');
  });

  it('logs that everything is stored again only when the target has something to store', async () => {
    const logged: string[] = [];
    const add = (message: string) => void logged.push(message.includes('again') ? 'recovered' : 'failed');
    const log: Log = { ...nullLog, info: add, error: add, child: () => log };
    start(1, log);
    const history: string[] = [];
    for (const page of ['a 1\na 2\nb 1\n', new Error('down'), 'a 1\n']) {
      targets.pages.set(A, page);
      if (history.length === 0) apply(job());
      await clock.advance(INTERVAL_MS);
      history.push(logged.splice(0).join(' '));
    }
    expect(history).toEqual(['failed failed', '', 'recovered recovered']);
  });

  it('stores the series that it knows when the store is full, and says that others are missing of a target that is up', async () => {
    start(6);
    targets.pages.set(A, 'a 1\n');
    apply(job());
    await firstScrape();
    targets.pages.set(A, 'a 2\nb 2\n');
    await clock.advance(INTERVAL_MS);
    expect(samples('{__name__=~"a|b|up"}')).toMatchObject({ a: '0s 1, 10s 2', up: '0s 1, 10s 1' });
    expect(service.targets({ hostname: 'h' }).activeTargets[0]).toMatchObject({
      health: 'up',
      lastError:
        '1 new series of this target are not stored: ' +
        'the store is full: increase --metrics.max-series or --metrics.max-memory-bytes',
    });
    expect(await registry.metrics()).toContain('tocsin_scraped_series_dropped_total 1\n');
  });

  it('stores whether a target is up even if the store has been full before', async () => {
    start(0);
    apply(job());
    targets.pages.set(A, 'a 1\n');
    await firstScrape();
    expect(samples('{__name__=~"a|up"}')).toEqual({ up: '0s 1' });
  });

  it('continues after an unexpected error', async () => {
    targets.pages.set(A, 'a 1\n');
    apply(job());
    await firstScrape();
    const append = sink.append.bind(sink);
    sink.append = () => {
      throw new Error('a bug');
    };
    await clock.advance(INTERVAL_MS);
    sink.append = append;
    await clock.advance(INTERVAL_MS);
    expect(samples('a')).toEqual({ a: '0s 1, 20s 1' });
  });

  it('keeps what it knows while nothing can be stored', async () => {
    targets.pages.set(A, 'a 1\nb 1\n');
    apply(job());
    await firstScrape();
    const append = sink.append.bind(sink);
    sink.append = () => ({ ok: false, reason: 'disk full' });
    targets.pages.set(A, 'b 1\n');
    await clock.advance(INTERVAL_MS);
    sink.append = append;
    await clock.advance(INTERVAL_MS);
    expect(samples('{__name__=~"a|b"}')).toEqual({ a: '0s 1, 20s stale', b: '0s 1, 20s 1' });
  });

  describe('after a reload', () => {
    it('does not disturb targets that stay', async () => {
      targets.pages.set(A, 'a 1\n');
      apply(job());
      await firstScrape();
      await clock.advance(INTERVAL_MS - 1_000);
      apply(job('', 'b, a'));
      await clock.advance(INTERVAL_MS);
      expect(samples('{__name__=~"a|up|scrape_series_added", instance="a"}')).toEqual({
        a: '0s 1, 10s 1',
        up: '0s 1, 10s 1',
        scrape_series_added: '0s 1, 10s 0',
      });
    });

    it('uses changed settings for the same targets, and ends series that they drop', async () => {
      targets.pages.set(A, 'a 1\nb 1\n');
      apply(job());
      await firstScrape();
      apply(job('metric_relabel_configs: [{source_labels: [__name__], regex: a, action: drop}]'));
      await clock.advance(INTERVAL_MS);
      expect(samples('{__name__=~"a|b"}')).toEqual({ a: '0s 1, 10s stale', b: '0s 1, 10s 1' });
    });

    it('ends the series of targets that are gone, at the time of their next scrape', async () => {
      targets.pages.set(A, 'a 1\n');
      apply(job());
      await firstScrape();
      apply('');
      await clock.advance(2 * INTERVAL_MS);
      expect(samples('a')).toEqual({ a: '0s 1' });
      await clock.advance(INTERVAL_MS);
      expect(samples('{__name__=~"a|up"}')).toEqual({ a: '0s 1, 10s stale', up: '0s 1, 10s stale' });
      expect(targets.scrapes.length).toBe(1);
    });

    it('continues the series of a target that comes back, also with another URL', async () => {
      targets.pages.set(A, 'a 1\nb 1\n');
      targets.pages.set('http://a/other', 'a 2\n');
      apply(job());
      await firstScrape();
      apply('');
      await clock.advance(INTERVAL_MS);
      apply(job('metrics_path: /other'));
      await clock.advance(3 * INTERVAL_MS);
      const stored = samples('{__name__=~"a|b"}');
      expect(stored['a']).toMatch(/^0s 1, [\d.]+s 2, [\d.]+s 2, [\d.]+s 2$/);
      expect(stored['b']).toMatch(/^0s 1, [\d.]+s stale$/);
    });
  });

  describe('scrapedTwiceMs', () => {
    const scrapedMs = (url: string): number[] => {
      return targets.scrapes.flatMap(([atMs, scraped]) => (scraped === url ? [Date.UTC(2026, 0, 1) + atMs] : []));
    };

    it('is when all targets were scraped twice, even if they are down', async () => {
      targets.pages.set(A, 'a 1\n');
      apply(job('', 'a, b'));
      const seen = new Set<number>();
      for (let waitedMs = 0; waitedMs <= 2 * INTERVAL_MS; waitedMs += 100) {
        seen.add(service.scrapedTwiceMs);
        await clock.advance(100);
      }
      const second = [A, 'http://b/metrics'].map((url) => scrapedMs(url)[1]!);
      expect([...seen]).toEqual([Infinity, Math.max(...second)]);
    });

    it('does not change with later targets', async () => {
      apply(job());
      await clock.advance(2 * INTERVAL_MS);
      const before = service.scrapedTwiceMs;
      apply(job('', 'a, b'));
      expect(Number.isFinite(before)).toBe(true);
      expect(service.scrapedTwiceMs).toBe(before);
    });

    it('is no time in the future after the clock was ahead', async () => {
      apply(job());
      await clock.advance(2 * INTERVAL_MS);
      expect(service.scrapedTwiceMs).toBe(scrapedMs(A)[1]);
      clock.set(clock.nowMs() - 86_400_000);
      expect(service.scrapedTwiceMs).toBe(-Infinity);
    });

    it('does not wait for targets with long intervals, or without any', () => {
      apply(job('scrape_interval: 1h'));
      expect(service.scrapedTwiceMs).toBe(-Infinity);
      start();
      apply('');
      expect(service.scrapedTwiceMs).toBe(-Infinity);
    });

    it('does not wait for later targets, of which there may be new ones all the time', async () => {
      const before: number[] = [];
      for (let at = 0; at < 10; at++) {
        apply(job('', `a, pod-${at}, pod-${at + 1}`));
        before.push(service.scrapedTwiceMs);
        await clock.advance(INTERVAL_MS);
      }
      expect(before[1]).toBe(Infinity);
      expect(service.scrapedTwiceMs).toBe(scrapedMs(A)[1]);
    });

    it('waits for targets that a reload scrapes at other times', async () => {
      apply(job());
      expect(service.scrapedTwiceMs).toBe(Infinity);
      apply(job('scrape_interval: 20s'));
      expect(service.scrapedTwiceMs).toBe(Infinity);
      await clock.advance(4 * INTERVAL_MS);
      expect(service.scrapedTwiceMs).toBe(scrapedMs(A)[1]);
    });

    it('waits for targets that are still looked up', async () => {
      apply('{job_name: node, file_sd_configs: [{files: [none.yml]}]}');
      expect(service.scrapedTwiceMs).toBe(Infinity);
      await expect.poll(() => service.scrapedTwiceMs).toBe(-Infinity);
    });

    it('does not wait for service discovery that does not respond', async () => {
      const server = createServer(() => undefined).listen(0, '127.0.0.1');
      onTestFinished(() => void server.close());
      await once(server, 'listening');
      const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}/`;
      apply(`{job_name: node, http_sd_configs: [{url: '${url}', refresh_interval: 1h}]}`);
      await clock.advance(5 * 60_000 - 1);
      expect(service.scrapedTwiceMs).toBe(Infinity);
      await clock.advance(1);
      expect(service.scrapedTwiceMs).toBe(-Infinity);
      await service.stop();
    });
  });

  it('ends nothing when it stops', async () => {
    targets.pages.set(A, 'a 1\n');
    apply(job());
    await firstScrape();
    await service.stop();
    await clock.advance(10 * INTERVAL_MS);
    expect(samples('{__name__=~"a|up"}')).toEqual({ a: '0s 1', up: '0s 1' });
    expect(clock.pendingTimers).toBe(0);
  });

  it('lists targets, dropped ones and jobs', async () => {
    targets.pages.set(A, 'a 1\n');
    apply(job('relabel_configs: [{source_labels: [__address__], regex: c, action: drop}]', 'a, b, c'));
    const before = service.targets({ hostname: 'h' });
    expect(before.activeTargets.map(({ health, lastScrape }) => [health, lastScrape])).toEqual([
      ['unknown', '0001-01-01T00:00:00Z'],
      ['unknown', '0001-01-01T00:00:00Z'],
    ]);
    await clock.advance(INTERVAL_MS);
    const { activeTargets, droppedTargets, droppedTargetCounts } = service.targets({ hostname: 'h' });
    expect(activeTargets).toMatchObject([
      {
        labels: { instance: 'a', job: 'node' },
        ...{
          scrapePool: 'node',
          scrapeUrl: A,
          health: 'up',
          lastError: '',
          scrapeInterval: '10s',
          scrapeTimeout: '5s',
        },
      },
      { labels: { instance: 'b', job: 'node' }, health: 'down', lastError: 'connection refused' },
    ]);
    expect(droppedTargets).toMatchObject([{ scrapePool: 'node', discoveredLabels: { __address__: 'c' } }]);
    expect(droppedTargetCounts).toEqual({ node: 1 });
    expect(service.targets({ hostname: 'h', state: 'dropped' }).activeTargets).toEqual([]);
    expect(service.targets({ hostname: 'h', state: 'active' }).droppedTargets).toEqual([]);
    expect(service.targets({ hostname: 'h', scrapePool: 'x' }).activeTargets).toEqual([]);
    expect(service.scrapePools()).toEqual({ scrapePools: ['node'] });
  });
});
