/** The loads that the comparison and `sizing` put on a notifier. */
import { realisticAlert } from '../support/alerts';
import { Started } from '../support/started';
import { type TempDirectory } from '../support/temp-directory';
import { listDelaysMs } from './groups';
import { batchesOf, buildBatches, Sender, setEndsAt } from './load';
import { cpuSecondsSince, percentile, settle, waitOutStartPause } from './measure';
import { type Running } from './notification-bench';
import { SinkProcess } from './sink-process';
import { type Server, type Target } from './target';

/** The most alerts that Prometheus 3 sends in one request. */
export const BATCH = 256;

export const ALERT_LIFETIME_MS = 3_600_000;
export const RESEND_DELAY_MS = 60_000;
const CONNECTIONS = 4;
const GROUP_WAIT_MS = 1_000;
const STALL_LIMIT_MS = 60_000;

/** No group becomes due with this configuration, so that only ingestion is measured. */
export const INGEST_CONFIG = `
route: { receiver: nobody, group_by: [alertname, cluster], group_wait: 1h }
receivers: [{ name: nobody }]
`;

/** Each alert has its own pod, so it gets its own group. */
const buildGroupsConfig = (sinkUrl: string): string => `
global: { resolve_timeout: 1h }
route: { receiver: sink, group_by: [pod], group_wait: ${GROUP_WAIT_MS}ms, group_interval: 1h, repeat_interval: 4h }
receivers: [{ name: sink, webhook_configs: [{ url: "${sinkUrl}" }] }]
`;

/** Starts a server, measures it, and stops it. */
export async function withServer<T>(
  target: Target,
  config: string,
  measure: (server: Server, sender: Sender) => Promise<T>,
  directory?: TempDirectory,
): Promise<T> {
  const started = new Started();
  try {
    const server = await started.add(target.start(config, directory));
    const sender = new Sender(server.url, CONNECTIONS);
    await started.add({ stop: () => sender.close() });
    return await measure(server, sender);
  } finally {
    await started.stopAll();
  }
}

/** Like `withServer`, but the server sends a webhook for each alert. */
export async function withServerAndSink<T>(target: Target, measure: (running: Running) => Promise<T>): Promise<T> {
  const sink = await SinkProcess.start();
  try {
    return await withServer(target, buildGroupsConfig(sink.url), async (server, sender) => {
      await waitOutStartPause();
      return measure({ server, sender, sink });
    });
  } finally {
    await sink.stop();
  }
}

/**
 * Sends new alerts, then sends them again with a later `endsAt`, as Prometheus does once a minute.
 * Returns the CPU seconds of each send, including the work that the server deferred.
 */
export async function sendAlerts(server: Server, sender: Sender, count: number, sends: number): Promise<number[]> {
  const startsAtMs = Date.now();
  const endsAtMs = startsAtMs + ALERT_LIFETIME_MS;
  const batches = buildBatches({ count, batch: BATCH, startsAtMs, endsAtMs });
  await settle(server);
  const cpuSeconds: number[] = [];
  for (let send = 0; send < sends; send++) {
    const before = server.cpu();
    setEndsAt(batches, endsAtMs + send * RESEND_DELAY_MS);
    await sender.post(batches);
    await settle(server);
    cpuSeconds.push(cpuSecondsSince(server, before));
  }
  return cpuSeconds;
}

export interface BurstCost {
  /** From the first request until the server is idle after the last notification. */
  readonly cpuSeconds: number;
  readonly p99DelaySeconds: number;
}

/** Sends one new alert for each group, numbered from `from`. Throws unless every group is notified exactly once. */
export async function notifyGroups({ server, sender, sink }: Running, count: number, from = 0): Promise<BurstCost> {
  // Without times, an alert starts when it arrives. One that started more than `group_wait` earlier wouldn't wait.
  const alerts = Array.from({ length: count }, (_, n) => {
    const { startsAt: _start, endsAt: _end, ...alert } = realisticAlert(from + n, { startsAtMs: 0, endsAtMs: 0 });
    return alert;
  });
  const batches = batchesOf(alerts, BATCH);
  const before = server.cpu();
  const sent = await sender.post(batches);
  await sink.waitForCount(count, STALL_LIMIT_MS);
  await settle(server);
  const cpuSeconds = cpuSecondsSince(server, before);
  const notifications = await sink.take();
  if (notifications.length !== count) throw new Error(`${count} groups got ${notifications.length} notifications`);
  const delaysMs = listDelaysMs(notifications, sent, from, GROUP_WAIT_MS);
  return { cpuSeconds, p99DelaySeconds: percentile(delaysMs, 99) / 1000 };
}
