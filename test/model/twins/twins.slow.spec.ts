import { describe, it } from 'vitest';
import { LIMIT_MS, listSeeds } from '../many-traces';
import { checkTwins } from './play-twins';

describe('with random rules, series, and edits', () => {
  it("the evaluator departs from Prometheus's logic only on evidence", { timeout: LIMIT_MS }, async () => {
    for (const seed of listSeeds({ long: 1_000, all: 200 })) {
      const report = await checkTwins(seed);
      if (report !== null) throw new Error(`${report}\nreproduce it with TOCSIN_SEED=${seed}`);
    }
  });
});
