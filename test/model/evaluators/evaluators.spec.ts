import { describe, expect, it } from 'vitest';
import { LIMIT_MS, seedsOf } from '../many-traces';
import { reportOfEvaluators } from './play-evaluators';

describe('evaluators with shared state', () => {
  it(
    'fire when "for" is met, resolve nothing wrongly, and revive nothing, through the queue and its HTTP fallback',
    async () => {
      const seeds = seedsOf({ long: 3_000, all: 40, quick: 6 });
      for (const seed of seeds) expect(await reportOfEvaluators(seed)).toBeNull();
    },
    LIMIT_MS,
  );
});
