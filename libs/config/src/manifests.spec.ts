import { gzipSync } from 'node:zlib';
import { runToCompletion } from '@tocsin/common/time/slices';
import { describe, expect, it } from 'vitest';
import {
  extractManifestFiles,
  type Manifest,
  extractManifestSpec,
  type ExtractedConfigText,
  extractTexts,
} from './manifests';
import { parseYaml } from './parse-yaml';
import { formatFinding } from './yaml-document';

const take = (manifest: Manifest): ExtractedConfigText[] =>
  manifest.kind === 'PrometheusRule' ? [extractManifestSpec(manifest)] : extractManifestFiles(manifest, () => true);

function textsOf(file: string): string[] {
  return runToCompletion(extractTexts(file, take)).map((found) =>
    found.ok ? `${found.name}: ${found.text}` : found.findings.map((one) => formatFinding('f.yml', one)).join('\n'),
  );
}

/** Where the error of each text is in the file: the value `@`, which no YAML text begins with. */
function errorsIn(file: string): string[] {
  return runToCompletion(extractTexts(file, take)).flatMap((found) => {
    const parsed = found.ok ? parseYaml(found.text, { ...(found.inFile && { inFile: found.inFile }) }) : found;
    return parsed.ok ? [] : parsed.findings.map((one) => formatFinding('f.yml', one).replace(/: put a text.*/, ''));
  });
}

const base64 = (text: string | Buffer): string => Buffer.from(text).toString('base64');

describe('extractTexts', () => {
  it.each(['groups: []', 'a: {apiVersion: 1}', 'a: |\n  apiVersion: v1\n  kind: X', 'a: [\napiVersion: 1', ''])(
    'returns other files as they are, such as %j',
    (text) => expect(textsOf(text)).toEqual([`: ${text}`]),
  );

  it('reads several documents and lists', () => {
    const map = (name: string, indentation = '') =>
      `${indentation}apiVersion: v1\n${indentation}kind: ConfigMap\n${indentation}metadata: {name: ${name}, namespace: n}\n${indentation}data: {k: ${name}}\n`;
    const list = (kind: string, items: string) => `---\napiVersion: v1\nkind: ${kind}\nitems:\n${items}`;
    const text = `# Source: chart\n---\n${map('a')}---\n# nothing\n${list('List', `-\n${map('b', '  ')}-\n${map('c', '  ')}`)}`;
    expect(textsOf(`${text}${list('ConfigMapList', '- {metadata: {name: d}, data: {k: d}}')}`)).toEqual([
      'ConfigMap n/a, k: a',
      'ConfigMap n/b, k: b',
      'ConfigMap n/c, k: c',
      'ConfigMap d, k: d',
    ]);
  });

  it('reads JSON', () => {
    const resource = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'a' }, data: { k: 'x\ny' } };
    expect(textsOf(JSON.stringify(resource))).toEqual(['ConfigMap a, k: x\ny']);
    expect(textsOf(JSON.stringify({ apiVersion: 'v1', kind: 'List', items: [resource] }, null, 2))).toHaveLength(1);
  });

  it('reads all sections of a Secret, also compressed ones', () => {
    const data = `data: {a: ${base64('x')}, b.gz: ${base64(gzipSync('y'))}}`;
    expect(textsOf(`apiVersion: v1\nkind: Secret\nmetadata: {name: s}\n${data}\nstringData: {c: z}`)).toEqual([
      'Secret s, a: x',
      'Secret s, b.gz: y',
      'Secret s, c: z',
    ]);
  });

  it.each([
    ['plain text', 'a b!', 'k is not encoded with base64: write plain text below "stringData"'],
    ['damaged gzip', base64(gzipSync('y').subarray(0, 12)), 'k is neither text nor gzip-compressed text'],
    ['no text', base64(Buffer.from([0xff, 0xfe, 0xfd])), 'k is neither text nor gzip-compressed text'],
  ])('reports %s in the data of a Secret', (_, value, message) => {
    expect(textsOf(`apiVersion: v1\nkind: Secret\ndata:\n  k: ${value}`)).toEqual([`f.yml:4:6: ${message}`]);
  });

  it('reports a PrometheusRule without spec', () => {
    expect(textsOf('apiVersion: v1\nkind: PrometheusRule')).toEqual(['f.yml:1:1: missing field "spec"']);
  });
});

describe('positions in texts of manifests', () => {
  const configMap = (value: string) => `apiVersion: v1\nkind: ConfigMap\ndata:\n  k: ${value}`;

  it.each([
    ['a text behind |', '|\n    a: 1\n\n    b: @x\n', 'f.yml:7:8'],
    ['a text behind |-, with Windows lines', '|-\r\n      a: 1\r\n      b: @x', 'f.yml:6:10'],
    ['a text in double quotes', '"a: 1\\nb: @x\\n"', 'f.yml:4:16'],
    ['characters before it that are escaped', '"\\u00e4: \\"1\\"\\nb: @x"', 'f.yml:4:25'],
    ['double quotes over several lines', '"a: 1\\n\\\n    b: @x"', 'f.yml:5:8'],
    ['blanks at the end of a line in double quotes', '"{a: 1,  \n    b: @x}"', 'f.yml:5:8'],
    ['an empty line in double quotes', '"a: 1\n\n    b: @x"', 'f.yml:6:8'],
    ['a text behind >', '>\n    a: 1\n\n    b: @x\n', 'f.yml:4:6: line 2 of k'],
  ])('are those in the file for %s', (_, value, expected) => {
    expect(errorsIn(configMap(value))).toEqual([expected]);
  });

  it('name the line in an encoded text', () => {
    const text = `apiVersion: v1\nkind: Secret\ndata:\n  k.yml: ${base64('a: 1\nb: @x')}`;
    expect(errorsIn(text)).toEqual(['f.yml:4:10: line 2 of k.yml']);
  });

  it.each([
    ['below spec', 'spec:\n    a:\n    - 1\n    - @x\n', 'f.yml:6:7'],
    ['in the line of spec', 'spec: {a: 1,\n b: @x}', 'f.yml:4:5'],
    ['in a text over several lines that is indented less', 'spec:\n    a: "1\n  2"\n    b: @x', 'f.yml:6:8'],
  ])('are those in the file %s', (_, spec, expected) => {
    const file = `apiVersion: v1\nkind: PrometheusRule\n${spec.replace('@', 'X')}`;
    const [found] = runToCompletion(extractTexts(file, take));
    if (!found?.ok) throw new Error('expected a text');
    const parsed = parseYaml(found.text.replace('X', '@'), { ...(found.inFile && { inFile: found.inFile }) });
    expect(parsed.ok ? [] : parsed.findings.map((one) => formatFinding('f.yml', one))).toEqual([
      expect.stringContaining(`${expected}: `),
    ]);
  });
});
