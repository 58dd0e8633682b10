import type { Clock } from '@tocsin/common/time/clock';
import { hasPassed } from '@tocsin/common/time/set-back';

/** How long a search that the datasource has rejected isn't sent again, ms. */
const RETRY_MS = 600_000;

/** Remembers which searches over many metric names the datasource has rejected in the last ten minutes. */
export class RejectedSearches {
  private readonly rejectedAtMs = new Map<string, number>();

  constructor(private readonly clock: Clock) {}

  has(key: string): boolean {
    const sinceMs = this.rejectedAtMs.get(key);
    return sinceMs !== undefined && !hasPassed(RETRY_MS, sinceMs, this.clock.nowMs());
  }

  add(key: string): void {
    for (const other of this.rejectedAtMs.keys()) if (!this.has(other)) this.rejectedAtMs.delete(other);
    this.rejectedAtMs.set(key, this.clock.nowMs());
  }
}
