import type { Log } from '@tocsin/common/log/log';
import type { Clock } from '@tocsin/common/time/clock';
import { hasPassed } from '@tocsin/common/time/set-back';

const INTERVAL_MS = 60_000;

/** The most lines in a minute, which bounds the log and the memory if a stranger has many addresses. */
const MAX_ADDRESSES = 1_000;

/** Logs rejected logins, once a minute for each address. */
export class RejectedLoginLog {
  /** Oldest first. */
  private readonly loggedAtMsByAddress = new Map<string, number>();

  constructor(
    private readonly clock: Pick<Clock, 'nowMs'>,
    private readonly log: Log,
  ) {}

  /** `reason` must not contain the credentials. */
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
