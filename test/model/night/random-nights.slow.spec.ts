import { isThorough, randomRuns, testSeeds } from '@tocsin/common/testing/random-runs';
import { describe, it } from 'vitest';
import { LIMIT_MS } from '../many-traces';
import { checkNight } from './random-nights';

describe('random nights', () => {
  it('keep all promises', { timeout: LIMIT_MS }, async () => {
    for (const seed of testSeeds(randomRuns(isThorough() ? 500 : 100))) {
      const report = await checkNight(seed);
      if (report !== null) throw new Error(`${report}\nreproduce it with TOCSIN_SEED=${seed}`);
    }
  });
});
