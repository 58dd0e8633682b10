import { describe, expect, it } from 'vitest';
import { compareCounts, summarizeDifference } from './comparison-texts';

describe('summarizeDifference', () => {
  it.each([
    ['active in db {}', 'inhibited in db {}', 'Active in Alertmanager. Tocsin would have inhibited it.'],
    ['silenced in a in b {}', 'active in db {}', 'Silenced in Alertmanager. Tocsin would not have suppressed it.'],
  ])('describes "%s" against "%s"', (alertmanager, tocsin, summary) => {
    expect(summarizeDifference({ at: '', subject: '', kind: 'suppression', alertmanager, tocsin })).toBe(summary);
  });
});

describe('compareCounts', () => {
  it.each([
    [212, 209, '3 fewer'],
    [1, 2, '1 more'],
    [96, 96, 'Same'],
  ])('compares %i with %i', (alertmanager, tocsin, text) => {
    expect(compareCounts({ alertmanager, tocsin })).toBe(text);
  });
});
