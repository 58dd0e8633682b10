import { setTimeout as sleep } from 'node:timers/promises';
import { realisticAlert } from '../../support/alerts';
import { Started } from '../../support/started';
import { startNotifier } from '../../support/tocsin';
import { waitFor } from '../../support/wait-for';
import { WebhookSink } from '../../support/webhook-sink';
import { batchesOf, buildBatches, Sender, setEndsAt } from '../load';
import { BATCH } from '../notifier-loads';
import { METER_ENV, takeWork } from './metered-process';
import { type WorkByName } from './work';

const ALERTS = 20 * BATCH;
const GROUPS = 2 * BATCH;
const HOUR_MS = 3_600_000;

/**
 * The timeline is sealed every five seconds. Waiting this long counts that work for the step that caused it. Polling
 * would add work of its own.
 */
const SEALING_MS = 8_000;

/** Alerts with the label `notify` get a group each and are notified immediately. The others are never due. */
const buildConfig = (sinkUrl: string) => `
route:
  receiver: sink
  group_by: [alertname, cluster]
  group_wait: 1h
  group_interval: 1h
  routes: [{ matchers: [notify="true"], group_by: [pod], group_wait: 0s }]
receivers: [{ name: sink, webhook_configs: [{ url: "${sinkUrl}" }] }]
`;

/** Counts a notifier's work for each alert that it ingests, and for each group that it flushes and delivers. */
export async function countNotifierWork(): Promise<WorkByName> {
  const started = new Started();
  try {
    const sink = await started.add(WebhookSink.start());
    const notifier = await started.add(startNotifier({ config: buildConfig(sink.url), env: METER_ENV }));
    // With one connection, the load can't change how requests interleave.
    const sender = new Sender(notifier.url, 1);
    await started.add({ stop: () => sender.close() });

    // This loads and compiles the code, which is not counted.
    await notifyGroups(sender, sink, ALERTS, BATCH);
    await sleep(SEALING_MS);
    await takeWork(notifier.process);

    await notifyGroups(sender, sink, ALERTS + BATCH, GROUPS);
    await sleep(SEALING_MS);
    const flush = await takeWork(notifier.process, GROUPS);

    const startsAtMs = Date.now();
    const batches = buildBatches({ count: ALERTS, batch: BATCH, startsAtMs, endsAtMs: startsAtMs + HOUR_MS });
    await sender.post(batches);
    await sleep(SEALING_MS);
    const firstSend = await takeWork(notifier.process, ALERTS);

    setEndsAt(batches, startsAtMs + 2 * HOUR_MS);
    await sender.post(batches);
    const resend = await takeWork(notifier.process, ALERTS);

    return { 'first send': firstSend, 're-send': resend, 'flush and delivery': flush };
  } finally {
    await started.stopAll();
  }
}

/** Creates groups with one alert each, numbered from `from`, and waits until their webhooks have arrived. */
async function notifyGroups(sender: Sender, sink: WebhookSink, from: number, count: number): Promise<void> {
  const times = { startsAtMs: Date.now(), endsAtMs: Date.now() + HOUR_MS };
  const alerts = Array.from({ length: count }, (_, n) => realisticAlert(from + n, times));
  for (const alert of alerts) alert.labels['notify'] = 'true';
  const expected = sink.arrivals.length + count;
  await sender.post(batchesOf(alerts, BATCH));
  await waitFor(`${count} notifications`, () => sink.arrivals.length >= expected);
}
