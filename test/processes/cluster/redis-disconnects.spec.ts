import { afterAll, describe, expect, it } from 'vitest';
import { InProcessNotifier } from '../../in-process/support/in-process-notifier';
import { MovableClock } from '../../in-process/support/movable-clock';
import { postBody } from '../../support/alertmanager-api';
import { anAlert, toResolved } from '../../support/alerts';
import { CuttingProxy } from '../../support/cutting-proxy';
import { startRedis } from '../../support/redis';
import { Started } from '../../support/started';
import { sleep, waitFor } from '../../support/wait-for';
import { gist, WebhookSink } from '../../support/webhook-sink';

const started = new Started();
afterAll(() => started.stopAll());

const config = (url: string) => `
route: { receiver: team, group_by: [alertname], group_wait: 100ms, group_interval: 500ms, repeat_interval: 24h }
receivers:
  - name: team
    webhook_configs: [{ url: "${url}" }]
`;

/** Longer than the test. Its cuts follow each other so closely that they would add up to an outage otherwise. */
const GRACE_MS = 600_000;

/** The commands that are sent to Redis for an alert, and how to recognise them. */
const MOMENTS = {
  'alerts are stored': (text) => text.includes('alert-change-marks') && text.includes('"labels"'),
  'groups are claimed': (text) => text.includes('due-counter:groups') && !text.includes('alert-change-marks'),
  'records are loaded': (text) => text.includes('notification-records') && !text.includes('failed-notifications'),
  'a pending notification is written': (text) => text.includes('failed-notifications') && text.includes('"pending":{'),
  'deliveries are claimed': (text) => text.includes('due-counter:deliveries') && !text.includes('failed-notifications'),
  'a delivered notification is written': (text) =>
    text.includes('failed-notifications') && text.includes('"pending":null'),
  'alerts leave their group': (text) => text.includes('alert-change-marks') && !text.includes('"labels"'),
  'a group is removed': (text) => text.includes('due-meta:groups') && !text.includes('due-counter:groups'),
} satisfies Record<string, (text: string) => boolean>;

describe('lost connection to Redis', () => {
  it('at any command neither loses nor repeats a notification', async () => {
    const redis = await started.add(startRedis());
    const sink = await started.add(WebhookSink.start());
    const members: { proxy: CuttingProxy; notifier: InProcessNotifier }[] = [];
    for (let count = 0; count < 2; count++) {
      const proxy = await started.add(CuttingProxy.start(redis.url));
      const place = { url: proxy.url, prefix: redis.prefix };
      members.push({
        proxy,
        notifier: await started.add(InProcessNotifier.start(config(sink.url), new MovableClock(), place, GRACE_MS)),
      });
    }
    const [first] = members;
    const send = (alert: ReturnType<typeof anAlert>) =>
      waitFor(
        'the alert to be accepted',
        async () => (await postBody(first!.notifier.url, JSON.stringify([alert]))).ok,
      );
    const waitForNotifications = (...texts: string[]) =>
      waitFor(texts.join(', '), () => texts.every((text) => sink.accepted.some((arrival) => gist(arrival) === text)));

    const expected: string[] = [];
    for (const [moment, isAt] of Object.entries(MOMENTS)) {
      for (const when of ['before', 'after'] as const) {
        const name = `${when} ${moment}`;
        let cuts = 0;
        const stop = async () => {
          cuts++;
          for (const { proxy } of members) proxy.cut = null;
          await sleep(50);
          return 'cut off' as const;
        };
        for (const { proxy } of members) proxy.cut = { isAt, when, stop };
        const alert = anAlert({ alertname: name });
        await send(alert);
        await waitForNotifications(`firing ${name}`);
        const [resolved] = toResolved([alert]);
        await send(resolved!);
        await waitForNotifications(`resolved ${name}`);
        await waitFor(`a cut ${name}`, () => cuts > 0);
        expected.push(`firing ${name}`, `resolved ${name}`);
      }
    }
    // The duration of a lease that was not released.
    await sleep(5_000);
    expect(sink.accepted.map((arrival) => gist(arrival)).sort()).toEqual(expected.sort());
  }, 600_000);
});
