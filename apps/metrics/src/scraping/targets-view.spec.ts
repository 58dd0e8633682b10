import { MemorySeries } from '@tocsin/promql-engine/memory-series';
import { MetricMetadata } from '@tocsin/series-store/metric-metadata';
import { describe, expect, it } from 'vitest';
import { targetMetadata } from './targets-view';

const A = { instance: 'a:1', job: 'node' };
const B = { instance: 'b:1', job: 'node' };

describe('targetMetadata', () => {
  const source = new MemorySeries();
  for (const [name, target] of [
    ['requests_total', A],
    ['latency_seconds_bucket', A],
    ['latency_seconds_sum', A],
    ['temperature', B],
    ['unknown', B],
  ] as const) {
    source.getOrCreateSamples({ ...target, __name__: name }).append(1_000, 1);
  }
  const metadata = new MetricMetadata();
  metadata.add('requests_total', { type: 'counter', help: 'old', unit: '' });
  metadata.add('requests_total', { type: 'counter', help: 'Requests.', unit: '' });
  metadata.add('latency_seconds', { type: 'histogram', help: 'Latency.', unit: 'seconds' });
  metadata.add('temperature', { type: 'gauge', help: '', unit: '' });

  const REQUESTS = { target: A, metric: 'requests_total', type: 'counter', help: 'Requests.', unit: '' };
  const LATENCY = { target: A, metric: 'latency_seconds', type: 'histogram', help: 'Latency.', unit: 'seconds' };
  const TEMPERATURE = { target: B, metric: 'temperature', type: 'gauge', help: '', unit: '' };
  const ofB = [{ name: 'instance', operator: '=~', value: 'b.*' }] as const;

  it.each([
    ['all', {}, [REQUESTS, LATENCY, TEMPERATURE]],
    ['some targets', { matchers: ofB }, [TEMPERATURE]],
    ['the first ones', { limit: 1 }, [REQUESTS]],
    ['none', { limit: 0 }, []],
    [
      'one metric',
      { metric: 'latency_seconds' },
      [{ target: A, type: 'histogram', help: 'Latency.', unit: 'seconds' }],
    ],
  ])('lists the metrics of %s', (_, query, expected) => {
    const targets = [{ labels: A }, { labels: B }];
    const found = targetMetadata(targets, source, metadata, { matchers: [], metric: '', ...query }, 2_000);
    expect(found).toEqual(expected);
  });
});
