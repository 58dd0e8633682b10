import { spawnSync } from 'node:child_process';
import { afterAll, describe, expect, it } from 'vitest';
import { Started } from '../../support/started';
import { TempDirectory } from '../../support/temp-directory';
import { PROGRAM } from '../../support/tocsin';

const started = new Started();
afterAll(() => started.stopAll());

const INVALID_TEMPLATES: readonly string[] = [
  '{{ $value',
  '{{ $value }',
  '{{ - $value }}',
  '{{ humanise $value }}',
  '\n\n{{ $labls.x }}',
  '{{ tmpl "x" . }}',
  '{{ now2 }}',
  '{{ if $value }}x',
  '{{ range }}{{ end }}',
  '{{ end }}',
  '{{ else }}',
  '{{ break }}',
  '{{ define "x" }}',
  '{{ template x }}',
  '{{ "abc }}',
  '{{ "\\q" }}',
  "{{ 'ab' }}",
  '{{ 1e }}',
  '{{ 1 | 2 }}',
  '{{ (humanize $value }}',
  '{{ a.b }}',
  '{{ .Labels.1 }}',
  '{{ $labels.x-y }}',
  '{{ /* x }}',
  '{{ @ }}',
];

describe('tocsin check rules', () => {
  it('rejects the same templates as promtool, with the same messages and with positions', async () => {
    const rules = INVALID_TEMPLATES.map((text, at) => {
      return { alert: `A${at}`, expr: 'up', [at % 2 === 0 ? 'labels' : 'annotations']: { x: text } };
    });
    const directory = await started.add(new TempDirectory());
    const file = directory.write('rules.yml', JSON.stringify({ groups: [{ name: 'g', rules }] }, null, 1));
    const errorsOf = (command: string): string[] => {
      const { status, stderr } = spawnSync(command, ['check', 'rules', file], { encoding: 'utf8' });
      expect([command, status]).toEqual([command, 1]);
      return stderr.split('\n').filter((line) => line.includes(': template: '));
    };
    const messagesOf = (lines: readonly string[]): string[] => lines.map((line) => line.replace(/^.*?(?=group ")/, ''));
    const ours = errorsOf(PROGRAM);
    expect(messagesOf(ours)).toEqual(messagesOf(errorsOf('promtool')));
    expect(ours).toHaveLength(INVALID_TEMPLATES.length);
    expect(ours.map((line) => /rules\.yml: \d+:\d+: group/.test(line))).not.toContain(false);
  });
});
