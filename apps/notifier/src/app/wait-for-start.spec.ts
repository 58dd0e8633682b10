import { nullLog } from '@tocsin/common/log/log';
import { FakeClock } from '@tocsin/common/testing/fake-clock';
import { describe, expect, it } from 'vitest';
import { waitUnlessRedisIsDown } from './wait-for-start.service';

/** Begins to wait for a start during which Redis hasn't responded yet. */
function beginStart() {
  const clock = new FakeClock();
  const start = Promise.withResolvers<void>();
  const seen = { hasReturned: false, errors: [] as string[] };
  const log = { ...nullLog, error: (message: string) => void seen.errors.push(message) };
  const waiting = waitUnlessRedisIsDown(start.promise, () => true, { clock, log, redisOutageGraceMs: 30_000 });
  void waiting.then(() => (seen.hasReturned = true));
  return { clock, seen, finishStart: start.resolve };
}

describe('waitUnlessRedisIsDown', () => {
  it('returns with an error in the log if Redis is unavailable for two seconds', async () => {
    const { clock, seen } = beginStart();
    await clock.advance(2_000);
    expect(seen).toEqual({ hasReturned: true, errors: ['Redis unavailable: waiting for it'] });
  });

  it('keeps waiting after the event loop was blocked', async () => {
    const { clock, seen, finishStart } = beginStart();
    // No timer fires while the event loop is blocked.
    clock.set(clock.nowMs() + 10_000);
    await clock.advance(1_200);
    expect(seen.hasReturned).toBe(false);

    finishStart();
    await clock.advance(0);
    expect(seen).toEqual({ hasReturned: true, errors: [] });
  });
});
