import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { postAlerts } from '../../support/alertmanager-api';
import { anAlert, toResolved } from '../../support/alerts';
import { webhookConfig } from '../../support/configs';
import { FakeQueryApi } from '../../support/fake-query-api';
import { clockOffBy } from '../../support/fake-time';
import { waitedMs } from '../../support/process-usage';
import { startRedis } from '../../support/redis';
import { Started } from '../../support/started';
import { TempDirectory } from '../../support/temp-directory';
import { startEvaluator, startNotifier } from '../../support/tocsin';
import { sleep, waitFor } from '../../support/wait-for';
import { gist, WebhookSink } from '../../support/webhook-sink';

const GROUPS = Array.from({ length: 100 }, (_, n) => `group-${n}`);
const RULE_GROUPS = Array.from({ length: 10 }, (_, n) => n);
const GROUP_WAIT_MS = 1_500;
const GROUP_INTERVAL_MS = 2_000;
const LATE_MS = 3_000;

const RULES = `groups:\n${RULE_GROUPS.map(
  (n) =>
    `  - { name: g${n}, interval: 1s, rules: [{ alert: rule-${n}, expr: metric_${n}, labels: { group: rules } }] }`,
).join('\n')}\n`;

/** Clock errors of the second notifier and the second evaluator, seconds. */
const CLOCKS = [
  ['all clocks correct', 0, 0],
  ['one notifier 30 s ahead, one evaluator 30 s behind', 30, -30],
  ['one notifier 30 s behind, one evaluator 30 s ahead', -30, 30],
] as const;

describe.each(CLOCKS)('two evaluators and two notifiers with one Redis, %s', (_, notifierOff, evaluatorOff) => {
  const started = new Started();
  let sink: WebhookSink;
  let datasource: FakeQueryApi;
  let urls: string[];
  let pids: number[];

  beforeAll(async () => {
    sink = await started.add(WebhookSink.start());
    datasource = await started.add(FakeQueryApi.start());
    datasource.setResults(() => [{ labels: { instance: 'here' }, value: 1 }]);
    const redis = await started.add(startRedis());
    const ruleFile = (await started.add(new TempDirectory())).write('rules.yml', RULES);
    const config = webhookConfig(sink.url, { groupWaitMs: GROUP_WAIT_MS, groupIntervalMs: GROUP_INTERVAL_MS });
    const notifier = { config, redis };
    const evaluator = { ruleFile, datasourceUrl: datasource.url, redis };
    const notifiers = await Promise.all([
      started.add(startNotifier(notifier)),
      started.add(startNotifier({ ...notifier, env: clockEnv(notifierOff) })),
      started.add(startEvaluator(evaluator)),
      started.add(startEvaluator({ ...evaluator, env: clockEnv(evaluatorOff) })),
    ]);
    urls = notifiers.slice(0, 2).map(({ url }) => url);
    pids = [process.pid, ...notifiers.slice(0, 2).map((notifier) => notifier.process.pid)];
  });
  afterAll(() => started.stopAll());

  it('send one firing and one resolved notification for each of 100 groups, in time', async () => {
    const alerts = GROUPS.flatMap((group) => ['a', 'b', 'c'].map((alertname) => anAlert({ alertname, group })));
    const allWaitedMs = () => pids.reduce((sum, pid) => sum + waitedMs(pid), 0);
    const [postedAtMs, waitedBeforeMs] = [Date.now(), allWaitedMs()];
    await Promise.all(urls.map((url) => postAlerts(url, alerts)));
    const postedForMs = Date.now() - postedAtMs;
    await waitFor('the firing notifications of 100 groups', () => notificationsByGroup(sink).size === GROUPS.length, {
      limitMs: 60_000,
    });
    const busyMs = allWaitedMs() - waitedBeforeMs;
    const times = [...notificationsByGroup(sink).keys()].map((name) => sink.ofGroup(name)[0]?.atMs ?? 0);
    expect(Math.min(...times) - postedAtMs, 'group_wait cut short').toBeGreaterThanOrEqual(GROUP_WAIT_MS - 100);
    expect(Math.max(...times) - postedAtMs, 'group_wait exceeded').toBeLessThan(
      GROUP_WAIT_MS + postedForMs + busyMs + LATE_MS,
    );

    // As Prometheus does: the same alerts again while they fire, then as resolved.
    await Promise.all(urls.map((url) => postAlerts(url, alerts)));
    await sleep(GROUP_INTERVAL_MS + 500);
    expect(notificationsByGroup(sink), 'after a re-send').toEqual(everyGroup(['firing a, b, c']));
    // The end is well in the past, because a busy notifier measures Redis's time less exactly.
    const resolved = toResolved(alerts, postedAtMs + 1);
    await Promise.all(urls.map((url) => postAlerts(url, resolved)));
    await waitFor('the resolved notifications of 100 groups', () =>
      [...notificationsByGroup(sink).values()].every((log) => log.length > 1),
    );
    await sleep(GROUP_INTERVAL_MS + 500);
    expect(notificationsByGroup(sink), 'at the end').toEqual(everyGroup(['firing a, b, c', 'resolved a, b, c']));
  });

  it('evaluate each rule group once per interval, and notify once about its alert', async () => {
    await waitFor('the rules to be evaluated for a while', () =>
      RULE_GROUPS.every((n) => evaluationTimesOf(datasource, n).length >= 8),
    );
    for (const n of RULE_GROUPS) {
      const times = evaluationTimesOf(datasource, n);
      expect(new Set(times).size, `group g${n}: two evaluations at the same time`).toBe(times.length);
      expect(times, `group g${n}: evaluation times out of order`).toEqual([...times].sort((a, b) => a - b));
      // A busy machine may skip an evaluation, but the offset of the group never changes.
      expect(new Set(times.map((evaluationTimeMs) => evaluationTimeMs % 1_000)).size, `group g${n}: offsets`).toBe(1);
    }
    const farthestMs = Math.max(
      ...datasource.seen.map(({ evaluationTimeMs, atMs }) => Math.abs(atMs - evaluationTimeMs)),
    );
    // An evaluator that used its own clock would be 30 s off.
    expect(farthestMs, 'evaluation times far from real time').toBeLessThan(25_000);

    const everyRule = RULE_GROUPS.map((n) => `rule-${n}`).join(', ');
    await waitFor('a notification with every rule', () =>
      sink.ofGroup('rules').some((arrival) => gist(arrival) === `firing ${everyRule}`),
    );
    const log = sink.ofGroup('rules').map((arrival) => gist(arrival));
    expect(new Set(log).size, `repeated notification: ${log.join('; ')}`).toBe(log.length);
    expect(
      log.every((text) => !text.includes('resolved')),
      `resolved notification: ${log.join('; ')}`,
    ).toBe(true);
  });
});

function clockEnv(offSeconds: number): Record<string, string> {
  return offSeconds === 0 ? {} : clockOffBy(offSeconds);
}

/** The notifications of each posted group, in order. */
function notificationsByGroup(sink: WebhookSink): Map<string, string[]> {
  const posted = sink.groupNames.filter((name) => name !== 'rules');
  return new Map(posted.map((name) => [name, sink.ofGroup(name).map((arrival) => gist(arrival))]));
}

function everyGroup(log: string[]): Map<string, string[]> {
  return new Map(GROUPS.map((name) => [name, log]));
}

function evaluationTimesOf(datasource: FakeQueryApi, n: number): number[] {
  return datasource.seen.filter(({ expr }) => expr === `metric_${n}`).map(({ evaluationTimeMs }) => evaluationTimeMs);
}
