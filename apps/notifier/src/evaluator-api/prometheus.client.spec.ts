import type { Rules } from '@tocsin/api/rules';
import { FakeClock } from '@tocsin/common/testing/fake-clock';
import type { Labels } from '@tocsin/labels/label-set';
import { describe, expect, it } from 'vitest';
import { loadData } from './evaluator.client';
import { RemoteEvaluatorClient } from './remote-evaluator.client';
import {
  buildRulesPath,
  type Evaluator,
  type EvaluatorResponse,
  findRuleAlert,
  omitLaggingAlerts,
  readRules,
} from './rule-lookup';

const clock = new FakeClock();
const NOW = new Date(clock.nowMs()).toISOString();
const HEALTH = 'api/tocsin/v1/rules/health';
const STATUS = 'api/tocsin/v1/rules/status';

const CONFIG = `global:
  external_labels: { cluster: eu, replica: a, shard: "1" }
alerting:
  alert_relabel_configs:
  - { separator: ;, regex: replica|shard, replacement: $1, action: labeldrop }
  - { source_labels: [severity], regex: warn, target_label: severity, replacement: warning }
scrape_configs: []
`;

function aRule(name: string, query: string, more: object = {}) {
  return { type: 'alerting', name, query, health: 'ok', lastEvaluation: NOW, ...more };
}

const toRules = (...rules: object[]) => ({ groups: [{ name: 'a', file: 'a.yml', interval: 15, rules }] });

const PENDING = { alertname: 'Disk', instance: 'db1', severity: 'warn' };
const SENT = { ...PENDING, severity: 'warning', cluster: 'eu' };
const RULES = toRules(
  aRule('Load', 'load > 4'),
  aRule('Disk', 'disk{job=~"db.*"} > 95', { labels: { severity: 'critical' } }),
  aRule('Disk', 'disk{job="web"} > 90', { labels: { severity: 'critical' } }),
  aRule('Disk', 'disk > 80', {
    labels: { severity: 'warn' },
    alerts: [{ labels: PENDING, state: 'pending', activeAt: NOW, value: '8.5e+01' }],
  }),
);
const PROMETHEUS = { 'api/v1/rules': RULES, 'api/v1/status/config': { yaml: CONFIG } };

/** Connects to a server that ignores all parameters, like Prometheus 2.42. */
function connect(dataByPath: Record<string, object>, unknown = { status: 404, body: '404 page not found' }) {
  const rejected: string[] = [];
  const get: Evaluator['get'] = async (path) => {
    const data = dataByPath[path.split('?')[0] ?? ''];
    if (data !== undefined) return { kind: 'response', status: 200, body: JSON.stringify({ status: 'success', data }) };
    rejected.push(path);
    return { kind: 'response', ...unknown };
  };
  return { client: new RemoteEvaluatorClient({ get }, clock), get, rejected };
}

async function lookUp(labels: Labels) {
  return readRules(await connect(PROMETHEUS).client.get(buildRulesPath('Disk', labels), 1), labels);
}

