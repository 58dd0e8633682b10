import { describe, expect, it } from 'vitest';
import type { RuleSample } from '@tocsin/promql-engine/metrics-store';
import { BuiltInSeriesWriter } from './built-in-series-writer.client';
import type { SeriesSample } from './series-writer';

/** Refuses samples with these names. */
function aSource(...refused: readonly string[]) {
  const stored: RuleSample[] = [];
  return {
    stored,
    write: async (samples: readonly RuleSample[]) => {
      const value = new Map<number, string>();
      for (const [at, sample] of samples.entries()) {
        const name = sample.labels['__name__'] ?? '';
        if (refused.includes(name)) value.set(at, `no ${name}`);
        else stored.push(sample);
      }
      return { kind: 'done', value } as const;
    },
  };
}

const samples: readonly SeriesSample[] = [
  { labels: { __name__: 'a' }, value: 1, atMs: 0 },
  { labels: { __name__: 'b' }, value: 'stale', atMs: 0 },
];
const batch = { groupId: 'g', rules: [{ ruleId: 'r', samples }] };

describe('BuiltInSeriesWriter', () => {
  it('stores series', async () => {
    const source = aSource();
    expect(await new BuiltInSeriesWriter(source).write(batch)).toEqual({ kind: 'accepted' });
    expect(source.stored).toEqual(samples);
  });

  it('fails while the source is unavailable', async () => {
    const writer = new BuiltInSeriesWriter({ write: async () => ({ kind: 'unavailable', reason: 'why' }) });
    expect(await writer.write(batch)).toEqual({
      kind: 'failed',
      reasons: new Map([['r', 'built-in metrics store unavailable: why']]),
    });
  });

  it('says which rules have series that were not stored, and why', async () => {
    const histogram = { labels: { __name__: 'h' }, value: { count: 0, sum: 0, buckets: [] }, atMs: 0 };
    const rules = [
      { ruleId: 'q', samples: [histogram, ...samples] },
      { ruleId: 'r', samples: [{ labels: { __name__: 'c' }, value: 1, atMs: 0 }] },
      { ruleId: 's', samples },
    ];
    const reasons = new Map([['r', 'series not stored: no c']]);
    expect(await new BuiltInSeriesWriter(aSource('c')).write({ groupId: 'g', rules })).toEqual({
      kind: 'failed',
      reasons,
    });
  });
});
