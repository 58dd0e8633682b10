import { type BenchRun, onEachTarget } from './bench-case';
import { type Batches, buildBatches, Sender } from './load';
import { cpuBetween, MIB, percentile, settle } from './measure';
import { type CaseResult, type Values } from './report';
import { type Server, type Target } from './target';

/** No group is flushed during the measurement, so that only receiving alerts is measured. */
const CONFIG = `
route: { receiver: nobody, group_by: [alertname, cluster], group_wait: 10m }
receivers: [{ name: nobody }]
`;

/** Alerts sent before the measurement, to warm up. */
const WARM_UP = 4_000;

/** How far ahead Prometheus sets `endsAt`, and how much later it sends an alert again, ms. */
const LIFETIME_MS = 240_000;
const RESEND_MS = 60_000;
const RESENDS = 2;

export const ingest: BenchRun = async (context) => {
  const { connections, batches, alerts: counts } = context.options;
  const results: CaseResult[] = [];
  for (const alerts of counts ?? [10_000, 100_000]) {
    for (const batch of batches) {
      const name = `${alerts} alerts in batches of ${batch}`;
      const load = { alerts, batch, connections, first: `${name}: first send`, again: `${name}: re-send` };
      results.push(...(await onEachTarget(context, name, (target) => measure(target, load))));
    }
  }
  return results;
};

interface Load {
  readonly alerts: number;
  readonly batch: number;
  readonly connections: number;
  /** Names of the two cases. */
  readonly first: string;
  readonly again: string;
}

async function measure(target: Target, { alerts, batch, connections, ...names }: Load): Promise<Map<string, Values>> {
  const server = await target.start(CONFIG);
  const sender = new Sender(server.url, connections);
  try {
    const startsAtMs = Date.now();
    const build = (resend: number) =>
      buildBatches({ count: alerts, batch, startsAtMs, endsAtMs: startsAtMs + LIFETIME_MS + resend * RESEND_MS });
    await sender.post(
      buildBatches({ from: 2_000_000, count: WARM_UP, batch, startsAtMs, endsAtMs: startsAtMs + LIFETIME_MS }),
    );
    await settle(server);

    const first = await send(server, sender, [build(0)]);
    const resends = Array.from({ length: RESENDS }, (_, n) => build(n + 1));
    return new Map([
      [names.first, first],
      [names.again, await send(server, sender, resends)],
    ]);
  } finally {
    await sender.close();
    await server.stop();
  }
}

async function send(server: Server, sender: Sender, rounds: readonly Batches[]): Promise<Values> {
  const before = server.cpu();
  let seconds = 0;
  let alerts = 0;
  const latenciesMs: number[] = [];
  for (const round of rounds) {
    const sent = await sender.post(round);
    seconds += sent.seconds;
    alerts += round.alerts;
    latenciesMs.push(...sent.latenciesMs);
  }
  await settle(server);
  const cpu = cpuBetween(before, server.cpu());
  const per100k = 100_000 / alerts;
  return {
    's/100k': seconds * per100k,
    'p50 ms': percentile(latenciesMs, 50),
    'p99 ms': percentile(latenciesMs, 99),
    'CPU s/100k': (cpu.server + cpu.redis) * per100k,
    'of which Redis': cpu.redis * per100k,
    'RSS MiB': server.memory().rssBytes / MIB,
    'peak MiB': server.memory().peakBytes / MIB,
  };
}
