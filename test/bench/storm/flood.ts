import { REJECTED_HEADER } from '@tocsin/state/queue/alerts.queue';
import { request } from 'undici';
import { sleep } from '../../support/wait-for';
import { type Batches } from '../load';

const CONNECTIONS = 4;
const POLL_MS = 200;
/** How long to wait for notifications, which may never come if a program has rejected or forgotten the flood. */
const NOTIFICATIONS_LIMIT_MS = 45_000;

/** Sends a flood and follows its notifications. Every method returns early once the signal is aborted. */
export class Flood {
  /** How many alerts Tocsin has rejected. Alertmanager rejects none. */
  rejected = 0;
  private requests = 0;

  constructor(
    private readonly urls: readonly string[],
    private readonly countNotifications: () => number,
    private readonly signal: AbortSignal,
  ) {}

  get isOver(): boolean {
    return this.signal.aborted;
  }

  /** Sends the bodies at full speed. `setTimes` may change each body just before it is sent. */
  async send({ bodies }: Batches, setTimes: (body: Buffer) => void): Promise<void> {
    const unsent = bodies.values();
    const sendUnsent = async () => {
      for (const body of unsent) {
        setTimes(body);
        while (!this.isOver && !(await this.post(body))) await sleep(POLL_MS);
      }
    };
    await Promise.all(Array.from({ length: CONNECTIONS }, sendUnsent));
  }

  /** Waits until there are at least `count` notifications, and no more have arrived for `quietMs`. */
  async waitForNotifications(count: number, quietMs = 2_000): Promise<void> {
    const endMs = performance.now() + NOTIFICATIONS_LIMIT_MS;
    let seen = 0;
    let roseAtMs = performance.now();
    while (!this.isOver && performance.now() < endMs) {
      const latest = this.countNotifications();
      if (latest > seen) roseAtMs = performance.now();
      seen = latest;
      if (seen >= count && performance.now() - roseAtMs >= quietMs) return;
      await sleep(POLL_MS);
    }
  }

  async pause(ms: number): Promise<void> {
    if (!this.isOver) await sleep(ms);
  }

  /** Posts to the next notifier, as a load balancer would. Returns false if it is down, and throws if the body is invalid. */
  private async post(body: Buffer): Promise<boolean> {
    const url = `${this.urls[this.requests++ % this.urls.length]}/api/v2/alerts`;
    const options = { method: 'POST', headers: { 'content-type': 'application/json' }, body, signal: this.signal };
    const response = await request(url, options).catch(() => null);
    if (response === null) return false;
    const text = await response.body.text().catch(() => '');
    if (response.statusCode === 400) throw new Error(`POST ${url}: 400 ${text}`);
    const rejected = Number(response.headers[REJECTED_HEADER] ?? 0);
    this.rejected += rejected;
    return response.statusCode === 200 || rejected > 0;
  }
}
