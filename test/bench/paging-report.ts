import type { Report } from '@tocsin/api/report';
import { startNotifier } from '../support/tocsin';
import { sleep } from '../support/wait-for';
import type { BenchRun } from './bench-case';
import { batchesOf, Sender } from './load';
import type { Values } from './report';
import { SinkProcess } from './sink-process';

const EVENTS = 200_000;

/** The number of alerts that fire and resolve together. Each has a group of its own. */
const WAVE = 1_000;

/** Each alert leaves four events: a decision and a delivery when it fires, and again when it resolves. */
const WAVES = EVENTS / (4 * WAVE);
const STALL_LIMIT_MS = 60_000;

/** Without a pause, the probes would keep the notifier busy and slow the report down. */
const PROBE_PAUSE_MS = 50;

const buildConfig = (sinkUrl: string): string => `
route: { receiver: sink, group_by: [instance], group_wait: 0s, group_interval: 200ms }
receivers: [{ name: sink, webhook_configs: [{ url: "${sinkUrl}" }] }]
`;

/** Measures a report over a timeline that real notifications have filled, and how long notifications take meanwhile. */
export const pagingReport: BenchRun = async ({ options, progress }) => {
  const name = `a report over ${EVENTS} events`;
  progress(name);
  const sink = await SinkProcess.start();
  // Long events count as several entries, so the default limit would keep fewer than 200,000.
  const notifier = await startNotifier({ config: buildConfig(sink.url), flags: ['--timeline.max-entries=1000000'] });
  const sender = new Sender(notifier.url, options.connections);
  try {
    for (let wave = 0; wave < WAVES; wave++) await playWave(wave, sender, sink);
    const byTarget = new Map([['tocsin', await measureReport(sender, sink)]]);
    return [{ name, byTarget, goals: { value: { 'report ms': 2_000, 'slowest notification ms': 250 } } }];
  } finally {
    await sender.close();
    await notifier.stop();
    await sink.stop();
  }
};

async function measureReport(sender: Sender, sink: SinkProcess): Promise<Values> {
  const progress = { isDone: false };
  const response = sender.get('/api/tocsin/v1/report').finally(() => (progress.isDone = true));
  let slowestMs = 0;
  for (let probe = 0; !progress.isDone; probe++) {
    const postedAtMs = Date.now();
    const received = await notify([{ alertname: 'Probe', instance: `probe${probe}` }], 3_600_000, sender, sink);
    slowestMs = Math.max(slowestMs, ...received.map(([, atMs]) => atMs - postedAtMs));
    await sleep(PROBE_PAUSE_MS);
  }
  const { latencyMs, body } = await response;
  const { total } = JSON.parse(body.toString()) as Report;
  return { 'report ms': latencyMs, 'slowest notification ms': slowestMs, escalations: total.escalations };
}

async function playWave(wave: number, sender: Sender, sink: SinkProcess): Promise<void> {
  const alerts = Array.from({ length: WAVE }, (_, n) => ({
    alertname: `Alert${n % 40}`,
    instance: `host${wave}-${n}`,
  }));
  await notify(alerts, 3_600_000, sender, sink);
  await notify(alerts, 0, sender, sink);
}

/** Posts alerts that end after `endsInMs`, and waits for a notification about each. */
async function notify(labelSets: Record<string, string>[], endsInMs: number, sender: Sender, sink: SinkProcess) {
  const endsAt = new Date(Date.now() + endsInMs).toISOString();
  const alerts = labelSets.map((labels) => ({ labels, annotations: {}, endsAt }));
  await sender.post(batchesOf(alerts, 64));
  await sink.waitForCount(alerts.length, STALL_LIMIT_MS);
  return sink.take();
}
