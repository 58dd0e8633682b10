import { afterEach, describe, expect, it, vi } from 'vitest';
import { getDayPosition, getLastNight, midnights } from './days';

afterEach(() => void vi.unstubAllEnvs());

describe('midnights', () => {
  it('follows clock changes of the time zone', () => {
    vi.stubEnv('TZ', 'Europe/Berlin');
    const days = midnights(Date.parse('2026-10-23T12:00:00+02:00'), 'browser', 7);
    expect(days.map((ms) => new Date(ms).toISOString())).toEqual([
      ...['22', '23', '24'].map((day) => `2026-10-${day}T22:00:00.000Z`),
      ...['25', '26', '27', '28', '29'].map((day) => `2026-10-${day}T23:00:00.000Z`),
    ]);
    expect(getDayPosition(days, Date.parse('2026-10-24T00:00:00+02:00'))).toBe(1);
    expect(getDayPosition(days, Date.parse('2026-10-28T00:00:00+01:00'))).toBe(5);
    expect(getDayPosition(days, Date.parse('2026-10-28T12:00:00+01:00'))).toBe(5.5);
  });
});

describe('getDayPosition', () => {
  it('is clamped to the first and last midnight', () => {
    const days = midnights(Date.UTC(2026, 0, 31, 5), 'utc', 2);
    expect(days).toEqual([Date.UTC(2026, 0, 31), Date.UTC(2026, 1, 1), Date.UTC(2026, 1, 2)]);
    expect([0, Date.UTC(2026, 1, 2), Infinity].map((ms) => getDayPosition(days, ms))).toEqual([0, 2, 2]);
  });
});

describe('getLastNight', () => {
  it.each(['03:12', '08:40', '23:00'])('at %s is the night that ends on this day', (time) => {
    const night = { fromMs: Date.parse('2025-12-31T18:00Z'), toMs: Date.parse('2026-01-01T08:00Z') };
    expect(getLastNight(Date.parse(`2026-01-01T${time}Z`), 'utc')).toEqual(night);
  });
});
