import type { Log } from '@tocsin/common/log/log';
import type { Clock } from '@tocsin/common/time/clock';
import { hasPassed } from '@tocsin/common/time/set-back';

const INTERVAL_MS = 60_000;

/** The maximum number of lines per minute. It bounds the log and memory use if an attacker has many addresses. */
const MAX_ADDRESSES = 1_000;

/** Logs rejected logins, once a minute for each address. */
export class RejectedLoginLog {
  /** Oldest first. */
  private readonly loggedAtMsByAddress = new Map<string, number>();

  constructor(
    private readonly clock: Pick<Clock, 'nowMs'>,
    private readonly log: Log,
  ) {}

  /** Logs a rejected login, unless its address was just logged. `reason` must not contain the credentials. */
  report(address: string, reason: string): void {
    const nowMs = this.clock.nowMs();
    for (const [known, atMs] of this.loggedAtMsByAddress) {
      if (!hasPassed(INTERVAL_MS, atMs, nowMs)) break;
      this.loggedAtMsByAddress.delete(known);
    }
    if (this.loggedAtMsByAddress.has(address) || this.loggedAtMsByAddress.size >= MAX_ADDRESSES) return;
    this.loggedAtMsByAddress.set(address, nowMs);
    this.log.warn('Login rejected', { address, reason });
  }
}
