import { realisticAlert } from '../support/alerts';
import { sleep } from '../support/wait-for';
import { type BenchRun } from './bench-case';
import { buildBatches, type Sent } from './load';
import { cpuBetween, percentile, settle } from './measure';
import { type Values } from './report';
import { type SinkNotification } from './sink-process';
import { eachCount, type Running } from './notification-bench';

/** Long enough to receive and process all alerts before the first group is due. */
const GROUP_WAIT_MS = 15_000;
const BATCH = 256;

/** CPU time is counted from this long before the first group is due, ms. */
const BEFORE_MS = 300;

/** Groups notified before the measurement, to warm up. */
const WARM_UP = 1_000;

/** Number of the first alert of each burst. Each alert has its own pod, so each burst creates new groups. */
const FIRST = { warmUp: 2_000_000, burst: 0, again: 3_000_000 };

/** One group per pod, so one per alert. */
const config = (sinkUrl: string) => `
route: { receiver: sink, group_by: [pod], group_wait: ${GROUP_WAIT_MS}ms, group_interval: 1h, repeat_interval: 4h }
receivers: [{ name: sink, webhook_configs: [{ url: "${sinkUrl}" }] }]
`;

export const groups: BenchRun = (context) =>
  eachCount(context, {
    counts: context.options.groups ?? [1_000, 10_000],
    name: (count) => `${count} groups due together`,
    config,
    measure,
  });

/** The second time, V8 has optimised the code. */
async function measure(running: Running, count: number): Promise<Values> {
  await warmUp(running);
  const first = await burst(running, count, FIRST.burst);
  const { rssBytes, peakBytes } = running.server.memory();
  const again = await burst(running, count, FIRST.again);
  return {
    ...first,
    'CPU ms, again': again['CPU ms each'],
    'p99 ms, again': again['delay p99 ms'],
    'RSS MiB': rssBytes / 1024 / 1024,
    'peak MiB': peakBytes / 1024 / 1024,
  };
}

async function burst({ server, sender, sink }: Running, count: number, from: number) {
  const startsAtMs = Date.now();
  const times = { startsAtMs, endsAtMs: startsAtMs + 3_600_000 };
  const sent = await sender.post(buildBatches({ from, count, batch: BATCH, ...times }));
  await settle(server);
  const leftMs = startsAtMs + GROUP_WAIT_MS - BEFORE_MS - Date.now();
  if (leftMs < 0) throw new Error('receiving the alerts took longer than group_wait');
  // The CPU time of the idle server is not counted.
  await sleep(leftMs);
  const before = server.cpu();
  await sink.waitForCount(count, GROUP_WAIT_MS + 120_000);
  await settle(server);
  const cpu = cpuBetween(before, server.cpu());
  const notifications = await sink.take();
  const delaysMs = listDelaysMs(notifications, sent, from, GROUP_WAIT_MS);
  const arrivedMs = notifications.map(([, atMs]) => atMs).sort((a, b) => a - b);
  return {
    'notifications/s': notifications.length / (((arrivedMs.at(-1) ?? 0) - (arrivedMs[0] ?? 0)) / 1000),
    'CPU ms each': ((cpu.server + cpu.redis) * 1000) / notifications.length,
    'of which Redis': (cpu.redis * 1000) / notifications.length,
    'delay p50 ms': percentile(delaysMs, 50),
    'delay p99 ms': percentile(delaysMs, 99),
    duplicates: notifications.length - new Set(notifications.map(([group]) => group)).size,
  };
}

/** Groups of alerts that started an hour ago are notified at once, without group_wait. */
async function warmUp({ sender, sink }: Running): Promise<void> {
  const nowMs = Date.now();
  const times = { startsAtMs: nowMs - 3_600_000, endsAtMs: nowMs + 3_600_000 };
  await sender.post(buildBatches({ from: FIRST.warmUp, count: WARM_UP, batch: BATCH, ...times }));
  await sink.waitForCount(WARM_UP, 60_000);
  await sink.take();
}

/**
 * Returns how long after `group_wait` each group was notified, counted from the start of the request with its alert.
 * The alerts must have been sent in batches of 256, numbered from `from`. Throws if a group is missing.
 */
export function listDelaysMs(
  notifications: readonly SinkNotification[],
  { begunAtMs }: Sent,
  from: number,
  groupWaitMs: number,
): number[] {
  const firstSentMs = new Map<string, number>();
  for (const [group, atMs] of notifications) if (!firstSentMs.has(group)) firstSentMs.set(group, atMs);
  const delaysMs: number[] = [];
  for (let n = 0; n < firstSentMs.size; n++) {
    const pod = realisticAlert(from + n, { startsAtMs: 0, endsAtMs: 0 }).labels['pod'];
    const atMs = firstSentMs.get(`"pod":${JSON.stringify(pod)}`);
    if (atMs === undefined) throw new Error(`the group of pod ${pod} was never notified`);
    delaysMs.push(atMs - (begunAtMs[Math.floor(n / BATCH)] ?? 0) - groupWaitMs);
  }
  return delaysMs;
}
