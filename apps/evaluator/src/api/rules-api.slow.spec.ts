import { createHash } from 'node:crypto';
import type { Rules } from '@tocsin/api/rules';
import { createLabels } from '@tocsin/labels/label-set';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { parseRuleFile } from '../rules/parse-rule-files';
import type { RuleGroup } from '../rules/rule-group';
import type { RuleAlerts, TrackedAlert } from '../state/alert-state';
import { type GroupState, GroupStatesService } from '../state/group-states.service';
import { startApi } from '../testing/an-api';
import { parseRelabelConfigs } from '../testing/relabel-configs';

const build = {
  version: '1.2.3',
  revision: 'abc',
  branch: 'main',
  buildUser: 'me',
  buildDate: '20260101',
  runtime: 'node20',
  platform: 'linux',
  arch: 'x64',
};

const options = { defaults: { intervalMs: 15_000, queryOffsetMs: 0 }, nameMode: 'utf8', language: 'promql' } as const;

function groupsOf(file: string, text: string): readonly RuleGroup[] {
  const parsed = parseRuleFile(file, text, options);
  if (!parsed.ok) throw new Error(parsed.errors.join('\n'));
  return parsed.groups;
}

const groups = [
  ...groupsOf('b.yml', 'groups: [{name: z, rules: [{alert: Z, expr: up}]}, {name: empty}]'),
  ...groupsOf(
    'b.yml',
    `
groups:
- name: disks
  limit: 3
  rules:
  - alert: DiskFull
    expr: disk_free == 0
    for: 1m30s
    keep_firing_for: 5m
    labels: {severity: page}
    annotations: {summary: '{{ $labels.disk }} is full'}
  - {alert: DiskSlow, expr: disk_slow}
`,
  ),
  ...groupsOf('a.yml', 'groups: [{name: z, rules: [{alert: Z, expr: up}]}]'),
];

const evaluatedAtMs = Date.UTC(2026, 0, 1, 12, 0, 0, 250);

let states: GroupStatesService;
let server: Awaited<ReturnType<typeof startApi>>;
let url: string;

beforeEach(async () => {
  server = await startApi({ build, groups });
  ({ url } = server);
  states = server.app.get(GroupStatesService);
});

afterEach(async () => {
  await server.close();
});

interface TemplateQueryResult {
  status: number;
  body: { data: { groups: Record<string, unknown>[]; groupNextToken?: string; alerts: unknown[] }; error?: string };
}

async function get(path: string): Promise<TemplateQueryResult> {
  const response = await fetch(url + path);
  expect(response.headers.get('content-type')).toBe('application/json');
  return { status: response.status, body: (await response.json()) as TemplateQueryResult['body'] };
}

function tracked(disk: string, value: number, state: TrackedAlert['state']): [string, TrackedAlert] {
  const labels = createLabels([
    ['alertname', 'DiskFull'],
    ['disk', disk],
    ['severity', 'page'],
  ]);
  return [disk, { labels, annotations: { summary: `${disk} is full` }, annotationSource: null, value, state }];
}

const atMs = (seconds: number): number => evaluatedAtMs - 250 - seconds * 1_000;

const alerts: RuleAlerts = new Map([
  tracked('sda', 15, { phase: 'pending', activeAtMs: atMs(60) }),
  tracked('sdb', 0.5, {
    phase: 'firing',
    activeAtMs: atMs(240),
    firedAtMs: atMs(120),
    lastSentMs: atMs(0),
    keepFiringSinceMs: null,
  }),
  tracked('sdc', Number.NaN, {
    phase: 'firing',
    activeAtMs: atMs(240),
    firedAtMs: atMs(120),
    lastSentMs: null,
    keepFiringSinceMs: atMs(30),
  }),
  tracked('sdd', 1, {
    phase: 'resolved',
    activeAtMs: atMs(240),
    firedAtMs: atMs(120),
    resolvedAtMs: atMs(60),
    lastSentMs: null,
  }),
]);

