import { readdirSync, readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { ANY_MAP } from '../basic-types';
import type { Escaper } from '../escaper';
import { type ExecutionResult, TemplateSet } from '../template-set';
import { RecordMap, type Value } from '../value';
import { htmlEscaper } from './html-escaper';
import { caseFunctions, type Json, valueOf } from './testing/case-data';

interface Case {
  readonly name: string;
  /** A file of templates that the text may call. */
  readonly shared?: string;
  readonly text: string;
  readonly data?: Json;
  readonly output?: string;
  readonly error?: string;
}

interface CaseFile {
  readonly data: Json;
  readonly cases: readonly Case[];
}

const folder = new URL('testdata/', import.meta.url);

function setWith(shared: string, escaper: Escaper = htmlEscaper): TemplateSet {
  const set = new TemplateSet({ escaper, functions: caseFunctions, missingKey: 'zero' });
  expect(set.add('shared.tmpl', shared)).toBeNull();
  return set;
}

function execute(set: TemplateSet, text: string, data: Value): ExecutionResult {
  const compiled = set.compile(text);
  return compiled.ok ? compiled.template.execute(data) : compiled;
}

function render(set: TemplateSet, text: string, data: Value): string {
  const executed = execute(set, text, data);
  return executed.ok ? executed.text : executed.error.message;
}

describe.each(readdirSync(folder))('cases from Go: %s', (file) => {
  const { data, cases }: CaseFile = JSON.parse(readFileSync(new URL(file, folder), 'utf8'));

  it.each(cases)('$name', ({ shared = '', text, data: own = data, output, error }) => {
    expect(render(setWith(shared), text, valueOf(own))).toBe(output ?? error);
  });
});

describe('htmlEscaper', () => {
  const data = new RecordMap(ANY_MAP, { x: '<a b>', url: 'javascript:x' });

  it('escapes a template only once', () => {
    let times = 0;
    const counting: Escaper = {
      functions: htmlEscaper.functions,
      escape(entry, lookup) {
        times++;
        return htmlEscaper.escape(entry, lookup);
      },
    };
    const compiled = setWith('', counting).compile('<p title={{.x}}>');
    if (!compiled.ok) throw new Error(compiled.error.message);
    const texts = [1, 2, 3].map(() => compiled.template.execute(data));
    expect(texts).toEqual(Array(3).fill({ ok: true, text: '<p title=&lt;a&#32;b&gt;>' }));
    expect(times).toBe(1);
  });

  it('takes linear time for nested ranges', () => {
    const nested = (depth: number, text: string): string =>
      `${'{{range .}}'.repeat(depth)}${text}${'{{end}}'.repeat(depth)}`;
    const data = new RecordMap(ANY_MAP, {});
    expect(render(setWith(''), `<p>${nested(200, '<b>{{.}}</b>')}</p>`, data)).toBe('<p></p>');
  });

  // Go escapes these values instead.
  it.each([
    ['<script>a = {{.x}}; b = "{{.x}}"</script>{{.x}}', '<script>a = ZgotmplZ; b = "ZgotmplZ"</script>&lt;a b&gt;'],
    ['<script type="text/template">{{.x}}</script>', '<script type="text/template">ZgotmplZ</script>'],
    ['<script>a = "</script>{{.x}}"', '<script>a = "</script>&lt;a b&gt;"'],
    ['<p onclick="f(\'{{.x}}\')" onload={{.x}}>', '<p onclick="f(\'ZgotmplZ\')" onload=ZgotmplZ>'],
    ['<script><!--<script></script>{{.x}}</script>', 'html/template: "<!--" and "<script" in a script'],
    [
      '<p style="background: url({{.url}}), url(\'{{.x}}\')">',
      '<p style="background: url(ZgotmplZ), url(\'ZgotmplZ\')">',
    ],
    ['<p style="background: url(/{{.status}}.png); {{.style}}">', '<p style="background: url(/ok.png); color: red">'],
    ['<style>/* {{.end}} */ p { a: "{{.end}}" }</style>', '<style>/* ZgotmplZ */ p { a: "ZgotmplZ" }</style>'],
  ])('lets no value into scripts, and only simple ones into styles: %s', (text, output) => {
    const values = { x: '<a b>', url: 'javascript:x', status: 'ok', style: 'color: red', end: '*/"}</style>' };
    expect(render(setWith(''), text, new RecordMap(ANY_MAP, values))).toBe(output);
  });

  it('does not change the set', () => {
    const set = setWith('{{define "t"}}{{.x}}{{end}}');
    expect(render(set, '<p title={{template "t" .}}>', data)).toBe('<p title=&lt;a&#32;b&gt;>');
    expect(render(set, '{{define "t"}}own{{end}}{{template "t" .}}', data)).toBe('own');
    expect(render(set, '{{template "t" .}}', data)).toBe('&lt;a b&gt;');
    expect(set.names().sort()).toEqual(['shared.tmpl', 't']);
  });

  it('keeps the error of an invalid template and still executes others', () => {
    const set = setWith('{{define "t"}}<p {{end}}');
    const compiled = set.compile('{{template "t"}}');
    if (!compiled.ok) throw new Error(compiled.error.message);
    expect(compiled.template.execute(data)).toEqual(compiled.template.execute(data));
    expect(compiled.template.execute(data).ok).toBe(false);
    expect(render(set, '{{template "t"}}title="{{.x}}">', data)).toBe('<p title="&lt;a b&gt;">');
  });

  // Go assumes that the second call ends in its start context and would not escape the URL.
  it('knows the end context of a template that is called again', () => {
    const link = '{{template "open"}}{{.url}}{{template "close"}}';
    const set = setWith('{{define "open"}}<a href="{{end}}{{define "close"}}">{{end}}');
    expect(render(set, link + link, data)).toBe('<a href="#ZgotmplZ"><a href="#ZgotmplZ">');
  });

  it.each([
    ['<p>\n{{template "a"}}', { name: '', line: 2, column: 11, reason: 'no such template "a"' }],
    ['{{range .}}<p a=b<{{end}}', { name: '', line: 0, column: null, reason: '"<" in unquoted attr: "b<"' }],
    ['{{template "t" .}}', { name: 'shared.tmpl', line: 2, column: 11 }],
  ])('says where %j goes wrong', (text, where) => {
    const set = setWith('{{define "t"}}<a href="{{if .}}?{{end}}\nx{{if .}}{{.x}}{{end}}">{{end}}');
    const executed = execute(set, text, data);
    expect(executed.ok ? null : executed.error).toMatchObject(where);
  });
});
