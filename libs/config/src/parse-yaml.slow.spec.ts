import { describe, expect, it } from 'vitest';
import { any, decodeDocument } from './decode';
import { parseYaml } from './parse-yaml';
import { formatFinding, type YamlDocument } from './yaml-document';

function document(text: string): YamlDocument {
  const parsed = parseYaml(text);
  if (!parsed.ok) throw new Error(parsed.findings.map((finding) => formatFinding('f', finding)).join('\n'));
  return parsed.document;
}

function errorsOf(text: string): string[] {
  const parsed = parseYaml(text);
  return parsed.ok ? [] : parsed.findings.map((finding) => formatFinding('f.yml', finding));
}

function value(text: string): unknown {
  const result = decodeDocument(document(text), any);
  return result.ok ? result.value : result.findings;
}

describe('parseYaml', () => {
  it.each(['a: b\nc: x\u0007', 'a: b\nc: "\u0000"'])('rejects control characters, such as in %j', (text) => {
    expect(errorsOf(text)).toEqual([expect.stringMatching(/^f\.yml:2:\d: control character U\+000[07]: remove it/)]);
  });

  it.each([
    ['booleans of YAML 1.1', '[yes, NO, on, Off, y, True, "yes"]', [true, false, true, false, true, true, 'yes']],
    ['numbers of YAML 1.1', '[0777, 1_000, 0x1F, 0b11, 1e3, .5]', [511, 1000, 31, 3, 1000, 0.5]],
    ['times and base-60 numbers as text', '[2020-01-01, 1:30]', ['2020-01-01', '1:30']],
    ['nulls', '[~, null, ]', [null, null]],
    ['anchors and aliases', '{a: &x [1], b: *x}', { a: [1], b: [1] }],
    ['merge keys, own keys first', '{x: &x {a: 1, b: 1}, y: {<<: *x, b: 2}}', { x: { a: 1, b: 1 }, y: { b: 2, a: 1 } }],
    ['lists of merges, the first first', '{<<: [{a: 1}, {a: 2, b: 3}]}', { a: 1, b: 3 }],
    ['a quoted << as a plain key', '{"<<": 1}', { '<<': 1 }],
    ['a comment between a key and its value', 'a:\n  b:\n#old\n    new\n  c: 1', { a: { b: 'new', c: 1 } }],
    [
      'a blank line and a comment there',
      'a:\r\n\r\n# old\r\n  new\r\nb:\n\n# old\n  new\nc: 1',
      { a: 'new', b: 'new', c: 1 },
    ],
    ['a comment between a dash and its value', '-\n#old\n  a\n- b', ['a', 'b']],
    ['a comment in the first column of {…}', 'a: {\n  b: 1\n#  c: 2\n}', { a: { b: 1 } }],
    ['a key of more than 1,024 characters', `${'k'.repeat(1_100)}: 1\nb: 2`, { ['k'.repeat(1_100)]: 1, b: 2 }],
    ['the first document only', 'a: 1\n---\na: [', { a: 1 }],
    [
      'quoted texts that go on in the column of their key',
      'a:\n  b: "x\n  y"\n  c: \'x\ny\'',
      { a: { b: 'x y', c: 'x y' } },
    ],
    [
      'lists and maps that do',
      'a:\n  b: [\n  x,\nz\n]\n  c: {\n d: "1\n2" }\ne: 1',
      { a: { b: ['x', 'z'], c: { d: '1 2' } }, e: 1 },
    ],
    ['an empty file', '', null],
    ['comments alone', '# nothing\n', null],
    ['a byte order mark and Windows lines', '\ufeffa: 1\r\nb: 2\r\n', { a: 1, b: 2 }],
    ['other ends of lines', 'a: 1\rb: 2\u0085c: "x\ry"\n\r', { a: 1, b: 2, c: 'x y' }],
    ['keys like __proto__', '{__proto__: 1, constructor: 2}', JSON.parse('{"__proto__":1,"constructor":2}')],
  ])('reads %s', (_, text, expected) => expect(value(text)).toEqual(expected));

  it('returns all syntax errors with their positions', () => {
    expect(errorsOf('a: @x\nb: "\\q"\nc: 1')).toEqual([
      'f.yml:1:4: put a text that begins with @ in quotes',
      'f.yml:2:5: "\\q" means nothing in double quotes: write "\\\\q", or use single quotes',
    ]);
  });

  it.each([
    ['a: {{ $x }} is down', "1:4: put a text that begins with {{ in quotes: '{{ $x }} is down'"],
    ['- a: {{ $x }}!\n', "1:6: put a text that begins with {{ in quotes: '{{ $x }}!'"],
    ['a: {{ .Values.x }}/b', '1:4: this is a template for Helm: render it first, with "helm template"'],
    ['a:\n{{- if .Values.x }}\n- b', '2:1: this is a template for Helm: render it first, with "helm template"'],
    ['a:\n{% if x %}\n- b', '2:1: this is a template for Jinja: render it first, for example with Ansible'],
    ['a: "x" is down', `1:4: the text ends at the second ": put it in single quotes: '…'`],
    ["a: 'it's'", `1:4: the text ends at the second ': put it in double quotes: "…"`],
    [' a:\n- b: c\n  d: [e]', '2:1: unexpected text behind a value: put all of it in quotes, or check the indentation'],
    ['a: b\n}', '2:1: unexpected "}"'],
    ['a: b: c', '1:4: unexpected ": " in a value: put it in quotes, or check the indentation'],
    ['a: b\n  c: d', '2:3: indented too far: all keys of a map begin in the same column'],
    ['a:\n  - b: c\n d: e', '3:1: wrong indentation: all keys of a map begin in the same column'],
    ['a:\n\tb: c', '2:1: indent with spaces: YAML does not allow tabs'],
    ['a: b\nc 5m', '2:1: missing ": " behind a key, or wrong indentation'],
    ['a:b\nc: d', '1:1: write a space behind "a:"'],
    ['a:\u00a0b\nc: d', '1:1: replace the no-break space behind the colon by an ordinary one'],
    ['a: “b: c”', '1:4: replace “ by a straight quote: " or \''],
    ['a:\n- b: c\n d: e', '3:1: missing "- " in front of a list entry, or wrong indentation'],
    ['a:\n  b: c\n  - d: e', '3:1: unexpected "- ": remove it, or check the indentation'],
    ['a: - b\n   - c', '1:4: begin a list in the line below its key, or write it in brackets: [a, b]'],
    ['a: {b="c"} > 1', '1:10: missing "," or ":" between { and }: put a text that begins with { in quotes'],
    ['a: > 5', '1:6: put a text that begins with > or | in quotes, or begin it in the next line'],
    ['a: "b', '1:4: missing closing " of the text that begins here'],
    ['<<<<<<< HEAD\na: b', '1:1: left over from a merge with git: resolve the conflict'],
    ['apiVersion: v1\nkind: ConfigMap', '1:1: this is a manifest for Kubernetes: save only the part below "data"'],
  ])('reports one error for %j', (text, error) => expect(errorsOf(text)).toEqual([`f.yml:${error}`]));

  it.each([
    ['an unknown anchor', 'a: *x', 'f.yml:1:4: nothing above is named &x: if the text begins with *, put it in quotes'],
    [
      'an anchor used before it is set',
      'a: *x\nb: &x 1',
      'f.yml:1:4: nothing above is named &x: if the text begins with *, put it in quotes',
    ],
    ['an anchor inside itself', 'a: &x\n  b: [*x]', 'f.yml:2:7: &x contains itself'],
    ['a merge of a number', 'a:\n  <<: 5', 'f.yml:2:3: "<<" merges maps: write an alias of a map, or a list of them'],
    [
      'a merge of a list',
      'a: &x [1]\n<<: *x',
      'f.yml:2:1: "<<" merges maps: write an alias of a map, or a list of them',
    ],
  ])('rejects %s', (_, text, error) => expect(errorsOf(text)).toEqual([error]));

  it.each(['- ', '? ', '[', '{a: '])('rejects 20,000 levels of %j with a position', (level) => {
    expect(errorsOf(`# deep\n${level.repeat(20_000)}x\n- y`)).toEqual([
      expect.stringMatching(/^f.yml:2:\d+: .*nested too deeply/),
    ]);
  });

  it('reports one error for a line with more mistakes than a call can have arguments', () => {
    expect(errorsOf(`a: [${','.repeat(150_000)}]`)).toHaveLength(1);
  }, 120_000);

  it('rejects excessive aliases', () => {
    const levels = Array.from(
      { length: 9 },
      (_, level) => `l${level + 1}: &l${level + 1} [${`*l${level},`.repeat(9)}]`,
    );
    expect(errorsOf(['l0: &l0 x', ...levels].join('\n'))).toEqual([
      'f.yml:1:1: too many values are repeated with aliases (*name)',
    ]);
  });
});

