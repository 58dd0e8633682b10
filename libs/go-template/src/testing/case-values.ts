// The values and functions for the test cases in testdata/. The expected outputs were produced by a Go program with
// types of the same names.
import { toBytes } from '@tocsin/go/text/strings';
import {
  ANY,
  ANY_MAP,
  ANYS,
  BOOL,
  FLOAT64,
  goFunc,
  INT,
  INT64,
  listType,
  mapType,
  method,
  scalarType,
  signature,
  STRING,
  STRING_MAP,
  STRINGS,
  structType,
  UINT8,
} from '../basic-types';
import {
  EntryMap,
  FunctionFailure,
  type GoFunc,
  GoList,
  GoMap,
  GoStruct,
  getItems,
  getNumber,
  RecordMap,
  Scalar,
  type ScalarType,
  getString,
  type Value,
} from '../value';

const LEVEL = scalarType('main.Level', 'int', {
  String: method(signature([], STRING), (level) => `level ${level.value}`),
  Next: method(signature([], INT), (level) => BigInt(getNumber(level)) + 1n),
});
const WORD = scalarType('main.Word', 'string');
const FLAG = scalarType('main.Flag', 'bool');

const LABELS = mapType(STRING, 'main.Labels', {
  Names: method(signature([], STRINGS), (labels) => new GoList(STRINGS, [...labels.keys()].map(String).sort())),
  Get: method(signature([STRING], STRING), (labels, [key]) => labels.get(getString(key)) ?? ''),
  Fail: method(signature([], STRING), () => new FunctionFailure('no labels')),
});

const PAIRS = listType(STRING, 'main.Pairs', {
  Join: method(signature([STRING], STRING), (pairs, [separator]) =>
    pairs.items.map(getString).join(getString(separator)),
  ),
  String: method(signature([], STRING), (pairs) => `<${pairs.items.map(getString).join('|')}>`),
});

interface Point {
  readonly x: bigint;
  readonly y: number;
  readonly name: string;
  readonly tags: readonly string[];
  readonly inner: Value;
}

const pointFields = {
  X: { type: INT, get: ({ x }: Point) => x },
  Y: { type: FLOAT64, get: ({ y }: Point) => y },
  Name: { type: STRING, get: ({ name }: Point) => name },
  Tags: { type: STRINGS, get: ({ tags }: Point) => new GoList(STRINGS, tags) },
  Inner: { type: ANY, get: ({ inner }: Point) => inner },
};

const pointMethods = {
  Sum: method<Point>(signature([], FLOAT64), ({ x, y }) => Number(x) + y),
  Scale: method<Point>(signature([FLOAT64], FLOAT64), ({ y }, [by]) => y * getNumber(by)),
  Greet: method<Point>(signature([STRING, INT], STRING), ({ name }, [greeting, times]) =>
    Array.from({ length: getNumber(times) }, () => `${getString(greeting)} ${name}`).join(','),
  ),
  Fails: method<Point>(signature([], STRING), () => new FunctionFailure('point fails')),
  Vary: method<Point>(signature([STRING, ANY], STRING, { isVariadic: true }), ({ name }, [text, ...rest]) => {
    return `${name}:${getString(text)}:${rest.length}`;
  }),
  Any: method<Point>(signature([], ANY), ({ inner }) => inner),
  Labels: method<Point>(signature([], LABELS), ({ name }) => new RecordMap(LABELS, { name })),
};

const POINT = structType<Point>('main.Point', pointFields, pointMethods);
const POINT_POINTER = structType<Point>('*main.Point', pointFields, pointMethods);

const TITLED = structType<{ title: string }>(
  'main.Titled',
  { Title: { type: STRING, get: ({ title }) => title }, Rank: { type: INT, get: () => 3n } },
  { String: method(signature([], STRING), ({ title }) => `titled ${title}`) },
);

const INTS = listType(INT);
const FLOATS = listType(FLOAT64);
const BYTES = listType(UINT8);
const POINTS = listType(POINT);
const LEVELS = listType(LEVEL);
const NESTED = listType(STRINGS);
const INT_BY_NAME = mapType(INT);
const POINT_BY_NAME = mapType(POINT);
const LIST_BY_NAME = mapType(STRINGS);

const point: Point = { x: 3n, y: 0.5, name: 'pt', tags: ['a', 'b'], inner: 'in' };
const addition = goFunc(signature([INT, INT], INT), ([a, b]) => BigInt(getNumber(a)) + BigInt(getNumber(b)));

