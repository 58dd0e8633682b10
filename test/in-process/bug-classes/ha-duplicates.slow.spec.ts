import { afterAll, describe, expect, it } from 'vitest';
import { postAlerts } from '../../support/alertmanager-api';
import { anAlert, toResolved } from '../../support/alerts';
import { startRedis, type RedisEndpoint } from '../../support/redis';
import { Started } from '../../support/started';
import { sleep, waitFor } from '../../support/wait-for';
import { gist, WebhookSink } from '../../support/webhook-sink';
import { InProcessNotifier } from '../support/in-process-notifier';
import { MovableClock } from '../support/movable-clock';

const started = new Started();
afterAll(() => started.stopAll());

const config = (url: string, delivery = '') => `
global: { delivery: { ${delivery} } }
route: { receiver: team, group_by: [alertname], group_wait: 500ms, group_interval: 1s, repeat_interval: 24h }
receivers:
  - { name: team, webhook_configs: [{ url: "${url}" }] }
`;

interface Cluster {
  readonly notifiers: readonly InProcessNotifier[];
  readonly sink: WebhookSink;
  readonly redis: RedisEndpoint;
}

async function cluster(size: number, delivery?: string): Promise<Cluster> {
  const redis = await started.add(startRedis());
  const sink = await started.add(WebhookSink.start());
  const notifiers: InProcessNotifier[] = [];
  for (let count = 0; count < size; count++) {
    notifiers.push(await started.add(InProcessNotifier.start(config(sink.url, delivery), new MovableClock(), redis)));
  }
  return { notifiers, sink, redis };
}

const gists = (sink: WebhookSink): string[] => sink.accepted.map((arrival) => gist(arrival)).sort();

// They mostly wait, so they wait together.
describe.concurrent('notifiers that share a Redis (AM#1005, AM#2447, AM#4008, PR#3283, G#55938, G PR#64635)', () => {
  it('send one firing and one resolved notification for each group if all three receive every alert', async () => {
    const { notifiers, sink } = await cluster(3);
    const names = Array.from({ length: 25 }, (_, index) => `a${index}`);
    const alerts = names.map((alertname) => anAlert({ alertname }));
    await Promise.all(notifiers.map(({ url }) => postAlerts(url, alerts)));
    await waitFor('all firing notifications', () => sink.accepted.length >= names.length);
    await Promise.all(notifiers.map(({ url }) => postAlerts(url, alerts)));
    await sleep(1_500);
    expect(gists(sink)).toEqual(names.map((name) => `firing ${name}`).sort());
    // At different times, as senders with different clocks do.
    for (const { url } of notifiers) {
      await postAlerts(url, toResolved(alerts));
      await sleep(200);
    }
    await waitFor('all resolved notifications', () => sink.accepted.length >= 2 * names.length);
    await sleep(1_500);
    expect(gists(sink)).toEqual(names.flatMap((name) => [`firing ${name}`, `resolved ${name}`]).sort());
  });

  it('send each notification once while one of them stops and another one starts', async () => {
    const { notifiers, sink, redis } = await cluster(2);
    const names = Array.from({ length: 25 }, (_, index) => `a${index}`);
    await postAlerts(
      notifiers[0]?.url ?? '',
      names.map((alertname) => anAlert({ alertname })),
    );
    const [, newer] = await Promise.all([
      notifiers[0]?.halt(),
      started.add(InProcessNotifier.start(config(sink.url), new MovableClock(), redis)),
    ]);
    await waitFor('all notifications', () => sink.accepted.length >= names.length);
    await postAlerts(
      newer.url,
      names.map((alertname) => anAlert({ alertname })),
    );
    await sleep(1_500);
    expect(gists(sink)).toEqual(names.map((name) => `firing ${name}`).sort());
  });
});

describe.concurrent('failed notification in a cluster (AM#3865)', () => {
  it('is retried by one notifier at a time, as often as without a cluster, and sent once', async () => {
    const tries = async (size: number): Promise<WebhookSink> => {
      const { notifiers, sink } = await cluster(size);
      await sink.behave({ kind: 'status', status: 500 });
      await Promise.all(notifiers.map(({ url }) => postAlerts(url, [anAlert({ alertname: 'a' })])));
      await waitFor('the first attempt', () => sink.arrivals.length > 0);
      await sleep(3_000);
      await sink.behave({ kind: 'accept' });
      await waitFor('the notification', () => sink.accepted.length > 0);
      await sleep(1_500);
      return sink;
    };
    const [alone, together] = await Promise.all([tries(1), tries(3)]);
    expect(gists(together)).toEqual(['firing a']);
    // The number of attempts varies slightly, because pauses are random.
    expect(together.arrivals.length).toBeLessThanOrEqual(alone.arrivals.length + 6);
    for (const [index, { atMs }] of together.arrivals.entries()) {
      const before = together.arrivals[index - 1];
      if (before !== undefined) expect(atMs).toBeGreaterThanOrEqual(before.respondedAtMs ?? Infinity);
    }
  });

  it('is taken over by another notifier if the first one stops while its attempt hangs', async () => {
    const { notifiers, sink } = await cluster(2, 'timeout: 2s');
    await sink.behave({ kind: 'hang' });
    // Only the first attempt hangs.
    sink.onArrival(() => void sink.behave({ kind: 'accept' }));
    await postAlerts(notifiers[0]?.url ?? '', [anAlert({ alertname: 'a' })]);
    await waitFor('an attempt', () => sink.arrivals.length > 0);
    await notifiers[0]?.halt();
    await waitFor('the notification', () => sink.accepted.length === 1, { limitMs: 20_000 });
    await sleep(2_000);
    expect(gists(sink)).toEqual(['firing a']);
    expect(sink.arrivals.length).toBeLessThanOrEqual(2);
  });
});
