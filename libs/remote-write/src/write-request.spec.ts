import { compress } from '@tocsin/common/snappy/snappy';
import type { Labels } from '@tocsin/labels/label-set';
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { readRequest } from './testing/remote-store';
import { encodeLabels, type SampleValue, splitSeries, encodeWriteRequest } from './write-request';

type Sample = readonly [labels: Labels, value: SampleValue];

const encode = (samples: readonly Sample[], atMs: number) => {
  return encodeWriteRequest(
    samples.map(([labels, value]) => ({ labels: encodeLabels(labels), value })),
    atMs,
  );
};

describe('encodeWriteRequest', () => {
  it('encodes a prometheus.WriteRequest with sorted labels', () => {
    const name = '0a0e 0a08 5f5f6e616d655f5f 1202 7570';
    const label = '0a06 0a01 62 1201 32';
    const sample = '120c 09 000000000000f83f 10 ac02';
    const bytes = encode([[{ b: '2', __name__: 'up' }, 1.5]], 300);
    expect(Buffer.from(bytes).toString('hex')).toBe(`0a26 ${name} ${label} ${sample}`.replaceAll(' ', ''));
  });

  it.each([
    ['a stale marker', 'stale', '7ff0000000000002'],
    ['NaN', NaN, '7ff8000000000001'],
    ['infinity', Infinity, '7ff0000000000000'],
    ['a negative zero', -0, '8000000000000000'],
  ] as const)('encodes %s with the bits of Prometheus', (_, value, bits) => {
    const [series] = readRequest(compress(encode([[{ __name__: 'a' }, value]], 1)));
    expect(series?.samples[0]?.bits).toBe(bits);
  });

  it('encodes any labels and values, and splitSeries splits the request', () => {
    const text = fc.oneof(
      fc.string(),
      fc.string({ unit: 'grapheme' }),
      fc.string({ minLength: 100, maxLength: 20_000 }),
    );
    const labels = fc.dictionary(fc.string({ minLength: 1 }), text, { maxKeys: 5, noNullPrototype: true });
    const samples = fc.array(fc.tuple(labels, fc.double({ noNaN: true })), { maxLength: 20 });
    fc.assert(
      fc.property(samples, fc.integer({ min: 0, max: 2 ** 45 }), (given, atMs) => {
        const bytes = encode(given, atMs);
        const read = (part: Uint8Array) =>
          readRequest(compress(part)).map(({ labels: names, samples: [one] }) => [names, one?.value, one?.atMs]);
        const expected = given.map(([names, value]) => [names, value, atMs]);
        expect(read(bytes)).toEqual(expected);
        expect(splitSeries(bytes).flatMap(read)).toEqual(expected);
      }),
      { numRuns: 100 },
    );
  });
});
