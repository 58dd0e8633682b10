import { randomRuns } from '@tocsin/common/testing/random-runs';
import { runToCompletion } from '@tocsin/common/time/slices';
import { MetricMetadata } from '@tocsin/series-store/metric-metadata';
import { SampleBatch } from '@tocsin/series-store/series-sink';
import { MemorySink } from '@tocsin/series-store/testing/memory-sink';
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { DeduplicatingMetadataSink } from '../ingesting/deduplicating-metadata-sink';
import type { ScrapeTarget } from './target-labels';
import { TargetSeries } from './target-series';
import { sampleTexts } from './testing/sample-texts';
import { scrapeConfig } from './testing/scrape-configs';

const TARGET: ScrapeTarget = {
  ...{ id: '', url: 'http://a/metrics', socketPath: '', labels: { job: 'a' }, seriesKey: '', discoveredLabels: {} },
  ...{ intervalMs: 1_000, timeoutMs: 1_000 },
};

const NAMES = ['a', 'ab', 'a{x="1"}', 'a{x="2"}', 'b{x="1",y="2"}', 'dropped', 'dropped{x="1"}'];
const line = fc.record({ name: fc.constantFrom(...NAMES), value: fc.integer({ min: 0, max: 9 }) });
/** `isBroken`: the last line cannot be read. */
const page = fc.record({ lines: fc.array(line, { maxLength: 8 }), isBroken: fc.boolean(), isReloaded: fc.boolean() });

