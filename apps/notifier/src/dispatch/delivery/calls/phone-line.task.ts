import type { Clock } from '@tocsin/common/time/clock';
import { MAX_AHEAD_MS } from '@tocsin/common/time/set-back';
import type { RateLimit } from '@tocsin/common/time/token-bucket';
import { type DueQueue, LEASE_MS, type MemberClaim } from '@tocsin/state/due-queue/due-queue';

/** The methods of the delivery queue that a `PhoneLine` needs. */
type PhoneLineQueue = Pick<DueQueue, 'arm' | 'bringForward' | 'claimMembers' | 'complete'>;

/** The result of `PhoneLine.take`. */
interface LineReservation {
  /** Whether the caller may place a call now. */
  readonly isGranted: boolean;
  /** When the limit allows the next call, epoch ms. */
  readonly freeAtMs: number;
}

const LINE_ID = 'line';

/** Returns the partition of the delivery queue that holds a phone's `PhoneLine`. No runner takes work from it. */
export function toLinePartition(integrationKey: string): string {
  return `${integrationKey}/line`;
}

/**
 * The rate limit of one phone, which all notifiers share. It is an entry of the delivery queue that is due whenever
 * the limit allows a call, so it also survives a restart. All methods throw if storage is unavailable.
 */
export class PhoneLine {
  private readonly partition: string;

  constructor(
    private readonly queue: PhoneLineQueue,
    integrationKey: string,
    private readonly rate: RateLimit,
    private readonly clock: Pick<Clock, 'nowMs'>,
  ) {
    this.partition = toLinePartition(integrationKey);
  }

  /**
   * Counts a call toward the limit, if the limit allows one. Source: the generic cell rate algorithm. Throws if storage
   * is unavailable.
   */
  async take(): Promise<LineReservation> {
    const { queue, partition, rate, clock } = this;
    const intervalMs = Math.round(1_000 / rate.perSecond);
    await queue.arm([{ partition, id: LINE_ID, dueMs: 0, mode: 'keep' }]);
    const line = await this.claim(intervalMs);
    const nowMs = clock.nowMs();
    if (line?.kind !== 'claimed') return { isGranted: false, freeAtMs: line?.dueMs ?? nowMs };
    const { claim } = line;
    const freeAtMs = Math.max(claim.dueMs, Math.ceil(nowMs - (rate.burst - 1) * intervalMs)) + intervalMs;
    const [result] = await queue.complete([{ claim, unchanged: freeAtMs, changed: freeAtMs }]);
    return { isGranted: result !== 'lost', freeAtMs };
  }

  /**
   * Allows the next call no later than `atMs`. Use it after a call that never rang. Throws if storage is unavailable.
   */
  async release(atMs: number): Promise<void> {
    await this.queue.arm([{ partition: this.partition, id: LINE_ID, dueMs: atMs, mode: 'earlier' }]);
  }

  /** Claims the entry. Ends a wait that is too long because the clock was set back, or a reload has raised the rate. */
  private async claim(intervalMs: number): Promise<MemberClaim | undefined> {
    const { queue, partition, clock } = this;
    const [line] = await queue.claimMembers(partition, [LINE_ID], LEASE_MS);
    // Read the clock after the entry. Otherwise, after a pause, another notifier's new wait would look too long.
    const nowMs = clock.nowMs();
    const latest = { dueMs: nowMs + intervalMs + MAX_AHEAD_MS, leaseMs: nowMs + LEASE_MS + MAX_AHEAD_MS };
    if (line?.kind !== 'not-due' || (line.dueMs ?? 0) <= latest.dueMs) return line;
    await queue.bringForward([partition], latest, [LINE_ID]);
    return (await queue.claimMembers(partition, [LINE_ID], LEASE_MS))[0];
  }
}
