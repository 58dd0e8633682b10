/** Returns how many random cases a test should try: all in `test:all`, half in `test:rest`, and a tenth otherwise. */
export function randomRuns(all: number): number {
  const tier = process.env['TOCSIN_TEST_TIER'];
  if (tier === 'all') return all;
  return Math.ceil(all / (tier === 'rest' ? 2 : 10));
}

/** Returns whether this is `npm run test:all` or a long run. Both cover more than CI does. */
export function isThorough(): boolean {
  return process.env['TOCSIN_TEST_TIER'] === 'all' || process.env['TOCSIN_LONG'] === '1';
}

/**
 * Returns the seed for a random test: `TOCSIN_SEED` if set, a random one in thorough runs, and otherwise `fixed`, which
 * keeps CI deterministic.
 */
export function testSeed(fixed = 1): number {
  return Number(process.env['TOCSIN_SEED'] ?? (isThorough() ? Math.floor(Math.random() * 2 ** 30) : fixed));
}

/** Returns one seed per test case. If `TOCSIN_SEED` is set, returns only that seed. */
export function testSeeds(count: number): number[] {
  const first = testSeed();
  return Array.from({ length: process.env['TOCSIN_SEED'] === undefined ? count : 1 }, (_, at) => first + at);
}