/** What must be stored of the responses, worked out line by line. */
function expectedSamples(pages: readonly (typeof page extends fc.Arbitrary<infer T> ? T : never)[]) {
  const stored = new Map<string, string[]>();
  let present = new Set<string>();
  pages.forEach(({ lines, isBroken }, at) => {
    const values = new Map<string, number>();
    for (const { name, value } of isBroken ? [] : lines) {
      if (!name.startsWith('dropped') && !values.has(name)) values.set(name, value);
    }
    for (const name of present) if (!values.has(name)) stored.get(name)!.push(`${at}s stale`);
    for (const [name, value] of values) stored.set(name, [...(stored.get(name) ?? []), `${at}s ${value}`]);
    present = new Set(values.keys());
  });
  const shown = (name: string): string => name.replace(/[{,]/g, ' ').replace(/["}]/g, '');
  return Object.fromEntries([...stored].map(([name, samples]) => [shown(name), samples.join(', ')]));
}

describe('TargetSeries', () => {
  it('stores the values and ends of all series of random responses', () => {
    const relabelling = 'metric_relabel_configs: [{source_labels: [__name__], regex: dropped, action: drop}]';
    const configs = [scrapeConfig(relabelling), scrapeConfig(`${relabelling}, label_limit: 9`)] as const;
    const check = fc.property(fc.array(page, { maxLength: 8 }), (pages) => {
      const sink = new MemorySink();
      const store = { sink, batch: new SampleBatch(), metadata: new DeduplicatingMetadataSink(new MetricMetadata()) };
      const series = new TargetSeries(TARGET, configs[0], store);
      pages.forEach(({ lines, isBroken, isReloaded }, at) => {
        // With other settings it forgets what lines mean.
        series.use(TARGET, configs[isReloaded ? 1 : 0]);
        const text = lines.map(({ name, value }) => `${name} ${value}\n`).join('') + (isBroken ? '{' : '');
        const read = { ok: true, bytes: Buffer.from(text), format: 'text' } as const;
        if (series.storeResponse(read, at * 1_000, () => 0, 2) !== null) return;
        runToCompletion(series.createSeries(read, at * 1_000, new AbortController().signal));
        series.storeResponse(read, at * 1_000, () => 0, Infinity);
      });
      expect(sampleTexts(sink, '{__name__=~"a|ab|b|dropped"}', 0, ['job'])).toEqual(expectedSamples(pages));
    });
    fc.assert(check, { numRuns: randomRuns(1_000) });
  });

  const pageOf = (text: string) => ({ ok: true, bytes: Buffer.from(text), format: 'text' }) as const;

  function seriesIn(sink: MemorySink, settings = ''): TargetSeries {
    const store = { sink, batch: new SampleBatch(), metadata: new DeduplicatingMetadataSink(new MetricMetadata()) };
    return new TargetSeries(TARGET, scrapeConfig(settings), store);
  }

  it.each(['a', 'dropped'])('stops reading a response that repeats the series %s without end', (name) => {
    const relabelling = 'metric_relabel_configs: [{source_labels: [__name__], regex: dropped, action: drop}]';
    const series = seriesIn(new MemorySink(), relabelling);
    const errorOf = (lines: number) =>
      series.storeResponse(pageOf(`${name} 1\n`.repeat(lines)), lines, () => 0, 2)?.error;
    expect(errorOf(100_000)).toBeNull();
    expect(errorOf(100_010)?.reason).toBe(
      'the response repeats series more than 100000 times: write each of them once',
    );
  });

  describe('in a full store', () => {
    const dropping =
      'sample_limit: 3, metric_relabel_configs: [{source_labels: [__name__], regex: go_.*, action: drop}]';
    const dropped = Array.from({ length: 20 }, (_, at) => `go_${at} 1\n`).join('');
    const aboutScrapes = 5;

    it.each([
      ['at once', 500],
      ['in slices', 2],
    ])('finds the series that the store knows after a restart, also behind new ones, %s', (_, maxNew) => {
      const sink = new MemorySink(3 + aboutScrapes);
      seriesIn(sink).storeResponse(pageOf('a 1\nb 1\nc 1\n'), 0, () => 0, 500);
      const restarted = seriesIn(sink, dropping);
      for (const timeMs of [1_000, 2_000]) {
        const page = pageOf(`new 1\na 2\n${dropped}other 1\nb 2\nc 2\n`);
        let outcome = restarted.storeResponse(page, timeMs, () => 0, maxNew);
        if (outcome === null) {
          runToCompletion(restarted.createSeries(page, timeMs, new AbortController().signal));
          outcome = restarted.storeResponse(page, timeMs, () => 0, Infinity);
        }
        expect(outcome).toMatchObject({ error: null, rejectedSeries: 2 });
      }
      const samples = '0s 1, 1s 2, 2s 2';
      expect(sampleTexts(sink, '{__name__=~"a|b|c|new|other"}', 0, ['job'])).toEqual({
        a: samples,
        b: samples,
        c: samples,
      });
    });
  });

  describe('with thousands of new series', () => {
    const many = pageOf(Array.from({ length: 2_000 }, (_, at) => `a{x="${at}"} 1\n`).join(''));

    it('creates them in slices before it stores anything', () => {
      const sink = new MemorySink();
      const series = seriesIn(sink);
      expect(series.storeResponse(many, 0, () => 0, 500)).toBeNull();
      expect(sampleTexts(sink, 'a', 0)).toEqual({});
      expect([...series.createSeries(many, 0, new AbortController().signal)]).toHaveLength(15);
      expect(series.storeResponse(many, 0, () => 0, 0)).toMatchObject({ error: null });
      expect(Object.keys(sampleTexts(sink, 'a', 0))).toHaveLength(2_000);
    });

    it('creates no more than the limit, and none after it was stopped', () => {
      const limited = new MemorySink();
      runToCompletion(seriesIn(limited, 'sample_limit: 300').createSeries(many, 0, new AbortController().signal));
      expect(limited.series.select([])).toHaveLength(300);
      const stopped = new MemorySink();
      const stopping = new AbortController();
      for (const _ of seriesIn(stopped).createSeries(many, 0, stopping.signal)) stopping.abort();
      expect(stopped.series.select([])).toHaveLength(100);
    });
  });
});
