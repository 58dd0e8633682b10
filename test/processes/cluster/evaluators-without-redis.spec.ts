import { execFileSync } from 'node:child_process';
import type { EvaluationStatus } from '@tocsin/api/rules';
import { RemoteStore } from '@tocsin/remote-write/testing/remote-store';
import { RedisServer } from '@tocsin/state/testing/redis-server';
import { afterAll, describe, expect, it } from 'vitest';
import { metric } from '../../support/alertmanager-api';
import { FakeQueryApi } from '../../support/fake-query-api';
import { Started } from '../../support/started';
import { TempDirectory } from '../../support/temp-directory';
import { startEvaluator, startNotifier, startStandalone, type Tocsin } from '../../support/tocsin';
import { waitFor } from '../../support/wait-for';
import { WebhookSink } from '../../support/webhook-sink';

const started = new Started();
afterAll(() => started.stopAll());

const GRACE = '--redis.outage-grace=2s';
const GROUPS = ['a', 'b', 'c', 'd'];

const rulesOf = (group: string) => `
  - name: ${group}
    interval: 1s
    on_no_data: resolve
    rules:
      - { alert: Soon, expr: problem, for: 1s, labels: { group: ${group} } }
      - { alert: Never, expr: always_${group}, for: 1h, labels: { group: ${group} } }`;

const configOf = (sink: WebhookSink) => `
route: { receiver: team, group_by: [problem], group_wait: 100ms, group_interval: 500ms }
receivers: [{ name: team, webhook_configs: [{ url: "${sink.url}" }] }]`;

async function get<Data>({ evaluatorUrl }: Tocsin, path: string): Promise<Data> {
  return ((await (await fetch(evaluatorUrl + path)).json()) as { data: Data }).data;
}

async function waitForOutageMode(isInOutageMode: boolean, evaluators: readonly Tocsin[]): Promise<void> {
  for (const evaluator of evaluators) {
    await waitFor(`an evaluator that ${isInOutageMode ? 'is in outage mode' : 'uses Redis'}`, async () => {
      const response = await fetch(`${evaluator.evaluatorUrl}/-/ready`);
      const status = await get<EvaluationStatus>(evaluator, '/api/tocsin/v1/rules/status');
      expect(status.outageSince !== undefined).toBe(isInOutageMode);
      expect(await metric(evaluator.evaluatorUrl, 'tocsin_evaluator_outage_mode')).toBe(Number(isInOutageMode));
      return (await response.text()).includes('has been in outage mode') === isInOutageMode && response.ok;
    });
  }
}

/** A Redis, a datasource with the series in `problems`, and a receiver. */
async function startSurroundings() {
  const server = await started.add(RedisServer.start());
  const sink = await started.add(WebhookSink.start());
  const datasource = await started.add(FakeQueryApi.start());
  const problems = new Set<string>();
  datasource.setResults((expr) => {
    const names = expr === 'problem' ? [...problems] : expr.startsWith('always_') ? ['always'] : [];
    return names.map((problem) => ({ labels: { problem }, value: 1 }));
  });
  /** The groups that the receiver was notified of, by problem. */
  const notified = (status: string, problem: string): Set<string | undefined> => {
    const alerts = sink.accepted.flatMap(({ body }) => body.alerts).filter((alert) => alert.status === status);
    return new Set(alerts.filter(({ labels }) => labels['problem'] === problem).map(({ labels }) => labels['group']));
  };
  const untilNotified = (status: string, problem: string, groups = GROUPS.length) =>
    waitFor(`${problem} as ${status} in ${groups} groups`, () => notified(status, problem).size === groups);
  const redis = { url: server.url, prefix: 'tocsin' };
  return { server, redis, sink, datasource, problems, notified, untilNotified };
}

