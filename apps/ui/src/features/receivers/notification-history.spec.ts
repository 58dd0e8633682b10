import type { NotificationHour } from '@tocsin/api/timeline';
import { describe, expect, it } from 'vitest';
import { clearExpiredPause, describeCounts, buildHourBars, sumByHour } from './notification-history';

const hour = (from: string, sent: number, retried = 0, failed = 0): NotificationHour => ({
  from: `2026-01-0${from}:00:00.000Z`,
  sent,
  retried,
  failed,
});

describe('buildHourBars', () => {
  const nowMs = Date.parse('2026-01-02T14:30:00Z');

  it('puts each hour in its place, and leaves out those that are too old', () => {
    const bars = buildHourBars([hour('1T14', 1), hour('1T15', 1), hour('2T14', 1)], nowMs);
    expect(bars.map(({ index }) => index)).toEqual([0, 23]);
  });

  it('stacks outcomes on a common scale', () => {
    const [low, high] = buildHourBars([hour('2T13', 4), hour('2T14', 6, 2, 2)], nowMs);
    expect(low?.parts).toEqual([{ kind: 'sent', y: 10, height: 10 }]);
    expect(high).toMatchObject({
      text: '6 sent (2 retried), 2 failed',
      parts: [
        { kind: 'failed', y: 15, height: 5 },
        { kind: 'retried', y: 10, height: 5 },
        { kind: 'sent', y: 0, height: 10 },
      ],
    });
  });

  it('shows one failure among many notifications', () => {
    const [bar] = buildHourBars([hour('2T14', 5_000, 0, 1)], nowMs);
    expect(bar?.parts[0]).toMatchObject({ kind: 'failed', height: 2.5 });
  });
});

describe('describeCounts', () => {
  it.each([
    ['3 sent', [hour('2T13', 1), hour('2T14', 2)]],
    ['2 sent (1 retried)', [hour('2T14', 2, 1)]],
    ['2 failed', [hour('2T14', 0, 0, 2)]],
    ['2 sent, 1 failed', [hour('2T13', 2), hour('2T14', 0, 0, 1)]],
  ])('is "%s"', (text, hours) => expect(describeCounts(hours)).toBe(text));
});

describe('sumByHour', () => {
  it('adds up the entries for the same hour', () => {
    const hours = [hour('1T01', 1, 1), hour('1T02', 5), hour('1T01', 2, 0, 3)];
    expect(sumByHour(hours)).toEqual([hour('1T01', 3, 1, 3), hour('1T02', 5)]);
  });
});

describe('clearExpiredPause', () => {
  it('announces no attempt for a time that has passed', () => {
    const paused = { pausedUntil: '2026-12-22T08:46:33Z' } as Parameters<typeof clearExpiredPause>[0];
    expect(clearExpiredPause(paused, Date.parse('2026-12-22T08:46:00Z')).pausedUntil).toBe(paused.pausedUntil);
    expect(clearExpiredPause(paused, Date.parse('2026-12-22T08:47:00Z')).pausedUntil).toBeNull();
  });
});
