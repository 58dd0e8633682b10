import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { loadConfig } from './config.loader';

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
