import { describe, expect, it } from 'vitest';
import { NO_RECORD } from '../../storage/notifications/notification-record';
import { getFlushTimeMs } from './flush';

describe('getFlushTimeMs', () => {
  it.each([
    ['now without records', [], 100_000],
    ['now after an earlier decision', [99_000, 100_000], 100_000],
    ['the time of a decision by a notifier whose clock is ahead', [99_000, 100_800], 100_800],
    ['now after a decision made before the clock was set back', [160_000], 100_000],
  ])('is %s', (_, decidedMs, expected) => {
    const records = new Map(decidedMs.map((sequence, index) => [`team/webhook/${index}`, { ...NO_RECORD, sequence }]));
    expect(getFlushTimeMs({ byIntegration: records, escalation: null }, 100_000)).toBe(expected);
  });
});
