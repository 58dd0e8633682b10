import { describe, expect, it } from 'vitest';
import { parseYaml } from './parse-yaml';
import { toYamlValues } from './yaml-values';

function read(text: string) {
  const parsed = parseYaml(text);
  if (!parsed.ok) throw new Error(parsed.findings[0]?.message);
  return toYamlValues(parsed.document);
}

describe('toYamlValues', () => {
  it('returns the source text of all values', () => {
    const { value, findings } = read('a: 1.50\nb: yes\nc: "x"\nd: [1, {e: 2026-01-01T00:00:00Z}]\nf:\ng: ~\n');
    expect(value).toEqual({
      a: '1.50',
      b: 'yes',
      c: 'x',
      d: ['1', { e: '2026-01-01T00:00:00Z' }],
      f: null,
      g: null,
    });
    expect(findings).toEqual([]);
  });

  it('supports aliases and keys such as __proto__', () => {
    const { value } = read('a: &x {b: c}\nd: *x\n__proto__: e\n');
    expect(Object.entries(value as object)).toEqual([
      ['a', { b: 'c' }],
      ['d', { b: 'c' }],
      ['__proto__', 'e'],
    ]);
  });

  it('reports repeated keys and keys that are not strings', () => {
    const { findings } = read('a: 1\nb: 2\na: 3\n[x]: 1\n');
    expect(findings.map(({ line, column, message }) => [line, column, message])).toEqual([
      [3, 1, 'key "a" is repeated'],
      [4, 1, 'expected a string as key'],
    ]);
  });

  it.each([
    [['a', 1, 'c'], 4, 5],
    [['a', 1], 3, 5],
    [['a', 1, 'missing'], 3, 5],
    [['a'], 1, 1],
    [['missing'], 1, 1],
    [[], 1, 1],
  ])('finds the position of %j', (path, line, column) => {
    expect(read('a:\n  - x\n  - b: 1\n    c: 2\n').finding(path, 'm')).toEqual({ line, column, path, message: 'm' });
  });
});
