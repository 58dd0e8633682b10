import { describe, expect, it } from 'vitest';
import { type Span, listSpans } from './interval-spans';
import { containsTime, type TimeInterval } from './time-interval';

const ALWAYS: TimeInterval = {
  times: null,
  weekdays: null,
  daysOfMonth: null,
  months: null,
  years: null,
  location: null,
};
const MINUTE_MS = 60_000;
const DAY_MS = 1_440 * MINUTE_MS;
const at = (text: string): number => Date.parse(text);

describe('listSpans', () => {
  it.each<[string, Partial<TimeInterval>]>([
    ['office hours', { times: [{ begin: 540, end: 1_020 }], weekdays: [{ begin: 1, end: 5 }] }],
    ['a few minutes', { times: [{ begin: 607, end: 611 }], location: 'Asia/Kathmandu' }],
    ['the night when clocks go back', { times: [{ begin: 60, end: 180 }], location: 'Europe/Berlin' }],
    ['the last day of the month', { daysOfMonth: [{ begin: -1, end: -1 }], location: 'America/New_York' }],
    ['an interval until midnight', { times: [{ begin: 1_380, end: 1_440 }], location: 'Australia/Adelaide' }],
  ])('finds all periods of %s', (_, fields) => {
    const element = { ...ALWAYS, ...fields };
    const fromMs = at('2026-10-23T10:07:00Z');
    const toMs = fromMs + 9 * DAY_MS;
    const spans = listSpans([element], fromMs, toMs);
    expect(spans.length).toBeGreaterThan(0);
    expect(spans).toEqual(byMinute(element, fromMs, toMs));
  });

  it('joins adjacent elements', () => {
    const morning = { ...ALWAYS, times: [{ begin: 0, end: 720 }] };
    const evening = { ...ALWAYS, times: [{ begin: 720, end: 1_440 }] };
    const fromMs = at('2026-01-01T00:00:00Z');
    expect(listSpans([morning, evening], fromMs, fromMs + DAY_MS)).toEqual([{ fromMs, toMs: fromMs + DAY_MS }]);
    expect(listSpans([], fromMs, fromMs + DAY_MS)).toEqual([]);
  });
});

/** Checks each minute. */
function byMinute(element: TimeInterval, fromMs: number, toMs: number): Span[] {
  const spans: Span[] = [];
  let sinceMs: number | null = null;
  for (let atMs = fromMs; atMs <= toMs; atMs += MINUTE_MS) {
    const isIn = atMs < toMs && containsTime(element, atMs);
    if (isIn) sinceMs ??= atMs;
    else if (sinceMs !== null) {
      spans.push({ fromMs: sinceMs, toMs: atMs });
      sinceMs = null;
    }
  }
  return spans;
}
