import { Started } from '../../support/started';
import { sleep, waitFor } from '../../support/wait-for';
import { HelperProcess } from '../helper-process';
import { MIB } from '../measure';
import { type BenchOptions } from '../options';
import { type Contender, type Setup } from './contenders';
import { Flood } from './flood';
import { createSilences, openWebUi } from './hardships';
import { buildConfig, buildRules, type Ports } from './storm-config';
import { type Storm } from './storms';
import { Supervisor } from './supervisor';
import type { Command, Observations } from './surroundings';

const STORM_LIMIT_MS = 150_000;
/** A bystander is lost if it hasn't been delivered this long after the storm. */
const LOST_AFTER_MS = 20_000;
/** How long `--hard` extends a storm, so that a crash after the restart is seen. */
const RECOVERY_MS = 10_000;
const POLL_MS = 100;
const POLLS_PER_PROGRESS = 100;

export interface StormRun {
  readonly storm: Storm;
  readonly drive: ReturnType<Storm['prepare']>;
  readonly contender: Contender;
  readonly options: BenchOptions;
  readonly progress: (text: string) => void;
}

export interface StormResult extends Observations {
  readonly rejected: number;
  readonly crashes: number;
  /** The peak of the largest process other than Redis. */
  readonly peakBytes: number;
  /** Null if there is no Redis. */
  readonly redisPeakBytes: number | null;
}

/** Runs one storm against new servers, and stops them. The first crash ends the flood. Throws if a server doesn't start. */
export async function measureStorm(run: StormRun): Promise<StormResult> {
  const started = new Started();
  try {
    return await measure(run, started);
  } finally {
    await started.stopAll();
  }
}

async function measure(run: StormRun, started: Started): Promise<StormResult> {
  const { storm, contender, options, progress } = run;
  // The path is relative to the bundle of main.ts.
  const surroundings = await started.add(new HelperProcess(new URL('./storm/surroundings.mjs', import.meta.url)));
  const tell = (command: Command) => surroundings.request<Observations>(command);
  const read = () => tell({ kind: 'read' });
  const isAllDelivered = async () => !(await read()).delaysMs.includes(null);

  const ending = new AbortController();
  const supervisors: Supervisor[] = [];
  const onCrash = (reason: string) => {
    progress(`  a process ${reason}`);
    ending.abort();
  };
  const { urls, redis } = await contender.start({
    ...buildFiles(run, await surroundings.receive<Ports>()),
    options,
    started,
    async supervise(starting) {
      const server = await starting;
      supervisors.push(await started.add(new Supervisor(server, options.memoryMib * MIB, onCrash)));
      return server;
    },
  });
  if (options.hard) await createSilences(urls[0]!);
  // Alertmanager's web UI doesn't refresh by itself.
  if (options.hard && contender.isTocsin) await started.add(openWebUi(urls.at(-1)!));

  const { bystanderNames = ['DatabaseDown'] } = storm;
  await tell({
    kind: 'prepare',
    urls: storm.series === undefined ? urls : [],
    series: storm.series ?? 0,
    bystanderNames,
  });
  await waitFor('a bystander to be delivered before the storm', isAllDelivered);

  // A single loop asks for the observations, because the replies to concurrent commands would be mixed up.
  let latest = await tell({ kind: 'start' });
  const signal = AbortSignal.any([ending.signal, AbortSignal.timeout(STORM_LIMIT_MS)]);
  const flood = new Flood(urls, () => latest.notifications, signal);
  const driving = run
    .drive(flood)
    .then(() => flood.pause(options.hard ? RECOVERY_MS : 0))
    .then(() => 'over');
  for (let polls = 1; (await Promise.race([driving, sleep(POLL_MS)])) !== 'over'; polls++) {
    const wasNotified = latest.notifications > 0;
    latest = await read();
    if (options.hard && !wasNotified && latest.notifications > 0) {
      progress('  kill -9');
      supervisors[0]?.kill();
    }
    if (polls % POLLS_PER_PROGRESS === 0) progress(`  ${describeProgress(latest, flood)}`);
  }
  if (flood.isOver && !ending.signal.aborted) progress(`  the storm was cut off after ${STORM_LIMIT_MS / 1000} s`);
  await tell({ kind: 'stop' });
  await waitFor('the bystanders', isAllDelivered, { limitMs: LOST_AFTER_MS }).catch(() => undefined);

  const { notifications, delaysMs } = await read();
  return {
    notifications,
    // The first bystander came before the storm.
    delaysMs: delaysMs.slice(1),
    rejected: flood.rejected,
    crashes: supervisors.reduce((sum, { crashes }) => sum + crashes, 0),
    peakBytes: Math.max(...supervisors.map(({ peakBytes }) => peakBytes)),
    redisPeakBytes: redis?.process?.memory().peakBytes ?? null,
  };
}

function buildFiles({ storm, options }: StormRun, ports: Ports): Pick<Setup, 'config' | 'evaluation'> {
  const config = buildConfig(storm.route, ports, options.hard);
  if (storm.series === undefined) return { config, evaluation: null };
  const datasourceUrl = `http://127.0.0.1:${ports.datasource}`;
  const flags = [`--remote-write.url=${datasourceUrl}/api/v1/write`];
  return { config, evaluation: { rules: buildRules(storm.series, storm.isLean), datasourceUrl, flags } };
}

function describeProgress({ delaysMs, notifications }: Observations, { rejected }: Flood): string {
  const delivered = delaysMs.filter((delayMs) => delayMs !== null).length;
  return `bystanders delivered: ${delivered} of ${delaysMs.length}, alerts rejected: ${rejected}, notifications: ${notifications}`;
}
