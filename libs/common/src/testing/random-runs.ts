/** Returns how many random cases a test should try: all in `test:all`, half in `test:rest`, and a tenth otherwise. */
export function randomRuns(all: number): number {
  if (process.env['TOCSIN_TEST_REST'] === '1') return Math.ceil(all / 2);
  return process.env['TOCSIN_TEST_ALL'] === '1' ? all : Math.ceil(all / 10);
}

/** Returns whether this is `npm run test:all` or a long run. Both cover more than CI does. */
export function isThorough(): boolean {
  return process.env['TOCSIN_TEST_THOROUGH'] === '1' || process.env['TOCSIN_LONG'] === '1';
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
