import { type Log, createFailureLog } from '@tocsin/common/log/log';
import { type Clock, sleep, SmoothedTime, type Timer } from '@tocsin/common/time/clock';
import { PeriodicTask } from '@tocsin/common/time/periodic-task';
import type { RedisConnection } from './redis-connection';

/** Interval between measurements, ms. */
const MEASURE_MS = 10_000;
const ROUND_TRIPS = 3;

/** Delay between attempts at the start, ms. */
const RETRY_MS = 1_000;

/**
 * How far the wall clock must jump relative to monotonic time to trigger a measurement. Such a jump means that the
 * clock was set or the machine was suspended.
 */
const JUMP_MS = 500;

/** The minimum interval between checks for such a jump, which are the most expensive part of `nowMs`. */
const JUMP_CHECK_MS = 10;

export interface RedisClockOptions {
  readonly redis: Pick<RedisConnection, 'commands'>;
  /** The clock of this machine, also used for timers. */
  readonly clock: Clock;
  readonly log: Log;
  /** Default: `performance.now`. */
  readonly monotonicMs?: () => number;
}

interface RoundTrip {
  readonly tookMs: number;
  /** Minimum difference between the time of Redis and monotonic time. The maximum is `tookMs` more. */
  readonly minOffsetMs: number;
}

/**
 * A clock that all instances share. It reads the time from Redis regularly, and uses monotonic time in between. If this
 * clock is slightly ahead of Redis, it runs at half speed until Redis has caught up. Until Redis first responds, it
 * shows this machine's time.
 */
export class RedisClock implements Clock {
  private readonly monotonicMs: () => number;
  private readonly failure;
  /** Difference between the time of Redis and monotonic time, ms. */
  private offsetMs = 0;
  /** Difference between the time of this machine and monotonic time at the last measurement, ms. */
  private machineOffsetMs = 0;
  /** Monotonic time of the last check for a jump, ms. */
  private checkedAtMs = -Infinity;
  private time = new SmoothedTime();
  /** Whether the time of Redis is known. */
  isMeasured = false;
  private isMeasuring = false;
  private readonly measurements: PeriodicTask;

  constructor(private readonly options: RedisClockOptions) {
    this.monotonicMs = options.monotonicMs ?? (() => performance.now());
    this.failure = createFailureLog(options.log);
    this.measurements = new PeriodicTask({
      clock: options.clock,
      delayMs: () => MEASURE_MS,
      round: () => this.measure(),
    });
    this.offsetMs = this.machineOffsetMs = this.machineAheadMs();
  }

  /** How far the clock of this machine is ahead of Redis, ms; 0 if that is unknown. */
  get skewMs(): number {
    return Math.round(this.machineOffsetMs - this.offsetMs);
  }

  /** Resolves after the first measurement, or when stopped. */
  async start(): Promise<void> {
    while (!this.isMeasured && !this.measurements.isStopped) {
      await this.measure();
      if (!this.isMeasured) await sleep(this.options.clock, RETRY_MS);
    }
    this.measurements.start();
  }

  stop(): void {
    void this.measurements.stop();
  }

  nowMs(): number {
    const monotonicMs = this.monotonicMs();
    if (monotonicMs >= this.checkedAtMs + JUMP_CHECK_MS) {
      this.checkedAtMs = monotonicMs;
      if (Math.abs(this.machineAheadMs() - this.machineOffsetMs) > JUMP_MS && !this.measurements.isStopped)
        void this.measure();
    }
    return this.time.follow(monotonicMs + this.offsetMs, monotonicMs);
  }

  setTimer(delayMs: number, run: () => void): Timer {
    return this.options.clock.setTimer(delayMs, run);
  }

  private machineAheadMs(): number {
    return this.options.clock.nowMs() - this.monotonicMs();
  }

  private async measure(): Promise<void> {
    if (this.isMeasuring) return;
    this.isMeasuring = true;
    this.machineOffsetMs = this.machineAheadMs();
    try {
      const trips: RoundTrip[] = [];
      while (trips.length < ROUND_TRIPS) {
        const trip = await this.roundTrip();
        if (!this.isMeasured) this.begin(trip);
        trips.push(trip);
      }
      const best = trips.reduce((least, trip) => (trip.tookMs < least.tookMs ? trip : least));
      // Redis read its clock at some point during the round trip, so the true offset lies in a range. Keep the current
      // offset if it is within that range.
      const fits = this.offsetMs >= best.minOffsetMs && this.offsetMs <= best.minOffsetMs + best.tookMs;
      if (!fits) this.offsetMs = best.minOffsetMs + best.tookMs / 2;
      this.failure.recovered('Time of Redis available again');
    } catch (error) {
      this.failure.failed('Could not read the time of Redis', error);
    }
    this.isMeasuring = false;
  }

  /** Switches to the time of Redis without smoothing, because this machine's clock may be off by hours. */
  private begin({ minOffsetMs, tookMs }: RoundTrip): void {
    this.offsetMs = minOffsetMs + tookMs / 2;
    this.time = new SmoothedTime();
    this.isMeasured = true;
  }

  private async roundTrip(): Promise<RoundTrip> {
    const sentMs = this.monotonicMs();
    const [seconds, micros] = await this.options.redis.commands.time();
    const receivedMs = this.monotonicMs();
    const redisMs = Number(seconds) * 1_000 + Number(micros) / 1_000;
    return { tookMs: receivedMs - sentMs, minOffsetMs: redisMs - receivedMs };
  }
}
