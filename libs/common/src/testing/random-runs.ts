/** How many random cases a test tries: a tenth in `npm test`, else all of them. */
export function randomRuns(all: number): number {
  return process.env['TOCSIN_TEST_ALL'] === '1' ? all : Math.ceil(all / 10);
}

/** Whether this is `npm run test:all` or a long run, which try what CI does not. */
export function isThorough(): boolean {
  return process.env['TOCSIN_TEST_THOROUGH'] === '1' || process.env['TOCSIN_LONG'] === '1';
}

/** The seed of a random test: TOCSIN_SEED, a new one in thorough runs, else `fixed`, so that chance does not decide in CI. */
export function testSeed(fixed = 1): number {
  return Number(process.env['TOCSIN_SEED'] ?? (isThorough() ? Math.floor(Math.random() * 2 ** 30) : fixed));
}

/** Seeds for a test that has one for each case. TOCSIN_SEED selects a single case. */
export function testSeeds(count: number): number[] {
  const first = testSeed();
  return Array.from({ length: process.env['TOCSIN_SEED'] === undefined ? count : 1 }, (_, at) => first + at);
}
