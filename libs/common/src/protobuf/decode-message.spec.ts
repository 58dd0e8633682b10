import { readdirSync, readFileSync } from 'node:fs';
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { decodeItems, decodeMessage, splitMessages } from './decode-message';
import { FamilyMetricsSchema, MetricSchema, SeriesMetadataV2Schema } from './generated/metrics_pb';
import { type WireField, wireFile, wireMessage } from './testing/wire-bytes';
import { WireError } from './wire-cursor';

const decode = (...fields: WireField[]) => decodeMessage(MetricSchema, wireMessage(fields));
const histogram = (...fields: WireField[]): WireField => [7, fields];

describe('decodeMessage', () => {
  it('reads lists whether they are packed or not, and skips unknown fields', () => {
    const metric = decode([99, 'new'], histogram([13, Uint8Array.of(2, 4)], [13, 6]));
    expect(metric.histogram?.positiveDeltas).toEqual([1n, 2n, 3n]);
  });

  it.each<[string, WireField, string]>([
    ['a number in place of a message', [1, 0], 'field Metric.labels has wire type 0, expected 2'],
    ['text in place of a double', [2, [[1, '1234567']]], 'field Value.value has wire type 2, expected 1'],
    ['invalid text', [1, [[2, Uint8Array.of(0xff)]]], 'field Label.value is not UTF-8'],
    ['a value that ends after its message', [1, Uint8Array.of(0x0a, 2)], 'ends too early'],
    ['a number that ends after its list', histogram([13, Uint8Array.of(0x80)]), 'ends too early'],
  ])('rejects %s', (_, field, message) => {
    expect(() => decode(field, [6, 1])).toThrow(message);
  });

  it.each<[string, WireField]>([
    ['nested messages', [7, Buffer.alloc(2_200_000, wireMessage([[3, []]]))]],
    ['packed numbers', histogram([13, new Uint8Array(1_100_000)])],
  ])('counts %s toward one limit for the whole message', (_, field) => {
    expect(() => decode(field, field)).toThrow('a message has more than 2100000 values');
  });

  it('reads the metadata of a series with as many samples as remote write allows', () => {
    const series = Buffer.concat([Buffer.alloc(2 * 2_000_000, wireMessage([[2, []]])), wireMessage([[5, [[1, 2]]]])]);
    expect(decodeMessage(SeriesMetadataV2Schema, series).metadata?.type).toBe(2);
  });

  it('throws only its own error for random bytes', () => {
    fc.assert(
      fc.property(fc.uint8Array({ maxLength: 40 }), (bytes) => {
        try {
          decode([7, bytes]);
        } catch (error) {
          expect(error).toBeInstanceOf(WireError);
        }
      }),
    );
  });
});

describe('decodeItems', () => {
  const decodeMetrics = (...fields: WireField[]) =>
    decodeItems(FamilyMetricsSchema.field.metrics, MetricSchema, wireMessage(fields));

  it('yields an item before it reads the next one', () => {
    const metrics = decodeMetrics([1, 'up'], [4, [[6, 5]]], [4, 0]);
    expect(metrics.next().value).toMatchObject({ timeMs: 5n });
    expect(() => metrics.next()).toThrow('field FamilyMetrics.metrics has wire type 0, expected 2');
  });

  it('applies the limit on values to each item', () => {
    const large: WireField = [4, Buffer.alloc(2 * 1_100_000, wireMessage([[15, 0]]))];
    expect([...decodeMetrics(large, large)]).toHaveLength(2);
  });
});

describe('splitMessages', () => {
  const file = wireFile([[[1, 'one']], [], [[1, 1]]]);

  it.each([
    ['a whole file', file, [5, 0, 2]],
    ['a truncated file', file.subarray(0, -1), [5, 0, null]],
    ['an empty file', new Uint8Array(), []],
  ])('splits %s', (_, bytes, lengths) => {
    expect(Array.from(splitMessages(bytes), (message) => message && message.length)).toEqual(lengths);
  });
});

describe('generated code', () => {
  const read = (path: string): string => readFileSync(new URL(path, import.meta.url), 'utf8');

  it.each(readdirSync(new URL('schemas', import.meta.url)))('has the fields of %s', (file) => {
    const name = file.replace('.proto', '');
    const declared = read(`schemas/${file}`).match(/(?<=^ {2})\w.*;$/gm);
    const code = read(`generated/${name}_pb.ts`).replaceAll(`${name}.`, '');
    expect(declared).not.toBeNull();
    expect(code.match(/(?<=@generated from field: ).*/g), 'run `npm run generate-protobuf`').toEqual(declared);
  });
});
