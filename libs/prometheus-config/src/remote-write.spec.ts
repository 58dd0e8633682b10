import { decodeDocument } from '@tocsin/config/decode';
import { parseYaml } from '@tocsin/config/parse-yaml';
import { describe, expect, it } from 'vitest';
import { DEFAULT_REMOTE_WRITE_LIMITS, type RemoteWriteConfig } from './remote-write-config';
import { remoteWriteSection, createRemoteWriteConfig, withRemoteWriteUrls } from './remote-write.schema';

function read(text: string) {
  const parsed = parseYaml(text);
  if (!parsed.ok) throw new Error('not YAML');
  return decodeDocument(parsed.document, remoteWriteSection('utf8'));
}

function all(text: string): readonly RemoteWriteConfig[] {
  const decoded = read(text);
  if (!decoded.ok) throw new Error(JSON.stringify(decoded));
  return decoded.value.configs;
}

function only(text: string): RemoteWriteConfig {
  const [config] = all(text);
  if (!config) throw new Error('no target');
  return config;
}

describe('remote_write', () => {
  it('needs only a URL, like --remote-write.url', () => {
    const url = 'http://store:9090/api/v1/write';
    const { relabel, ...rest } = only(`[{url: "${url}"}]`);
    const { relabel: _, ...expected } = createRemoteWriteConfig(url);
    expect(rest).toEqual(expected);
    expect(rest).toMatchObject({ timeoutMs: 30_000, queue: DEFAULT_REMOTE_WRITE_LIMITS });
    expect(relabel({ a: 'b' })).toEqual({ a: 'b' });
  });

  it('reads all settings of Prometheus', () => {
    const config = only(`
- url: https://mimir/api/v1/push
  name: mimir
  remote_timeout: 5s
  headers: {X-Scope-OrgID: a}
  basic_auth: {username: u, password: p}
  write_relabel_configs: [{regex: secret, action: labeldrop}, {source_labels: [__name__], regex: ALERTS.*, action: drop}]
  send_exemplars: true
  metadata_config: {send_interval: 5m, max_samples_per_send: 500}
  failed_request_logging: true
  convert_nhcb_to_classic: true
  queue_config: {capacity: 1, max_shards: 2, min_shards: 1, max_samples_per_send: 3, batch_send_deadline: 5s, min_backoff: 1s, max_backoff: 2s, retry_on_http_429: true, sample_age_limit: 1h}`);
    expect(config).toMatchObject({
      name: 'mimir',
      timeoutMs: 5_000,
      headers: { 'x-scope-orgid': 'a' },
      http: { basicAuth: { username: 'u' } },
      queue: {
        maxShards: 2,
        maxSamplesPerSend: 3,
        minBackoffMs: 1_000,
        maxBackoffMs: 2_000,
        sampleAgeLimitMs: 3_600_000,
      },
      metadata: { intervalMs: 300_000, maxPerSend: 500 },
    });
    expect(config.relabel({ __name__: 'a', secret: 'x' })).toEqual({ __name__: 'a' });
    expect(config.relabel({ __name__: 'ALERTS' })).toBeNull();
    expect(only('[{url: "http://a", metadata_config: {send: false}}]').metadata).toBeNull();
  });

  it.each([
    ['an empty entry', '[null]'],
    ['an empty URL', '[{url: , name: a}]'],
    ['an entry without URL', '[{name: a}]'],
  ])('rejects %s', (_, text) => {
    expect(read(text)).toMatchObject({ ok: false, findings: [{ message: 'url for remote_write is empty' }] });
  });

  it('keeps the queue of a name if its URL changes', () => {
    const a = only('[{url: "http://a", name: n}]');
    const b = only('[{url: "http://b", name: n}]');
    const c = only('[{url: "http://a"}]');
    expect(a.id).toBe(b.id);
    expect(a.id).not.toBe(c.id);
  });

  it('accepts several targets with the same URL, such as one for each tenant', () => {
    const targets = all(`
- {url: "http://a", headers: {X-Scope-OrgID: a}}
- {url: "http://a", headers: {X-Scope-OrgID: b}}
- {url: "http://a", headers: {X-Scope-OrgID: b}, write_relabel_configs: [{regex: a.*, action: labeldrop}]}
- {url: "http://a", headers: {X-Scope-OrgID: b}, write_relabel_configs: [{regex: b.*, action: labeldrop}]}
- {url: "http://a", headers: {X-Scope-OrgID: b}, name: b}`);
    expect(new Set(targets.map(({ id }) => id)).size).toBe(5);
  });

  it('gives no target the queue of another one with the same URL that was removed', () => {
    const [a, b] = ['a', 'b'].map((tenant) => `{url: "http://a", headers: {X-Scope-OrgID: ${tenant}}}`);
    const [idOfA, idOfB] = all(`[${a}, ${b}]`).map(({ id }) => id);
    expect(all(`[${b}, ${a}]`).map(({ id }) => id)).toEqual([idOfB, idOfA]);
    expect(only(`[${b}]`).id).not.toBe(idOfA);
  });

  it('keeps the queue of a further target with the same URL if its password changes, or its place in the file', () => {
    const idWith = (password: string, comment = ''): string | undefined => {
      const credentials = `basic_auth: {username: u, password: ${password}}`;
      const further = `{url: "http://a", protobuf_message: io.prometheus.write.v2.Request, ${credentials}}`;
      return all(`${comment}[{url: "http://a"}, ${further}]`)[1]?.id;
    };
    expect(idWith('b', '# A new line.\n')).toBe(idWith('a'));
  });

  it.each([
    ['protobuf_message: io.prometheus.write.v2.Request', 'remote write 1.0 is used', ['http://a', 'http://b']],
    ['protobuf_message: prometheus.WriteRequest', undefined, ['http://a', 'http://b']],
    ['sigv4: {region: a}', 'series are not sent to this target', ['http://b']],
    ['azuread: {managed_identity: {client_id: a}}', 'series are not sent to this target', ['http://b']],
  ])('accepts %s, with a warning if it is not supported', (setting, consequence, urls) => {
    const decoded = read(`[{url: "http://a", ${setting}}, {url: "http://b"}]`);
    const { configs, warnings } = decoded.ok ? decoded.value : { configs: [], warnings: [] };
    expect(configs.map(({ url }) => url)).toEqual(urls);
    expect(warnings.map(({ message }) => message)).toEqual(
      consequence === undefined ? [] : [expect.stringMatching(`^${setting.replace(/:.*/, '')}.* and ${consequence}$`)],
    );
  });

  it.each([
    ['[{name: a}]', 'url for remote_write is empty'],
    ['[{url: "ftp://a"}]', 'unsupported scheme "ftp" for URL'],
    ['[{url: "http://a"}, {url: "http://a"}]', 'duplicate remote write configs are not allowed'],
    [
      '[{url: "http://a", name: n}, {url: "http://b", name: n}]',
      'found multiple remote write configs with job name "n"',
    ],
    ['[{url: "http://a", headers: {Content-Type: a}}]', 'Content-Type is a reserved header. It must not be changed'],
    ['[{url: "http://a", headers: {Authorization: a}}]', 'authorization header must be changed via'],
    ['[{url: "http://a", protobuf_message: a}]', 'unknown type for remote write protobuf message a, supported:'],
    ['[{url: "http://a", queue_config: {max_shards: 0}}]', 'must be at least 1'],
    ['[{url: "http://a", metadata_config: {send_interval: 0s}}]', 'must be above 0'],
    [
      '[{url: "http://a", bearer_token: a, basic_auth: {username: b}}]',
      'at most one of basic_auth, oauth2, bearer_token',
    ],
    ['[{url: "http://a", urls: b}]', 'unknown field "urls"'],
  ])('rejects %s', (text, message) => {
    const decoded = read(text);
    expect(decoded.ok ? [] : decoded.findings.map((finding) => finding.message)).toEqual([
      expect.stringContaining(message),
    ]);
  });
});

describe('withRemoteWriteUrls', () => {
  it('adds a target for each URL that the configuration does not have', () => {
    const configured = all('[{url: "http://a", headers: {X-Scope-OrgID: a}}, {url: "http://b", name: b}]');
    const targets = withRemoteWriteUrls(configured, ['http://a', 'http://b', 'http://c', 'http://c']);
    expect(targets.slice(0, 2)).toEqual(configured);
    expect(targets.slice(2).map(({ url }) => url)).toEqual(['http://c']);
  });
});
