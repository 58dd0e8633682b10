import { describe, expect, it } from 'vitest';
import { DEFAULT_LIMITS, type DeliveryLimits } from '../../../receivers/delivery';
import { DeliveryGate } from './delivery-gate';
import { BUSY, DELIVERED } from '../testing/delivery-fixture';

const limits = (own: Partial<DeliveryLimits>): DeliveryLimits => ({ ...DEFAULT_LIMITS, ...own });

describe('DeliveryGate, concurrency', () => {
  it('admits `max_in_flight` deliveries, and more when some have left', () => {
    const own = limits({ maxInFlight: 2 });
    const gate = new DeliveryGate();
    const [first] = [gate.enter(own, 0), gate.enter(own, 0)];
    expect(gate.capacity(own, 0)).toMatchObject({ max: 0, retryAtMs: null });
    expect(gate.leave(first)).toBe(true);
    expect(gate.capacity(own, 0)).toMatchObject({ max: 1 });
  });

  it('remembers when the default limit last left no room', () => {
    const gate = new DeliveryGate();
    gate.capacity(DEFAULT_LIMITS, 0);
    expect(gate.state(DEFAULT_LIMITS, 0).fullAtMs).toBeUndefined();
    for (let n = 0; n < 128; n++) gate.enter(DEFAULT_LIMITS, 0);
    for (const nowMs of [500, 1_000]) gate.capacity(DEFAULT_LIMITS, nowMs);
    expect(gate.state(DEFAULT_LIMITS, 1_000).fullAtMs).toBe(500);
  });

  it('notifies of a free place only if there was none before', () => {
    const gate = new DeliveryGate();
    const pass = gate.enter(DEFAULT_LIMITS, 0);
    expect(gate.capacity(DEFAULT_LIMITS, 0).max).toBe(127);
    expect(gate.leave(pass)).toBe(false);
  });

  it('waits a few milliseconds for more free places, so that deliveries are claimed together', () => {
    const gate = new DeliveryGate();
    const passes = Array.from({ length: 128 }, () => gate.enter(DEFAULT_LIMITS, 0));
    const leave = (count: number) => passes.splice(0, count).map((pass) => gate.leave(pass));
    expect(gate.capacity(DEFAULT_LIMITS, 0).max).toBe(0);
    expect(leave(1)).toEqual([true]);
    expect(gate.capacity(DEFAULT_LIMITS, 1)).toMatchObject({ max: 0, retryAtMs: 5 });
    expect(leave(30)).not.toContain(true);
    expect(gate.capacity(DEFAULT_LIMITS, 5).max).toBe(31);
    expect(gate.capacity(DEFAULT_LIMITS, 4)).toMatchObject({ max: 0, retryAtMs: 5 });
    expect(leave(2)).toEqual([true, false]);
    expect(gate.capacity(DEFAULT_LIMITS, 4).max).toBe(33);
  });
});

describe('DeliveryGate, rate limit', () => {
  const own = limits({ rate: { perSecond: 0.5, burst: 3 } });

  it('admits a burst, then returns when the next attempt is allowed', () => {
    const gate = new DeliveryGate();
    expect(gate.capacity(own, 0).max).toBe(3);
    for (let n = 0; n < 3; n++) gate.attempted(gate.enter(own, 0), DELIVERED, 0);
    expect(gate.capacity(own, 0)).toEqual({ max: 0, retryAtMs: 2_000, isRateLimited: true });
    expect(gate.capacity(own, 500)).toEqual({ max: 0, retryAtMs: 2_000, isRateLimited: false });
    expect(gate.capacity(own, 2_000).max).toBe(1);
    expect(gate.capacity(own, 60_000).max).toBe(3);
  });

  it('does not count deliveries without attempt', () => {
    const gate = new DeliveryGate();
    for (let n = 0; n < 3; n++) gate.leave(gate.enter(own, 0));
    expect(gate.capacity(own, 0).max).toBe(3);
  });

  it('admits a delivery exactly at the returned time, at any rate', () => {
    for (const perSecond of [0.1, 0.3, 1 / 3, 0.7, 3, 7, 33, 1_000]) {
      const odd = limits({ rate: { perSecond, burst: 1 } });
      const gate = new DeliveryGate();
      let nowMs = Date.UTC(2026, 0, 1);
      for (let n = 0; n < 50; n++) {
        const { max, retryAtMs } = gate.capacity(odd, nowMs);
        expect(max, `${perSecond} per second, call ${n}`).toBe(n % 2 === 0 ? 1 : 0);
        if (max > 0) gate.attempted(gate.enter(odd, nowMs), DELIVERED, nowMs);
        nowMs = retryAtMs ?? nowMs;
      }
    }
  });
});

describe('DeliveryGate, slow attempts', () => {
  it('admits more deliveries after one second, up to 4,096', () => {
    const gate = new DeliveryGate();
    for (let nowMs = 0; nowMs < 32_000; nowMs += 1_000) {
      expect(gate.capacity(DEFAULT_LIMITS, nowMs).max).toBe(128);
      for (let count = 0; count < 128; count++) gate.enter(DEFAULT_LIMITS, nowMs);
      expect(gate.capacity(DEFAULT_LIMITS, nowMs + 999)).toMatchObject({ max: 0, retryAtMs: nowMs + 1_000 });
    }
    expect(gate.capacity(DEFAULT_LIMITS, 60_000)).toMatchObject({ max: 0, retryAtMs: null });
  });

  it('counts them toward a configured `max_in_flight`', () => {
    const own = limits({ maxInFlight: 1 });
    const gate = new DeliveryGate();
    gate.enter(own, 0);
    expect(gate.capacity(own, 60_000).max).toBe(0);
  });
});

describe('DeliveryGate, `Retry-After`', () => {
  const asksFor = (retryAfterMs: number) => ({ ...BUSY, retryAfterMs });

  it('admits no delivery until then', () => {
    const gate = new DeliveryGate();
    const passes = [gate.enter(DEFAULT_LIMITS, 0), gate.enter(DEFAULT_LIMITS, 0)];
    gate.attempted(passes[0]!, asksFor(60_000), 0);
    gate.attempted(passes[1]!, asksFor(30_000), 10_000);
    for (const pass of passes) gate.leave(pass);
    expect(gate.capacity(DEFAULT_LIMITS, 59_999)).toMatchObject({ max: 0, retryAtMs: 60_000 });
    expect(gate.capacity(DEFAULT_LIMITS, 60_000).max).toBe(128);
  });

  it('waits five minutes at most', () => {
    const gate = new DeliveryGate();
    gate.attempted(gate.enter(DEFAULT_LIMITS, 0), asksFor(86_400_000), 0);
    expect(gate.capacity(DEFAULT_LIMITS, 1)).toMatchObject({ max: 0, retryAtMs: 300_000 });
  });
});

describe('DeliveryGate, after the clock was set back', () => {
  const dayMs = 86_400_000;
  it.each([
    ['a rate limit', limits({ rate: { perSecond: 1 / 30, burst: 1 } }), DELIVERED],
    ['a wait that the receiver requested', DEFAULT_LIMITS, { ...BUSY, retryAfterMs: 30_000 }],
  ])('does not prolong %s', (_, own, outcome) => {
    const gate = new DeliveryGate();
    const pass = gate.enter(own, dayMs);
    gate.attempted(pass, outcome, dayMs);
    gate.leave(pass);
    expect(gate.capacity(own, dayMs).max).toBe(0);
    expect(gate.capacity(own, 0).max).toBe(0);
    expect(gate.capacity(own, 30_000).max).toBeGreaterThan(0);
  });
});
