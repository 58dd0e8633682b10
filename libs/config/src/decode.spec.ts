import { runToCompletion } from '@tocsin/common/time/slices';
import { describe, expect, it } from 'vitest';
import {
  any,
  bool,
  custom,
  DecodeContext,
  decodeDocument,
  type Decoder,
  duration,
  float,
  goDuration,
  int,
  list,
  map,
  object,
  optional,
  orEmpty,
  string,
  uint,
  withDefault,
} from './decode';
import { decodeInSlices } from './decode-in-slices';
import { parseYaml } from './parse-yaml';
import { formatFinding, type YamlFinding } from './yaml-document';

function decode<T>(decoder: Decoder<T>, text: string): T | string[] {
  const parsed = parseYaml(text);
  if (!parsed.ok) throw new Error(`not YAML: ${text}`);
  const result = decodeDocument(parsed.document, decoder);
  return result.ok ? result.value : result.findings.map((finding) => formatFinding('f', finding));
}

describe('scalars', () => {
  it.each([
    [string, '1.50', '1.50'],
    [string, 'yes', 'yes'],
    [string, '2020-01-01', '2020-01-01'],
    [string, '0x1F', '0x1F'],
    [string, '"a\\u00e9"', 'aé'],
    [string, '|\n  x\n  y\n', 'x\ny\n'],
    [string, '!!str 5', '5'],
    [bool, 'On', true],
    [bool, 'n', false],
    [int, '-0x10', -16],
    [int, '1_000', 1000],
    [int, '1e3', 1000],
    [int, '1.7', 1],
    [uint, '7', 7],
    [float, '0.5', 0.5],
    [float, '2', 2],
    [float, '.inf', Infinity],
    [duration, '1h30m', 5_400_000],
    [duration, '0', 0],
    [goDuration, '1.5s', 1500],
    [goDuration, '2000000', 2],
    [goDuration, '5', 1],
  ])('%# of %s', (decoder: Decoder<unknown>, text, value) => expect(decode(decoder, text)).toBe(value));

  // The texts of Go's yaml.v2, without its "line N".
  it.each([
    [string, '[1]', 'expected a text, got a list'],
    [string, '{{ $value }}', "put a text that begins with {{ in quotes: '{{ $value }}'"],
    [string, '{a: 1}', 'expected a text, got a map: check the indentation'],
    [bool, '"yes"', 'expected true or false, got "yes"'],
    [bool, '1', 'expected true or false, got 1'],
    [bool, 'qqqqqqqqqqqq', 'expected true or false, got "qqqqqqq..."'],
    [int, '"5"', 'expected a whole number, got "5": remove the quotes'],
    [int, '1:30', 'expected a whole number, got "1:30"'],
    [int, 'yes', 'expected a whole number, got yes'],
    [int, '99999999999999999999', 'expected a whole number, got 9999999...'],
    [uint, '-1', 'expected a whole number from 0, got -1'],
    [uint, '-0x1E', 'expected a whole number from 0, got -0x1E'],
    [bool, '1.5', 'expected true or false, got 1.5'],
    [float, '"0.5"', 'expected a number, got "0.5": remove the quotes'],
    [duration, '[1]', 'expected a text, got a list'],
    [duration, '5', 'not a valid duration string: "5", write 5s for seconds'],
    [duration, '""', 'empty duration string'],
    [goDuration, '1d', 'expected a duration such as 1m30s, got "1d"'],
    [goDuration, '"5"', 'expected a duration such as 1m30s, got "5"'],
    [list(string), 'abc', 'expected a list, got "abc": write it in [ ]'],
    [map(string), '[1]', 'expected a map, got a list: remove the "- "'],
    [object({}), 'abc', 'expected a map, got "abc"'],
    [object({}), 'a:b', 'expected a map, got "a:b": write a space after ":"'],
  ])('%# rejects %s', (decoder: Decoder<unknown>, text, message) => {
    expect(decode(decoder, text)).toEqual([`f:1:1: ${message}`]);
  });

  it('reads null as the zero value, not as the default', () => {
    const fields = {
      string: withDefault(string, 'x'),
      bool: withDefault(bool, true),
      int: withDefault(int, 1),
      float: withDefault(float, 1),
      duration: withDefault(duration, 1),
      goDuration: withDefault(goDuration, 1),
      list: withDefault(list(string), ['x']),
      map: withDefault(map(string), { x: 'x' }),
      object: object({ inner: withDefault(int, 5) }),
      optional: optional(string),
      any,
    };
    const text = Object.keys(fields)
      .map((key) => `${key}:\n`)
      .join('');
    expect(decode(object(fields), text)).toEqual({
      string: '',
      bool: false,
      int: 0,
      float: 0,
      duration: 0,
      goDuration: 0,
      list: [],
      map: {},
      object: { inner: 5 },
      optional: undefined,
      any: null,
    });
  });
});