/** Values for cases with `{"$": "value", "v": NAME}`. */
const named: ReadonlyMap<string, Value> = new Map<string, Value>([
  ['point', new GoStruct(POINT, point)],
  ['pointer', new GoStruct(POINT_POINTER, point)],
  ['hollow', new GoStruct(POINT, { ...point, inner: null, tags: [] })],
  ['titled', new GoStruct(TITLED, { title: 'T' })],
  ['points', new GoList(POINTS, [new GoStruct(POINT, point), new GoStruct(POINT, { ...point, name: 'two' })])],
  ['level', new Scalar(LEVEL, 7n)],
  ['levels', new GoList(LEVELS, [new Scalar(LEVEL, 1n), new Scalar(LEVEL, 2n)])],
  ['word', new Scalar(WORD, 'wörd')],
  ['flag', new Scalar(FLAG, true)],
  ['labels', new RecordMap(LABELS, { b: '2', a: '1', 'c d': '3' })],
  ['pairs', new GoList(PAIRS, ['p', 'q'])],
  ['nested', new GoList(NESTED, [new GoList(STRINGS, ['a', 'b']), new GoList(STRINGS, ['c'])])],
  ['nilstrings', new GoList(STRINGS, [], true)],
  ['nilmap', new EntryMap(STRING_MAP, new Map(), true)],
  ['counts', new RecordMap(INT_BY_NAME, { one: 1n, two: 2n })],
  ['pointmap', new RecordMap(POINT_BY_NAME, { p: new GoStruct(POINT, point) })],
  ['listmap', new RecordMap(LIST_BY_NAME, { l: new GoList(STRINGS, ['x']) })],
  ['nan', NaN],
  ['inf', Infinity],
  ['minusinf', -Infinity],
  ['minuszero', -0],
  [
    'bytes',
    new GoList(
      BYTES,
      [...toBytes('hé')].map((byte) => new Scalar(UINT8, BigInt(byte))),
    ),
  ],
]);

const scalars: ReadonlyMap<string, ScalarType> = new Map([INT64, UINT8].map((type) => [type.name, type]));

/** Functions for the cases. */
export const caseFunctions: Readonly<Record<string, GoFunc>> = {
  add: addition,
  fails: goFunc(signature([], STRING), () => new FunctionFailure('it failed')),
  panics: goFunc(signature([STRING], STRING), ([why]) => {
    throw new Error(getString(why));
  }),
  strs: goFunc(signature([STRING], STRINGS, { isVariadic: true }), (args) => new GoList(STRINGS, args)),
  list: goFunc(signature([ANY], ANYS, { isVariadic: true }), (args) => new GoList(ANYS, args)),
  dict: goFunc(signature([STRING, ANY], ANY_MAP), ([key, value = null]) => {
    return new EntryMap(ANY_MAP, new Map([[getString(key), value]]));
  }),
  same: goFunc(signature([ANY], ANY), ([value = null]) => value),
  join: goFunc(signature([STRING, STRINGS], STRING), ([by, items]) =>
    getItems(items).map(getString).join(getString(by)),
  ),
  negate: goFunc(signature([BOOL], BOOL), ([value]) => value !== true),
  float: goFunc(signature([FLOAT64], FLOAT64), ([value = null]) => value),
  size: goFunc(signature([STRING_MAP], INT), ([map]) => BigInt(map instanceof GoMap ? map.size : 0)),
  leveled: goFunc(signature([LEVEL], STRING), ([level]) => `at ${getNumber(level)}`),
  nothing: goFunc(signature([], ANY), () => null),
};

/** Converts a value of a case from JSON. Numbers without a fraction become ints; objects with `$` name their type. */
export function caseValue(json: unknown): Value {
  if (json === null || typeof json === 'string' || typeof json === 'boolean') return json;
  if (typeof json === 'number') return Number.isInteger(json) ? BigInt(json) : json;
  if (Array.isArray(json)) return new GoList(ANYS, json.map(caseValue));
  const fields = new Map(Object.entries(json ?? {}));
  const kind = fields.get('$');
  if (typeof kind !== 'string') {
    return new EntryMap(ANY_MAP, new Map([...fields].map(([key, value]) => [key, caseValue(value)])));
  }
  return typedValue(kind, fields.get('v'));
}

function typedValue(kind: string, given: unknown): Value {
  const scalar = scalars.get(kind);
  if (scalar !== undefined) return new Scalar(scalar, BigInt(String(given)));
  const list: unknown[] = Array.isArray(given) ? given : [];
  switch (kind) {
    case 'value':
      return named.get(String(given)) ?? null;
    case 'int':
      return BigInt(String(given));
    case 'float':
      return Number(given);
    case 'strings':
      return new GoList(STRINGS, list.map(String));
    case 'ints':
      return new GoList(
        INTS,
        list.map((item) => BigInt(String(item))),
      );
    case 'floats':
      return new GoList(FLOATS, list.map(Number));
    case 'stringmap':
      return new RecordMap(STRING_MAP, Object.fromEntries(Object.entries(given ?? {}).map(([k, v]) => [k, String(v)])));
    default:
      throw new Error(`no such value: ${kind}`);
  }
}
