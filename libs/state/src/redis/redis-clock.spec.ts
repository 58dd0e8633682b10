import { nullLog } from '@tocsin/common/log/log';
import { FakeClock, settle } from '@tocsin/common/testing/fake-clock';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { RedisClock, type RedisClockOptions } from './redis-clock';

/** The time of the test. Redis is exact, the machine is ahead by `machineAheadMs`, and monotonic time starts at 5,000 ms. */
class World {
  machine = new FakeClock(1_000_000);
  /** Difference between the machine and Redis, in ms. */
  machineAheadMs = 30_000;
  /** Durations of the next round trips in ms: request and response. */
  trips: { there: number; back: number }[] = [];
  isDown = false;
  asked = 0;
  private elsewhereMs = 0;

  get redisMs(): number {
    return this.machine.nowMs() + this.elsewhereMs - this.machineAheadMs;
  }

  readonly monotonicMs = (): number => this.machine.nowMs() + this.elsewhereMs - 995_000;

  /** Sets the machine's clock; monotonic time and Redis do not change. */
  setMachine(aheadMs: number): void {
    this.machine.set(this.machine.nowMs() + aheadMs);
    this.elsewhereMs -= aheadMs;
  }

  readonly redis = {
    commands: {
      time: async (): Promise<[string, string]> => {
        this.asked++;
        if (this.isDown) throw new Error('connection lost');
        const { there, back } = this.trips.shift() ?? { there: 0, back: 0 };
        this.machine.set(this.machine.nowMs() + there);
        const atMs = this.redisMs;
        this.machine.set(this.machine.nowMs() + back);
        return [String(Math.floor(atMs / 1_000)), String((atMs % 1_000) * 1_000)];
      },
    },
  } as unknown as RedisClockOptions['redis'];
}

describe('RedisClock', () => {
  let world: World;
  let clock: RedisClock;

  beforeEach(() => {
    world = new World();
    clock = new RedisClock({ redis: world.redis, clock: world.machine, monotonicMs: world.monotonicMs, log: nullLog });
  });
  afterEach(() => clock.stop());

  it('returns the time of Redis, and the difference to the machine', async () => {
    await clock.start();
    expect(clock.nowMs()).toBe(world.redisMs);
    expect(clock.skewMs).toBe(30_000);
    await world.machine.advance(1_234);
    expect(clock.nowMs()).toBe(world.redisMs);
  });

  it('uses the fastest of three round trips', async () => {
    world.trips = [
      { there: 400, back: 0 },
      { there: 2, back: 2 },
      { there: 0, back: 300 },
    ];
    await clock.start();
    expect(clock.nowMs()).toBe(world.redisMs);
    expect(world.asked).toBe(3);
  });

  it('keeps its value if a slow measurement is consistent with it', async () => {
    await clock.start();
    world.trips = Array.from({ length: 3 }, () => ({ there: 0, back: 800 }));
    await world.machine.advance(10_000);
    expect(world.asked).toBe(6);
    expect(clock.nowMs()).toBe(world.redisMs);
  });

  it('measures again every ten seconds', async () => {
    await clock.start();
    world.machineAheadMs = 29_900;
    await world.machine.advance(9_999);
    expect(clock.nowMs()).toBe(world.redisMs - 100);
    await world.machine.advance(1);
    expect(clock.nowMs()).toBe(world.redisMs);
    expect(clock.skewMs).toBe(29_900);
  });

  it('follows Redis when its clock is set back', async () => {
    await clock.start();
    world.machineAheadMs = 330_000;
    await world.machine.advance(10_000);
    expect(clock.nowMs()).toBe(world.redisMs);
  });

  it('runs at half speed instead if the difference is small', async () => {
    await clock.start();
    const beforeMs = clock.nowMs();
    await world.machine.advance(9_999);
    world.machineAheadMs += 600;
    expect(clock.nowMs()).toBe(beforeMs + 9_999);
    await world.machine.advance(401);
    expect(clock.nowMs()).toBe(beforeMs + 10_199);
    await world.machine.advance(1_000);
    expect(clock.nowMs()).toBe(world.redisMs);
  });

  it.each([-60_000, 60_000])('ignores a change of the machine clock by %i ms', async (ms) => {
    await clock.start();
    const beforeMs = clock.nowMs();
    world.setMachine(ms);
    expect(clock.nowMs()).toBe(beforeMs);
    await settle();
    expect(clock.nowMs()).toBe(beforeMs);
  });

  it('measures immediately after a jump of the machine clock, because of a possible suspension', async () => {
    await clock.start();
    world.setMachine(60_000);
    clock.nowMs();
    clock.nowMs();
    await settle();
    expect(world.asked).toBe(6);
  });

  it('waits for Redis at startup, and continues without Redis later', async () => {
    world.isDown = true;
    let started = false;
    void clock.start().then(() => (started = true));
    await world.machine.advance(5_000);
    expect(started).toBe(false);
    world.isDown = false;
    await world.machine.advance(1_000);
    expect(started).toBe(true);
    world.isDown = true;
    await world.machine.advance(60_000);
    expect(clock.nowMs()).toBe(world.redisMs);
  });

  it('ignores differences from before the first response of Redis', async () => {
    expect(clock.nowMs()).toBe(world.redisMs + 30_000);
    await clock.start();
    expect(clock.nowMs()).toBe(world.redisMs);
  });

  it('stops waiting when it is stopped, and removes its timer', async () => {
    world.isDown = true;
    const starting = clock.start();
    clock.stop();
    await world.machine.advance(1_000);
    await starting;
    expect(world.machine.pendingTimers).toBe(0);
  });
});
