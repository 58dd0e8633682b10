import { SampleColumns } from '@tocsin/promql-engine/sample-columns';
import { afterAll, describe, expect, it } from 'vitest';
import { webhookConfig } from '../../support/configs';
import { Prometheus } from '../../support/prometheus';
import { Started } from '../../support/started';
import { startStandalone, type Tocsin } from '../../support/tocsin';
import { waitFor } from '../../support/wait-for';
import { WebhookSink } from '../../support/webhook-sink';
import { writeSeries } from '../../support/write-series';

const started = new Started();
afterAll(() => started.stopAll());

const RULES = `
groups:
  - name: shop
    interval: 1s
    rules:
      - { record: 'job:queue_length:max', expr: max by (job) (queue_length) }
      - alert: QueueTooLong
        expr: job:queue_length:max > 100
        labels: { group: shop }
`;

/** Tocsin without any other server. */
async function startAlone(): Promise<{ tocsin: Tocsin; sink: WebhookSink }> {
  const sink = await started.add(WebhookSink.start());
  const config = webhookConfig(sink.url, { groupWaitMs: 200, groupIntervalMs: 500 });
  return { sink, tocsin: await started.add(startStandalone({ config, rules: RULES })) };
}

async function push({ evaluatorUrl }: Tocsin, value: number): Promise<void> {
  const response = await fetch(`${evaluatorUrl}/metrics/job/shop`, { method: 'POST', body: `queue_length ${value}\n` });
  expect(response.status).toBe(200);
}

async function query({ evaluatorUrl }: Pick<Tocsin, 'evaluatorUrl'>, expression: string): Promise<readonly string[]> {
  const response = await fetch(`${evaluatorUrl}/api/v1/query?query=${encodeURIComponent(expression)}`);
  const { data } = (await response.json()) as { data: { result: { value: [number, string] }[] } };
  return data.result.map(({ value: [, text] }) => text);
}

const notified = (sink: WebhookSink) => sink.accepted.map(({ body }) => body.status);

describe('Tocsin without other servers', () => {
  it.concurrent('notifies about a pushed metric, and continues after kill -9', async () => {
    const { tocsin, sink } = await startAlone();
    await push(tocsin, 120);
    await waitFor('the firing notification', () => sink.accepted[0]);
    expect(sink.accepted[0]?.body.alerts).toMatchObject([{ labels: { alertname: 'QueueTooLong', job: 'shop' } }]);

    await push(tocsin, 130);
    await tocsin.kill();
    await tocsin.restart();
    expect(await query(tocsin, 'max_over_time(queue_length[5m])')).toEqual(['130']);
    // Several evaluations after the restart find the alert still firing.
    await waitFor('new samples', async () => (await query(tocsin, 'count_over_time(ALERTS[3s]) > 2')).length > 0);
    // The crash may repeat the notification, once.
    const before = notified(sink);
    expect([['firing'], ['firing', 'firing']]).toContainEqual(before);

    await push(tocsin, 5);
    await waitFor('the resolved notification', () => sink.accepted[before.length]);
    expect(notified(sink)).toEqual([...before, 'resolved']);
  });

  it.concurrent('notifies while a heavy query runs', async () => {
    const { tocsin, sink } = await startAlone();
    const canceling = new AbortController();
    // Sorts 47,000 samples for each of 11,000 steps, which takes a minute.
    const search = new URLSearchParams({
      query: 'quantile_over_time(0.5, vector(time() % 17)[13h:1s])',
      ...{ start: '0', end: '11000', step: '1' },
    });
    const heavy = fetch(`${tocsin.evaluatorUrl}/api/v1/query_range?${search}`, { signal: canceling.signal }).then(
      () => 'answered',
      () => 'canceled',
    );
    await push(tocsin, 120);
    await waitFor('the firing notification', () => sink.accepted[0]);
    canceling.abort();
    expect(await heavy).toBe('canceled');
  });
});

describe('/federate', () => {
  it.concurrent('can be scraped by a Prometheus 2, which only knows classic names', async () => {
    const { tocsin } = await startAlone();
    const samples = new SampleColumns();
    samples.append(Date.now(), 7);
    const labels = { __name__: 'queue.age', 'shop.name': 'a', job: 'shop' };
    await writeSeries(tocsin.evaluatorUrl, [{ labels, samples }]);
    const job = {
      ...{ job_name: 'tocsin', honor_labels: true, metrics_path: '/federate', params: { 'match[]': ['{job=~".*"}'] } },
      static_configs: [{ targets: [new URL(tocsin.evaluatorUrl).host] }],
    };
    const { url } = await started.add(Prometheus.start({ scrapeConfigs: [job] }));
    const federated = () => query({ evaluatorUrl: url }, 'queue_age{job="shop",shop_name="a"}');
    expect(await waitFor('the metric', async () => (await federated())[0])).toBe('7');
  });
});