describe('structures', () => {
  const route = object({
    receiver: string,
    group_wait: withDefault(duration, 30_000),
    matchers: optional(list(string)),
    labels: withDefault(map(string), {}),
  });

  it('return typed values with defaults', () => {
    expect(decode(route, 'receiver: team\nmatchers: [a=b, 5, null]\nlabels: {x: yes}')).toEqual({
      receiver: 'team',
      group_wait: 30_000,
      matchers: ['a=b', '5', ''],
      labels: { x: 'yes' },
    });
  });

  it('report all errors in the order of the file', () => {
    const text = `labels: {a: 1, a: 2, b: [x], [c]: d}
group_wait: 5 minutes
reciever: team
matchers: [{}, ok, []]
group_wait: 1m
`;
    expect(decode(route, text)).toEqual([
      'f:1:1: missing field "receiver"',
      'f:1:16: "a" is already set in line 1',
      'f:1:25: expected a text, got a list',
      'f:1:30: expected a text, got a list',
      'f:2:13: unknown unit " minutes" in duration "5 minutes"',
      'f:3:1: unknown field "reciever", did you mean "receiver"?',
      'f:4:12: expected a text, got a map: check the indentation',
      'f:4:20: expected a text, got a list',
      'f:5:1: "group_wait" is already set in line 2',
    ]);
  });

  it('report the path of each error', () => {
    const parsed = parseYaml('- receiver: a\n- receiver: b\n  matchers: [x, {}]\n');
    const result = parsed.ok && decodeDocument(parsed.document, list(route));
    expect(result).toMatchObject({ ok: false, findings: [{ path: [1, 'matchers', 1], line: 3, column: 17 }] });
  });

  it('report an error in an anchor once', () => {
    expect(decode(list(list(int)), '- &x [a]\n- *x\n- *x')).toEqual(['f:1:7: expected a whole number, got "a"']);
  });

  it('report repeated keys of untyped values', () => {
    expect(decode(any, 'x: [{a: 1, a: 2}]')).toEqual(['f:1:12: "a" is already set in line 1']);
  });

  it('support keys such as __proto__', () => {
    expect(decode(map(string), '__proto__: x')).toEqual(JSON.parse('{"__proto__":"x"}'));
    expect(decode(object({}), 'constructor: x')).toEqual(['f:1:1: unknown field "constructor"']);
  });

  it('read a missing object with the defaults of its fields', () => {
    const file = object({ global: orEmpty(object({ wait: withDefault(duration, 5) })) });
    for (const text of ['', 'global:', 'global: {}']) expect(decode(file, text)).toEqual({ global: { wait: 5 } });
  });
});

