import { readFileSync } from 'node:fs';
import { MetricsRegistry } from '@tocsin/common/metrics/registry.metrics';
import { type WireField, wireMessage } from '@tocsin/common/protobuf/testing/wire-bytes';
import { compress } from '@tocsin/common/snappy/snappy';
import { FakeClock } from '@tocsin/common/testing/fake-clock';
import { toMetricDocRow, documentedMetrics } from '@tocsin/common/testing/metrics-doc';
import { formatLabelSet } from '@tocsin/labels/label-set';
import { MetricMetadata } from '@tocsin/series-store/metric-metadata';
import { OUTCOME, type SampleOutcome, type SeriesSink } from '@tocsin/series-store/series-sink';
import { MemorySink } from '@tocsin/series-store/testing/memory-sink';
import fc from 'fast-check';
import { beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { doubles, side, signed } from '../formats/testing/native-histograms';
import { DeduplicatingMetadataSink } from '../ingesting/deduplicating-metadata-sink';
import { RemoteWriteReceiverMetrics, remoteWriteReceiverMetrics } from './receiving.metrics';
import { RemoteWriteHandler } from './remote-write.handler';
import { packed, proto } from './testing/proto';
import { WriteRequestV1 } from './write-request-v1';

const V2 = 'application/x-protobuf;proto=io.prometheus.write.v2.Request';
const STALE = Buffer.from('020000000000f07f', 'hex').readDoubleLE();

let sink: MemorySink;
let metadata: MetricMetadata;

beforeEach(() => {
  sink = new MemorySink();
  metadata = new MetricMetadata();
});

interface QueryResponse {
  readonly status: number;
  readonly text: string;
  readonly headers: Readonly<Record<string, string>>;
}

/** Sends requests to one receiver. */
function receiver(into: SeriesSink = sink) {
  const metrics = new RemoteWriteReceiverMetrics(new MetricsRegistry(false));
  const { handle } = new RemoteWriteHandler(into, new DeduplicatingMetadataSink(metadata), metrics, new FakeClock(0));
  return async (body: Uint8Array, headers: Record<string, string> = {}, method = 'POST'): Promise<QueryResponse> => {
    const answer = await handle({ method, path: '/api/v1/write', search: '', headers, body });
    return { status: answer.status, text: `${answer.body}`.trimEnd(), headers: answer.headers };
  };
}

const sendV1 = (...parts: readonly Buffer[]) => receiver()(compress(Buffer.concat(parts)));
const sendV2 = async (symbols: readonly string[], ...series: readonly Buffer[]) => {
  const message = proto(...symbols.map((symbol) => [4, symbol] as const), ...series.map((one) => [5, one] as const));
  const { status, text, headers } = await receiver()(compress(message), { 'content-type': V2 });
  return { status, text, written: headers['x-prometheus-remote-write-samples-written'] };
};

function sample(timeMs: number, value: number): Buffer {
  return proto([1, { double: value }], [2, timeMs]);
}

/** A series of 1.0: labels in the given order, and samples by time. */
function series(labels: readonly (readonly [string, string | Uint8Array])[], samples: Record<number, number>): Buffer {
  const encoded = labels.map(([name, value]) => [1, proto([1, name], [2, value])] as const);
  return proto([
    1,
    proto(...encoded, ...Object.entries(samples).map(([time, value]) => [2, sample(Number(time), value)] as const)),
  ]);
}

const a = (samples: Record<number, number>) => series([['__name__', 'a']], samples);

/** A series of 2.0. */
function refs(
  labels: readonly number[],
  samples: Record<number, number>,
  ...more: readonly (readonly [number, Buffer])[]
): Buffer {
  const encoded = Object.entries(samples).map(([time, value]) => [2, sample(Number(time), value)] as const);
  return proto([1, packed(...labels)], ...encoded, ...more);
}

/** What is stored, as `{labels}: time=value …`. */
function stored(): string[] {
  return sink.series.select([]).map((number) => {
    const samples = sink.series.getOrCreateSamples(sink.series.labels(number));
    const texts = Array.from({ length: samples.length }, (_, at) => {
      return `${samples.timesMs[at]}=${samples.isStale(at) ? 'stale' : samples.values[at]}`;
    });
    return `${formatLabelSet(sink.series.labels(number))}: ${texts.join(' ')}`;
  });
}

describe('remote write receiver › 1.0', () => {
  it('stores samples', async () => {
    const labels = [
      ['b', '1'],
      ['__name__', 'a'],
      ['empty', ''],
    ] as const;
    const answer = await sendV1(
      series(labels, { 1: 0.5, 2: STALE }),
      a({ 1700000000000: 0, 1700000000001: -Infinity }),
    );
    expect(answer).toEqual({ status: 204, text: '', headers: {} });
    expect(stored()).toEqual([
      '{__name__="a", b="1"}: 1=0.5 2=stale',
      '{__name__="a"}: 1700000000000=0 1700000000001=-Infinity',
    ]);
  });

  it('takes the same samples again', async () => {
    const send = receiver();
    for (let time = 0; time < 2; time++) expect(await send(compress(a({ 1: NaN })))).toMatchObject({ status: 204 });
    expect(stored()).toEqual(['{__name__="a"}: 1=NaN']);
  });

  it('keeps the rest of a request with bad samples, and names their series', async () => {
    await sendV1(a({ 5: 1 }));
    const other = series([['__name__', 'b']], { 3: 1 });
    expect(await sendV1(a({ 4: 1, 5: 2, 6: 3 }), other)).toMatchObject({
      status: 400,
      text: 'out of order sample, older than the last one: {__name__="a"}; duplicate sample for timestamp, with another value: {__name__="a"}',
    });
    expect(stored()).toEqual(['{__name__="a"}: 5=1 6=3', '{__name__="b"}: 3=1']);
  });

  it.each<[string, Parameters<typeof series>[0]]>([
    ['without a name', [['b', '1']]],
    ['with an empty name', [['__name__', '']]],
    [
      'with a label twice',
      [
        ['__name__', 'x'],
        ['b', '1'],
        ['b', '2'],
      ],
    ],
    [
      'with a label without a name',
      [
        ['__name__', 'x'],
        ['', '2'],
      ],
    ],
    [
      'with a label that is not UTF-8',
      [
        ['__name__', 'x'],
        ['b', Uint8Array.of(255)],
      ],
    ],
  ])('names a series %s, and keeps the rest', async (_, labels) => {
    expect(await sendV1(series(labels, { 1: 1 }), a({ 1: 1 }))).toMatchObject({
      status: 400,
      text: expect.stringMatching(/^invalid labels: \{.*\} \(.+\)$/),
    });
    expect(stored()).toEqual(['{__name__="a"}: 1=1']);
  });

  it('takes metadata without samples', async () => {
    const about = proto([3, proto([1, 1], [2, 'a_total'], [4, 'Things.'], [5, 'things'])]);
    expect(await sendV1(about, series([['__name__', 'a']], {}))).toMatchObject({ status: 204 });
    expect(metadata.entries.get('a_total')).toEqual([{ type: 'counter', help: 'Things.', unit: 'things' }]);
    expect(stored()).toEqual([]);
  });

  it('reads fields in any order, and skips unknown ones', async () => {
    const odd = proto(
      [9, 1],
      [1, proto([7, 'x'], [2, proto([2, 1], [1, { double: 3 }], [9, 'x'])], [1, proto([2, 'a'], [1, '__name__'])])],
    );
    expect(await sendV1(odd)).toMatchObject({ status: 204 });
    expect(stored()).toEqual(['{__name__="a"}: 1=3']);
  });
});

describe('remote write receiver › 2.0', () => {
  const symbols = ['', '__name__', 'a', 'job', 'x', 'Help.'];

  it('stores samples, and says how many', async () => {
    const about = proto([1, 2], [3, 5]);
    const answer = await sendV2(symbols, refs([3, 4, 1, 2], { 1: 5, 2: STALE }, [5, about]), refs([1, 2], { 1: 6 }));
    expect(answer).toEqual({ status: 204, text: '', written: '3' });
    expect(stored()).toEqual(['{__name__="a", job="x"}: 1=5 2=stale', '{__name__="a"}: 1=6']);
    expect(metadata.entries.get('a')).toEqual([{ type: 'gauge', help: 'Help.', unit: '' }]);
  });

  it('reads a request of the Go client, with exemplars and a field of a draft', async () => {
    const body = readFileSync(new URL('testdata/go-client.bin', import.meta.url));
    expect(await receiver()(body, { 'content-type': V2, 'content-encoding': 'snappy' })).toMatchObject({ status: 204 });
    expect(stored()).toEqual([
      '{__name__="orders_total", shop="Köln"}: 1797786854409=3',
      '{__name__="orders_total", shop="Bonn"}: 1797786854409=0',
    ]);
    expect(metadata.entries.get('orders_total')).toEqual([{ type: 'counter', help: 'Orders.', unit: '' }]);
  });

  it('reads a request of Prometheus 3.5, which sends exemplars as series without samples', async () => {
    const body = readFileSync(new URL('testdata/prometheus-3.5.bin', import.meta.url));
    const answer = await receiver()(body, { 'content-type': V2, 'content-encoding': 'snappy' });
    expect(answer).toMatchObject({ status: 204, headers: { 'x-prometheus-remote-write-samples-written': '12' } });
    expect(stored()).toHaveLength(12);
    const level = { type: 'gauge', help: 'Level of "oil"', unit: 'meters' };
    expect(metadata.entries.get('oil_level_meters')).toEqual([level]);
  });

  it('finds series that 1.0 brought', async () => {
    const send = receiver();
    await send(compress(a({ 1: 1 })));
    sink.getOrCreateSeries = () => expect.unreachable();
    const message = proto([4, ''], [4, '__name__'], [4, 'a'], [5, refs([1, 2], { 2: 2 })]);
    expect(await send(compress(message), { 'content-type': V2 })).toMatchObject({ status: 204 });
    expect(stored()).toEqual(['{__name__="a"}: 1=1 2=2']);
  });

  it.each<[string, Buffer, string]>([
    [
      'an odd number of references',
      refs([1, 2, 3], { 1: 1 }),
      'invalid labels: {} (labels_refs has a name without value)',
    ],
    [
      'an unknown symbol',
      refs([1, 6], { 1: 1 }),
      'invalid labels: {} (labels_refs names the symbol 6, which does not exist)',
    ],
    ['no name', refs([3, 4], { 1: 1 }), 'invalid labels: {job="x"} (the metric has no name)'],
    ['no samples', refs([1, 4], {}), 'series without samples: {__name__="x"}'],
    [
      'a wrong count',
      refs([1, 4], {}, [3, proto([1, 1])]),
      'invalid native histogram: {__name__="x"} (its count is 1, but its buckets have 0 observations)',
    ],
    ['an older sample', refs([1, 4], { 0: 1 }), 'out of order sample, older than the last one: {__name__="x"}'],
  ])('rejects a series with %s, and keeps the rest', async (_, bad, text) => {
    sink.series.getOrCreateSamples({ __name__: 'x' }).append(5, 5);
    sink.getOrCreateSeries({ __name__: 'x' });
    expect(await sendV2(symbols, bad, refs([1, 2], { 1: 1 }))).toEqual({ status: 400, text, written: '1' });
    expect(stored()).toContain('{__name__="a"}: 1=1');
  });

  it('names at most 1,000 series that were refused', async () => {
    const names = Array.from({ length: 1_500 }, (_, at) => `n${at}`);
    const { text } = await sendV2(['', 'job', ...names], ...names.map((_, at) => refs([1, at + 2], { 1: 1 })));
    expect(text.match(/job=/g)).toHaveLength(1_000);
    expect(text).toMatch(/ and perhaps more$/);
  });

  it('rejects few bytes that name long labels again and again', async () => {
    const long = 'x'.repeat(100_000);
    const many = Array.from({ length: 400 }, () => refs([1, 2], { 1: 1 }));
    const answer = await sendV2(['', '__name__', long], ...many);
    expect(answer).toEqual({
      status: 400,
      text: 'the request is not protobuf: the labels of all series together are too long',
      written: '0',
    });
  });
});

describe('remote write receiver › native histograms', () => {
  const NAME: WireField = [1, [[1, '__name__'], [2, 'h']]]; // prettier-ignore
  const request = (...fields: WireField[]) => compress(wireMessage([[1, [NAME, ...fields]]]));
  /** Three observations up to the bound. */
  const custom = (timeMs: number, bound: number): WireField[] => [
    ...([[1, 3], [3, { double: 4.5 }], [4, signed(-53)], [15, timeMs], [16, doubles(bound)]] as const), // prettier-ignore
    ...side(11, [0, 3]),
  ];

  it.each<[string, WireField]>([
    ['a histogram', [4, [[3, { double: STALE }], [15, 3]]]], // prettier-ignore
    ['a number', [2, [[1, { double: STALE }], [2, 3]]]], // prettier-ignore
  ])('become classic ones, whose series end with their bucket or the stale marker of %s', async (_, marker) => {
    const send = receiver();
    for (const body of [request([4, custom(1, 2)], [4, custom(2, 5)]), request(marker)])
      expect(await send(body)).toMatchObject({ status: 204 });
    expect(stored().slice(0, 5)).toEqual([
      '{__name__="h_bucket", le="2.0"}: 1=3 2=stale',
      '{__name__="h_bucket", le="+Inf"}: 1=3 2=3 3=stale',
      '{__name__="h_sum"}: 1=4.5 2=4.5 3=stale',
      '{__name__="h_count"}: 1=3 2=3 3=stale',
      '{__name__="h_bucket", le="5.0"}: 2=3 3=stale',
    ]);
  });

  it('count once each if they are stored, and so do exemplars', async () => {
    const histograms = [2, 3, 1].map((timeMs): WireField => [3, custom(timeMs, 2)]);
    const body = wireMessage([[4, ''], [4, '__name__'], [4, 'h'], [5, [[1, packed(1, 2)], ...histograms, [4, []]]]]); // prettier-ignore
    expect(await receiver()(compress(body), { 'content-type': V2 })).toMatchObject({
      text: 'out of order sample, older than the last one: {__name__="h"}',
      headers: {
        'x-prometheus-remote-write-samples-written': '0',
        'x-prometheus-remote-write-histograms-written': '2',
        'x-prometheus-remote-write-exemplars-written': '1',
      },
    });
  });

  it('are rejected if the store has no room for all their series', async () => {
    sink = new MemorySink(2);
    expect((await receiver()(request([4, custom(1, 2)]))).text).toMatch(/^the store is full: .*"h"\}$/);
  });

  it('are not read if a request has too many', async () => {
    const many = Buffer.alloc(100_000, Uint8Array.of(4 * 8 + 2, 0));
    const body = Buffer.concat([proto([1, Buffer.concat([wireMessage([NAME]), many])]), a({ 1: 1 })]);
    expect((await sendV1(body)).text).toMatch(/^too many native histograms/);
    expect(stored()).toEqual(['{__name__="a"}: 1=1']);
  });
});

