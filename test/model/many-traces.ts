import { explain, runSeed } from './run-trace';

/** Number of traces in a run: `long` with TOCSIN_LONG=1, `all` in `npm run test:all`, else `quick`. */
export interface Extent {
  readonly long: number;
  readonly all: number;
  readonly quick: number;
}

/** Timeout of a test, ms. */
export const LIMIT_MS = 3_600_000;

/** Number of traces between two progress messages. */
const PROGRESS_EVERY = 500;

/** Traces with faults that show a bug which is not mended yet. Remove a seed when its trace passes. */
const KNOWN_BUGS: ReadonlyMap<number, string> = new Map();

/** Consecutive seeds. TOCSIN_SEED selects a single one. Long runs start with a random seed, others with 1, so that their result is
 *  always the same. */
export function seedsOf({ long, all, quick }: Extent): { first: number; count: number } {
  const given = process.env['TOCSIN_SEED'];
  const isLong = process.env['TOCSIN_LONG'] === '1';
  const first = Number(given ?? (isLong ? Math.floor(Math.random() * 2 ** 30) : 1));
  const count = given !== undefined ? 1 : isLong ? long : process.env['TOCSIN_TEST_ALL'] === '1' ? all : quick;
  return { first, count };
}

/** Throws a report of the first trace that fails. */
export async function playMany(isExact: boolean, extent: Extent): Promise<void> {
  const { first, count } = seedsOf(extent);
  for (let seed = first; seed < first + count; seed++) {
    const verdict = await runSeed(seed, isExact);
    const bug = isExact ? undefined : KNOWN_BUGS.get(seed);
    if (bug !== undefined && verdict.found.length === 0) throw new Error(`trace ${seed} passes: it is no known bug`);
    if (bug !== undefined) console.log(`trace ${seed} fails, a known bug: ${bug}`);
    else if (verdict.found.length > 0) throw new Error(await reportOf(verdict));
    if ((seed + 1 - first) % PROGRESS_EVERY === 0) console.log(`${seed + 1 - first} of ${count} traces passed`);
  }
  console.log(`${count} traces from seed ${first} on passed`);
}

/** The violations, the seed to reproduce them, and the events of a shorter trace that also fails. */
export async function reportOf(failed: Awaited<ReturnType<typeof runSeed>>): Promise<string> {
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
