import { afterAll, expect, it } from 'vitest';
import { getAlerts } from '../../support/alertmanager-api';
import { FakeQueryApi, type FakeSeries } from '../../support/fake-query-api';
import { startRedis } from '../../support/redis';
import { Started } from '../../support/started';
import { startEvaluator, startNotifier } from '../../support/tocsin';
import { waitFor } from '../../support/wait-for';
import { WebhookSink } from '../../support/webhook-sink';

const started = new Started();
afterAll(() => started.stopAll());

const RULES = JSON.stringify({
  groups: [
    {
      name: 'pods',
      interval: '2s',
      on_error: 'resolve',
      rules: [
        { alert: 'Flood', expr: 'flood', annotations: { description: `{{ $labels.pod }} ${'x'.repeat(2_000)}` } },
        { alert: 'Bystander', expr: 'bystander' },
      ],
    },
  ],
});

const toConfig = (sink: WebhookSink): string => `
route:
  receiver: nobody
  routes: [{ matchers: [alertname=Bystander], receiver: team, group_by: [pod], group_wait: 0s }]
receivers: [{ name: nobody }, { name: team, webhook_configs: [{ url: "${sink.url}" }] }]`;

function pods(count: number): FakeSeries[] {
  return Array.from({ length: count }, (_, at) => ({ labels: { pod: `p${at}` }, value: 1 }));
}

it('an evaluator with a small heap fails only the rule whose series explode, and keeps its alerts firing', async () => {
  const [redis, sink, datasource] = await Promise.all([
    started.add(startRedis()),
    started.add(WebhookSink.start()),
    started.add(FakeQueryApi.start()),
  ]);
  const env = { NODE_OPTIONS: '--max-old-space-size=100' };
  const [notifier, evaluator] = await Promise.all([
    started.add(startNotifier({ config: toConfig(sink), redis })),
    started.add(startEvaluator({ rules: RULES, datasourceUrl: datasource.url, redis, env })),
  ]);
  const countFlood = async () =>
    (await getAlerts(notifier.url)).filter(({ labels }) => labels['alertname'] === 'Flood').length;
  const readRules = async () => (await fetch(`${evaluator.evaluatorUrl}/api/v1/rules?exclude_alerts=true`)).text();
  /** Lets the flood's query return this many series, and waits for the notification of one more bystander. */
  const flood = async (count: number): Promise<void> => {
    const bystanders = pods(sink.accepted.length + 1);
    const series: Record<string, FakeSeries[]> = { flood: pods(count), bystander: bystanders };
    datasource.setResults((expr) => series[expr] ?? []);
    await waitFor('the bystander', () => sink.accepted.length >= bystanders.length);
  };

  await flood(1_500);
  await waitFor('both batches', async () => (await countFlood()) === 1_500);
  await flood(30_000);
  await waitFor('the memory limit', async () => (await readRules()).includes('memory limit with 30000 series'));
  await flood(120_000);
  await waitFor('the response limit', async () => (await readRules()).includes('is larger than'));
  await flood(1_500);
  expect(await countFlood()).toBe(1_500);
  expect(evaluator.process.hasEnded).toBe(false);
});

it('an evaluator keeps a quarter of its spare heap free if many rules together exceed their budget', async () => {
  const [redis, datasource] = await Promise.all([started.add(startRedis()), started.add(FakeQueryApi.start())]);
  // The 75 alerts of each rule count as 1 MiB.
  datasource.setResults((expr) => (expr === 'flood' ? pods(75) : []));
  const annotations = { text: 'x'.repeat(2_000) };
  const floods = Array.from({ length: 60 }, (_, at) => ({ alert: `Flood${at}`, expr: 'flood', annotations }));
  const rules = JSON.stringify({ groups: [{ name: 'pods', interval: '2s', rules: floods }] });
  const env = { NODE_OPTIONS: '--max-old-space-size=100' };
  const evaluator = await started.add(startEvaluator({ rules, datasourceUrl: datasource.url, redis, env }));
  const countFailed = async (): Promise<number> => {
    const response = await fetch(`${evaluator.evaluatorUrl}/api/v1/rules?exclude_alerts=true`);
    return (await response.text()).split('memory limit with 75 series').length - 1;
  };

  await waitFor('the memory limit', async () => (await countFailed()) > 0);
  // The budget is 39 of the spare 52 MiB, and no rule may take all that is left.
  expect(floods.length - (await countFailed())).toBe(38);
});
