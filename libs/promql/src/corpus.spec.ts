import { readdirSync, readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { getValueType } from './expressions';
import { ALL_FEATURES, NO_FEATURES } from './features';
import { parseExpression } from './parse-expression';
import { printExpression } from './print-expression';

const folder = new URL('testdata/', import.meta.url);

/**
 * A line of the corpus: a text and the result of Prometheus's own parser, with experimental syntax if the file needs
 * it.
 */
interface Case {
  readonly text: string;
  readonly type?: string;
  readonly print?: string;
  readonly error?: string;
}

describe.each(readdirSync(folder))('%s', (file) => {
  const features = /^(?:experimental|random)/.test(file) ? { ...ALL_FEATURES, unquotedNames: false } : NO_FEATURES;
  const cases = readFileSync(new URL(file, folder), 'utf8')
    .trimEnd()
    .split('\n')
    .map((line): Case => JSON.parse(line));

  it(`parses ${cases.length} texts like Prometheus`, () => {
    expect(cases.map(({ text }) => read(text))).toEqual(cases);
  });

  function read(text: string): Case {
    const parsed = parseExpression(text, features);
    if (!parsed.ok) return { text, error: parsed.error };
    return { text, type: getValueType(parsed.expression), print: printExpression(parsed.expression) };
  }
});
