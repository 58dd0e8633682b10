import { describe, expect, it } from 'vitest';
import {
  count,
  fields,
  flag,
  labels,
  listOf,
  mapOf,
  nullable,
  number,
  oneOf,
  optional,
  parseStored,
  type Shape,
  text,
  time,
  tuple,
} from './shape';

const alert = fields<{ labels: Readonly<Record<string, string>>; startsAtMs: number; muted?: true }>({
  labels,
  startsAtMs: time,
  muted: optional(oneOf(true)),
});

const CASES: readonly [
  shape: Shape<never>,
  right: readonly unknown[],
  wrong: readonly [value: unknown, path: string][],
][] = [
  [
    text,
    ['', 'a'],
    [
      [1, ''],
      [null, ''],
      [undefined, ''],
    ],
  ],
  [
    flag,
    [true, false],
    [
      [0, ''],
      ['true', ''],
    ],
  ],
  [
    number,
    [-1.5, 0],
    [
      [null, ''],
      ['1', ''],
      [Infinity, ''],
    ],
  ],
  [
    count,
    [0, 7],
    [
      [-1, ''],
      [1e300, ''],
      [null, ''],
    ],
  ],
  [
    time,
    [0, -62_135_596_800_000, 8.64e15],
    [
      [8.64e15 + 1_000, ''],
      [NaN, ''],
      [null, ''],
    ],
  ],
  [
    nullable(text),
    [null, 'a'],
    [
      [undefined, ''],
      [1, ''],
    ],
  ],
  [
    listOf(text),
    [[], ['a']],
    [
      [{}, ''],
      [['a', 1], '1'],
    ],
  ],
  [
    mapOf(number),
    [{}, { a: 1 }],
    [
      [[], ''],
      [null, ''],
      [{ a: 1, b: 'x' }, 'b'],
    ],
  ],
  [
    tuple(text, number),
    [['a', 1]],
    [
      [['a'], ''],
      [['a', 'b'], '1'],
      [{}, ''],
    ],
  ],
  [
    listOf(alert),
    [
      [
        { labels: {}, startsAtMs: 1 },
        { labels: { a: 'b' }, startsAtMs: 1, muted: true, later: 'a field of a newer version' },
      ],
    ],
    [
      [[{ labels: { a: 1 }, startsAtMs: 1 }], '0.labels.a'],
      [[{ labels: {} }], '0.startsAtMs'],
      [[[]], '0'],
    ],
  ],
];

describe('shapes of stored data', () => {
  it.each(CASES)('accept right values and name the wrong field, case %#', (shape, right, wrong) => {
    expect(right.map((value) => shape(value))).toEqual(right.map(() => null));
    expect(wrong.map(([value]) => shape(value))).toEqual(wrong.map(([, path]) => path));
  });
});

describe('parseStored', () => {
  it('returns what has the shape', () => {
    expect(parseStored('{"labels":{},"startsAtMs":1}', alert)).toEqual({ labels: {}, startsAtMs: 1 });
  });

  it.each([
    ['{"labels":{},"startsAtMs":"1"}', '"startsAtMs" has an unexpected type'],
    ['null', 'it has an unexpected type'],
    ['{"labels"', /JSON/],
  ])('says what is wrong with %s', (json, message) => {
    expect(() => parseStored(json, alert)).toThrow(message);
  });
});
