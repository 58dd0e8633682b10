import { type CpuWaits } from './cpu-waits';

/** One `kill -9` and the start after it, epoch ms. */
export interface Crash {
  killedAtMs: number;
  /** When the process was ready again; Infinity until then. */
  readyAtMs: number;
}

/** How long the claim of a killed process can delay work for others, ms: its lease and a poll of the queue. */
const LEASE_MS = 4_500;

/** How long before the expected time an interrupted claim can have been made, ms. */
const CLAIM_MS = 3_500;

/** The crashes of a run, and the delays that they explain. */
export class Downtime {
  readonly crashes: Crash[] = [];

  /** @param serviceStops whether no other process works while the killed one is down; then its leases cause no delay
   *  @param waits delays of the processes on a busy machine */
  constructor(
    private readonly serviceStops: boolean,
    private readonly waits: Pick<CpuWaits, 'between'>,
  ) {}

  /** The part of the delay from `dueMs` to `atMs` that crashes and a busy machine explain, ms. */
  excuses(dueMs: number, atMs: number): number {
    let excusedMs = this.waits.between(dueMs, atMs);
    for (const { killedAtMs, readyAtMs } of this.crashes) {
      if (this.serviceStops) excusedMs += Math.max(0, Math.min(readyAtMs, atMs) - Math.max(killedAtMs, dueMs));
      else if (killedAtMs > dueMs - CLAIM_MS && killedAtMs < atMs) excusedMs += LEASE_MS;
    }
    return excusedMs;
  }

  /** Whether the sender may have been killed before it recorded this notification. */
  wasInFlight(atMs: number, respondedAtMs: number | null, recordMs: number): boolean {
    return this.crashes.some(({ killedAtMs, readyAtMs }) => {
      // Data that the killed process had already sent arrives shortly after the crash.
      const sentBeforeDeath = atMs <= killedAtMs + recordMs + this.waits.between(killedAtMs, Math.min(atMs, readyAtMs));
      if (!sentBeforeDeath || respondedAtMs === null) return sentBeforeDeath;
      return respondedAtMs + recordMs + this.waits.between(respondedAtMs, killedAtMs) >= killedAtMs;
    });
  }
}
