import type { Explanation } from '@tocsin/api/explanation';
import type { Health } from '@tocsin/api/health';
import { nullLog } from '@tocsin/common/log/log';
import { FakeClock } from '@tocsin/common/testing/fake-clock';
import { MemoryStore } from '@tocsin/state/disk/disk-table';
import { afterEach, describe, expect, it } from 'vitest';
import { Started } from '../support/started';
import { WebhookSink } from '../support/webhook-sink';
import { ClockedNotifier } from './support/clocked-notifier';
import { NOON_MS } from './support/notifier-run';

const started = new Started();
afterEach(() => started.stopAll());

const MIB = 2 ** 20;
const CONFIG = `
route:
  receiver: db
  group_wait: 10s
  group_interval: 10s
  routes: [{ matchers: [team="shop"], receiver: shop }]
receivers: [{ name: db }, { name: shop }]`;

type Labels = Record<string, string>;

/** Starts a notifier whose budget holds a few hundred of the alerts below. */
async function start(heapLimitMib = 50, store = new MemoryStore(), config = CONFIG) {
  const errors: object[] = [];
  const error = (message: string, fields?: object) => void errors.push({ message, ...fields });
  const log = { ...nullLog, error, child: () => log };
  const clock = new FakeClock(NOON_MS);
  const notifier = await started.add(new ClockedNotifier(clock, { heapLimitBytes: heapLimitMib * MIB, log }, store));
  await notifier.start(config);
  const read = async (path: string) => (await fetch(notifier.url + path)).text();
  return {
    notifier,
    errors,
    post(labelSets: readonly Labels[], endsAtMs = NOON_MS + 3_600_000): Promise<Response> {
      const times = { startsAt: new Date(NOON_MS - 1), endsAt: new Date(endsAtMs) };
      const body = JSON.stringify(labelSets.map((labels) => ({ labels, ...times })));
      const headers = { 'content-type': 'application/json' };
      return fetch(`${notifier.url}/api/v2/alerts`, { method: 'POST', headers, body });
    },
    async listSummaries(alertname: string): Promise<(string | undefined)[]> {
      const text = await read(`/api/v2/alerts?filter=alertname%3D${alertname}`);
      return (JSON.parse(text) as { annotations: Labels }[]).map(({ annotations }) => annotations['summary']);
    },
    readMetrics: async (name: string) => (await read('/metrics')).split('\n').filter((line) => line.startsWith(name)),
    readProblems: async () => (JSON.parse(await read('/api/tocsin/v1/health')) as Health).problems,
  };
}

function aFlood(getName: (number: number) => string, first = 0): Labels[] {
  return Array.from({ length: 1_200 }, (_, at) => ({ alertname: getName(at), team: 'shop', pod: `p${first + at}` }));
}

describe('a flood', () => {
  it.each([
    ['one name', () => 'Flood', 'alerts named "Flood" for "shop"', 'alertname="Flood"'],
    ['many names', (at: number) => `Flood${at}`, 'alerts for the receiver "shop"', 'receiver="shop"'],
  ])('of %s is named wherever someone may look', async (_, getName, flood, metricLabel) => {
    const { notifier, errors, post, listSummaries, readMetrics, readProblems } = await start();
    const response = await post([...aFlood(getName), { alertname: 'DatabaseDown' }]);
    const rejected = response.headers.get('tocsin-rejected-alerts');
    const reason = `${flood} have used up their share of the notifier's memory`;
    expect([response.status, await response.json()]).toEqual([503, `rejected ${rejected} of 1201 alerts: ${reason}`]);
    expect(await listSummaries('DatabaseDown')).toHaveLength(1);

    const summary = `The notifier on localhost has no room for more ${flood}`;
    expect(await listSummaries('TocsinMemoryFull')).toEqual([summary]);
    expect(await readProblems()).toMatchObject([{ check: 'memory', status: 'critical', title: summary }]);
    expect(await readMetrics('tocsin_alert_flood')).toEqual([`tocsin_alert_flood{${metricLabel}} 1`]);
    expect(errors).toHaveLength(1);
    // A flood has too many alerts to remember each, so ask about one that wasn't even sent.
    const labels = { alertname: getName(5_000), team: 'shop', pod: 'other' };
    const explanation = (await notifier.request('POST', '/api/tocsin/v1/explain', { labels })) as Explanation;
    expect(explanation.firing.sentence).toMatch(reason);
  });

  it("is not blamed for another team's alert with its name, which is stored even if it arrives resolved", async () => {
    const { notifier, post, readMetrics } = await start();
    await post(aFlood(() => 'Flood'));
    const labels = { alertname: 'Flood', team: 'db' };
    const explanation = (await notifier.request('POST', '/api/tocsin/v1/explain', { labels })) as Explanation;
    expect(explanation.firing.sentence).not.toMatch('used up');
    const usedBefore = await readMetrics('tocsin_alert_memory_used_bytes');
    await post([labels], NOON_MS);
    expect(await readMetrics('tocsin_alert_memory_used_bytes')).not.toEqual(usedBefore);
  });

  it('from an evaluator does not fail its message, whose other alerts are stored', async () => {
    const { notifier, listSummaries } = await start();
    const fields = { annotations: {}, generatorURL: '', startsAtMs: NOON_MS, endsAtMs: NOON_MS + 60_000 };
    const alerts = [...aFlood(() => 'Flood'), { alertname: 'DatabaseDown' }].map((labels) => ({ labels, ...fields }));
    await notifier.receive({ v: 1, ruleGroupId: 'g', slotMs: NOON_MS, alerts });
    expect((await listSummaries('Flood')).length).toBeLessThan(1_000);
    expect(await listSummaries('DatabaseDown')).toHaveLength(1);
    expect(await listSummaries('TocsinMemoryFull')).toHaveLength(1);
  });

  it('frees its memory once it has resolved and been flushed, and then its alert resolves', async () => {
    const { notifier, post, listSummaries, readMetrics, readProblems } = await start();
    const flood = aFlood(() => 'Flood');
    const next = aFlood(() => 'Flood', 2_000).slice(0, 500);
    await post(flood);
    expect((await post(flood, NOON_MS)).status).toBe(200);
    await notifier.pass(5_000);
    expect((await post(next)).status).toBe(503);

    await notifier.pass(7_000);
    // Prometheus repeats resolved alerts.
    expect((await post(flood, NOON_MS)).status).toBe(200);
    expect((await post(next)).status).toBe(200);

    await notifier.pass(280_000);
    expect(await listSummaries('TocsinMemoryFull')).toHaveLength(1);
    await notifier.pass(20_000);
    expect(await listSummaries('TocsinMemoryFull')).toEqual([]);
    expect([await readProblems(), await readMetrics('tocsin_alert_flood')]).toEqual([[], []]);
  });

  it('of larger annotations raises the alert without claiming that alerts were rejected', async () => {
    const { notifier, post, listSummaries } = await start();
    const labelSets = aFlood(() => 'Flood').slice(0, 100);
    await post(labelSets);
    await notifier.pass(1_000);
    const annotations = { summary: 'x'.repeat(20_000) };
    const alerts = labelSets.map((labels) => ({ labels, annotations }));
    await notifier.request('POST', '/api/v2/alerts', alerts);
    expect(await listSummaries('Flood')).toContain(undefined);
    expect(await listSummaries('TocsinMemoryFull')).toEqual([
      'The notifier on localhost has no room for more alerts named "Flood" for "shop"',
    ]);
  });

  it('still counts after a reload', async () => {
    const { notifier, post } = await start();
    await post(aFlood(() => 'Flood'));
    await notifier.reload(CONFIG.replace('group_wait', 'group_by: [team]\n  group_wait'));
    expect((await post(aFlood(() => 'Flood', 2_000).slice(0, 10))).status).toBe(503);
  });
});

