import { Redis } from 'ioredis';
import type { Stoppable } from './started';

const PING_INTERVAL_MS = 100;

/** Half of the time after which notifiers and evaluators consider Redis unavailable. */
const STALL_MS = 1_000;

/** Notices, independently of Tocsin, if a busy machine or disk keeps Redis from responding. */
export class RedisStalls implements Stoppable {
  private readonly client: Redis;
  private readonly timer = setInterval(() => void this.ping().catch(() => undefined), PING_INTERVAL_MS);
  private respondedAtMs = performance.now();
  private longestGapMs = 0;

  constructor(url: string) {
    this.client = new Redis(url).on('error', () => undefined);
  }

  /** Returns whether Redis has stalled since this object was created. Throws if Redis is down. */
  async hasStalled(): Promise<boolean> {
    await this.ping();
    return this.longestGapMs >= STALL_MS;
  }

  async stop(): Promise<void> {
    clearInterval(this.timer);
    this.client.disconnect();
  }

  private async ping(): Promise<void> {
    await this.client.ping();
    this.longestGapMs = Math.max(this.longestGapMs, performance.now() - this.respondedAtMs);
    this.respondedAtMs = performance.now();
  }
}
