import { randomRuns } from '@tocsin/common/testing/random-runs';
import { runToCompletion } from '@tocsin/common/time/slices';
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { Composer, type Document, isNode, isScalar, LineCounter, Parser, visit } from 'yaml';
import { parseDocuments, createLooseLexer, estimateYamlDepth } from './yaml-documents';

const options = { version: '1.1', merge: true, uniqueKeys: false, prettyErrors: false, logLevel: 'silent' } as const;

/** What the library makes of the same tokens, without slices. */
function composedAtOnce(text: string): Document[] {
  const parser = new Parser();
  const tokens = [...createLooseLexer().lex(text)].flatMap((lexeme) => [...parser.next(lexeme)]);
  return [...new Composer(options).compose([...tokens, ...parser.end()])];
}

/** All errors, or all values with their places: no one uses the values of an invalid document. */
function contentOf({ errors, contents }: Document): unknown {
  if (errors.length > 0) return errors.map(({ pos, message }) => [pos, message]);
  const nodes: unknown[] = [];
  visit(contents, (_, node) => {
    if (!isNode(node)) return;
    const { anchor, tag } = node as { anchor?: string; tag?: string };
    nodes.push([node.constructor.name, node.range?.slice(0, 2), anchor, tag, isScalar(node) ? node.value : null]);
  });
  return nodes;
}

const alert = (at: number): string => `  - alert: A${at}
    expr: &e${at} |
      up{job="${at}"} == 0

    labels: {severity: page, team: 't${at}'} # who
    annotations:
    - *e${at}
    - ? x
      : "y
        z"
`;

/** Some 20 000 characters: lists in maps in a list. */
const long = ['one', 'two', 'three']
  .map((name) => `- name: ${name}\n  rules: &${name}\n${Array.from({ length: 40 }, (_, at) => alert(at)).join('')}`)
  .join('# next\n');

describe('parseDocuments', () => {
  it('composes a long document part by part, with the same result', () => {
    let steps = 0;
    const work = parseDocuments(`groups:\n${long}# end\n`, { ...options, lineCounter: new LineCounter() });
    let step = work.next();
    for (; step.done !== true; step = work.next()) steps++;
    expect(steps).toBeGreaterThan(30);
    expect(step.value.map(contentOf)).toEqual(composedAtOnce(`groups:\n${long}# end\n`).map(contentOf));
  });

  it.each([
    ['a second document', `a: 1\n---\n${long}...\n--- x\n`],
    ['directives', `%TAG !e! tag:example.com,2000:\n---\n${long}`],
    ['a tag for the long list', `groups: !!seq\n${long}`],
    ['a long text', `a: "${'x'.repeat(20_000)}"\nb: c\n`],
    ['text behind the end', `groups:\n${long}"x" y\n`],
    ['a long list in one line', `a: [${'{b: c}, '.repeat(3_000)}]\n`],
    ['deep nesting', `${'- '.repeat(300)}${'x'.repeat(20_000)}\n`],
  ])('reads %s like the library', (_, text) => {
    expect(runToCompletion(parseDocuments(text, options)).map(contentOf)).toEqual(composedAtOnce(text).map(contentOf));
  });

  it('returns the same errors in the same order for a document with mistakes', () => {
    const text = `groups:\n${long}`;
    const mistake = fc.record({
      at: fc.nat(text.length),
      removed: fc.integer({ min: 0, max: 3 }),
      added: fc.constantFrom(
        '',
        ' ',
        '\n',
        '-',
        ':',
        ': ',
        '"',
        "'",
        '[',
        '}',
        '&',
        '*x ',
        '!',
        '@',
        '\t',
        '#',
        '? ',
        ',',
      ),
    });
    fc.assert(
      fc.property(fc.array(mistake, { minLength: 1, maxLength: 4 }), (mistakes) => {
        let wrong = text;
        for (const { at, removed, added } of mistakes) wrong = wrong.slice(0, at) + added + wrong.slice(at + removed);
        expect(runToCompletion(parseDocuments(wrong, options)).map(contentOf)).toEqual(
          composedAtOnce(wrong).map(contentOf),
        );
      }),
      { numRuns: randomRuns(100) },
    );
  });
});

const lines = (line: (indent: string) => string): string =>
  Array.from({ length: 300 }, (_, at) => line(' '.repeat(at))).join('\n');

describe('estimateYamlDepth', () => {
  it.each([
    ['', 0],
    ['words', 1],
    ['[[1], [2, [3]]]', 4],
    ['["]]]", [ # ]]]\n[1]]]', 4],
    ["{a: ']', b: {c: [1]}}", 4],
    ['a: 1\nb: 2\nc: 3', 2],
    ['a:\n  b:\n    c: 1\nd: 1', 4],
    ['- - - x\n- y', 4],
    ['a:\n  b: |\n    ]]]\n  ]\n  c:\n    d: 1', 4],
    ['\ufeff[1]', 2],
  ])('of %j is at most %d', (text, depth) => expect(estimateYamlDepth(text)).toBe(depth));

  it.each([
    ['lists', '['.repeat(20_000)],
    ['lists that end', '['.repeat(20_000) + ']'.repeat(20_000)],
    ['maps', '{a: '.repeat(10_000)],
    ['items', '- '.repeat(20_000)],
    ['questions', '? '.repeat(20_000)],
    ['brackets in quotes', '["]",'.repeat(10_000)],
    ['brackets in comments', '[ # ]\n'.repeat(10_000)],
    ['indentation', lines((indent) => `${indent}a:`)],
    ['colons', ': '.repeat(20_000)],
    ['texts of two lines between', lines((indent) => `${indent}b: "\n ${indent}"\n${indent}a:`)],
    ['blocks between', lines((indent) => `${indent}b: |\n${indent} x\n${indent}a:`)],
  ])('counts many %s', (_, text) => expect(estimateYamlDepth(text)).toBeGreaterThanOrEqual(300));
});
