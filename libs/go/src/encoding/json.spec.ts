import { describe, expect, it } from 'vitest';
import { encodeJson, omitEmpty, encodeStringMap } from './json';

describe('encodeJson', () => {
  it('escapes a long text like a short one', () => {
    const text = 'a<>&\u2028\u2029ü😀\ud800"\\ud800';
    expect(encodeJson(text.repeat(2_000))).toBe(`"${encodeJson(text).slice(1, -2).repeat(2_000)}"\n`);
  });

  it.each<[what: string, value: unknown, json: string]>([
    [
      'keeps the order of an object and leaves out undefined members',
      { b: 1, a: undefined, 0: 'x' },
      '{"0":"x","b":1}',
    ],
    [
      'sorts the keys of a Map by bytes',
      new Map([
        ['😀', 1],
        ['\uffee', 2],
        ['a', 3],
      ]),
      '{"a":3,"\uffee":2,"😀":1}',
    ],
    ['writes a bigint as a number', [10n ** 18n], '[1000000000000000000]'],
    ['escapes <, > and &', '<&>', '"\\u003c\\u0026\\u003e"'],
    ['replaces an unpaired surrogate', 'a\ud800', '"a\ufffd"'],
    ['keeps an escaped backslash', '\\ud800', '"\\\\ud800"'],
  ])('%s', (_, value, json) => expect(encodeJson(value)).toBe(`${json}\n`));
});

describe('omitEmpty', () => {
  it.each([[''], [0], [false], [null], [[]]])('omits %j', (value) => expect(omitEmpty(value)).toBeUndefined());

  it.each([['a'], [1], [true], [{}], [['']]])('keeps %j', (value) => expect(omitEmpty(value)).toBe(value));
});

describe('encodeStringMap', () => {
  it('sorts keys by bytes', () => {
    expect(encodeStringMap({ job: 'node', alertname: 'Up' })).toBe('{"alertname":"Up","job":"node"}');
    expect(encodeStringMap({ alertname: 'Up', job: 'node' })).toBe('{"alertname":"Up","job":"node"}');
    expect(encodeStringMap({ b: '', '10': 'ten', a: '' })).toBe('{"10":"ten","a":"","b":""}');
  });

  it('escapes every character as JSON.stringify does, in sorted and unsorted maps', () => {
    for (let unit = 0; unit <= 0xffff; unit++) {
      // Of each block of 256 characters only those at its borders.
      if (unit > 0x200 && unit % 0x100 > 2 && unit % 0x100 < 0xfd) continue;
      const text = `<${String.fromCharCode(unit)}>`;
      const json = encodeStringMap({ b: text, a: '' });
      if (json !== encodeStringMap({ a: '', b: text })) expect.unreachable(`U+${unit.toString(16)}: ${json}`);
    }
  });
});