describe.concurrent('evaluators without Redis', { timeout: 600_000 }, () => {
  it('evaluate all rules in outage mode, whatever is wrong with Redis, and share them again afterwards', async () => {
    const { server, redis, sink, datasource, problems, notified, untilNotified } = await startSurroundings();
    const store = await started.add(RemoteStore.start());
    const ruleFile = (await started.add(new TempDirectory())).write(
      'rules.yml',
      `groups:${GROUPS.map(rulesOf).join('')}`,
    );
    const twice = (start: () => Promise<Tocsin>) => Promise.all([started.add(start()), started.add(start())]);
    const notifiers = await twice(() => startNotifier({ config: configOf(sink), redis, flags: [GRACE] }));
    const flags = [GRACE, `--remote-write.url=${store.url}`, ...notifiers.map(({ url }) => `--notifier.url=${url}`)];
    const [one, two] = await twice(() => startEvaluator({ ruleFile, datasourceUrl: datasource.url, redis, flags }));
    problems.add('lasting');
    await untilNotified('firing', 'lasting');
    const pendingSince = async (evaluator: Tocsin): Promise<number[]> => {
      const { alerts } = await get<{ alerts: { labels: { alertname: string }; activeAt: string }[] }>(
        evaluator,
        '/api/v1/alerts',
      );
      return alerts.filter(({ labels }) => labels.alertname === 'Never').map(({ activeAt }) => Date.parse(activeAt));
    };
    // This also loads all states. Otherwise that would take a minute.
    for (const evaluator of [one, two]) await expect.poll(() => pendingSince(evaluator)).toHaveLength(GROUPS.length);

    const cli = (command: string) => () => execFileSync('redis-cli', ['-p', `${server.port}`, ...command.split(' ')]);
    const faults: [string, () => unknown, () => unknown][] = [
      ['paused', () => server.signal('SIGSTOP'), () => server.signal('SIGCONT')],
      ['read-only', cli('REPLICAOF 127.0.0.1 1'), cli('REPLICAOF NO ONE')],
      ['forbidding', cli('ACL SETUSER default -hset'), cli('ACL SETUSER default +hset')],
      // As if their machine failed. Redis comes back empty.
      ['killed', () => (server.signal('SIGKILL'), one.kill()), () => server.restart().then(() => one.restart())],
    ];
    let outageModeMs = 0;
    for (const [fault, begin, end] of faults) {
      await begin();
      await waitForOutageMode(true, fault === 'killed' ? [two] : [one, two]);
      outageModeMs = Date.now();
      problems.add(fault);
      await untilNotified('firing', fault);
      await waitFor(
        'ALERTS in the store',
        () =>
          store.values({ __name__: 'ALERTS', alertname: 'Soon', alertstate: 'firing', group: 'a', problem: fault })
            .length,
      );
      await end();
      await waitForOutageMode(false, [one, two]);
      problems.delete(fault);
      await untilNotified('resolved', fault);
    }
    // Time without evaluations makes the start later, but by less than the time that the alerts had been pending.
    for (const evaluator of [one, two]) {
      await waitFor('pending alerts that started before the last outage', async () => {
        return (
          (await pendingSince(evaluator)).filter((sinceMs) => sinceMs < outageModeMs - 2_000).length === GROUPS.length
        );
      });
    }
    await waitFor('one evaluation of each group for the same time', () => {
      const recent = datasource.seen.filter(
        ({ evaluationTimeMs }) => Math.abs(Date.now() - 4_000 - evaluationTimeMs) < 1_000,
      );
      // Each group is checked alone, because two groups can have the same evaluation times by chance.
      return GROUPS.every((group) => {
        const times = recent
          .filter(({ expr }) => expr === `always_${group}`)
          .map(({ evaluationTimeMs }) => evaluationTimeMs);
        return times.length === 2 && times[0] !== times[1];
      });
    });
    expect(notified('resolved', 'lasting').size).toBe(0);
  });

  it('start, reload and send to the notifier of their own process', async () => {
    const { server, redis, sink, datasource, problems, notified, untilNotified } = await startSurroundings();
    server.signal('SIGKILL');
    const options = { config: configOf(sink), datasourceUrl: datasource.url, redis, flags: [GRACE] };
    const tocsin = await started.add(startStandalone({ ...options, rules: `groups:${rulesOf('a')}` }));
    await waitForOutageMode(true, [tocsin]);
    problems.add('first');
    await untilNotified('firing', 'first', 1);

    tocsin.writeRules(`groups:${rulesOf('b')}`);
    expect((await fetch(`${tocsin.evaluatorUrl}/-/reload`, { method: 'POST' })).status).toBe(200);
    await untilNotified('firing', 'first', 2);
    await untilNotified('resolved', 'first', 1);

    await server.restart();
    await waitForOutageMode(false, [tocsin]);
    problems.add('second');
    await untilNotified('firing', 'second', 1);
    expect(notified('resolved', 'first')).toEqual(new Set(['a']));
  });
});
