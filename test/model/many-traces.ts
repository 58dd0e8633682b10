import { randomRuns, testSeeds } from '@tocsin/common/testing/random-runs';
import { explain, runSeed } from './run-trace';

/** Number of traces in a run: `long` with TOCSIN_LONG=1, else `randomRuns(all)`. */
export interface Extent {
  readonly long: number;
  readonly all: number;
}

/** Timeout of a test, ms. */
export const LIMIT_MS = 3_600_000;

/** Number of traces between two progress messages. */
const PROGRESS_EVERY = 500;

/** Traces with faults that show a bug which is not mended yet. Remove a seed when its trace passes. */
const KNOWN_BUGS: ReadonlyMap<number, string> = new Map();

export function listSeeds({ long, all }: Extent): number[] {
  return testSeeds(process.env['TOCSIN_LONG'] === '1' ? long : randomRuns(all));
}

/** Throws a report of the first trace that fails. */
export async function playMany(isExact: boolean, extent: Extent): Promise<void> {
  const seeds = listSeeds(extent);
  for (const [at, seed] of seeds.entries()) {
    const verdict = await runSeed(seed, isExact);
    const bug = isExact ? undefined : KNOWN_BUGS.get(seed);
    if (bug !== undefined && verdict.found.length === 0) throw new Error(`trace ${seed} passes: it is no known bug`);
    if (bug !== undefined) console.log(`trace ${seed} fails, a known bug: ${bug}`);
    else if (verdict.found.length > 0) throw new Error(await describeFailure(verdict));
    if ((at + 1) % PROGRESS_EVERY === 0) console.log(`${at + 1} of ${seeds.length} traces passed`);
  }
  console.log(`${seeds.length} traces from seed ${seeds[0]} on passed`);
}

/** Describes a failed trace: its violations, its seed, and the events of a shorter trace that also fails. */
export async function describeFailure(failed: Awaited<ReturnType<typeof runSeed>>): Promise<string> {
  const { scenario, found, events } = await explain(failed);
  return [
    `trace ${failed.scenario.seed} failed (reproduce it with TOCSIN_SEED=${failed.scenario.seed}):`,
    ...failed.found,
    '',
    'with fewer actions:',
    ...found,
    JSON.stringify({ ...scenario, actions: undefined }),
    ...events,
  ].join('\n');
}
