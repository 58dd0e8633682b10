import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { decodeDocument } from '@tocsin/config/decode';
import { parseYaml } from '@tocsin/config/parse-yaml';
import { describe, expect, it } from 'vitest';
import { DEFAULT_PROMETHEUS_CONFIG } from './prometheus-config';
import { loadPrometheusConfig } from './prometheus-config.loader';
import { isRuleFilePattern, prometheusConfig } from './prometheus-config.schema';

const environment = { REGION: 'eu', EMPTY: '' };

function read(text: string) {
  const parsed = parseYaml(text);
  if (!parsed.ok) throw new Error('not YAML');
  return decodeDocument(parsed.document, prometheusConfig(environment, 'does not scrape'));
}

function configOf(text: string) {
  const decoded = read(text);
  if (!decoded.ok) throw new Error(decoded.findings.map(({ message }) => message).join('\n'));
  return decoded.value;
}

function targets(...addresses: readonly string[]) {
  return { targets: addresses.map((address) => ({ __address__: address })), labels: {} };
}

function problemsOf(text: string): string[] {
  const decoded = read(text);
  return decoded.ok ? [] : decoded.findings.map(({ line, column, message }) => `${line}:${column}: ${message}`);
}

describe('prometheusConfig', () => {
  it.each([
    ['empty', ''],
    ['without values', 'global:\nrule_files:\nalerting:\n'],
    ['with an interval of 0', 'global: {evaluation_interval: 0s}'],
  ])('returns the defaults for a file that is %s', (_, text) => {
    expect(configOf(text)).toEqual(DEFAULT_PROMETHEUS_CONFIG);
  });

  it('reads settings for rules and alerts, and ignores others', () => {
    const config = configOf(`
global:
  scrape_interval: 15s
  scrape_timeout: 10s
  evaluation_interval: 30s
  rule_query_offset: 5s
  external_labels: {region: '$REGION', both: '\${REGION}-$$-$EMPTY$UNSET.'}
rule_files: [a.yml, 'rules/*.yml']
scrape_configs:
- job_name: prometheus
  static_configs: [{targets: ['localhost:9090']}]
storage: {tsdb: {out_of_order_time_window: 5m}}
remote_read: [{url: 'http://x'}]
`);
    expect(config).toMatchObject({
      evaluationIntervalMs: 30_000,
      ruleQueryOffsetMs: 5_000,
      externalLabels: { region: 'eu', both: 'eu-$-.' },
      ruleFiles: ['a.yml', 'rules/*.yml'],
      alertmanagers: [],
    });
  });

  it('reads Alertmanagers with their HTTP settings', () => {
    const [first, second] = configOf(`
alerting:
  alertmanagers:
  - static_configs: [{targets: ['a:9093', 'b:9093']}, {targets: ['a:9093']}]
  - scheme: https
    path_prefix: am/
    timeout: 3s
    api_version: v2
    basic_auth: {username: me, password: s3cret}
    tls_config: {ca_file: ca.pem}
    static_configs: [{targets: [c]}]
`).alertmanagers;
    expect(first).toMatchObject({
      discoveries: [{ kind: 'static', groups: [targets('a:9093', 'b:9093'), targets('a:9093')] }],
      ...{ scheme: 'http', alertsPath: '/api/v2/alerts', timeoutMs: 10_000 },
      http: { basicAuth: null, followRedirects: true },
    });
    expect(second).toMatchObject({ scheme: 'https', alertsPath: '/am/api/v2/alerts', timeoutMs: 3_000 });
    expect(second?.http.basicAuth?.username).toBe('me');
    expect(second?.http.basicAuth?.password.reveal()).toBe('s3cret');
    expect(JSON.stringify(second)).not.toContain('s3cret');
  });

  it('ignores an empty Alertmanager entry', () => {
    const config = configOf('alerting: {alertmanagers: [null, {static_configs: [{targets: [a]}]}]}');
    expect(config.alertmanagers).toMatchObject([{ discoveries: [{ groups: [targets('a')] }] }]);
  });

  it('supports YAML merge keys', () => {
    const config = configOf(`
alerting:
  alertmanagers:
  - &shared {timeout: 2s, bearer_token: t0ken, static_configs: [{targets: [a]}]}
  - {<<: *shared, static_configs: [{targets: [b]}]}
`);
    expect(
      config.alertmanagers.map(({ discoveries, timeoutMs, http }) => [
        discoveries,
        timeoutMs,
        http.authorization?.type,
      ]),
    ).toEqual([
      [[{ kind: 'static', groups: [targets('a')] }], 2_000, 'Bearer'],
      [[{ kind: 'static', groups: [targets('b')] }], 2_000, 'Bearer'],
    ]);
  });

  it.each([
    ['an unknown section', 'scrape_config: []', '1:1: unknown field "scrape_config", did you mean "scrape_configs"?'],
    [
      'an unknown global field',
      'global:\n  evaluation_intervall: 1m',
      '2:3: unknown field "evaluation_intervall", did you mean "evaluation_interval"?',
    ],
    [
      'a bad interval',
      'global: {evaluation_interval: 15}',
      '1:31: not a valid duration string: "15", write 15s for seconds',
    ],
    ['a pattern in a folder name', 'rule_files: ["a/*/b.yml"]', '1:14: invalid rule file path "a/*/b.yml"'],
    ['an empty label name', 'global: {external_labels: {"": x}}', '1:32: "" is not a valid label name'],
    [
      'a target with a path',
      'alerting: {alertmanagers: [{static_configs: [{targets: ["a/b"]}]}]}',
      `1:57: "a/b" is not a valid hostname: write targets: ['a'], path_prefix: /b`,
    ],
    [
      'an unsupported API version',
      'alerting: {alertmanagers: [{api_version: v1}]}',
      '1:42: expected Alertmanager api version to be one of [v2] but got v1',
    ],
    ['an unknown Alertmanager field', 'alerting: {alertmanagers: [{target: x}]}', '1:29: unknown field "target"'],
    [
      'relabelling without target_label',
      'alerting: {alert_relabel_configs: [{action: replace}]}',
      "1:36: relabel configuration for replace action requires 'target_label' value",
    ],
    [
      'a target_label that is invalid in legacy mode',
      'global: {metric_name_validation_scheme: legacy}\nalerting: {alert_relabel_configs: [{target_label: a.b}]}',
      '2:51: "a.b" is invalid \'target_label\' for replace action',
    ],
    [
      'a discovery file with an unsupported extension',
      'alerting: {alertmanagers: [{file_sd_configs: [{files: [am.txt]}]}]}',
      '1:56: path name "am.txt" is not valid for file discovery',
    ],
    [
      'a DNS record without port',
      'alerting: {alertmanagers: [{dns_sd_configs: [{names: [am], type: A}]}]}',
      '1:46: a port is required in DNS-SD configs for all record types except SRV',
    ],
  ])('rejects %s', (_, text, problem) => {
    expect(problemsOf(text)).toEqual([problem]);
  });

  it('reads service discovery and relabeling', () => {
    const config = configOf(`
alerting:
  alert_relabel_configs: [{regex: replica, action: labeldrop}]
  alertmanagers:
  - file_sd_configs: [{files: ['am/*.json'], refresh_interval: 1m}]
    http_sd_configs: [{url: 'http://list.example/am', basic_auth: {username: me, password: s3cret}}]
    dns_sd_configs: [{names: [am.example], type: a, port: 9093}]
    relabel_configs: [{source_labels: [__address__], regex: 'old.*', action: drop}]
    alert_relabel_configs: [{source_labels: [severity], regex: page, action: keep}]
`);
    expect(config.alertRelabelConfigs).toMatchObject([{ action: 'labeldrop' }]);
    expect(config.alertmanagers).toMatchObject([
      {
        discoveries: [
          { kind: 'static', groups: [] },
          { kind: 'file', files: ['am/*.json'], refreshIntervalMs: 60_000 },
          { kind: 'http', url: 'http://list.example/am', refreshIntervalMs: 60_000, http: { basicAuth: {} } },
          { kind: 'dns', names: ['am.example'], type: 'A', port: 9093, refreshIntervalMs: 30_000 },
        ],
        relabelConfigs: [{ action: 'drop' }],
        alertRelabelConfigs: [{ action: 'keep' }],
      },
    ]);
  });

  it.each([
    ['remote_read: [{url: "http://x"}]', ['1:14: remote_read']],
    ['remote_read: []', []],
    ['scrape_configs: [{job_name: a}]', []],
    [
      'alerting:\n  alertmanagers:\n  - kubernetes_sd_configs: [{role: pod}]\n    sigv4: {region: eu}',
      ['3:28: kubernetes_sd_configs', '4:12: sigv4'],
    ],
    ['alerting: {alertmanagers: [{outscale_sd_configs: [{region: eu-west-2}]}]}', ['1:50: outscale_sd_configs']],
  ])('warns about unsupported settings: %s', (text, places) => {
    const { warnings } = configOf(text);
    expect(warnings.map(({ line, column, message }) => `${line}:${column}: ${message}`)).toEqual(
      places.map((place) => `${place} is not supported yet by this version of Tocsin and has no effect`),
    );
  });

  it('warns about environment variables without a value in external labels', () => {
    const { externalLabels, warnings } = configOf('global:\n  external_labels: {cluster: "a-${NOWHERE_SET}", b: $$c}');
    expect(externalLabels).toEqual({ cluster: 'a-', b: '$c' });
    expect(warnings).toMatchObject([
      {
        line: 2,
        column: 30,
        message: 'environment variable NOWHERE_SET is empty or not set, so label "cluster" lacks it',
      },
    ]);
  });

  it.each(['static_configs: [{targets: }]', 'static_configs: [{targets: []}]', 'kubernetes_sd_configs: [{role: pod}]'])(
    'ignores an Alertmanager entry with %s',
    (block) => {
      expect(configOf(`alerting: {alertmanagers: [{${block}}]}`).alertmanagers).toEqual([]);
    },
  );

  it('rejects several kinds of credentials', () => {
    const text = 'alerting: {alertmanagers: [{bearer_token: t, basic_auth: {username: u}}]}';
    expect(problemsOf(text)[0]).toContain('at most one of basic_auth, oauth2, bearer_token');
  });

  it('reports all errors together', () => {
    expect(problemsOf('global: {evaluation_interval: x}\nrule_file: a\nalerting: {alertmanager: []}')).toHaveLength(3);
  });
});

