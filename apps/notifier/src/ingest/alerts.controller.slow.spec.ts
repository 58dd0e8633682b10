import { once } from 'node:events';
import { type IncomingMessage, request } from 'node:http';
import { text as readText } from 'node:stream/consumers';
import type { Alert } from '@tocsin/labels/alert';
import type { Labels } from '@tocsin/labels/label-set';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { anAlertWith } from '../app/testing/an-alert';
import { ApiFixture } from '../app/testing/api-fixture';

const minuteMs = 60_000;

let api: ApiFixture;
beforeEach(async () => {
  api = await ApiFixture.start();
});
afterEach(() => api.stop());

const json = 'application/json';

const INHIBITOR = { kind: 'inhibition', fingerprint: 'abcd', rule: 0, ruleName: '#1' } as const;

describe('POST /alerts', () => {
  it('stores alerts and returns an empty body', async () => {
    expect(await api.post([{ labels: { alertname: 'A' } }])).toEqual({ status: 200, type: null, text: '' });
    expect([...api.alertStore.stored.values()]).toMatchObject([{ labels: { alertname: 'A' }, timeout: true }]);
    expect(api.counted).toEqual([
      ['v2', { firing: 1, resolved: 0 }],
      ['v2', 0],
    ]);
  });

  it('responds after the alerts are stored', async () => {
    let release = (): void => {};
    api.alertStore.beforeCommit = () => new Promise((resolve) => (release = resolve));
    let answered = false;
    const answer = api.post([{ labels: { alertname: 'A' } }]).finally(() => (answered = true));
    await expect.poll(() => release.length).toBe(1);
    expect(answered).toBe(false);
    release();
    expect((await answer).status).toBe(200);
  });

  describe('with a body of several megabytes', () => {
    const annotations = { text: 'x'.repeat(100_000) };
    const alerts = Array.from({ length: 20 }, (_, at) => ({ labels: { at: String(at) }, annotations }));

    it('stores the valid alerts, and returns the errors of all pieces', async () => {
      const answer = await api.post([{ labels: {} }, ...alerts, { labels: { a: 'x'.repeat(1 << 20) } }]);
      expect(answer.text).toBe('"at least one label pair required\\nalert 21 is longer than 1 MiB"\n');
      expect(api.alertStore.stored.size).toBe(20);
    });

    it('passes on the later alerts after the store has failed, and reports the failure', async () => {
      let commits = 0;
      api.alertStore.beforeCommit = () => (commits++ === 0 ? Promise.reject(new Error('failed')) : Promise.resolve());
      expect((await api.post(alerts)).status).toBe(500);
      expect([...api.alertStore.stored.values()].at(-1)?.labels).toEqual({ at: '19' });
    });

    it('stores nothing if the last alert is malformed', async () => {
      expect(await api.post([...alerts, {}])).toMatchObject({ status: 422, text: expect.stringMatching('20.labels') });
      expect(api.alertStore.stored.size).toBe(0);
    });
  });

  it('stores the valid alerts and returns the errors of the others', async () => {
    const answer = await api.post([{ labels: {} }, { labels: { alertname: 'A' } }, { labels: { '': 'x' } }]);
    expect(answer).toEqual({
      status: 400,
      type: json,
      text: '"at least one label pair required\\ninvalid label set: invalid name \\"\\""\n',
    });
    expect(api.alertStore.stored.size).toBe(1);
    expect(api.counted).toEqual([
      ['v2', { firing: 3, resolved: 0 }],
      ['v2', 2],
    ]);
  });

  it.each([
    [
      'malformed JSON',
      '[',
      400,
      '{"code":400,"message":"parsing alerts body from \\"\\" failed, because Unexpected end of JSON input"}',
    ],
    [
      'a wrong type',
      '[{"labels":{"a":1}}]',
      400,
      '{"code":400,"message":"parsing alerts body from \\"\\" failed, because json: cannot unmarshal number into Go struct field Alert.labels of type string"}',
    ],
    ['no labels', '[{"labels":{"a":"b"}},{}]', 422, '{"code":602,"message":"1.labels in body is required"}'],
    ['no body', '', 422, '{"code":602,"message":"alerts in body is required"}'],
    [
      'an invalid generator URL',
      '[{"labels":{"a":"b"},"generatorURL":"x y"}]',
      422,
      '{"code":601,"message":"0.generatorURL in body must be of type uri: \\"x y\\""}',
    ],
  ])('rejects %s without storing anything', async (_, body, status, text) => {
    expect(await api.post(body)).toEqual({ status, type: json, text });
    expect(api.alertStore.stored.size).toBe(0);
  });

  it('returns status 500 if storing fails, without details', async () => {
    api.alertStore.beforeCommit = () => Promise.reject(new Error('redis://secret@host'));
    expect(await api.post([{ labels: { a: 'b' } }])).toMatchObject({
      status: 500,
      text: '"internal error, see the log"\n',
    });
  });

  it('accepts labels that are called like properties of JavaScript objects', async () => {
    await api.post('[{"labels":{"__proto__":"p","constructor":"c","alertname":"A"},"annotations":{"__proto__":"x"}}]');
    const { text } = await api.get('/api/v2/alerts?filter=__proto__=p');
    expect(text).toContain('"labels":{"__proto__":"p","alertname":"A","constructor":"c"}');
    expect(text).toContain('"annotations":{"__proto__":"x"}');
    expect(({} as Labels)['p']).toBeUndefined();
  });
});

