import { describe, it } from 'vitest';
import { LIMIT_MS, listSeeds } from '../many-traces';
import { checkDays } from './play-days';

describe('on random days', () => {
  it('every open alert has a triggered incident', { timeout: LIMIT_MS }, async () => {
    for (const seed of listSeeds({ long: 1_000, all: 120 })) {
      const report = await checkDays(seed);
      if (report !== null) throw new Error(`${report}\nreproduce it with TOCSIN_SEED=${seed}`);
    }
  });
});
