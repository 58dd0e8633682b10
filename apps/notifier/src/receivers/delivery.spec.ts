import { describe, expect, it } from 'vitest';
import { DEFAULT_LIMITS, getAttemptTimeoutMs, getDeliveryDeadlineMs, mergeLimits, shareLimits } from './delivery';

describe('mergeLimits', () => {
  it('prefers the limits of the integration to the global ones, and those to the defaults', () => {
    const global = { maxInFlight: 7, retryForMs: 60_000 };
    expect(mergeLimits(global, { maxInFlight: 2 })).toEqual({ ...DEFAULT_LIMITS, maxInFlight: 2, retryForMs: 60_000 });
  });
});

describe('shareLimits', () => {
  it.each([
    ['gives a single notifier the whole rate', 1, { perSecond: 4, burst: 10 }],
    ['halves the rate for two notifiers', 2, { perSecond: 2, burst: 5 }],
    ['leaves each notifier a burst of at least one', 40, { perSecond: 0.1, burst: 1 }],
  ])('%s', (_, notifiers, rate) => {
    const limits = { ...DEFAULT_LIMITS, rate: { perSecond: 4, burst: 10 } };
    expect(shareLimits(limits, notifiers)).toEqual({ ...limits, rate });
  });
});

describe('getDeliveryDeadlineMs', () => {
  it.each([
    ['is the group interval away', 300_000, null, 300_000],
    ['is at least ten seconds away', 1_000, null, 10_000],
    ['follows `retry_for`', 300_000, 2_000, 2_000],
  ])('%s', (_, groupIntervalMs, retryForMs, budgetMs) =>
    expect(getDeliveryDeadlineMs(1_000, groupIntervalMs, { ...DEFAULT_LIMITS, retryForMs })).toBe(1_000 + budgetMs),
  );
});

describe('getAttemptTimeoutMs', () => {
  it.each([
    ['lasts until the deadline', {}, { deadlineMs: 299_990, kind: 'alerts' }, 300_000],
    ['is at least ten seconds', {}, { deadlineMs: 5, kind: 'alerts' }, 10_000],
    [
      'is the configured timeout',
      { attemptTimeoutMs: 2_000 },
      { deadlineMs: 300_000, kind: 'page', keepsConfiguredPriority: false, pagedAtMs: 0 },
      2_000,
    ],
    [
      'is 30 seconds for a page',
      {},
      { deadlineMs: 300_000, kind: 'page', keepsConfiguredPriority: false, pagedAtMs: 0 },
      30_000,
    ],
    ['is 30 seconds for an update', {}, { deadlineMs: 300_000, kind: 'update' }, 30_000],
  ] as const)('%s', (_, own, pending, timeoutMs) => {
    expect(getAttemptTimeoutMs(mergeLimits({}, own), pending, 300_000, 0)).toBe(timeoutMs);
  });
});
