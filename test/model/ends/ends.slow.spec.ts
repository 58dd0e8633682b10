import { isThorough } from '@tocsin/common/testing/random-runs';
import { describe, expect, it } from 'vitest';
import { KINDS, randomHistory } from './history';
import { type Ends, playHistory } from './play-history';

/** At most this part of the wrong ends that Prometheus sends in the same histories. */
const MAX_WRONG = 0.02;

const seeds = isThorough() ? [1, 2, 3] : [1];

describe('"resolved" in random histories', () => {
  const wrong = { prometheus: 0, tocsin: [] as string[] };

  it.each(KINDS)('is sent for what has ended: %s', { timeout: 300_000 }, async (kind) => {
    for (const seed of seeds) {
      const history = randomHistory(kind, seed);
      const { prometheus, tocsin } = await playHistory(history);
      wrong.prometheus += prometheus.wrong.length;
      wrong.tocsin.push(...tocsin.wrong.map((end) => `${kind}, seed ${seed}: ${end}`));
      if (kind.endsWith('removed'))
        expect(longest(tocsin)).toBeLessThanOrEqual(2 * Math.max(history.scrapeMs, history.evaluationMs));
    }
  });

  it('is hardly ever sent for a problem that goes on', () => {
    expect(wrong.prometheus).toBeGreaterThan(50 * seeds.length);
    expect(wrong.tocsin.length, wrong.tocsin.join('\n')).toBeLessThanOrEqual(MAX_WRONG * wrong.prometheus);
  });
});

function longest({ lateMs }: Ends): number {
  return Math.max(0, ...lateMs);
}