describe('POST /alerts with a large body', () => {
  const alert = (n: number) => ({
    labels: { alertname: 'Big', n: String(n) },
    annotations: { text: 'x'.repeat(50_000) },
  });
  const manyAlerts = (count: number) => JSON.stringify(Array.from({ length: count }, (_, n) => alert(n)));

  it('stores 50 MB', async () => {
    expect(await api.post(manyAlerts(1_000))).toMatchObject({ status: 200 });
    expect(api.alertStore.stored.size).toBe(1_000);
  });

  it('rejects malformed JSON', async () => {
    expect(await api.post(`${manyAlerts(100).slice(0, -1)}}`)).toMatchObject({
      status: 400,
      text: expect.stringContaining('parsing alerts body from \\"\\" failed, because '),
    });
    expect(api.alertStore.stored.size).toBe(0);
  });

  it('rejects more than 128 MiB before it reads the body', async () => {
    const headers = { 'content-type': 'application/json', 'content-length': 128 * 1024 * 1024 + 1 };
    const sent = request(`${api.url}/api/v2/alerts`, { method: 'POST', headers });
    sent.flushHeaders();
    const [response] = (await once(sent, 'response')) as [IncomingMessage];
    expect([response.statusCode, await readText(response)]).toEqual([
      413,
      '"request body is larger than 134217728 bytes"\n',
    ]);
    sent.destroy();
  });
});

