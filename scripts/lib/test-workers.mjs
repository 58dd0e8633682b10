// How many test files run at the same time. Together, the two numbers must not exceed the 20 ranges of `freePort`.
import { availableParallelism } from 'node:os';

/** There are more workers than CPUs, because many tests spend their time waiting. */
export const TEST_WORKERS = Math.min(availableParallelism() + 2, 14);

/** The timed tests wait nearly all the time. */
export const TIMED_WORKERS = Math.min(availableParallelism() + 1, 6);