async function evaluate(state: RuleAlerts, lastError = ''): Promise<void> {
  const disks = groups.find(({ name }) => name === 'disks');
  const [full, slow] = disks?.rules ?? [];
  if (!disks || !full || !slow) throw new Error('no such rules');
  const ok = { health: 'ok', lastError: '', durationMs: 3, evaluatedAtMs } as const;
  const health = { ...ok, ...(lastError && { health: 'err' as const, lastError }) };
  const next: GroupState = {
    evaluationTimeMs: evaluatedAtMs - 250,
    summary: {
      intervalMs: 15_000,
      evaluatedAtMs,
      durationMs: 12,
      rules: { [full.id]: health, [slow.id]: ok },
      orphans: {},
    },
    alerts: new Map([[full.id, state]]),
    series: new Map(),
  };
  await states.save(disks, next, new Map([[full.id, 'all']]), []);
}

const listAlertViews = [
  {
    labels: { alertname: 'DiskFull', disk: 'sda', severity: 'page' },
    annotations: { summary: 'sda is full' },
    state: 'pending',
    activeAt: '2026-01-01T11:59:00Z',
    value: '1.5e+01',
  },
  {
    labels: { alertname: 'DiskFull', disk: 'sdb', severity: 'page' },
    annotations: { summary: 'sdb is full' },
    state: 'firing',
    activeAt: '2026-01-01T11:56:00Z',
    value: '5e-01',
  },
  {
    labels: { alertname: 'DiskFull', disk: 'sdc', severity: 'page' },
    annotations: { summary: 'sdc is full' },
    state: 'firing',
    activeAt: '2026-01-01T11:56:00Z',
    keepFiringSince: '2026-01-01T11:59:30Z',
    value: 'NaN',
  },
];