describe('Prometheus as the evaluator', () => {
  it.each<[Labels, string[]]>([
    [{ severity: 'warning', instance: 'db2' }, ['disk > 80']],
    [{ severity: 'critical', job: 'web' }, ['disk{job="web"} > 90']],
    [{ severity: 'critical', job: 'db-main', cluster: 'eu' }, ['disk{job=~"db.*"} > 95']],
    [{ ...SENT, cluster: 'us' }, []],
  ])('chooses the rule for %j', async (labels, queries) => {
    expect(await lookUp(labels)).toMatchObject({ rules: queries.map((query) => ({ query })) });
  });

  it('works behind a proxy that forbids other paths, and notices when it allows one more', async () => {
    const allowed: Record<string, object> = { 'api/v1/rules': RULES };
    const get: Evaluator['get'] = async (path) => {
      const data = allowed[path.split('?')[0] ?? ''];
      if (data === undefined) return { kind: 'failed', reason: 'status 403', isRejected: true };
      return { kind: 'response', status: 200, body: JSON.stringify({ status: 'success', data }) };
    };
    const client = new RemoteEvaluatorClient({ get }, clock);
    expect(await client.get(STATUS, 1)).toMatchObject({ body: expect.stringContaining('"hasMetrics":false') });
    allowed['api/v1/query'] = { resultType: 'scalar', result: [0, '1'] };
    expect(await client.get(STATUS, 1)).toMatchObject({ body: expect.stringContaining('"hasMetrics":true') });
  });

  it('chooses the rule by the text around a templated label', async () => {
    const { client } = connect({
      'api/v1/rules': toRules(
        aRule('Disk', 'disk > 95', { labels: { queue: '{{ $labels.team }}-page' } }),
        aRule('Disk', 'disk > 90', { labels: { queue: 'chat-{{ $labels.team }}' } }),
        aRule('Disk', 'disk > 80', { labels: { queue: '{{ $labels.team -}} -ticket' } }),
      ),
    });
    const lookup = readRules(await client.get('api/v1/rules', 1), { queue: 'db-ticket' });
    expect(lookup).toMatchObject({ rules: [{ query: 'disk > 80' }] });
  });

  it("finds an alert by the labels that it is sent with, but not another server's that has more", async () => {
    const lookup = await lookUp(SENT);
    expect(findRuleAlert(lookup, SENT)?.alert.state).toBe('pending');
    expect(findRuleAlert(lookup, { ...SENT, region: 'west' })).toBeNull();
  });

  it("doesn't call an alert pending that the other replica has fired", async () => {
    const lookup = await lookUp(SENT);
    const find = (isFiring: boolean) =>
      findRuleAlert(
        omitLaggingAlerts(lookup, () => isFiring),
        SENT,
      );
    expect([find(true), find(false)?.alert.state]).toEqual([null, 'pending']);
  });

  it('gives each rule its own ID, and sums up its alerts', async () => {
    const data = await loadData<Rules>(connect(PROMETHEUS).client, 'api/v1/rules?exclude_alerts=true');
    const rules = data?.groups[0]?.rules ?? [];
    expect(new Set(rules.map(({ id }) => id)).size).toBe(4);
    expect(rules[3]).toMatchObject({ alerts: null, active: { firing: 0, pending: 1, highestValue: '8.5e+01' } });
  });

  it('reports rules that fail, wait, or are overdue, and counts the targets', async () => {
    const { client } = connect({
      'api/v1/rules': toRules(
        aRule('Broken', 'a / b', { health: 'err', lastError: 'many-to-many' }),
        aRule('New', 'a', { lastEvaluation: '0001-01-01T00:00:00Z' }),
        aRule('Stuck', 'a', { lastEvaluation: new Date(clock.nowMs() - 600_000).toISOString() }),
      ),
      'api/v1/query': {
        result: [
          { metric: { up: '0' }, value: [0, '2'] },
          { metric: { up: '1' }, value: [0, '1'] },
        ],
      },
    });
    expect(await loadData(client, HEALTH)).toMatchObject({
      rules: { total: 3, pending: 1, overdue: 1, failing: 1, firstFailure: { rule: 'Broken', error: 'many-to-many' } },
      targetCount: { total: 3, down: 2 },
    });
    expect(await loadData(client, STATUS)).toMatchObject({ targetsDown: 2, jobsWithoutData: [] });
  });

  it.each<EvaluatorResponse>([
    { kind: 'failed', reason: 'timed out' },
    { kind: 'response', status: 503, body: 'overloaded' },
    { kind: 'response', status: 200, body: '{"status":"success","data":{"result":[1]}}' },
  ])('reports the rules, and counts only once a minute, if queries get %j', async (response) => {
    const ownClock = new FakeClock();
    const { get } = connect(PROMETHEUS);
    let counts = 0;
    const getOrFail: Evaluator['get'] = async (path, timeoutMs) => {
      if (path.includes('count_values')) counts++;
      return path.startsWith('api/v1/query') ? response : get(path, timeoutMs);
    };
    const client = new RemoteEvaluatorClient({ get: getOrFail }, ownClock);
    for (let round = 0; round < 10; round++) {
      const reports = await Promise.all([loadData(client, HEALTH), loadData(client, STATUS)]);
      expect(reports).toMatchObject([{ rules: { total: 4 }, targetCount: { kind: 'failed' } }, { hasMetrics: true }]);
      await client.get('api/v1/query?query=load', 1);
      await ownClock.advance(10_000);
    }
    expect(counts).toBe(2);
  });

  it("asks vmalert only once for what it doesn't have", async () => {
    const { client, rejected } = connect(
      { 'api/v1/rules': RULES },
      { status: 400, body: 'unsupported path requested' },
    );
    for (let round = 0; round < 2; round++) {
      expect(await loadData(client, STATUS)).toMatchObject({ hasMetrics: false });
      expect(await loadData(client, 'api/v1/rules')).not.toBeNull();
      expect(await client.get('api/v1/query?query=up', 1)).toEqual({ kind: 'no evaluator' });
    }
    expect(rejected).toEqual([...new Set(rejected)]);
  });

  it.each([
    [{}, "doesn't serve /api/v1/rules; check the URL's port and path prefix"],
    [{ 'api/v1/rules': { groups: [{ name: 1 }] } }, 'unexpected response to /api/v1/rules: groups.0.name'],
  ])('says what is wrong with the server %j', async (dataByPath, reason) => {
    const response = await connect(dataByPath).client.get(HEALTH, 1);
    expect(response).toEqual({ kind: 'failed', reason: expect.stringContaining(reason) });
  });
});
