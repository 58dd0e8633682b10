import { readdirSync, readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';
import { runToCompletion } from '@tocsin/common/time/slices';
import { checkConfig } from './check-config';
import { compileConfig } from './compile-config';
import { type ConfigFile } from './notifier-config.schema';
import { printConfig } from './print-config';

const folder = fileURLToPath(new URL('testdata/good', import.meta.url));

function read(text: string): ConfigFile {
  const checked = runToCompletion(checkConfig(text, 'fallback'));
  if (!checked.ok) throw new Error(checked.findings.map(({ message }) => message).join());
  return checked.file;
}

function print(file: ConfigFile): string {
  return runToCompletion(printConfig(file));
}

function original(name: string): string {
  return print(read(readFileSync(`${folder}/${name}.yml`, 'utf8')));
}

describe('printConfig', () => {
  it.each(['tocsin', 'alertmanager'] as const)('can pause at each nested route and each receiver for %s', (reader) => {
    const receivers = Array.from({ length: 100 }, (_, index) => ({ name: `r${index}` }));
    const routes = receivers.map(({ name }) => ({ receiver: name }));
    const file = read(JSON.stringify({ route: { receiver: 'r0', routes: [{ routes }] }, receivers }));
    expect([...printConfig(file, reader)].length).toBeGreaterThan(200);
  });

  it.each(['a\n\nb', ' a\n b\n\n', 'a\n \n', '---\nb', '\n'])('keeps the text %j in nested routes', (text) => {
    const labels = { text };
    const route = { receiver: 'a', labels, routes: [{ labels, routes: [{ labels }, { labels }] }] };
    const file = read(JSON.stringify({ route, receivers: [{ name: 'a' }] }));
    expect(read(print(file)).route).toEqual(file.route);
  });

  it('shows defaults', () => {
    expect(original('minimal')).toBe(`global:
  resolve_timeout: 5m
  http_config:
    follow_redirects: true
    enable_http2: true
  smtp_hello: localhost
  smtp_require_tls: true
  pagerduty_url: https://events.pagerduty.com/v2/enqueue
  opsgenie_api_url: https://api.opsgenie.com/
  wechat_api_url: https://qyapi.weixin.qq.com/cgi-bin/
  victorops_api_url: https://alert.victorops.com/integrations/generic/20131114/alert/
  telegram_api_url: https://api.telegram.org
  webex_api_url: https://webexapis.com/v1/messages
route:
  receiver: nowhere
  continue: false
receivers:
- name: nowhere
templates: []
`);
  });

  it('shows all settings', () => {
    const text = original('every-field');
    const [, shown = ''] = /^(route:.*)$/ms.exec(text) ?? [];
    expect(shown).toBe(`route:
  receiver: team.a
  group_by:
  - alertname
  - job
  continue: false
  routes:
  - receiver: team-b
    group_by:
    - ...
    match:
      severity: page
    match_re:
      service: a|b
    matchers:
    - env!="test"
    - foo🙂="bar"
    - x=~"y.*"
    continue: true
    routes:
    - group_by: []
      matchers:
      - a="b"
      continue: false
    labels:
      team: b
  - receiver: team-b
    continue: false
    group_wait: 10s
  group_wait: 0s
  group_interval: 1m
  repeat_interval: 1h30m
  labels:
    region: eu
receivers:
- name: team.a
  labels:
    team-name: a
  webhook_configs:
  - send_resolved: false
    http_config:
      authorization:
        type: Key
        credentials: <secret>
      tls_config:
        ca_file: ca.pem
        min_version: TLS12
        insecure_skip_verify: false
      follow_redirects: false
      enable_http2: true
    url: http://<secret>
    max_alerts: 3
    timeout: 1m30s
- name: team-b
  webhook_configs:
  - send_resolved: true
    http_config:
      basic_auth:
        username: me
        password: <secret>
      follow_redirects: true
      enable_http2: true
      proxy_url: http://me:xxxxx@proxy.test:3128
      no_proxy: localhost
      http_headers:
        X-Team:
          values:
          - a
          secrets:
          - <secret>
          files:
          - header
    url_file: url
    max_alerts: 0
- name: unused
templates:
- '*.tmpl'
- /etc/templates/*.tmpl
`);
  });

  it.each([
    [
      'inhibit-names',
      'inhibit_rules',
      `inhibit_rules:
- name: critical-over-warning
  source_matchers:
  - severity="critical"
  target_matchers:
  - severity="warning"
  equal:
  - cluster name
  - 🙂
- name: critical-over-warning
  source_matchers:
  - my.label="critical"
  target_matchers:
  - my.label="warning"
`,
    ],
    [
      'intervals-empty',
      'time_intervals',
      `time_intervals:
- name: nothing
  time_intervals: []
- name: always
  time_intervals:
  - {}
  - {}
- name: never
  time_intervals:
  - times: []
- name: unset
  time_intervals:
  - {}
`,
    ],
    [
      'tracing-every-field',
      'tracing',
      `tracing:
  client_type: http
  endpoint: otel.example.test:4318
  sampling_fraction: 0.25
  tls_config:
    ca_file: ca.pem
    cert: cert
    key: <secret>
    server_name: otel
    insecure_skip_verify: false
  headers:
    Authorization:
      secrets:
      - <secret>
    X-Scope:
      values:
      - a
      - b
      files:
      - scope
  compression: gzip
  timeout: 1m30s
`,
    ],
  ])('shows %s as %s', (name, section, expected) => {
    const text = original(name);
    expect(text.slice(text.search(new RegExp(`^${section}:`, 'm'))).replace(/^receivers:[^]*/m, '')).toBe(expected);
  });

  it('shows settings that Alertmanager does not have only if they are set', () => {
    expect(original('on-muted')).toContain('    on_muted: ignore\n');
    expect(original('minimal')).not.toMatch(/on_muted|delivery/);
  });

  it('leaves out what only Tocsin has for the clients of Alertmanager', () => {
    const file = (tocsin: (text: string) => string) => `
global: {smtp_from: a@x.org, ${tocsin('ntfy_token: a, delivery: {timeout: 1s}, acknowledgement_prefix: A, template_language: go')}}
route: {receiver: a, routes: [{labels: {on_muted: a}, ${tocsin('on_muted: close, resolved_wait: 1s')}}]}
receivers:
- name: a
  email_configs: [{to: a@x.org, smarthost: 'x:25', ${tocsin('oauth2: {client_id: a, token_url: "http://a"}')}}]
  webhook_configs: [{url: 'http://a', payload: {delivery: a}, ${tocsin('signing: {secret_files: [a]}, on_muted: close')}}]
  slack_configs: [{app_token: a, post_updates_to_thread: true, ${tocsin('thread: true, delivery: {timeout: 1s}')}}]
${tocsin(`  ntfy_configs: [topic: a]
  template_language: go
schedules: {db: {rotations: [{people: [a], start: 2026-01-05}]}}
escalation_policies: {a: {steps: [{notify: [schedule: db]}]}}
buttons: {slack: {secret: a}}`)}`;
    expect(runToCompletion(printConfig(read(file((text) => text)), 'alertmanager'))).toBe(print(read(file(() => ''))));
  });

  it('shows the public URL of Slack, without which Alertmanager rejects update_message', () => {
    expect(original('slack-with-token')).toContain('api_url: https://slack.com/api/chat.postMessage');
  });

  it('hides secrets in URLs and parameters', () => {
    const oauth2 = '{client_id: a, token_url: "http://a?key=s3cret", endpoint_params: {refresh_token: s3cret}}';
    const global = `global: {oauth2: ${oauth2}, pagerduty_url: "http://me:s3cret@a"}`;
    const printed = print(
      read(`${global}\nroute: {receiver: a}\nreceivers: [{name: a, pagerduty_configs: [routing_key: a]}]`),
    );
    expect(printed).toContain('refresh_token: <secret>');
    expect(printed).not.toContain('s3cret');
  });

  it.each(readdirSync(folder).filter((name) => name.startsWith('intervals')))('keeps the meaning of %s', (name) => {
    const file = read(readFileSync(`${folder}/${name}`, 'utf8'));
    const again = read(print(file));
    expect(again.time_intervals).toEqual(file.time_intervals);
    expect(again.mute_time_intervals).toEqual(file.mute_time_intervals);
  });

  it.each(readdirSync(folder))('hides the secrets of %s', (name) => {
    const text = readFileSync(`${folder}/${name}`, 'utf8');
    expect(print(read(text))).not.toContain('canary');
    expect(JSON.stringify(compileConfig(read(text), text))).not.toContain('canary');
  });

  it.each(readdirSync(folder))('prints a valid configuration with the same settings: %s', (name) => {
    const printed = print(read(readFileSync(`${folder}/${name}`, 'utf8')));
    expect(print(read(printed))).toBe(printed);
  });

  it('quotes strings that look like other types', () => {
    const printed = print(read('route: {receiver: "yes", group_by: ["1", "null"]}\nreceivers: [{name: "yes"}]\n'));
    expect(printed).toContain("receiver: 'yes'");
    expect(read(printed).route).toMatchObject({ receiver: 'yes', groupBy: ['1', 'null'] });
  });
});