describe('GET /api/v1/rules', () => {
  it('lists groups by file and name, without those that have no rules', async () => {
    const { status, body } = await get('/api/v1/rules');
    expect(status).toBe(200);
    expect(body).toMatchObject({ status: 'success' });
    expect(body.data.groups.map(({ file, name }) => [file, name])).toEqual([
      ['a.yml', 'z'],
      ['b.yml', 'disks'],
      ['b.yml', 'z'],
    ]);
    expect(body.data).not.toHaveProperty('groupNextToken');
  });

  it('shows a new group as unknown', async () => {
    const { body } = await get('/api/v1/rules?rule_group[]=disks');
    expect(body.data.groups[0]).toMatchObject({
      interval: 15,
      limit: 3,
      evaluationTime: 0,
      lastEvaluation: '0001-01-01T00:00:00Z',
      rules: [{ state: 'unknown', health: 'unknown', alerts: [], lastEvaluation: '0001-01-01T00:00:00Z' }, {}],
    });
  });

  it('shows the last evaluation of a group, with fields in the order of Prometheus', async () => {
    await evaluate(alerts);
    const response = await fetch(`${url}/api/v1/rules?rule_name[]=DiskFull`);
    const disks = groups.find(({ name }) => name === 'disks');
    const rule = {
      state: 'firing',
      name: 'DiskFull',
      query: 'disk_free == 0',
      duration: 90,
      keepFiringFor: 300,
      labels: { severity: 'page' },
      annotations: { summary: '{{ $labels.disk }} is full' },
      alerts: listAlertViews,
      health: 'ok',
      evaluationTime: 0.003,
      lastEvaluation: '2026-01-01T12:00:00.25Z',
      type: 'alerting',
      id: disks?.rules[0]?.id,
    };
    const group = {
      name: 'disks',
      file: 'b.yml',
      rules: [rule],
      interval: 15,
      limit: 3,
      evaluationTime: 0.012,
      lastEvaluation: '2026-01-01T12:00:00.25Z',
      id: disks?.id,
    };
    expect(await response.text()).toBe(JSON.stringify({ status: 'success', data: { groups: [group] } }));
  });

  it('says with which labels alerts are sent, if these differ', async () => {
    const alertRelabelConfigs = parseRelabelConfigs('[{source_labels: [disk], regex: sdb, action: drop}]');
    const sending = await startApi({ groups, config: { externalLabels: { cluster: 'eu1' }, alertRelabelConfigs } });
    states = sending.app.get(GroupStatesService);
    await evaluate(alerts);
    const response = await fetch(`${sending.url}/api/v1/rules?rule_name[]=DiskFull`);
    await sending.close();
    const { data } = (await response.json()) as { data: Rules };
    const [rule] = data.groups.flatMap(({ rules }) => rules);
    expect(rule).toMatchObject({ sentLabels: { severity: 'page', cluster: 'eu1' } });
    const sent = rule?.type === 'alerting' ? rule.alerts?.map(({ sentLabels }) => sentLabels) : [];
    expect(sent).toEqual([
      { alertname: 'DiskFull', disk: 'sda', severity: 'page', cluster: 'eu1' },
      undefined,
      { alertname: 'DiskFull', disk: 'sdc', severity: 'page', cluster: 'eu1' },
    ]);
  });

  it.each<[string, RuleAlerts, string]>([
    ['inactive', new Map(), 'inactive'],
    ['inactive, with a resolved alert', new Map([...alerts].slice(3)), 'inactive'],
    ['pending', new Map([...alerts].slice(0, 1)), 'pending'],
  ])('shows a rule as %s', async (_, state, shown) => {
    await evaluate(state);
    const { body } = await get('/api/v1/rules?rule_name[]=DiskFull');
    expect(body.data.groups[0]).toMatchObject({ rules: [{ state: shown, health: 'ok' }] });
  });

  it('shows the error of a rule', async () => {
    await evaluate(alerts, 'bad_data: no');
    const { body } = await get('/api/v1/rules?rule_name[]=DiskFull');
    expect(body.data.groups[0]).toMatchObject({
      rules: [{ health: 'err', lastError: 'bad_data: no', state: 'firing' }],
    });
  });

  it('returns null and a summary for excluded alerts', async () => {
    await evaluate(alerts);
    const { body } = await get('/api/v1/rules?exclude_alerts=true&rule_name[]=DiskFull');
    const active = { firing: 2, pending: 1, lowestValue: '5e-01', highestValue: '1.5e+01' };
    expect(body.data.groups[0]).toMatchObject({ rules: [{ alerts: null, active }] });
  });

  it.each([
    [{}, ['sda', 'sdb', 'sdc']],
    [{ alertname: 'DiskFull', disk: 'sdb' }, ['sdb']],
    [{ disk: 'sdb', cluster: 'eu1', team: 'storage' }, ['sdb']],
    [{ disk: 'sdb', cluster: 'eu2' }, []],
  ])('lists only alerts that can be sent with the labels %j, and the state of all', async (labels, disks) => {
    const sending = await startApi({ groups, config: { externalLabels: { cluster: 'eu1' } } });
    states = sending.app.get(GroupStatesService);
    await evaluate(alerts);
    const query = new URLSearchParams({ 'rule_name[]': 'DiskFull', alert_labels: JSON.stringify(labels) });
    const response = await fetch(`${sending.url}/api/v1/rules?${query.toString()}`);
    await sending.close();
    const { data } = (await response.json()) as { data: Rules };
    const [rule] = data.groups.flatMap(({ rules }) => rules);
    expect(rule).toMatchObject({ state: 'firing', alerts: disks.map((disk) => ({ labels: { disk } })) });
  });

  it('loads only groups with selected rules', async () => {
    const view = vi.spyOn(states, 'view');
    await get('/api/v1/rules?rule_name[]=DiskFull');
    expect(view.mock.calls).toEqual([[groups.find(({ name }) => name === 'disks')?.id]]);
  });

  it.each([
    ['file[]=a.yml', ['a.yml z']],
    ['file[]=a.yml&file[]=b.yml', ['a.yml z', 'b.yml disks', 'b.yml z']],
    ['rule_group[]=z', ['a.yml z', 'b.yml z']],
    ['rule_group[]=z&file[]=b.yml', ['b.yml z']],
    ['rule_name[]=DiskSlow', ['b.yml disks']],
    ['rule_name[]=Nothing', []],
    ['type=alert', ['a.yml z', 'b.yml disks', 'b.yml z']],
    ['type=ALERT', ['a.yml z', 'b.yml disks', 'b.yml z']],
    ['type=record', []],
    ['match[]={severity="page"}', ['b.yml disks']],
    ['match[]={severity=~"p.*",team=""}', ['b.yml disks']],
    ['match[]={severity="x"}&match[]={severity!=""}', ['b.yml disks']],
    ['match[]={severity="x"}', []],
  ])('filters by %s', async (query, found) => {
    const { body } = await get(`/api/v1/rules?${query}`);
    expect(body.data.groups.map(({ file, name }) => `${String(file)} ${String(name)}`)).toEqual(found);
  });

  it('reports alerts with no data under the names of version 0.5.0', async () => {
    const noData = { seenMs: atMs(30), sinceMs: atMs(15), backSinceMs: null, endingTargets: 0 };
    const [key, alert] = tracked('sda', 15, { phase: 'pending', activeAtMs: atMs(60), noData });
    const annotations = { tocsin_no_data: 'target db1 is down' };
    await evaluate(new Map([[key, { ...alert, annotations }]]));
    const { body } = await get('/api/v1/rules?rule_name[]=DiskFull');
    const rule = { noData: { alerts: 1, reason: 'target db1 is down' }, alerts: [{ state: 'pending', annotations }] };
    expect(body.data.groups).toMatchObject([{ rules: [rule] }]);
  });

  it('returns pages, with a token for the next one', async () => {
    const first = await get('/api/v1/rules?group_limit=2');
    expect(first.body.data.groups.map(({ file }) => file)).toEqual(['a.yml', 'b.yml']);
    expect(first.body.data.groupNextToken).toBe(createHash('sha256').update('b.yml;z').digest('hex'));
    const second = await get(`/api/v1/rules?group_limit=2&group_next_token=${first.body.data.groupNextToken}`);
    expect(second.body.data.groups.map(({ file, name }) => [file, name])).toEqual([['b.yml', 'z']]);
    expect(second.body.data).not.toHaveProperty('groupNextToken');
  });

  it.each([
    ['type=both', 'invalid parameter "type": not supported value "both"'],
    ['match[]={', 'invalid parameter "match[]": 1:2: parse error: '],
    ['match[]={a=~".*"}', 'invalid parameter "match[]": match[] must contain at least one non-empty matcher'],
    ['group_limit=0', 'invalid parameter "group_limit": '],
    ['group_limit=x', 'invalid parameter "group_limit": '],
    ['group_next_token=x', 'group_limit needs to be present in order to paginate over the groups'],
    ['group_limit=1&group_next_token=x', "invalid group_next_token 'x'. were rule groups changed?"],
    ['alert_labels=[]', 'invalid parameter "alert_labels": expected a JSON object with string values'],
    ['alert_labels={"a":1}', 'invalid parameter "alert_labels": expected a JSON object with string values'],
    ['exclude_alerts=maybe', 'invalid parameter "exclude_alerts": error converting exclude_alerts: '],
  ])('rejects %s', async (query, error) => {
    const { status, body } = await get(`/api/v1/rules?${query}`);
    expect(status).toBe(400);
    expect(body).toMatchObject({ status: 'error', errorType: 'bad_data', error: expect.stringContaining(error) });
  });
});

describe('GET /api/v1/alerts', () => {
  it('lists pending and firing alerts of all rules', async () => {
    await evaluate(alerts);
    const { status, body } = await get('/api/v1/alerts');
    expect(status).toBe(200);
    expect(body.data.alerts).toEqual(listAlertViews);
  });
});

describe('GET /api/v1/status/buildinfo', () => {
  it('returns the version of the compatible Prometheus and our own', async () => {
    const { body } = await get('/api/v1/status/buildinfo');
    expect(body.data).toEqual({
      version: '3.16.0+tocsin.1.2.3',
      revision: 'abc',
      branch: 'main',
      buildUser: 'me',
      buildDate: '20260101',
      goVersion: 'node20',
    });
  });
});
