import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type Log, nullLog } from '@tocsin/common/log/log';
import { machineClock } from '@tocsin/common/time/clock';
import { DEFAULT_HTTP_CONFIG } from '@tocsin/http/client/http-config';
import { HttpPeer } from '@tocsin/http/testing/http-peer';
import type { MetricsStore } from '@tocsin/promql-engine/metrics-store';
import { type Backend, openBackend } from '@tocsin/state/instance/backend';
import type { AlertsMessage } from '@tocsin/state/queue/alerts.queue';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import type { EvaluatorOptions } from './app/evaluator-options';
import { type RunningEvaluator, startEvaluator } from './main';
import { FakeKubernetesApi } from './rules/kubernetes/fake-kubernetes-api';
import { aDatasource } from './testing/a-datasource';
import { DEFAULT_OPTIONS } from './testing/default-options';

let folder: string;
let prometheus: HttpPeer;
let backend: Backend;
let evaluator: RunningEvaluator | null;
let received: AlertsMessage[];
let isDown: boolean;

beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'tocsin-evaluator-'));
  isDown = true;
  received = [];
  evaluator = null;
  prometheus = await HttpPeer.start((_, response) => {
    const result = isDown ? [{ metric: { __name__: 'up', instance: 'a' }, value: [0, '0'] }] : [];
    response.end(JSON.stringify({ status: 'success', data: { resultType: 'vector', result } }));
  });
  backend = await open();
});

afterEach(async () => {
  await evaluator?.stop();
  await backend.close();
  await prometheus.stop();
  await rm(folder, { recursive: true });
});

function open(): Promise<Backend> {
  const storagePath = join(folder, 'data');
  return openBackend({ redisUrl: null, redisPrefix: '', storagePath, clock: machineClock, log: nullLog });
}

/** Like a new process, it reads the state from disk. */
async function start(more: Partial<EvaluatorOptions> = {}): Promise<RunningEvaluator> {
  await backend.close();
  backend = await open();
  evaluator = await startEvaluator({
    ...DEFAULT_OPTIONS,
    ruleFiles: [join(folder, '*.yml')],
    datasource: aDatasource(prometheus.origin()),
    externalUrl: 'http://evaluator.example',
    backend,
    notifier: { receive: async (message) => void received.push(message) },
    ...more,
  });
  return evaluator;
}

function writeRules(...rules: readonly string[]): Promise<void> {
  const text = `groups: [{name: g, interval: 100ms, rules: [${rules.join(', ')}]}]`;
  return writeFile(join(folder, 'rules.yml'), text);
}

const textAt = async (url: string): Promise<string> => (await fetch(url)).text();
const down = (more = '') => `{alert: Down, expr: up == 0${more}}`;
const sentOf = (name: string) =>
  received.flatMap(({ slotMs, alerts }) =>
    alerts
      .filter(({ labels }) => labels['alertname'] === name)
      .map(({ endsAtMs }) => (endsAtMs > slotMs ? 'firing' : 'resolved')),
  );

