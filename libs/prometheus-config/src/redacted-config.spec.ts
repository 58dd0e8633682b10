import { describe, expect, it } from 'vitest';
import { redactConfig } from './redacted-config';

describe('redactConfig', () => {
  it('removes secrets and comments', () => {
    const text = `# password: c0mment
global:
  external_labels: {cluster: a}
alerting:
  alertmanagers:
    - basic_auth: {username: me, password: pa55}
      http_headers:
        X-Key: {secrets: [s3cret, 42]}
      static_configs: [{targets: ["a:9093"]}] # c0mment
      # - basic_auth: {password: c0mment}
remote_write:
  - url: http://me:pa55@store/api/v1/write
    oauth2: {client_id: x, client_secret: s3cret, client_secret_file: /run/s}
    authorization:
      credentials: |
        s3cret
    # bearer_token: c0mment
    tls_config: {key: s3cret} # c0mment
# c0mment
`;
    const shown = redactConfig(text);
    expect(shown).not.toMatch(/pa55|s3cret|42|c0mment/);
    expect(shown).toContain('url: http://me:xxxxx@store/api/v1/write');
    expect(shown).toContain('client_secret_file: /run/s');
    expect(shown).toContain('X-Key: {secrets: [<secret>, <secret>]}');
    expect(shown).toContain('static_configs: [{targets: ["a:9093"]}]');
  });

  it.each([
    'scrape_configs: [{job_name: a, proxy_connect_header: {Any: [s3cret]}}]',
    'scrape_configs: [{http_sd_configs: [{oauth2: {proxy_connect_header: {Any: [s3cret]}}}]}]',
    'scrape_configs: [{params: {api_key: [s3cret]}, proxy_url: "http://me:a@s3cret@proxy"}]',
    'scrape_configs: [{job_name: &x s3cret, basic_auth: {password: *x}}]',
    'scrape_configs: [{basic_auth: {<<: {password: s3cret}, password: 1}}]',
    'scrape_configs: [{stackit_sd_configs: [{unheard_of: s3cret}]}]',
    'remote_write: [{headers: {X-Api-Key: s3cret}, azuread: {any: s3cret}}]',
    'remote_write: [{headers: {X-Anything: s3cret}}]',
    'scrape_configs: [{http_headers: {X-Anything: {values: [s3cret]}}}]',
    'tracing: {headers: {Any: s3cret}}',
  ])('hides what the schema calls secret or does not know: %s', (text) => {
    expect(redactConfig(text)).not.toContain('s3cret');
  });

  it('shows all other settings', () => {
    const text = `global: {scrape_interval: 15s, external_labels: {a: b}, body_size_limit: 1MB, sample_limit: 3}
rule_files: [a.yml]
alerting:
  alertmanagers: [{api_version: v2, timeout: 1s, dns_sd_configs: [{names: [a], port: 1}]}]
scrape_configs:
  - job_name: a
    honor_labels: true
    params: {module: [http]}
    scrape_protocols: [PrometheusText0.0.4]
    file_sd_configs: [{files: [a.json]}]
    tls_config: {min_version: TLS12, key_file: a}
    relabel_configs: [{source_labels: [a], regex: (.*), action: hashmod, modulus: 2, target_label: b}]
remote_write: [{url: "http://a", http_headers: {X-A: {files: [b]}}, queue_config: {max_shards: 2}, protobuf_message: a}]
`;
    expect(redactConfig(text)).toBe(text);
  });

  it.each([
    ['', ''],
    ['global: {}\n---\nrule_files: []\n', 'global: {}\n'],
  ])('returns the first document of %j', (text, shown) => {
    expect(redactConfig(text)).toBe(shown);
  });
});
