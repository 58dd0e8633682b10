import { fork } from 'node:child_process';
import { once } from 'node:events';
import { availableParallelism } from 'node:os';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { checkEvaluators } from './evaluators/play-evaluators';
import { checkDays } from './incidents/play-days';
import { describeFailure } from './many-traces';
import { checkNight } from './night/random-nights';
import { runSeed } from './run-trace';
import { checkTwins } from './twins/play-twins';

/** Sent by a process after each trace. */
interface Played {
  readonly seed: number;
  /** Violations and the events before them, or null if there are none. */
  readonly report: string | null;
}

const PROGRESS_INTERVAL_MS = 60_000;

/** Objects of a trace live shortly. More space for new ones saves garbage collections. */
const execArgv = ['--max-semi-space-size=32'];

/** Plays a seed of each model that has a flag. Returns a report of the failure, or null if there is none. */
const CHECKS = {
  exact: (seed: number) => checkTrace(seed, true),
  nights: checkNight,
  evaluators: checkEvaluators,
  incidents: checkDays,
  twins: checkTwins,
};

const { values } = parseArgs({
  options: {
    traces: { type: 'string', default: '10000' },
    seed: { type: 'string' },
    jobs: { type: 'string', default: String(availableParallelism()) },
    exact: { type: 'boolean', default: false },
    nights: { type: 'boolean', default: false },
    evaluators: { type: 'boolean', default: false },
    incidents: { type: 'boolean', default: false },
    twins: { type: 'boolean', default: false },
    part: { type: 'string' },
  },
});
const [traces, jobs] = [Number(values.traces), Number(values.jobs)];
const first = Number(values.seed ?? Math.floor(Math.random() * 2 ** 30));
const model = (Object.keys(CHECKS) as (keyof typeof CHECKS)[]).find((name) => values[name]);

if (values.part === undefined) await playAll();
else await playPart(Number(values.part));

/** Each process gets a range of seeds. Taking turns would give one of them all storms, whose seeds are even. */
async function playAll(): Promise<void> {
  console.log(`${traces} traces from seed ${first} on, in ${jobs} processes`);
  const beganMs = performance.now();
  const failed: number[] = [];
  let played = 0;
  const printProgress = (): void => {
    const seconds = (performance.now() - beganMs) / 1_000;
    console.log(`${played} of ${traces} after ${seconds.toFixed(0)} s, ${failed.length} failed ${failed.join(' ')}`);
  };
  const progressTimer = setInterval(printProgress, PROGRESS_INTERVAL_MS);
  const file = fileURLToPath(import.meta.url);
  const parts = Array.from({ length: jobs }, async (_, part) => {
    const child = fork(file, [...process.argv.slice(2), `--seed=${first}`, `--part=${part}`], { execArgv });
    child.on('message', ({ seed, report }: Played) => {
      played++;
      if (report === null) return;
      failed.push(seed);
      console.log(`${report}\n${describeReplay(seed)}\n`);
    });
    await once(child, 'exit');
  });
  await Promise.all(parts);
  clearInterval(progressTimer);
  printProgress();
  process.exitCode = failed.length > 0 || played < traces ? 1 : 0;
}

async function playPart(part: number): Promise<void> {
  // A trace throws hundreds of errors whose stacks no one reads.
  Error.stackTraceLimit = 0;
  const check = model === undefined ? checkTrace : CHECKS[model];
  const getFirstSeed = (index: number): number => first + Math.floor((traces * index) / jobs);
  for (let seed = getFirstSeed(part); seed < getFirstSeed(part + 1); seed++) {
    const report = await check(seed).catch((error: unknown) => `seed ${seed} throws ${String(error)}`);
    process.send?.({ seed, report } satisfies Played);
  }
  process.disconnect?.();
}

function describeReplay(seed: number): string {
  const flag = model === undefined ? '' : ` --${model}`;
  return `To replay it, run: npm run model --${flag} --seed ${seed} --traces 1`;
}

async function checkTrace(seed: number, isExact = false): Promise<string | null> {
  const verdict = await runSeed(seed, isExact);
  return verdict.found.length > 0 ? describeFailure(verdict) : null;
}
