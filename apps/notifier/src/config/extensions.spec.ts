import { runToCompletion } from '@tocsin/common/time/slices';
import { formatFinding } from '@tocsin/config/yaml-document';
import { describe, expect, it } from 'vitest';
import { checkConfig } from './check-config';
import { createPositionMapper, withFiles } from './config.loader';
import type { ConfigFile } from './notifier-config.schema';
import { printConfig } from './print-config';

const MAIN = `global:
  resolve_timeout: 10m
route:
  receiver: team
  routes:
  - receiver: team
    match: {severity: critical}
  - receiver: night
    matchers: [severity="info"]
receivers:
- name: team
  slack_configs:
  - {api_url: "http://slack.example/a", channel: a}
  - {api_url: "http://slack.example/b", channel: b, on_muted: ignore}
- name: night
`;

function read(extensions: string) {
  const added = [{ file: 'tocsin.yml', text: extensions }];
  const inFile = createPositionMapper(MAIN, added);
  return runToCompletion(checkConfig(withFiles(MAIN, added), 'fallback', { extensionsFile: 'tocsin.yml', inFile }));
}

function fileOf(extensions: string): ConfigFile {
  const checked = read(extensions);
  if (!checked.ok) throw new Error(checked.findings.map((finding) => formatFinding('main.yml', finding)).join('\n'));
  return checked.file;
}

function errorsOf(extensions: string): string[] {
  const checked = read(extensions);
  return checked.ok ? [] : checked.findings.map((finding) => formatFinding('main.yml', finding));
}

describe('the file with extensions', () => {
  it('adds settings to global, receivers and all integrations of a kind', () => {
    const file = fileOf(`
global: {acknowledgement_prefix: ACK}
receivers:
- name: team
  template_language: handlebars
  slack_configs: {delivery: {timeout: 3s}}
`);
    expect(file.global).toMatchObject({ acknowledgement_prefix: 'ACK', resolve_timeout: 600_000 });
    const [team] = file.receivers;
    expect(team?.templateLanguage).toBe('handlebars');
    expect(team?.entries.slack.map((entry) => entry?.delivery)).toEqual([
      expect.objectContaining({ attemptTimeoutMs: 3_000 }),
      expect.objectContaining({ attemptTimeoutMs: 3_000 }),
    ]);
  });

  it('adds settings to the routes with a receiver, or only to that with the same matchers', () => {
    const closed = (extensions: string) => {
      const { route } = fileOf(extensions);
      return [route, ...(route?.children ?? [])].map((one) => one?.onMuted);
    };
    expect(closed('routes: [{receiver: team, on_muted: close}]')).toEqual(['close', 'close', null]);
    expect(closed('routes: [{receiver: team, matchers: [severity = critical], on_muted: close}]')).toEqual([
      null,
      'close',
      null,
    ]);
    expect(closed('routes: [{receiver: team, matchers: [], on_muted: close}]')).toEqual(['close', null, null]);
  });

  it('adds integrations of a kind that Alertmanager does not have', () => {
    const file = fileOf('receivers: [{name: night, ntfy_configs: [{topic: a}, {topic: b, priority: low}]}]');
    expect(file.receivers[1]?.entries.ntfy.map((entry) => entry?.priority)).toEqual([
      expect.objectContaining({ name: 'ntfy.default.priority' }),
      'low',
    ]);
  });

  it('may be empty, and may use aliases', () => {
    expect(runToCompletion(printConfig(fileOf('# nothing')))).toBe(runToCompletion(printConfig(fileOf(''))));
    const { receivers } = fileOf(
      'global: {delivery: &d {timeout: 3s}}\nreceivers: [{name: team, slack_configs: {delivery: *d}}]',
    );
    expect(receivers[0]?.entries.slack[0]?.delivery).toMatchObject({ attemptTimeoutMs: 3_000 });
  });

  it('is part of the configuration that the status API shows', () => {
    expect(runToCompletion(printConfig(fileOf('routes: [{receiver: night, on_muted: close}]')))).toContain(
      'on_muted: close',
    );
  });

  it.each([
    ['receivers: [{name: teams}]', 'tocsin.yml:1:13: no receiver is called "teams", did you mean "team"?'],
    ['receivers:\n- name: night\n  slack_configs: {}', 'tocsin.yml:3:18: the receiver has no slack_configs'],
    [
      'receivers:\n- name: team\n  slack_configs: [{channel: c}]',
      'tocsin.yml:3:18: expected a map: its settings apply to all slack_configs of the receiver',
    ],
    [
      'receivers:\n- name: night\n  slack_configs: [{channel: c}]',
      'tocsin.yml:3:18: the receiver has no slack_configs',
    ],
    ['receivers: [{name: night, ntfy_configs: [{}]}]', 'tocsin.yml:1:42: missing topic in ntfy_configs'],
    ['routes: [{receiver: day}]', 'tocsin.yml:1:10: no route has receiver "day"'],
    [
      'routes: [{receiver: night, matchers: [a=b]}]',
      'tocsin.yml:1:10: no route has receiver "night" and the matchers a="b"',
    ],
    ['global: {resolve_timeout: 5m}', 'tocsin.yml:1:10: "resolve_timeout" is already set in line 2 of the main file'],
    [
      'receivers:\n- name: team\n  slack_configs: {on_muted: close}',
      'tocsin.yml:3:19: "on_muted" is already set in line 14 of the main file',
    ],
    [
      'routes: [{receiver: night, onMuted: close}]',
      'tocsin.yml:1:28: unknown field "onMuted", did you mean "on_muted"?',
    ],
    ['global: {delivery: {timeout: soon}}', 'tocsin.yml:1:30: not a valid duration string: "soon"'],
    ['a: b: c', 'tocsin.yml:1:4: unexpected ": " in a value: put it in quotes, or check the indentation'],
  ])('rejects %j with its position', (extensions, error) => expect(errorsOf(extensions)).toEqual([error]));
});
