import { RedisServer } from '@tocsin/state/testing/redis-server';
import { afterEach, describe, expect, it } from 'vitest';
import { metric, postBody } from '../../support/alertmanager-api';
import { Started } from '../../support/started';
import { startNotifier, type Tocsin } from '../../support/tocsin';
import { waitFor } from '../../support/wait-for';
import { WebhookSink } from '../../support/webhook-sink';

const started = new Started();
afterEach(() => started.stopAll());

const BATCH_SIZE = 100;
/** The test gives up after this many batches, which together are larger than the heap. */
const MAX_BATCHES = 200;

const toConfig = (sink: WebhookSink): string => `
route:
  receiver: team
  group_by: [alertname]
  group_wait: 0s
  routes: [{ matchers: [alertname="Flood"], group_wait: 1h }]
receivers: [{ name: team, webhook_configs: [{ url: "${sink.url}" }] }]`;

function post({ url }: Tocsin, alerts: readonly object[]): Promise<Response> {
  return postBody(url, JSON.stringify(alerts));
}

function aBatch(number: number): object[] {
  return Array.from({ length: BATCH_SIZE }, (_, at) => ({
    labels: { alertname: 'Flood', pod: `p${number}-${at}` },
    annotations: { description: `${number} ${at} ${'x'.repeat(8_000)}` },
  }));
}

describe.each(['disk', 'Redis'])('a notifier with a small heap and its state on %s', (storage) => {
  it('notifies of other alerts during a flood and after a crash, and says if it restarts with too little', async () => {
    const sink = await started.add(WebhookSink.start());
    const server = storage === 'Redis' ? await started.add(RedisServer.start()) : null;
    const redis = server && { url: server.url, prefix: 'tocsin' };
    const env = { NODE_OPTIONS: '--max-old-space-size=100' };
    const notifier = await started.add(await startNotifier({ config: toConfig(sink), env, ...(redis && { redis }) }));
    const waitUntilNotified = (alertname: string) =>
      waitFor(`a notification of ${alertname}`, () =>
        sink.accepted.some(({ body }) => body.alerts[0]?.labels['alertname'] === alertname),
      );
    const page = async (alertname: string): Promise<void> => {
      expect((await post(notifier, [{ labels: { alertname } }])).status).toBe(200);
      await waitUntilNotified(alertname);
    };
    const readUsedBytes = () => metric(notifier.url, 'tocsin_alert_memory_used_bytes');

    let batches = 0;
    while ((await post(notifier, aBatch(batches))).ok) expect(++batches).toBeLessThan(MAX_BATCHES);
    await page('DuringFlood');
    await waitUntilNotified('TocsinMemoryFull');
    // Prometheus sends every alert again each minute.
    for (let number = 0; number < batches; number++) expect((await post(notifier, aBatch(number))).status).toBe(200);
    const usedBytes = await readUsedBytes();

    await notifier.kill();
    await notifier.restart();
    expect(await readUsedBytes()).toBe(usedBytes);
    expect((await post(notifier, aBatch(MAX_BATCHES))).status).toBe(503);
    await page('AfterCrash');
    expect(notifier.process.output).not.toContain('need more memory');

    await notifier.kill();
    env.NODE_OPTIONS = '--max-old-space-size=76';
    await notifier.restart();
    // The advice comes before the state has loaded, because a still smaller heap wouldn't survive that.
    const advice = /need more memory.*--max-old-space-size=(99|10[01]),[^]*State restored/;
    await waitFor('the start', () => notifier.process.output.includes('State restored'));
    expect(notifier.process.output).toMatch(advice);
  }, 120_000);
});
