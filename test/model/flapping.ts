import type { Random } from '../support/random';

/** The rhythm of a Redis that fails on and off. It begins with a failure. */
export interface Flapping {
  readonly downMs: number;
  readonly upMs: number;
}

/** Returns a rhythm whose recoveries are too short for an instance to catch up on its work. */
export function randomFlapping(random: Random): Flapping {
  return { downMs: random.pick([1_500, 4_000, 8_000]), upMs: random.pick([1_100, 2_000, 3_000]) };
}

/** Returns whether a failing Redis works for the moment, `elapsedMs` after its first failure. */
export function isBrieflyUp(flapping: Flapping | undefined, elapsedMs: number): boolean {
  return flapping !== undefined && elapsedMs % (flapping.downMs + flapping.upMs) >= flapping.downMs;
}