describe('in a storm', () => {
  /** Starts a notifier whose receivers have a webhook. `pageBystander` returns how many notifications it caused. */
  async function startWithWebhooks() {
    const sink = await started.add(WebhookSink.start());
    const config = CONFIG.replaceAll(
      /{ name: (\w+) }/g,
      `{ name: $1, webhook_configs: [{ url: "${sink.url}" }] }`,
    ).replace('group_wait', 'group_by: [bystander]\n  group_wait');
    const run = await start(50, new MemoryStore(), config);
    let bystanders = 0;
    return {
      ...run,
      async pageBystander(team: string): Promise<number> {
        const bystander = `b${bystanders++}`;
        await run.post([{ alertname: 'Bystander', team, bystander }]);
        await run.notifier.pass(10_000);
        return sink.accepted.filter(({ body }) => body.groupLabels['bystander'] === bystander).length;
      },
      listNotifiedPods(status: string): string[] {
        const alerts = sink.accepted.flatMap(({ body }) => body.alerts).filter((alert) => alert.status === status);
        return [...new Set(alerts.flatMap(({ labels }) => labels['pod'] ?? []))].sort();
      },
    };
  }

  it.each([
    ['one name', () => 'Flood', 'db'],
    ['many names', (at: number) => `Flood${at}`, 'db'],
    ["one name on the bystander's own receiver", () => 'Flood', 'shop'],
  ])('of %s, bystanders and all accepted alerts are notified after group_wait', async (_, getName, team) => {
    const { post, pageBystander, listNotifiedPods } = await startWithWebhooks();
    let accepted = 0;
    for (let round = 0; round < 3; round++) {
      const flood = aFlood(getName, round * 2_000);
      const response = await post(flood);
      expect(response.status).toBe(503);
      accepted += flood.length - Number(response.headers.get('tocsin-rejected-alerts'));
      expect(await pageBystander(team)).toBe(1);
    }
    expect(accepted).toBeGreaterThan(500);
    expect(listNotifiedPods('firing')).toHaveLength(accepted);
  });

  it('of changing labels, bystanders and all resolutions are notified, and new alerts fit again afterward', async () => {
    const { notifier, post, pageBystander, listNotifiedPods } = await startWithWebhooks();
    const aRound = (round: number) => aFlood(() => 'Churn', round * 2_000).slice(0, 250);
    const statuses: number[] = [];
    for (let round = 1; round <= 6; round++) {
      statuses.push((await post(aRound(round))).status);
      expect(await pageBystander('shop')).toBe(1);
      expect((await post(aRound(round), notifier.clock.nowMs())).status).toBe(200);
    }
    expect(statuses).toContain(503);
    await notifier.pass(12_000);
    expect(listNotifiedPods('resolved')).toEqual(listNotifiedPods('firing'));
    expect((await post([...aRound(7), ...aRound(8)])).status).toBe(200);
  });
});

describe('a notifier that restarts with too little memory', () => {
  it('names a limit that is enough', async () => {
    const store = new MemoryStore();
    const restart = async (heapLimitMib: number): Promise<object[]> => {
      const { notifier, errors } = await start(heapLimitMib, store);
      await notifier.halt();
      return errors;
    };
    const { notifier, post } = await start(60, store);
    expect((await post(aFlood(() => 'Flood'))).status).toBe(200);
    await notifier.halt();
    const hint = 'set NODE_OPTIONS=--max-old-space-size=52, and any memory limit to at least 104 MiB';
    expect(await restart(50)).toMatchObject([{ heapLimitMib: 50, hint }]);
    expect(await restart(52)).toEqual([]);
  });
});
