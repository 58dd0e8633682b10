import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { loadConfig, readConfig } from './config.loader';

let folder: string;
beforeAll(() => {
  folder = mkdtempSync(join(tmpdir(), 'tocsin-template-files-'));
  mkdirSync(join(folder, 'similar'));
  writeFileSync(join(folder, 'similar', 'slack.tpl'), '');
});
afterAll(() => rmSync(folder, { recursive: true }));

async function lint(pattern: string, channel: string, isForOtherMachine = false): Promise<string[]> {
  const file = join(folder, 'alertmanager.yml');
  const slack = `{api_url: 'http://slack.example/x', channel: '${channel}'}`;
  writeFileSync(
    file,
    `templates: ['${pattern}']\nroute: {receiver: a}\nreceivers: [{name: a, slack_configs: [${slack}]}]\n`,
  );
  const loaded = await loadConfig(file, { matcherMode: 'fallback', isForOtherMachine });
  if (!loaded.ok) throw new Error(JSON.stringify(loaded.findings));
  return loaded.config.lint.map(({ line, code, message }) => `${line} ${code} ${message.replaceAll(`${folder}/`, '')}`);
}

const OWN = '{{ template "own" . }}';

describe('lint of templates', () => {
  it('reports a pattern without files once, not the templates that are missing for that reason', async () => {
    expect(await lint('none/*.tmpl', OWN)).toEqual([
      '1 file-missing no file matches "none/*.tmpl": there is no directory "none"',
    ]);
    expect(await lint('similar/*.tmpl', 'a')).toEqual([
      '1 file-missing no file matches "similar/*.tmpl", but there is "slack.tpl"',
    ]);
  });

  it('accepts the default pattern of charts, unless a template is missing', async () => {
    expect(await lint('*.tmpl', 'a')).toEqual([]);
    expect(await lint('*.tmpl', OWN)).toEqual([expect.stringMatching(/^3 template-fails .*"own" not defined/)]);
  });

  it('knows nothing about the files of another machine', async () => {
    expect(await lint('/nowhere/*.tmpl', OWN, true)).toEqual([]);
    expect(await lint('/nowhere/*.tmpl', OWN)).toEqual([expect.stringMatching(/^1 file-missing /)]);
  });

  it('explains names that look like variables', async () => {
    expect(await lint('*.tmpl', '{{ team }}')).toEqual([
      expect.stringMatching(
        /function "team" not defined.*: for a label, write \.CommonLabels\.team; templates of Ansible/,
      ),
    ]);
  });
});

describe('lint of template names', () => {
  const define = (name: string, body = 'text') => `{{ define "${name}" }}${body}{{ end }}\n`;

  async function lintFiles(textsByPath: Record<string, string>, templates = ['a/*', 'b/*']): Promise<string[]> {
    const directory = mkdtempSync(join(folder, 'teams-'));
    for (const [path, text] of Object.entries(textsByPath)) {
      mkdirSync(dirname(join(directory, path)), { recursive: true });
      writeFileSync(join(directory, path), text);
    }
    const text = JSON.stringify({ templates, route: { receiver: 'a' }, receivers: [{ name: 'a' }] });
    const loaded = await readConfig(text, directory, { matcherMode: 'fallback' });
    if (!loaded.ok) throw new Error(JSON.stringify(loaded.findings));
    return loaded.config.lint.filter(({ code }) => code === 'template-redefined').map(({ message }) => message);
  }

  it.each([
    ['title', 'x.tmpl', define('title')],
    ['title', 'x.tmpl', '{{ block "title" . }}text{{ end }}'],
    ['loop', 'x.tmpl', define('loop', '{{ range .Alerts }}{{ .Status | toUpper }}{{ break }}{{ end }}')],
    ['x.tmpl', 'x.tmpl', 'text'],
    ['x', 'x.hbs', 'text'],
  ])('reports %s if two files %s contain %j', async (name, file, text) => {
    expect(await lintFiles({ [`a/${file}`]: text, [`b/${file}`]: text })).toEqual([
      `template "${name}" is defined in both "a/${file}" and "b/${file}", so all receivers get the second one; rename or remove one of them`,
    ]);
  });

  it('takes the last position of a file that two patterns match', async () => {
    const found = await lintFiles({ 'a/x.tmpl': define('t'), 'b/x.tmpl': define('t') }, ['*/*.tmpl', 'a/x.tmpl']);
    expect(found).toEqual([expect.stringContaining('both "b/x.tmpl" and "a/x.tmpl"')]);
  });

  it.each([
    ['files with the same name', { 'a/x.tmpl': `# a\n${define('a')}`, 'b/x.tmpl': `# b\n${define('b')}` }],
    ['a replaced built-in template', { 'a/x.tmpl': define('a'), 'b/y.tmpl': define('slack.default.title') }],
    ['an empty definition', { 'a/x.tmpl': define('a'), 'b/y.tmpl': define('a', ' ') }],
    ['one name in two languages', { 'a/x.tmpl': define('a'), 'b/a.hbs': 'text' }],
  ])('accepts %s', async (_, files) => expect(await lintFiles(files)).toEqual([]));
});
