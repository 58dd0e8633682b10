import { describe, expect, it } from 'vitest';
import { any, decodeDocument } from './decode';
import { parseYaml } from './parse-yaml';
import { maskReferences, replaceVariables, unmaskReferences, expandReferences } from './variables';

const variables = {
  NAME: 'team',
  PORT: '8080',
  ON: 'true',
  EMPTY: '',
  QUOTED: '"s3cret"',
  TEXT: 'a: "b" # {c}\n- ${NAME}',
  'A.B': 'dot',
};

function read(yaml: string): unknown {
  const parsed = parseYaml(maskReferences(yaml));
  if (!parsed.ok) throw new Error(unmaskReferences(parsed.findings[0]!.message));
  const findings = replaceVariables(parsed.document, variables);
  if (findings.length > 0) return findings.map(({ line, column, message }) => `${line}:${column} ${message}`);
  const decoded = decodeDocument(parsed.document, any);
  return decoded.ok && decoded.value;
}

describe('replaceVariables', () => {
  it.each([
    ['without quotes', 'a: ${NAME}', 'team'],
    ['as rule files do', 'a: %{NAME}', 'team'],
    ['in quotes', 'a: "x ${NAME} ${PORT}"', 'x team 8080'],
    ['in a block', 'a: |\n  x\n  ${NAME}\n', 'x\nteam\n'],
    ['in brackets', 'a: [${NAME}, {b: ${NAME}}]', ['team', { b: 'team' }]],
    ['in an anchor', 'x: &x ${NAME}\na: *x', 'team'],
    ['with any characters', 'a: ${TEXT}', variables.TEXT],
    ['with any name', 'a: ${A.B}', 'dot'],
    ['that are numbers', 'a: ${PORT}', 8080],
    ['that are numbers in quotes', 'a: "${PORT}"', '8080'],
    ['that are booleans', 'a: ${ON}', true],
  ])('replaces variables %s', (_, yaml, a) => expect(read(yaml)).toMatchObject({ a }));

  it.each([
    ['after a second sign', 'a: $${NAME} %%{NAME}', '${NAME} %{NAME}'],
    ['without braces', 'a: $NAME', '$NAME'],
    [
      'of a template',
      "a: '${{ .X }} {{ $x }} {{ range $i, $x := .Y }}'",
      '${{ .X }} {{ $x }} {{ range $i, $x := .Y }}',
    ],
  ])('leaves names %s', (_, yaml, a) => expect(read(yaml)).toEqual({ a }));

  it.each([
    ['a: x${EMPTY}', '1:4 environment variable EMPTY is empty: give it a value'],
    ['a: ${EMPTY}', '1:4 environment variable EMPTY is empty: give it a value'],
    [
      'a: Bearer ${QUOTED}',
      '1:4 the value of QUOTED is in quotes, which Docker does not remove: write QUOTED=VALUE without them',
    ],
  ])('finds what Docker has left in %s', (yaml, message) =>
    expect(read(yaml)).toEqual([expect.stringContaining(message)]),
  );

  it('ignores comments', () => expect(read('a: 1 # ${NOBODY}\n# ${NOBODY}')).toEqual({ a: 1 }));

  it.each([
    [
      'a: 1\nb: x ${NOBODY}',
      '2:4 environment variable NOBODY is not set: set it, or write $${NOBODY} for the text itself',
    ],
    ['b: %{NOBODY}', '1:4 environment variable NOBODY is not set: set it, or write %%{NOBODY} for the text itself'],
    ['b: ${NAMES}', '1:4 environment variable NAMES is not set, did you mean "NAME"?'],
    [
      'b: ${toString}',
      '1:4 environment variable toString is not set: set it, or write $${toString} for the text itself',
    ],
    ['b: ${NAME:-x}', '1:4 "NAME:-x" is not the name of a variable: write ${NAME}, or $${NAME:-x} for the text itself'],
  ])('reports a variable that is not set: %j', (yaml, message) => expect(read(yaml)).toEqual([message]));

  it('keeps references readable in other errors', () => {
    expect(() => read('a: b: ${NAME}\n  c')).toThrow(/^[ -~]+$/);
  });
});

describe('expandReferences', () => {
  it('replaces what is set', () =>
    expect(expandReferences('${NAME} ${NOBODY} $${NAME}', variables)).toBe('team ${NOBODY} ${NAME}'));
});