describe('loadPrometheusConfig', () => {
  it('resolves paths from the directory of the file', async () => {
    const directory = await mkdtemp(join(tmpdir(), 'config-'));
    const file = join(directory, 'tocsin.yml');
    await writeFile(
      file,
      `rule_files: [rules.yml, /etc/rules.yml]
alerting: {alertmanagers: [{basic_auth: {username: u, password_file: secret}, static_configs: [{targets: [a]}]}]}`,
    );
    const loaded = await loadPrometheusConfig(file, environment);
    await rm(directory, { recursive: true });
    expect(loaded).toMatchObject({
      ok: true,
      config: {
        ruleFiles: [join(directory, 'rules.yml'), '/etc/rules.yml'],
        alertmanagers: [{ http: { basicAuth: { passwordFile: join(directory, 'secret') } } }],
      },
    });
  });

  it('names a missing file', async () => {
    const missing = await loadPrometheusConfig('/nowhere/tocsin.yml', environment);
    expect(missing).toMatchObject({ ok: false, errors: [expect.stringMatching(/^\/nowhere\/tocsin\.yml: /)] });
  });
});

describe('isRuleFilePattern', () => {
  it.each([
    ['rules.yml', true],
    ['/etc/rules/*.yml', true],
    ['rules/a*b', true],
    ['*', true],
    ['rules/*/a.yml', false],
    ['**/a.yml', false],
    ['a*b*.yml', true],
  ])('%s: %s', (path, isLegal) => {
    expect(isRuleFilePattern(path)).toBe(isLegal);
  });
});