describe('custom checks', () => {
  const range = custom(object({ from: int, to: int }), ({ from, to }, report) => {
    if (from > to) report('ends before it starts', ['to']);
    if (from < 0) return report('starts too early');
    return to - from;
  });

  it('convert the value', () => expect(decode(range, '{from: 1, to: 3}')).toBe(2));

  it('report errors in the value and its parts', () => {
    expect(decode(list(range), '- {from: 3, to: 1}\n- {from: -1, to: 1}')).toEqual([
      'f:1:17: ends before it starts',
      'f:2:3: starts too early',
    ]);
  });

  it('are skipped if the value has errors', () => {
    expect(decode(range, '{from: x, to: 1}')).toEqual(['f:1:8: expected a whole number, got "x"']);
  });

  it('run in spite of unknown or repeated keys', () => {
    expect(decode(range, '{from: 3, to: 1, too: 2, from: 0}')).toEqual([
      'f:1:15: ends before it starts',
      'f:1:18: unknown field "too", did you mean "to"?',
      'f:1:26: "from" is already set in line 1',
    ]);
  });

  it('get the default of a missing field', () => {
    const doubled = custom(withDefault(int, 4), (value) => value * 2);
    expect(decode(object({ a: doubled, b: doubled }), 'b: 1')).toEqual({ a: 8, b: 2 });
    expect(decode(object({ a: custom(int, String) }), '{}')).toEqual(['f:1:1: missing field "a"']);
  });
});

describe('decodeInSlices', () => {
  const count = 600;
  const entries = (line: (at: number) => string): string =>
    Array.from({ length: count }, (_, at) => `- ${line(at)}\n`).join('');

  /** Decodes twice, as a check of several sections does. Returns how often an entry was decoded, too. */
  function inSlices(text: string) {
    let decoded = 0;
    const name = custom(string, (value, report) => {
      decoded++;
      return value === 'bad' ? report('bad name') : value;
    });
    const entry = object({ name, of: withDefault(list(object({ name })), []) });
    const decoder = object({
      some: list(entry),
      others: withDefault(
        custom(list(entry), (all) => all),
        [],
      ),
    });
    const parsed = parseYaml(text);
    if (!parsed.ok) throw new Error('not YAML');
    const context = new DecodeContext(parsed.document);
    const value = runToCompletion(decodeInSlices(decoder, context));
    const inOneGo = decodeDocument(parsed.document, decoder);
    const once = decoded / 2;
    expect(decoder.decode(parsed.document.root, context.again())).toEqual(value);
    return { value, findings: context.findings(), inOneGo, once, decodedAgain: decoded - 2 * once };
  }

  it.each([
    ['lists', `some:\n${entries((at) => `name: n${at}`)}others:\n${entries((at) => `{name: o${at}}`)}`],
    [
      'a list in a list',
      `some:\n- name: a\n  of:\n${entries((at) => `name: n${at}`)
        .replace(/^/gm, '  ')
        .trimEnd()}\n`,
    ],
  ])('decodes each entry of %s once, even if the document is decoded again', (_, text) => {
    const { value, inOneGo, once, decodedAgain } = inSlices(text);
    expect(inOneGo).toEqual({ ok: true, value });
    expect(once).toBeGreaterThanOrEqual(count);
    expect(decodedAgain).toBe(0);
  });

  it.each([
    ['wrong entries', `some:\n${entries((at) => `name: ${at % 7 === 0 ? 'bad' : at}`)}others: [{}]\n`],
    [
      'a wrong entry in a list',
      `some:\n- name: a\n  of:\n${entries(() => 'name: bad')
        .replace(/^/gm, '  ')
        .trimEnd()}\n`,
    ],
    ['repeated keys', `some:\n${entries(() => 'name: x')}some:\n${entries(() => 'name: bad')}`],
    ['an alias', `others: &all\n${entries(() => 'name: bad')}some: *all\n`],
  ])('finds the same errors as `decodeDocument` for %s', (_, text) => {
    const { findings, inOneGo } = inSlices(text);
    // The paths of errors behind an alias may differ.
    const texts = (all: readonly YamlFinding[]): string[] => all.map((finding) => formatFinding('f', finding));
    expect(inOneGo.ok ? [] : texts(inOneGo.findings)).toEqual(texts(findings));
    expect(findings).not.toEqual([]);
  });
});