describe('startEvaluator', () => {
  it('sends firing and resolved alerts to its notifier', async () => {
    await writeRules(down(', labels: {severity: page}, annotations: {text: "{{ $labels.instance }}"}'));
    await start();
    await expect.poll(() => sentOf('Down')).toEqual(['firing']);
    expect(received[0]?.alerts).toMatchObject([
      {
        labels: { alertname: 'Down', instance: 'a', severity: 'page' },
        annotations: { text: 'a' },
        generatorURL: 'http://evaluator.example/graph?g0.expr=up+%3D%3D+0&g0.tab=1',
      },
    ]);
    isDown = false;
    await expect.poll(() => sentOf('Down')).toEqual(['firing', 'resolved']);
  });

  it.each([
    ['http://alerts.example.org:9093', 'alerts.example.org'],
    ['https://proxy.example.org', 'host'],
  ])("links to the host of its notifier's external URL, unless that is a proxy: %s", async (externalUrl, host) => {
    await writeRules(down());
    const receive = async (message: AlertsMessage) => void received.push(message);
    await start({ externalUrl: undefined, notifier: { receive, url: 'http://127.0.0.1:9093', externalUrl } });
    await expect.poll(() => sentOf('Down')).not.toEqual([]);
    expect(URL.parse(received[0]?.alerts[0]?.generatorURL ?? '')?.hostname).toBe(host);
  });

  it('continues with pending and firing alerts after a restart, and resolves those without result', async () => {
    await writeRules(down(', for: 1s'), '{alert: Now, expr: up == 0}');
    const first = await start();
    await expect.poll(() => sentOf('Now')).toEqual(['firing']);
    await expect.poll(() => activeTimes(first.url)).toHaveLength(1);
    await first.stop();
    const stoppedAtMs = Date.now();
    const idle = await start({ datasource: null });
    const [activeAtMs = Infinity] = await activeTimes(idle.url);
    expect(activeAtMs).toBeLessThan(stoppedAtMs);
    await idle.stop();
    const second = await start();
    await expect.poll(() => sentOf('Down')).toEqual(['firing']);
    expect(sentOf('Now')).toEqual(['firing']);
    await second.stop();
    isDown = false;
    await start();
    await expect
      .poll(() => [sentOf('Down'), sentOf('Now')])
      .toEqual([
        ['firing', 'resolved'],
        ['firing', 'resolved'],
      ]);
  });

  it('follows the PrometheusRule resources of a Kubernetes cluster, and keeps them while its API is unavailable', async () => {
    const api = await FakeKubernetesApi.start();
    const rule = (name: string, expr: string) => ({
      groups: [{ name, interval: '100ms', rules: [{ alert: name, expr }] }],
    });
    api.apply('shop', 'a', rule('A', 'up == 0'));
    api.apply('shop', 'b', rule('B', 'up =='));
    const selection = { ruleSelector: '', namespaces: [], namespaceSelector: '' };
    const errors: string[] = [];
    const log: Log = { ...nullLog, error: (message) => void errors.push(message) };
    const { url } = await start({ kubernetes: { url: api.url, http: DEFAULT_HTTP_CONFIG, ...selection }, log });
    const metric = async (name: string) => new RegExp(`^${name} (.+)$`, 'm').exec(await textAt(`${url}/metrics`))?.[1];
    await expect.poll(() => sentOf('A')).toEqual(['firing']);
    expect(await metric('tocsin_kubernetes_rule_errors')).toBe('1');
    expect(errors).toEqual(['A resource is invalid: none of its rules are evaluated']);

    await expect.poll(() => api.watching).toBe(1);
    api.apply('shop', 'b', rule('B', 'up == 0'));
    await expect.poll(() => sentOf('B')).toEqual(['firing']);
    expect(await metric('tocsin_kubernetes_rule_errors')).toBe('0');
    api.apply('shop', 'b', rule('B', 'up =='));
    await expect.poll(() => errors[1]).toBe('A resource is invalid: its last valid rules are used');
    api.failure = 503;
    api.endWatches(false);
    await expect.poll(() => metric('tocsin_kubernetes_api_unavailable')).toBe('1');
    api.delete('shop', 'a');
    expect([sentOf('A'), sentOf('B')]).toEqual([['firing'], ['firing']]);
    api.failure = null;
    await expect.poll(() => sentOf('A')).toEqual(['firing', 'resolved']);
    expect(sentOf('B')).toEqual(['firing']);
    await api.stop();
  });

  it.each([
    ['a rule file is', 'rules.yml'],
    ['the configuration file is', 'config.yaml'],
  ])('evaluates new PrometheusRule resources although %s invalid', async (_, invalid) => {
    const api = await FakeKubernetesApi.start();
    const selection = { ruleSelector: '', namespaces: [], namespaceSelector: '' };
    const configFile = join(folder, 'config.yaml');
    await writeFile(configFile, '');
    await writeRules(down());
    await start({ configFile, kubernetes: { url: api.url, http: DEFAULT_HTTP_CONFIG, ...selection } });
    await expect.poll(() => api.watching).toBe(1);
    await writeFile(join(folder, invalid), 'groups: 7');
    api.apply('shop', 'a', { groups: [{ name: 'a', interval: '100ms', rules: [{ alert: 'New', expr: 'up == 0' }] }] });
    await expect.poll(() => sentOf('New')).toEqual(['firing']);
    expect(sentOf('Down')).toEqual(['firing']);
    await api.stop();
  });

  it('keeps the alerts of rule files and resources that are invalid when it restarts, and says so', async () => {
    const api = await FakeKubernetesApi.start();
    const spec = (expr: string) => ({ groups: [{ name: 'k', interval: '100ms', rules: [{ alert: 'Known', expr }] }] });
    api.apply('shop', 'a', spec('up == 0'));
    await writeRules(down());
    const selection = { ruleSelector: '', namespaces: [], namespaceSelector: '' };
    const kubernetes = { url: api.url, http: DEFAULT_HTTP_CONFIG, ...selection };
    const first = await start({ kubernetes });
    await expect.poll(() => [sentOf('Down'), sentOf('Known')]).toEqual([['firing'], ['firing']]);
    await first.stop();
    api.apply('shop', 'a', spec('up =='));
    await writeRules('{alert: Down, expr: up ==}');
    const errors: string[] = [];
    const log: Log = { ...nullLog, error: (message) => void errors.push(message) };
    const { url } = await start({ kubernetes, log });
    expect(errors).toEqual([
      'Rule files are invalid: the last valid ones are used',
      'A resource is invalid: its last valid rules are used',
    ]);
    const { data } = JSON.parse(await textAt(`${url}/api/v1/rules`)) as { data: { groups: { name: string }[] } };
    expect(data.groups.map(({ name }) => name)).toEqual(['g', 'k']);
    const metrics = await textAt(`${url}/metrics`);
    expect(metrics).toContain('\nprometheus_config_last_reload_successful 0\n');
    expect(metrics).toContain('\ntocsin_kubernetes_rule_errors 1\n');
    isDown = false;
    const both = ['firing', 'resolved'];
    await expect.poll(() => [sentOf('Down'), sentOf('Known')]).toEqual([both, both]);
    await api.stop();
  });

  it('keeps the rules of a Kubernetes cluster if its API is unavailable at the start', async () => {
    const api = await FakeKubernetesApi.start();
    const spec = (name: string) => ({ groups: [{ name, rules: [{ alert: 'A', expr: 'up' }] }] });
    const selection = { ruleSelector: '', namespaces: [], namespaceSelector: '', startLimitMs: 1_000 };
    const kubernetes = { url: api.url, http: DEFAULT_HTTP_CONFIG, ...selection };
    api.failure = 503;
    // On a slow machine, a start can reach its limit before the API has responded.
    await expect
      .poll(() => start({ kubernetes }).then(() => 'started', String))
      .toContain('cannot list PrometheusRule resources: status 503: the server is unavailable');
    api.failure = null;
    api.apply('shop', 'a', spec('old'));
    await (await start({ kubernetes: { ...kubernetes, startLimitMs: 60_000 } })).stop();
    api.failure = 503;
    api.apply('shop', 'a', spec('new'));
    const { url } = await start({ kubernetes });
    const groups = async () => {
      const { data } = JSON.parse(await textAt(`${url}/api/v1/rules`)) as { data: { groups: { name: string }[] } };
      return data.groups.map(({ name }) => name);
    };
    expect(await groups()).toEqual(['old']);
    expect(await textAt(`${url}/metrics`)).toContain('\ntocsin_kubernetes_api_unavailable 1\n');
    api.failure = null;
    await expect.poll(groups).toEqual(['new']);
    await api.stop();
  });

  it('resolves alerts of rule groups that were removed while it was stopped', async () => {
    await writeRules(down());
    const first = await start();
    await expect.poll(() => sentOf('Down')).toEqual(['firing']);
    await first.stop();
    await writeFile(
      join(folder, 'rules.yml'),
      'groups: [{name: other, interval: 100ms, rules: [{alert: Now, expr: up}]}]',
    );
    const lines: unknown[] = [];
    const log: Log = { ...nullLog, info: (message, fields) => void lines.push([message, fields]) };
    await start({ log });
    await expect.poll(() => sentOf('Down')).toEqual(['firing', 'resolved']);
    const fields = { file: join(folder, 'rules.yml'), group: 'g', alerts: 1 };
    await expect.poll(() => lines).toContainEqual(['Removed rule group: its alerts are resolved', fields]);
  });

  async function activeTimes(url: string): Promise<number[]> {
    const answer = await fetch(`${url}/api/v1/alerts`);
    const { data } = (await answer.json()) as {
      data: { alerts: { labels: { alertname: string }; activeAt: string }[] };
    };
    return data.alerts.filter(({ labels }) => labels.alertname === 'Down').map(({ activeAt }) => Date.parse(activeAt));
  }

  it('sends alerts to configured Alertmanagers and to its own notifier', async () => {
    const alertmanager = await HttpPeer.start();
    try {
      await writeRules(down());
      await writeFile(join(folder, 'config.yaml'), 'global: {external_labels: {dc: "${NO_SUCH_VARIABLE}eu"}}');
      await start({ configFile: join(folder, 'config.yaml'), notifierUrls: [`${alertmanager.origin()}/am/`] });
      await expect.poll(() => alertmanager.requests.length).toBe(1);
      expect(alertmanager.only.target).toBe('/am/api/v2/alerts');
      expect(JSON.parse(alertmanager.only.body)).toMatchObject([{ labels: { alertname: 'Down', dc: 'eu' } }]);
      await expect.poll(() => received).toMatchObject([{ alerts: [{ labels: { alertname: 'Down', dc: 'eu' } }] }]);
    } finally {
      await alertmanager.stop();
    }
  });

  it('repeats a message that the notifier rejected', async () => {
    const times: number[] = [];
    await writeRules(down());
    await start({
      notifier: {
        receive: async (message) => {
          times.push(message.slotMs);
          if (times.length < 3) throw new Error('disk full');
          received.push(message);
        },
      },
    });
    await expect.poll(() => sentOf('Down')).toEqual(['firing']);
    expect(times).toEqual(Array(3).fill(times[0]));
  });

  it('stops immediately while the notifier rejects alerts, and sends them after a restart', async () => {
    let attempts = 0;
    const failing = { receive: () => Promise.reject(new Error(`disk full ${++attempts}`)) };
    await writeRules(down());
    const first = await start({ notifier: failing });
    await expect.poll(() => attempts).toBeGreaterThan(2);
    // The notifier never recovers, so a shutdown that waited for it would reach its time limit and throw.
    await first.stop();
    expect(received).toEqual([]);
    await start();
    await expect.poll(() => sentOf('Down')).toEqual(['firing']);
  });

  const WITHOUT_EFFECT = 'is not supported yet by this version of Tocsin and has no effect';

  it('logs settings without effect at each load', async () => {
    const lines: unknown[] = [];
    const log: Log = { ...nullLog, warn: (message, fields) => void lines.push([message, fields]) };
    const configFile = join(folder, 'config.yaml');
    await writeFile(configFile, 'remote_read: [{url: "http://x/"}]');
    const { reload } = await start({ configFile, log });
    const line = ['Configuration has warnings', { finding: `${configFile}:1:14: remote_read ${WITHOUT_EFFECT}` }];
    expect(lines).toEqual([line]);
    expect(await reload()).toEqual({ ok: true });
    expect(lines).toEqual([line, line]);
  });

  it('warns about rules and settings that do not go with the flags of the built-in metrics store', async () => {
    const warnings: unknown[] = [];
    const log: Log = { ...nullLog, warn: (_, fields) => void warnings.push(fields) };
    const answer = { kind: 'unavailable', reason: 'starting' } as const;
    const metricsStore: MetricsStore = {
      completeSinceMs: 0,
      configText: '',
      retentionMs: 86_400_000,
      lookbackMs: 300_000,
      lateMs: 60_000,
      scrapeFailures: async () => [],
      summarizeTargets: async () => null,
      queryAll: async () => answer,
      write: async () => answer,
      handle: async () => ({ status: 404, headers: {}, body: '' }),
      reload: async () => null,
      metrics: async () => '',
    };
    await writeRules('{alert: Fewer, expr: orders < orders offset 1w}');
    const configFile = join(folder, 'prometheus.yaml');
    const storage = 'storage: {tsdb: {out_of_order_time_window: 30m, retention: {time: 15d}}}';
    await writeFile(configFile, `scrape_configs: [{job_name: a, scrape_interval: 10m}]\n${storage}`);
    const lookback = expect.stringContaining('"Fewer": looks back 7d5m, but the built-in metrics store') as string;
    await start({ datasource: null, metricsStore, configFile, log });
    expect(warnings).toContainEqual({ finding: lookback });
    expect(warnings).toContainEqual({
      finding: expect.stringContaining('series are missing between two scrapes') as string,
    });
    for (const setting of ['out_of_order_time_window', 'retention.time']) {
      expect(warnings).toContainEqual({ finding: expect.stringContaining(`${setting} has no effect`) as string });
    }
    await evaluator?.stop();
    warnings.length = 0;
    await start({ metricsStore, log });
    expect(warnings).not.toContainEqual({ finding: lookback });
  });

  it('does not start with invalid files, and reports all errors', async () => {
    await writeRules('{alert: A}', '{expr: up}');
    const file = join(folder, 'rules.yml');
    const error = [
      `${file}: 1:45: group "g", rule 1, "A": field 'expr' must be set in rule`,
      `${file}: 1:57: group "g", rule 2, "": one of 'record' or 'alert' must be set`,
    ].join('\n');
    await expect(start()).rejects.toThrow(expect.objectContaining({ code: 'rules.invalid', message: error }));
  });

  it('uses valid rules on a reload, and keeps the old ones if a file is invalid', async () => {
    await writeRules('{alert: First, expr: up == 0}');
    const { url } = await start();
    await expect.poll(() => sentOf('First')).toEqual(['firing']);
    await writeRules('{alert: First, expr: up == 0}', '{alert: Second, expr: ""}');
    const response = await fetch(`${url}/-/reload`, { method: 'POST' });
    expect([response.status, await response.text()]).toEqual([
      500,
      `failed to reload config: ${join(folder, 'rules.yml')}: 1:76: group "g", rule 2, "Second": field 'expr' must be set in rule\n`,
    ]);
    await writeRules('{alert: First, expr: up == 0}', '{alert: Second, expr: up == 0}');
    expect((await fetch(`${url}/-/reload`, { method: 'POST' })).status).toBe(200);
    await expect.poll(() => sentOf('Second')).toEqual(['firing']);
    expect(sentOf('First')).toEqual(['firing']);
  });

  it('uses shared templates, and changed ones after a reload', async () => {
    const templates = join(folder, 'links.tpl');
    const links = () => received.flatMap(({ alerts }) => alerts.map(({ annotations }) => annotations['link']));
    await writeFile(templates, '{{ define "link" }}/d/{{ .Labels.instance }}{{ end }}');
    await writeRules(`{alert: First, expr: up == 0, annotations: {link: '{{ template "link" . }}'}}`);
    const { reload } = await start({ ruleTemplates: [join(folder, '*.tpl')], resendDelayMs: 0 });
    await expect.poll(links).toContain('/d/a');
    await writeFile(templates, '{{ define "link" }}/new/{{ .Labels.instance }}{{ end }}');
    expect(await reload()).toEqual({ ok: true });
    await expect.poll(links).toContain('/new/a');
    await writeFile(templates, '{{ define "link" }}');
    expect(await reload()).toMatchObject({
      ok: false,
      error: expect.stringContaining(`${templates}: template: links.tpl:1:`) as string,
    });
  });

  it('evaluates nothing without datasource, and logs how to set it', async () => {
    const lines: unknown[] = [];
    const log: Log = { ...nullLog, warn: (message, fields) => void lines.push([message, fields]) };
    await writeRules(down());
    const { url } = await start({ datasource: null, log });
    expect(lines).toEqual([
      [
        'Rules are not evaluated: no datasource',
        { groups: 1, hint: 'set --datasource.url, such as http://localhost:9090' },
      ],
    ]);
    const answer = await fetch(`${url}/api/v1/rules`);
    expect(await answer.json()).toMatchObject({
      data: { groups: [{ rules: [{ state: 'unknown', health: 'unknown' }] }] },
    });
    expect((await fetch(`${url}/-/ready`)).status).toBe(200);
    expect(prometheus.requests).toEqual([]);
  });

  it('says how to name rules if it has none, because a prometheus.yml in the current directory is not read', async () => {
    const warnings: string[] = [];
    await start({ ruleFiles: [], log: { ...nullLog, warn: (message) => void warnings.push(message) } });
    expect(warnings).toEqual(['The evaluator has no rules and no targets']);
  });

  it('keeps alerts firing while the datasource is unavailable', async () => {
    await writeRules(down());
    const port = prometheus.port;
    const { url } = await start();
    await expect.poll(() => sentOf('Down')).toEqual(['firing']);
    await prometheus.stop();
    const health = async () => {
      const { data } = (await (await fetch(`${url}/api/v1/rules`)).json()) as {
        data: { groups: { rules: { health: string; lastError?: string; state: string }[] }[] };
      };
      return data.groups[0]?.rules[0];
    };
    const lastError = `unreachable datasource http://127.0.0.1:${port}: connection refused`;
    await expect.poll(health).toMatchObject({ health: 'err', state: 'firing', lastError });
    expect(sentOf('Down')).toEqual(['firing']);
  });

  it('applies its web configuration, and does not start with an invalid one', async () => {
    await writeRules(down());
    const webConfigFile = join(folder, 'web.yaml');
    await writeFile(webConfigFile, 'rate_limit: {interval: 1h, burst: 1}\n');
    const { url } = await start({ webConfigFile });
    const statuses = [await fetch(`${url}/-/healthy`), await fetch(`${url}/metrics`)].map(({ status }) => status);
    expect(statuses).toEqual([200, 429]);
    await writeFile(webConfigFile, 'nonsense: true\n');
    await expect(start({ webConfigFile })).rejects.toThrow('unknown field "nonsense"');
  });
});