describe('remote write receiver › responses', () => {
  const good = () => compress(a({ 1: 1 }));

  it.each<[string, Record<string, string>]>([
    ['no headers', {}],
    ['the headers of Prometheus', { 'content-type': 'application/x-protobuf', 'content-encoding': 'snappy' }],
    ['the name of the message', { 'content-type': 'application/x-protobuf; proto=prometheus.WriteRequest' }],
    ['a version that does not fit', { 'x-prometheus-remote-write-version': '2.0.0' }],
  ])('takes %s', async (_, headers) => expect(await receiver()(good(), headers)).toMatchObject({ status: 204 }));

  it.each<[string, Record<string, string>, RegExp]>([
    ['another type', { 'content-type': 'application/json' }, /^Content-Type application\/json is not supported, only/],
    [
      'an unknown message',
      { 'content-type': 'application/x-protobuf;proto=x' },
      /proto=io\.prometheus\.write\.v2\.Request$/,
    ],
    ['another encoding', { 'content-encoding': 'zstd' }, /^Content-Encoding zstd is not supported, only snappy/],
  ])('rejects %s with 415 for any body', async (_, headers, text) => {
    const answer = await receiver()(Buffer.from('?'), headers);
    expect(answer).toMatchObject({ status: 415, text: expect.stringMatching(text) });
  });

  it('rejects other methods', async () => {
    expect(await receiver()(good(), {}, 'GET')).toMatchObject({ status: 405, headers: { allow: 'POST' } });
  });

  it.each([
    ['no body', Buffer.alloc(0), 400, 'the request is not compressed with snappy (block format)'],
    ['a body that is not compressed', a({ 1: 1 }), 400, 'the request is not compressed with snappy (block format)'],
    ['something else', compress(Buffer.from('hello')), 400, 'the request is not protobuf: unknown wire type 4'],
    ['a large body', Buffer.alloc(32 * 1024 * 1024 + 1), 413, 'the request has more than 33554432 bytes'],
    [
      'a length of 4 GB',
      Buffer.of(255, 255, 255, 255, 15, 0),
      400,
      'the request has more than 33554432 bytes without compression',
    ],
  ])('rejects %s', async (_, body, status, text) => expect(await receiver()(body)).toMatchObject({ status, text }));

  it('stores no sample of a request that is cut', async () => {
    const request = Buffer.concat([a({ 1: 1 }), a({ 2: 1 })]);
    for (let length = a({ 1: 1 }).length + 1; length < request.length; length++) {
      expect(await sendV1(request.subarray(0, length))).toMatchObject({ status: 400 });
    }
    expect(stored()).toEqual(['{__name__="a"}: ']);
  });

  it('asks to repeat a request if nothing can be stored', async () => {
    sink.append = () => ({ ok: false, reason: 'the disk is full' });
    const answer = await sendV1(a({ 1: 1 }));
    expect(answer).toMatchObject({ status: 503, text: 'the disk is full', headers: { 'retry-after': '5' } });
  });

  it('rejects new series beyond the limit, never samples of known ones', async () => {
    sink = new MemorySink(1);
    const other = series([['__name__', 'b']], { 1: 1 });
    const text = 'the store is full: increase --metrics.max-series or --metrics.max-memory-bytes: {__name__="b"}';
    expect(await sendV1(a({ 1: 1 }), other, a({ 2: 1 }))).toMatchObject({ status: 400, text });
    expect(stored()).toContain('{__name__="a"}: 1=1 2=1');
  });

  it.each<[SampleOutcome, string]>([
    [OUTCOME.tooOld, 'too old sample, older than the store accepts: {__name__="a"}'],
    [OUTCOME.tooNew, 'out of bounds, too far in the future: {__name__="a"}'],
  ])('says what the store rejects: %s', async (outcome, text) => {
    sink.append = () => ({ ok: true, outcomes: [outcome] });
    expect(await sendV1(a({ 1: 1 }))).toMatchObject({ status: 400, text });
  });

  it('reads a series only once more, however many of its samples are refused', async () => {
    const times = Object.fromEntries(Array.from({ length: 100 }, (_, at) => [at, 1]));
    const read = vi.spyOn(WriteRequestV1.prototype, 'goTo');
    onTestFinished(() => read.mockRestore());
    const outcomes = Array.from({ length: 200 }, (_, at) => (at % 2 === 0 ? OUTCOME.tooOld : OUTCOME.outOfOrder));
    sink.append = () => ({ ok: true, outcomes });
    expect(await sendV1(a(times), series([['__name__', 'b']], times))).toMatchObject({
      status: 400,
      text: 'too old sample, older than the store accepts: {__name__="a"}, {__name__="b"}; out of order sample, older than the last one: {__name__="a"}, {__name__="b"}',
    });
    // Once for the samples, and once for its name.
    expect(read).toHaveBeenCalledTimes(2 * 2);
  });

  it('responds to corrupt requests with 204 or 400, and never throws', async () => {
    const send = receiver();
    const request = Buffer.concat([
      a({ 1: 1 }),
      proto([3, proto([2, 'x'])], [4, ''], [4, 'x'], [5, refs([0, 1, 1, 1], { 1: 1 })]),
    ]);
    const damaged = fc.tuple(fc.nat(request.length - 1), fc.integer({ min: 0, max: 255 })).map(([at, byte]) => {
      const copy = Buffer.from(request);
      copy[at] = byte;
      return copy;
    });
    await fc.assert(
      fc.asyncProperty(fc.oneof(fc.uint8Array(), damaged), fc.constantFrom('', V2), async (body, type) => {
        expect([204, 400]).toContain((await send(compress(body), { 'content-type': type })).status);
      }),
      { numRuns: 5_000 },
    );
  });
});

