import { OUTCOME, type SampleOutcome, type SeriesSink } from '@tocsin/series-store/series-sink';
import { describe, expect, it } from 'vitest';
import { storeRuleSamples } from './recording.service';

describe('storeRuleSamples', () => {
  it.each<[SampleOutcome, string | undefined]>([
    [OUTCOME.stored, undefined],
    [OUTCOME.duplicate, undefined],
    [OUTCOME.outOfOrder, 'out of order sample, older than the last one'],
    [OUTCOME.tooOld, 'too old sample, older than the store accepts'],
    [OUTCOME.tooNew, 'out of bounds, too far in the future'],
  ])('says why a sample was not stored: outcome %i', (outcome, reason) => {
    const sink: SeriesSink = {
      getOrCreateSeries: () => 0,
      has: () => true,
      append: () => ({ ok: true, outcomes: [outcome] }),
    };
    expect(storeRuleSamples([{ labels: { __name__: 'a' }, value: 1, atMs: 0 }], sink).get(0)).toBe(reason);
    expect(storeRuleSamples([{ labels: { __name__: 'a' }, value: 'stale', atMs: 0 }], sink).size).toBe(0);
  });
});
