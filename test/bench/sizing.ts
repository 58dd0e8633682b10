/** `npm run bench -- sizing`: the tables of docs/sizing.md. */
import { type BenchContext } from './bench-case';
import { formatBytes, formatCount, formatFigure, formatMarkdownTable, scaleCount, writeBlocks } from './figures';
import { ownRules, RULE_INTERVAL_MS } from './metrics';
import { INGEST_CONFIG, notifyGroups, sendAlerts, withServer, withServerAndSink } from './notifier-loads';
import { type BenchOptions } from './options';
import { describeMachine, describeProgram, describeTocsin } from './programs';
import { measureHistory, SAMPLE_INTERVAL_MS } from './remote-write';
import { align } from './report';
import { createRedisTarget, type Server, type Target, TOCSIN } from './target';

const GUIDE = 'docs/sizing.md';

const ALERTS = [1_000, 10_000, 100_000, 500_000];
const GROUPS = [1_000, 10_000, 50_000];
const RULES = [1_000, 10_000];
const SERIES = [10_000, 100_000];

/** One first send and two re-sends. The last one is what an installation pays every minute. */
const SENDS = 3;

/** The header comes first. */
type Table = string[][];

/** What a notifier used. Memory is the peak, in bytes. */
interface Usage {
  readonly cpuSeconds: number;
  readonly notifierBytes: number;
  readonly redisBytes: number;
}

/** Measures and prints what Tocsin needs at each size. Throws at the end if a table couldn't be measured. */
export async function runSizing(options: BenchOptions, progress: (text: string) => void): Promise<void> {
  const setup = [`Programs: ${describeTocsin()}, ${describeProgram('Redis', 'redis-server')}.`, describeMachine()];
  const context: BenchContext = { options: { ...options, peer: false, peerOnly: false }, targets: [], progress };
  const tablesByName = new Map<string, Table>();
  const failures: string[] = [];
  const measure = async (name: string, measureTable: (context: BenchContext) => Promise<Table>) => {
    try {
      tablesByName.set(name, await measureTable(context));
    } catch (error) {
      failures.push(`${name}: ${error instanceof Error ? error.message : String(error)}`);
    }
  };

  // The tables are measured at the same time, because no figure in them is an elapsed time.
  await Promise.all([
    measure('alerts', measureAlerts),
    measure('groups', measureGroups),
    measure('rules', measureRules),
    measure('series', measureSeries),
  ]);
  progress('done');

  for (const table of tablesByName.values()) process.stdout.write(`\n${align(table, 1).join('\n')}\n`);
  process.stdout.write(`\n${setup.join('\n')}\n`);
  if (options.write) {
    const blocks = [...tablesByName].map(([name, table]) => [name, formatMarkdownTable(table)] as const);
    writeBlocks(GUIDE, { ...Object.fromEntries(blocks), setup: setup.join('\n') });
    progress(`updated ${GUIDE}`);
  }
  if (failures.length > 0) throw new Error(`some tables are missing:\n${failures.join('\n')}`);
}

function measureAlerts(context: BenchContext): Promise<Table> {
  return measureNotifiers(context, ['Alerts', 'CPU time per minute'], ALERTS, (target, count) =>
    withServer(target, INGEST_CONFIG, async (server, sender) => {
      const cpuSeconds = await sendAlerts(server, sender, count, SENDS);
      return readUsage(server, cpuSeconds.at(-1) ?? 0);
    }),
  );
}

function measureGroups(context: BenchContext): Promise<Table> {
  return measureNotifiers(context, ['Groups', 'CPU time'], GROUPS, (target, count) =>
    withServerAndSink(target, async (running) => {
      const { cpuSeconds } = await notifyGroups(running, count);
      return readUsage(running.server, cpuSeconds);
    }),
  );
}

/** Measures each size on a new notifier without Redis, then on one with Redis. */
async function measureNotifiers(
  { options, progress }: BenchContext,
  [sizeTitle, cpuTitle]: readonly [string, string],
  sizes: readonly number[],
  measure: (target: Target, count: number) => Promise<Usage>,
): Promise<Table> {
  const table = [[sizeTitle, 'Memory', cpuTitle, 'With Redis: notifier memory', 'Redis memory', 'CPU time of both']];
  for (const count of scaleCounts(sizes, options)) {
    progress(`${formatCount(count)} ${sizeTitle.toLowerCase()}`);
    const onDisk = await measure(TOCSIN, count);
    const withRedis = await measure(createRedisTarget(options), count);
    table.push([
      formatCount(count),
      formatBytes(onDisk.notifierBytes),
      formatSeconds(onDisk.cpuSeconds),
      formatBytes(withRedis.notifierBytes),
      formatBytes(withRedis.redisBytes),
      formatSeconds(withRedis.cpuSeconds),
    ]);
  }
  return table;
}

async function measureRules(context: BenchContext): Promise<Table> {
  const measureRow = async (count: number) => {
    const [result] = await ownRules({ ...context, options: { ...context.options, rules: [count] } });
    const { 'CPU µs each': microseconds = 0, 'peak MB': megabytes = 0 } = result?.byTarget.get('tocsin') ?? {};
    const evaluationsPerMinute = (count * 60_000) / RULE_INTERVAL_MS;
    return [
      formatCount(count),
      formatBytes(megabytes * 1e6),
      formatSeconds((microseconds / 1e6) * evaluationsPerMinute),
    ];
  };
  const rows = await Promise.all(scaleCounts(RULES, context.options).map(measureRow));
  return [['Rules', 'Memory', 'CPU time per minute'], ...rows];
}

async function measureSeries(context: BenchContext): Promise<Table> {
  const measureRow = async (count: number) => {
    const { cpuSeconds, peakBytes, diskBytes } = await measureHistory(context, count);
    const { minutes } = context.options;
    const samples = (count * minutes * 60_000) / SAMPLE_INTERVAL_MS;
    return [
      formatCount(count),
      `${formatCount(minutes)} min`,
      formatBytes(peakBytes),
      formatSeconds(cpuSeconds / minutes),
      formatBytes(diskBytes),
      `${formatFigure(diskBytes / samples)} bytes`,
    ];
  };
  const rows = await Promise.all(scaleCounts(SERIES, context.options).map(measureRow));
  return [['Series', 'History', 'Memory', 'CPU time per minute', 'Disk', 'Disk per sample'], ...rows];
}

function readUsage(server: Server, cpuSeconds: number): Usage {
  const redisBytes = server.redisMemory().peakBytes;
  return { cpuSeconds, notifierBytes: server.memory().peakBytes - redisBytes, redisBytes };
}

function scaleCounts(counts: readonly number[], { scale }: BenchOptions): number[] {
  return counts.map((count) => scaleCount(count, scale));
}

function formatSeconds(seconds: number): string {
  return `${formatFigure(seconds)} s`;
}