describe('GET /alerts', () => {
  it('returns the same fields as Alertmanager', async () => {
    await api.post([
      {
        labels: { z: 'é', severity: 'critical', alertname: 'A<&>\u2028' },
        annotations: { b: '2', a: '' },
        startsAt: '2026-01-01T01:59:58.123456+02:00',
        generatorURL: 'http://x/?a=1&b=2',
      },
    ]);
    expect(await api.get('/api/v2/alerts')).toEqual({
      status: 200,
      type: json,
      text:
        '[{"annotations":{"a":"","b":"2"},"endsAt":"2026-01-01T00:05:00.000Z","fingerprint":"2b9e5a4c6f1d8b07",'.replace(
          /"[0-9a-f]{16}"/,
          `"${[...api.alertStore.stored.keys()][0]}"`,
        ) +
        '"receivers":[{"name":"team"},{"name":"crit\\u003c1\\u003e"}],"startsAt":"2026-01-01T01:59:58.123+02:00",' +
        '"status":{"inhibitedBy":[],"mutedBy":[],"silencedBy":[],"state":"active"},"updatedAt":"2026-01-01T00:00:00.000Z",' +
        '"generatorURL":"http://x/?a=1\\u0026b=2","labels":{"alertname":"A\\u003c\\u0026\\u003e\\u2028","severity":"critical","z":"é"}}]\n',
    });
  });

  it('returns alerts sorted by fingerprint, or an empty list', async () => {
    expect((await api.get('/api/v2/alerts')).text).toBe('[]\n');
    await api.post(Array.from({ length: 50 }, (_, n) => ({ labels: { n: String(n) } })));
    const alerts = JSON.parse((await api.get('/api/v2/alerts')).text) as Alert[];
    const fingerprints = alerts.map(({ fingerprint }) => fingerprint);
    expect(fingerprints).toEqual([...api.alertStore.stored.keys()].sort());
  });

  it('does not return resolved alerts', async () => {
    await api.post([{ labels: { alertname: 'A' } }, { labels: { alertname: 'B' }, endsAt: '2026-01-01T00:00:01Z' }]);
    expect(await api.names('/api/v2/alerts')).toEqual(['A', 'B']);
    api.clock.set(Date.UTC(2026, 0, 1, 0, 0, 1));
    expect(await api.names('/api/v2/alerts')).toEqual(['A', 'B']);
    api.clock.set(Date.UTC(2026, 0, 1, 0, 0, 1) + 1);
    expect(await api.names('/api/v2/alerts')).toEqual(['A']);
    expect(await api.names('/api/v2/alerts/groups')).toEqual(['A']);
  });

  it.each([
    ['', ['A', 'B', 'C']],
    ['filter=alertname=A', ['A']],
    ['filter=alertname=~"A|B"&filter=team="x"', ['A']],
    ['filter=team=""', ['B', 'C']],
    ['filter=team!=""', ['A']],
    ['filter=team!~""', ['A']],
    ['filter=team!=x', ['B', 'C']],
    ['receiver=def.*', ['B', 'C']],
    ['receiver=def', []],
    ['receiver=team&receiver=default', ['B', 'C']],
    ['receiver=', ['A', 'B', 'C']],
    ['receiver_matchers=owner="a%26b"', ['A']],
    ['receiver_matchers=name=~"crit.*"', ['A']],
    ['receiver_matchers=owner!=""&receiver_matchers=name="default"', []],
    ['active=false', []],
    ['active=bogus', []],
    ['active=', ['A', 'B', 'C']],
    ['active=false&active=YES', ['A', 'B', 'C']],
    ['silenced=false&inhibited=false&unprocessed=false&muted=false', ['A', 'B', 'C']],
  ])('filters by ?%s', async (query, expected) => {
    await api.post([
      { labels: { alertname: 'A', severity: 'critical', team: 'x' } },
      { labels: { alertname: 'B' } },
      { labels: { alertname: 'C' } },
    ]);
    expect(await api.names(`/api/v2/alerts?${query}`)).toEqual(expected);
    expect([...new Set(await groupedNames(query))]).toEqual(expected);
  });

  async function groupedNames(query: string): Promise<string[]> {
    const { text } = await api.get(`/api/v2/alerts/groups?${query}`);
    const groups = JSON.parse(text) as { alerts: { labels: Labels }[] }[];
    return groups.flatMap(({ alerts }) => alerts.map(({ labels }) => labels['alertname'] ?? '')).sort();
  }

  it.each([
    ['filter=bad', '"bad matcher format: bad"\n'],
    ['filter={', '"unexpected open or close brace: {"\n'],
    ['receiver=[x', '"failed to parse receiver param: error parsing regexp: missing closing ]: `[x)$`"\n'],
    ['receiver_matchers=bad', '"failed to parse receiver_matchers param: bad matcher format: bad"\n'],
  ])('rejects ?%s', async (query, text) => {
    for (const path of ['/api/v2/alerts', '/api/v2/alerts/groups']) {
      expect(await api.get(`${path}?${query}`)).toEqual({ status: 400, type: json, text });
    }
  });

  describe('with suppressed alerts', () => {
    beforeEach(async () => {
      await api.post(['Active', 'Silenced', 'Inhibited', 'Both'].map((alertname) => ({ labels: { alertname } })));
      const isOne = (names: string[], { labels }: { labels: Labels }) => names.includes(labels['alertname'] ?? '');
      api.suppression = {
        silencedBy: (alert) => (isOne(['Silenced', 'Both'], alert) ? ['5f3c'] : []),
        inhibitedBy: (alert) => (isOne(['Inhibited', 'Both'], alert) ? INHIBITOR : null),
      };
    });

    it('returns what suppresses them', async () => {
      const { text } = await api.get('/api/v2/alerts');
      const statuses = (JSON.parse(text) as { labels: Labels; status: unknown }[]).map(({ labels, status }) => [
        labels['alertname'],
        status,
      ]);
      expect(Object.fromEntries(statuses)).toEqual({
        Active: { state: 'active', silencedBy: [], inhibitedBy: [], mutedBy: [] },
        Silenced: { state: 'suppressed', silencedBy: ['5f3c'], inhibitedBy: [], mutedBy: [] },
        Inhibited: { state: 'suppressed', silencedBy: [], inhibitedBy: ['abcd'], mutedBy: [] },
        Both: { state: 'suppressed', silencedBy: ['5f3c'], inhibitedBy: ['abcd'], mutedBy: [] },
      });
    });

    it.each([
      ['active=false', ['Both', 'Inhibited', 'Silenced']],
      ['silenced=false', ['Active', 'Inhibited']],
      ['inhibited=false', ['Active', 'Silenced']],
      ['silenced=false&inhibited=false', ['Active']],
      ['active=false&inhibited=false', ['Silenced']],
      ['active=false&silenced=false&inhibited=false', []],
    ])('filters by ?%s', async (query, names) => {
      expect(await api.names(`/api/v2/alerts?${query}`)).toEqual(names);
      const { text } = await api.get(`/api/v2/alerts/groups?${query}`);
      const groups = JSON.parse(text) as { alerts: { labels: Labels }[] }[];
      const shown = groups.flatMap(({ alerts }) => alerts.map(({ labels }) => labels['alertname'] ?? ''));
      expect([...new Set(shown)].sort()).toEqual(names);
    });

    it('returns the time intervals that mute a group, or no muted groups with ?muted=false', async () => {
      api.suppression = { timeMute: () => ({ kind: 'mute_time_interval', names: ['nights'] }) };
      const { text } = await api.get('/api/v2/alerts/groups');
      const [group] = JSON.parse(text) as { alerts: { status: unknown }[] }[];
      expect(group?.alerts[0]?.status).toEqual({
        state: 'suppressed',
        silencedBy: [],
        inhibitedBy: [],
        mutedBy: ['nights'],
      });
      expect((await api.get('/api/v2/alerts/groups?muted=false')).text).toBe('[]\n');
    });
  });

  it('logs a warning if a filter needs the classic grammar', async () => {
    expect((await api.get('/api/v2/alerts?filter=a=b"')).status).toBe(400);
    expect((await api.get('/api/v2/alerts?filter=a=b\\c')).status).toBe(200);
    expect(api.warnings).toMatchObject([
      [expect.any(String), { origin: 'api', input: 'a=b\\c', suggestion: 'a="b\\\\c"' }],
    ]);
  });

  it.each([
    [`filter=v=~"${'.*a.'.repeat(500)}[c]"`, 'takes too long to compare'],
    ['filter=v=~"a.*"&'.repeat(33), 'the matchers are too many'],
    [`receiver=${'.*a'.repeat(7_000)}`, 'regular expressions too large'],
    [`filter=v="${'a'.repeat(140_000)}"`, 'longer than 128 KiB'],
  ])('rejects a filter that costs too much: %.20s', async (query, reason) => {
    await api.post([{ labels: { v: 'a'.repeat(60_000) } }]);
    expect(await api.get(`/api/v2/alerts?${query}`)).toMatchObject({
      status: 400,
      text: expect.stringContaining(reason),
    });
  });

  it('returns many alerts, and continues to work after an aborted request', async () => {
    for (let n = 0; n < 5_000; n++) {
      api.alertStore.put(alertOfHost(n));
    }
    const { text } = await api.get('/api/v2/alerts');
    expect(JSON.parse(text)).toHaveLength(5_000);
    await expect(abandoned('/api/v2/alerts')).rejects.toThrow();
    expect(await api.get('/api/v2/silences')).toMatchObject({ status: 200 });
  });
});

async function abandoned(path: string): Promise<void> {
  const controller = new AbortController();
  const response = await fetch(api.url + path, { signal: controller.signal });
  controller.abort();
  await response.text();
}

/** As long as those of a real Prometheus. */
function alertOfHost(n: number): Alert {
  const labels = { alertname: 'Many', instance: `host-${n}.example.org`, job: 'node', severity: 'warning' };
  return anAlertWith(labels, {
    annotations: { summary: `Something is wrong on host ${n}`, runbook: 'https://example.org/runbooks/something' },
    startsAtMs: api.clock.nowMs() - n,
    endsAtMs: api.clock.nowMs() + minuteMs,
    updatedAtMs: api.clock.nowMs(),
    generatorURL: 'http://prometheus.example.org:9090/graph?g0.expr=up+%3D%3D+0&g0.tab=1',
  });
}
