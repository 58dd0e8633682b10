import type { Report } from '@tocsin/api/report';
import { TempDirectory } from '../support/temp-directory';
import { startNotifier } from '../support/tocsin';
import { sleep } from '../support/wait-for';
import type { BenchRun } from './bench-case';
import { batchesOf, Sender } from './load';
import type { CaseResult, Values } from './report';
import { SinkProcess } from './sink-process';

const EVENTS = 200_000;

/** Each integration records a decision and a delivery when an alert fires, and again when it resolves. */
const EVENTS_PER_INTEGRATION = 4;

/** The number of alerts that fire and resolve together. Each has a group of its own. */
const WAVE = 1_000;
const STALL_LIMIT_MS = 60_000;

/** Without a pause, the probes would keep the notifier busy and slow the report down. */
const PROBE_PAUSE_MS = 50;

/** A way to fill the timeline. */
interface Scenario {
  readonly name: string;
  /** The people whom each alert pages, in addition to the receiver's webhook. */
  readonly people: readonly string[];
  /**
   * How far in the past an alert's `startsAt` can be. The older the alerts are, the more of them outlast a longer
   * `for`, and the more work its replay takes.
   */
  readonly maxAgeMinutes: number;
  readonly goals: Values;
}

const NO_DELAY = { 'slowest notification ms': 250 };
const TWO_SECONDS = { 'report ms': 2_000, ...NO_DELAY };

/**
 * A report's time depends mostly on the number of escalations. The typical month in the tests has 25 events per
 * escalation. The first scenario has 12, and the others have 4, so the same number of events makes more escalations.
 */
const SCENARIOS: readonly Scenario[] = [
  { name: 'pages for alerts of up to 20 minutes', people: ['alice', 'bob'], maxAgeMinutes: 20, goals: TWO_SECONDS },
  { name: 'one webhook for brief alerts', people: [], maxAgeMinutes: 0, goals: TWO_SECONDS },
  { name: 'worst case: one webhook for alerts of up to 20 minutes', people: [], maxAgeMinutes: 20, goals: NO_DELAY },
];

/** A scenario, with the client that posts its alerts and the webhook server that receives its notifications. */
interface Rig {
  readonly scenario: Scenario;
  readonly sender: Sender;
  readonly sink: SinkProcess;
}

/** Measures a report over a timeline that real notifications have filled, and how long notifications take meanwhile. */
export const pagingReport: BenchRun = async ({ options, progress }) => {
  const results: CaseResult[] = [];
  for (const scenario of SCENARIOS) {
    const name = `${EVENTS} events, ${scenario.name}`;
    progress(name);
    const values = await measureScenario(scenario, options.connections);
    results.push({ name, byTarget: new Map([['tocsin', values]]), goals: { value: scenario.goals } });
  }
  return results;
};

async function measureScenario(scenario: Scenario, connections: number): Promise<Values> {
  const sink = await SinkProcess.start();
  const directory = new TempDirectory();
  const flags: string[] = [];
  if (scenario.people.length > 0) {
    flags.push(`--oncall.file=${directory.write('oncall.yml', formatOnCallFile(scenario.people, sink.url))}`);
  }
  const notifier = await startNotifier({ config: formatConfig(sink.url), flags, directory });
  const rig = { scenario, sender: new Sender(notifier.url, connections), sink };
  try {
    const eventsPerWave = WAVE * EVENTS_PER_INTEGRATION * countIntegrations(scenario);
    for (let wave = 0; wave * eventsPerWave < EVENTS; wave++) await playWave(wave, rig);
    return await measureReport(rig);
  } finally {
    await rig.sender.close();
    await notifier.stop();
    await sink.stop();
  }
}

const formatConfig = (sinkUrl: string): string => `
route: { receiver: sink, group_by: [instance], group_wait: 0s, group_interval: 200ms }
receivers: [{ name: sink, webhook_configs: [{ url: "${sinkUrl}" }] }]
`;

function formatOnCallFile(people: readonly string[], sinkUrl: string): string {
  return JSON.stringify({
    people: Object.fromEntries(people.map((name) => [name, { contacts: [{ webhook: sinkUrl }] }])),
    escalation_policies: { sink: { steps: [{ notify: people.map((person) => ({ person })) }] } },
  });
}

function countIntegrations({ people }: Scenario): number {
  return people.length + 1;
}

/** Requests a report, and posts one probe alert after another until the response arrives. */
async function measureReport(rig: Rig): Promise<Values> {
  const request = { isDone: false };
  const response = rig.sender.get('/api/tocsin/v1/report').finally(() => (request.isDone = true));
  let slowestMs = 0;
  for (let probe = 0; !request.isDone; probe++) {
    const postedAtMs = Date.now();
    const received = await notify([{ labels: { alertname: 'Probe', instance: `probe${probe}` } }], 3_600_000, rig);
    slowestMs = Math.max(slowestMs, ...received.map(([, atMs]) => atMs - postedAtMs));
    await sleep(PROBE_PAUSE_MS);
  }
  const { latencyMs, body } = await response;
  const { total } = JSON.parse(body.toString()) as Report;
  return { 'report ms': latencyMs, 'slowest notification ms': slowestMs, escalations: total.escalations };
}

/** Fires and resolves a wave of alerts, which claim to have begun up to `maxAgeMinutes` ago. */
async function playWave(wave: number, rig: Rig): Promise<void> {
  const alerts = Array.from({ length: WAVE }, (_, n) => ({
    labels: { alertname: `Alert${n % 40}`, instance: `host${wave}-${n}` },
    startsAt: new Date(Date.now() - (n / WAVE) * rig.scenario.maxAgeMinutes * 60_000).toISOString(),
  }));
  await notify(alerts, 3_600_000, rig);
  await notify(alerts, 0, rig);
}

/** Posts alerts that end after `endsInMs`, and waits for all notifications about them. */
async function notify(posted: { labels: Record<string, string> }[], endsInMs: number, { scenario, sender, sink }: Rig) {
  const endsAt = new Date(Date.now() + endsInMs).toISOString();
  const alerts = posted.map((alert) => ({ ...alert, annotations: {}, endsAt }));
  await sender.post(batchesOf(alerts, 64));
  await sink.waitForCount(alerts.length * countIntegrations(scenario), STALL_LIMIT_MS);
  return sink.take();
}