describe('limits of remote write', () => {
  const labelled = (value: string) =>
    series(
      [
        ['__name__', 'a'],
        ['b', value],
      ],
      { 1: 1 },
    );

  it.each([
    [16_385, 'label "b" of "a" has more than 16384 bytes'],
    [2_000_000, 'its labels have more than 1048576 bytes'],
  ])('rejects a label of %i bytes in a short response, and stores the other series', async (length, reason) => {
    const { status, text } = await sendV1(labelled('x'.repeat(length)), labelled('x'.repeat(16_384)));
    expect([status, text.length < 300, text]).toEqual([400, true, expect.stringContaining(reason)]);
    expect(sink.series.select([{ name: '__name__', operator: '=', value: 'a' }])).toHaveLength(1);
  });

  it('takes longer labels if label_value_length_limit allows them', async () => {
    const metrics = new RemoteWriteReceiverMetrics(new MetricsRegistry(false));
    const { handle } = new RemoteWriteHandler(
      sink,
      new DeduplicatingMetadataSink(metadata),
      metrics,
      new FakeClock(0),
      () => 50_000,
    );
    const body = compress(labelled('x'.repeat(50_000)));
    expect(await handle({ method: 'POST', path: '', search: '', headers: {}, body })).toMatchObject({ status: 204 });
  });
});

describe('remote write receiver metrics', () => {
  it('are documented in docs/reference/metrics.md', () => {
    const rows = Object.values(remoteWriteReceiverMetrics).map(toMetricDocRow);
    expect(documentedMetrics('Built-in metrics store, remote write receiver')).toEqual(rows);
  });

  it('count stored and rejected samples', async () => {
    const registry = new MetricsRegistry(false);
    const metrics = new RemoteWriteReceiverMetrics(registry);
    const { handle } = new RemoteWriteHandler(sink, new DeduplicatingMetadataSink(metadata), metrics, new FakeClock(0));
    const body = compress(Buffer.concat([a({ 1: 1, 2: 2, 0: 5 }), series([['x', 'y']], { 1: 1 })]));
    await handle({ method: 'POST', path: '/api/v1/write', search: '', headers: {}, body });
    const text = await registry.metrics();
    expect(text).toContain('\ntocsin_remote_write_samples_stored_total 3\n');
    expect(text).toContain('{reason="invalid_labels"} 1\n');
    expect(text).toContain('{reason="too_old"} 0\n');
  });
});
