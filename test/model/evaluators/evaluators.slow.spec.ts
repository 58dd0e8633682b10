import { describe, expect, it } from 'vitest';
import { LIMIT_MS, listSeeds } from '../many-traces';
import { checkEvaluators } from './play-evaluators';

describe('evaluators with shared state', () => {
  it(
    'fire when "for" is met, resolve nothing wrongly, and revive nothing, through the queue and its HTTP fallback',
    async () => {
      const seeds = listSeeds({ long: 3_000, all: 40 });
      for (const seed of seeds) expect(await checkEvaluators(seed)).toBeNull();
    },
    LIMIT_MS,
  );
});
