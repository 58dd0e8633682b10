import { readFileSync } from 'node:fs';
import { Counter, Gauge, Histogram, Registry, type RegistryContentType, Summary } from 'prom-client';
import { describe, expect, it } from 'vitest';
import type { ExpositionFormat } from './exposition-parser';
import { parseExposition } from './parse-exposition';

/** Samples as `name{label=value} value`, and the types of the metrics. */
function read(page: string | Uint8Array, format: ExpositionFormat) {
  const types: Record<string, string> = {};
  const sink = { isKnown: () => false, add: (name: string, { type }: { type: string }) => void (types[name] = type) };
  const reader = parseExposition(Buffer.from(page), format, sink);
  const samples: string[] = [];
  while (reader.next()) {
    const { __name__: name, ...labels } = reader.labels() ?? {};
    const pairs = Object.entries(labels).map(([label, text]) => `${label}=${text}`);
    samples.push(`${name}{${pairs.join()}} ${reader.value}`);
  }
  expect(reader.error).toBeNull();
  return { samples, types };
}

const testdata = (name: string) => readFileSync(new URL(`testdata/${name}`, import.meta.url));

describe('output of client libraries', () => {
  const fromPython = [
    'orders_total{channel=web\\shop "1"} 3',
    'orders_created{channel=web\\shop "1"} 1700000000.25',
    'queue_length{} NaN',
    'request_seconds_bucket{le=0.5} 0',
    'request_seconds_bucket{le=1.0} 1',
    'request_seconds_bucket{le=10.0} 1',
    'request_seconds_bucket{le=+Inf} 2',
    'request_seconds_count{} 2',
    'request_seconds_sum{} 10000000.7',
    'request_seconds_created{} 1700000000.25',
    'size_bytes_count{} 1',
    'size_bytes_sum{} 1234567.5',
    'size_bytes_created{} 1700000000.25',
    'build_info{version=1.2} 1',
    'state{state=on} 0',
    'state{state=off} 1',
  ];

  it('of Python are read as OpenMetrics', () => {
    const { samples, types } = read(testdata('python-client.openmetrics.txt'), 'openmetrics');
    expect(samples).toEqual(fromPython);
    expect(types).toEqual({
      orders: 'counter',
      queue_length: 'gauge',
      request_seconds: 'histogram',
      size_bytes: 'summary',
      build: 'info',
      state: 'stateset',
    });
  });

  it('of Python are read as text', () => {
    const { samples, types } = read(testdata('python-client.txt'), 'text');
    expect(samples).toEqual(fromPython);
    expect(types).toMatchObject({ orders_total: 'counter', request_seconds: 'histogram', state: 'gauge' });
  });

  it.each([
    ['text', Registry.PROMETHEUS_CONTENT_TYPE],
    ['openmetrics', Registry.OPENMETRICS_CONTENT_TYPE],
  ] as const)('of Node are read as %s', async (format, contentType) => {
    const registry = new Registry<RegistryContentType>();
    registry.setContentType(contentType);
    const registers = [registry];
    new Counter({ name: 'orders_total', help: 'Orders "here"\nand there', labelNames: ['from'], registers }).inc(
      { from: 'a\\b\n"c"' },
      2,
    );
    new Gauge({ name: 'level', help: 'Level', registers }).set(-1.5e-9);
    new Histogram({ name: 'size', help: 'Size', buckets: [1, 2.5], registers }).observe(2);
    new Summary({ name: 'time', help: 'Time', percentiles: [0.5, 1], registers }).observe(3);
    expect(read(await registry.metrics(), format).samples).toEqual([
      'orders_total{from=a\\b\n"c"} 2',
      'level{} -1.5e-9',
      'size_bucket{le=1.0} 0',
      'size_bucket{le=2.5} 1',
      'size_bucket{le=+Inf} 1',
      'size_sum{} 2',
      'size_count{} 1',
      'time{quantile=0.5} 3',
      'time{quantile=1.0} 3',
      'time_sum{} 3',
      'time_count{} 1',
    ]);
  });
});
