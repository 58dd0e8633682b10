import { describe, expect, it } from 'vitest';
import { encodeResult, MAX_RESULT_BYTES } from './encode-result';

const range = (length: number) => Array.from({ length }, (_, n) => n);
/** Control characters take six bytes each in JSON. */
const HUGE_LABELS = Object.fromEntries(range(300).map((n) => [`${n}${'\x01'.repeat(500)}`, '\x01'.repeat(500)]));

describe('encodeResult', () => {
  it('leaves a small result as it is', () => {
    expect(encodeResult({ leftOut: [], total: 1, alerts: [{ a: null }] })).toBe('{"total":1,"alerts":[{"a":null}]}');
  });

  it.each([
    ['a long list', { alerts: range(100).map(() => 'é'.repeat(500)) }, /^alerts after the first \d+$/],
    ['a long text', { summary: '😀'.repeat(100_000) }, /^the rest of each text/],
    ['many labels', { labels: Object.fromEntries(range(5_000).map((n) => [`l${n}`, 'a'])) }, /^labels after the first/],
    ['the worst labels', { labels: HUGE_LABELS, matching: [{ labels: HUGE_LABELS }] }, /^labels after the first/],
  ])('cuts %s to the limit, and says so', (_, result, note) => {
    const text = encodeResult({ ...result, leftOut: ['older events'] });
    expect(Buffer.byteLength(text)).toBeLessThanOrEqual(MAX_RESULT_BYTES);
    expect(JSON.parse(text).leftOut).toEqual(expect.arrayContaining(['older events', expect.stringMatching(note)]));
  });

  it('does not look at the items that are far beyond the limit', () => {
    const seen = new Set<number>();
    const alerts = range(100).map((n) => ({
      get labels() {
        seen.add(n);
        return HUGE_LABELS;
      },
    }));
    encodeResult({ alerts });
    expect(seen.size).toBeLessThan(5);
  });

  it('cuts one long text instead of dropping the items after it', () => {
    const { alerts } = JSON.parse(encodeResult({ alerts: ['a'.repeat(1_000_000), ...range(50)] }));
    expect(alerts).toHaveLength(51);
  });
});
