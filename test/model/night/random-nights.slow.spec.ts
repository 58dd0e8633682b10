import { describe, it } from 'vitest';
import { LIMIT_MS, listSeeds } from '../many-traces';
import { checkNight } from './random-nights';

describe('random nights', () => {
  it('keep all promises', { timeout: LIMIT_MS }, async () => {
    for (const seed of listSeeds({ long: 500, all: 100 })) {
      const report = await checkNight(seed);
      if (report !== null) throw new Error(`${report}\nreproduce it with TOCSIN_SEED=${seed}`);
    }
  });
});
