import { readdirSync, readFileSync, statSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { runToCompletion } from '@tocsin/common/time/slices';
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { isMap, isScalar, isSeq, stringify, type YAMLMap } from 'yaml';
import { YAML_OPTIONS } from './parse-yaml';
import { readPlainYaml } from './plain-yaml';
import { parseDocuments } from './yaml-documents';

/** Everything that users of the nodes read. */
function facts(node: unknown): unknown {
  if (isScalar(node)) {
    const { value, source, type, range } = node;
    return { value, source, type, at: value === null ? null : range?.slice(0, type?.startsWith('BLOCK') ? 1 : 2) };
  }
  if (!isSeq(node) && !isMap(node)) return node;
  const items = isSeq(node) ? node.items.map(facts) : node.items.map(({ key, value }) => [facts(key), facts(value)]);
  return { flow: node.flow ?? false, at: node.range?.slice(0, node.flow ? 2 : 1), items };
}

/** Null if the text is left to the library. */
function compare(text: string): boolean | null {
  const plain = runToCompletion(readPlainYaml(text, YAML_OPTIONS));
  if (plain === null) return null;
  const [document, ...others] = runToCompletion(parseDocuments(text, YAML_OPTIONS));
  expect(others).toEqual([]);
  expect(document?.errors).toEqual([]);
  expect(facts(plain)).toEqual(facts(document?.contents));
  return true;
}

const root = fileURLToPath(new URL('../../../', import.meta.url));
const files = ['apps', 'examples', 'libs', 'test', 'docs'].flatMap((folder) =>
  readdirSync(`${root}${folder}`, { recursive: true, encoding: 'utf8' })
    .filter((file) => /\.ya?ml$/.test(file) && !file.includes('node_modules'))
    .map((file) => `${root}${folder}/${file}`),
);

describe('readPlainYaml', () => {
  it('reads all configuration files of this repository like the library', () => {
    const read = files.filter((file) => statSync(file).isFile()).map((file) => compare(readFileSync(file, 'utf8')));
    expect(read.filter((result) => result === true).length).toBeGreaterThan(read.length / 2);
  });

  it.each([
    ['a:\n  b: [{ c: d }, # ]\n    ]\n', 'b: [{ c: d }, # ]\n    ]\n'],
    ['a:\n  b: c\n  d:\n', 'b: c\n  d:\n'],
    ['a:\n- |+\n  b\n\n', '- |+\n  b\n\n'],
    ['a: | # b|c\n  d\n', '| # b|c\n  d\n'],
  ])('finds the start and end of the value in %j', (start, written) => {
    const text = `${start}z: 1\n`;
    const { range } = (runToCompletion(readPlainYaml(text, YAML_OPTIONS)) as YAMLMap).get('a', true)!;
    expect(text.slice(range![0], range![1])).toBe(written);
  });

  it.each(['a:\n- "b" c: d\n', 'a:\n- - "b" - c\n', '? a\n: b\n', 'a: [b: c]\n', 'a: &b c\n', 'a: b\n---\nc: d\n'])(
    'leaves %j to the library',
    (text) => expect(compare(text)).toBeNull(),
  );

  it('reads random values in any style like the library', () => {
    const text = fc.oneof(
      fc.constantFrom(
        'a b',
        '5m',
        '0x1f',
        '1.50',
        'yes',
        'null',
        '~',
        '',
        '- a',
        'a: b',
        'a #b',
        '{{ $value }}',
        "it's",
      ),
      fc.constantFrom(
        'first\nsecond\n',
        'first\n\n  second',
        ' x ',
        'a\\b',
        '"',
        '#',
        '<<',
        'http://x:1/y',
        '1:30',
        '=',
        '-1',
      ),
      fc.string({ maxLength: 12 }),
      fc.string({ maxLength: 3, unit: fc.constantFrom('a', ' ', '\u00a0', '\u3000', '\f', '\u0007') }),
    );
    const { value } = fc.letrec((tie) => ({
      value: fc.oneof({ maxDepth: 4 }, text, fc.integer(), fc.array(tie('value'), { maxLength: 4 }), tie('map')),
      map: fc.dictionary(text, tie('value'), { maxKeys: 4 }),
    }));
    const styles = fc.record({
      indentSeq: fc.boolean(),
      lineWidth: fc.constantFrom(0, 20, 80),
      collectionStyle: fc.constantFrom('any' as const, 'block' as const, 'flow' as const),
      defaultStringType: fc.constantFrom('PLAIN' as const, 'QUOTE_DOUBLE' as const, 'QUOTE_SINGLE' as const),
    });
    fc.assert(
      fc.property(value, styles, (value, style) => void compare(stringify(value, style))),
      { numRuns: 500 },
    );
  });

  it('reads corrupt files like the library, or leaves them to it', () => {
    const texts = files.filter((file) => statSync(file).size < 5_000).map((file) => readFileSync(file, 'utf8'));
    const piece = fc.constantFrom(
      ...' \n:-#{}[],|>\'"&*!?%@`a0~<=',
      '  ',
      '\n  ',
      ': ',
      '- ',
      ' #',
      '\n---\n',
      '\t',
      "''",
    );
    const damage = fc.tuple(fc.nat(), piece, fc.nat(3));
    fc.assert(
      fc.property(fc.constantFrom(...texts), fc.array(damage, { minLength: 1, maxLength: 3 }), (text, damages) => {
        let damaged = text;
        for (const [at, piece, removed] of damages) {
          const place = at % (damaged.length + 1);
          damaged = damaged.slice(0, place) + piece + damaged.slice(place + removed);
        }
        compare(damaged);
      }),
      { numRuns: 1_000 },
    );
  });
});