describe('positions', () => {
  const text = `route:
  receiver: &r team
  routes:
    - receiver: other
      matchers: [a=b, "c=d"]
    - {receiver: *r, group_by:}
`;

  it.each([
    [['route'], '2:3'],
    [['route', 'receiver'], '2:16'],
    [['route', 'routes', 0, 'receiver'], '4:17'],
    [['route', 'routes', 0, 'matchers', 1], '5:23'],
    [['route', 'routes', 1, 'receiver'], '6:18'],
    [['route', 'routes', 1, 'group_by'], '6:22'],
    [['route', 'routes', 7, 'receiver'], '4:5'],
    [['route', 'routes', 0, 'absent', 'deep'], '4:7'],
    [[], '1:1'],
  ])('%j is at %s', (path, place) => {
    const { line, column } = document(text).findPosition(path);
    expect(`${line}:${column}`).toBe(place);
  });

  it('are available for checks after decoding', () => {
    const path = ['route', 'routes', 0, 'receiver'];
    expect(document(text).finding(path, 'undefined receiver "other" used in route')).toEqual({
      line: 4,
      column: 17,
      path,
      message: 'undefined receiver "other" used in route',
    });
  });

  it('are 1:1 in an empty document', () => {
    expect(document('').findPosition(['route'])).toEqual({ line: 1, column: 1 });
  });

  it('are found in long lists without delay', () => {
    const count = 10_000;
    const long = document(`a:\n${'- b: 1\n'.repeat(count)}`);
    const before = process.cpuUsage();
    const lines = Array.from({ length: count }, (_, at) => long.findPosition(['a', at, 'b']).line);
    const { user } = process.cpuUsage(before);
    expect(lines.at(-1)).toBe(count + 1);
    // Takes tens of milliseconds; going through the list for each would take many seconds.
    expect(user / 1_000).toBeLessThan(2_000);
  });
});
