import type { RepeatedFailure } from '@tocsin/common/log/log';
import type { Clock, Timer } from '@tocsin/common/time/clock';
import type { Claim, DueQueue } from './due-queue';

/** A claim that knows whether its lease still lasts. */
export interface LeasedClaim extends Claim {
  /** False if another claimer may have the member: it took it over, or this process was paused for longer than the lease and has
   *  not renewed it yet. */
  isHeld(): boolean;
}

/** This share at the end of a lease is not used, because clocks and timers differ slightly. */
const SAFETY_MARGIN = 0.1;

/** A claim with its lease. */
export class Lease implements LeasedClaim {
  readonly partition: string;
  readonly id: string;
  readonly token: number;
  readonly revision: number;
  readonly unfinished: number;
  readonly dueMs: number;
  /** Whether another claimer has the member. */
  isLost = false;
  private safeUntilMs = 0;

  /** `requestedAtMs`: when the claim was sent to the queue. */
  constructor(
    claim: Claim,
    private readonly clock: Pick<Clock, 'nowMs'>,
    requestedAtMs: number,
    readonly durationMs: number,
  ) {
    this.partition = claim.partition;
    this.id = claim.id;
    this.token = claim.token;
    this.revision = claim.revision;
    this.unfinished = claim.unfinished;
    this.dueMs = claim.dueMs;
    this.renew(requestedAtMs);
  }

  isHeld(): boolean {
    return !this.isLost && this.clock.nowMs() < this.safeUntilMs;
  }

  renew(requestedAtMs: number): void {
    this.safeUntilMs = requestedAtMs + this.durationMs * (1 - SAFETY_MARGIN);
  }
}

/** Renews leases, and marks those as lost whose member another claimer has. */
export async function renewLeases(
  queue: Pick<DueQueue, 'extend'>,
  clock: Pick<Clock, 'nowMs'>,
  leases: readonly Lease[],
): Promise<void> {
  for (const durationMs of new Set(leases.map((lease) => lease.durationMs))) {
    const renewed = leases.filter((lease) => lease.durationMs === durationMs);
    const requestedAtMs = clock.nowMs();
    const lost = new Set<Claim>(await queue.extend(renewed, durationMs));
    for (const lease of renewed) {
      if (lost.has(lease)) lease.isLost = true;
      else lease.renew(requestedAtMs);
    }
  }
}

export interface ActiveLeasesOptions {
  readonly queue: Pick<DueQueue, 'extend'>;
  readonly clock: Clock;
  /** Duration of a normal lease; renewals happen after a third of it. */
  readonly leaseMs: number;
  readonly failure: RepeatedFailure;
}

/** The leases of claims that are being worked on, renewed until they are removed. */
export class ActiveLeases {
  private readonly leases = new Set<Lease>();
  private renewal: { readonly timer: Timer; readonly dueMs: number } | null = null;

  constructor(private readonly options: ActiveLeasesOptions) {}

  get size(): number {
    return this.leases.size;
  }

  add(leases: readonly Lease[]): void {
    for (const lease of leases) this.leases.add(lease);
    if (leases.length > 0 && this.renewal === null) this.schedule();
  }

  remove(leases: readonly Lease[]): void {
    for (const lease of leases) this.leases.delete(lease);
  }

  async renew(): Promise<void> {
    const { queue, clock, failure } = this.options;
    try {
      await renewLeases(
        queue,
        clock,
        [...this.leases].filter((lease) => !lease.isLost),
      );
      failure.recovered('Leases are renewed again');
    } catch (error) {
      failure.failed('Could not renew leases', error);
    }
  }

  /** Renews the leases if the process was paused when they were due for renewal. */
  async renewIfOverdue(): Promise<void> {
    const { clock, leaseMs } = this.options;
    if (this.renewal !== null && clock.nowMs() > this.renewal.dueMs + leaseMs / 3) await this.renew();
  }

  stop(): void {
    this.renewal?.timer.cancel();
    this.renewal = null;
  }

  private schedule(): void {
    const { clock, leaseMs } = this.options;
    const timer = clock.setTimer(leaseMs / 3, () => {
      void this.renew().then(() => {
        if (this.renewal?.timer !== timer) return;
        this.renewal = null;
        if (this.size > 0) this.schedule();
      });
    });
    this.renewal = { timer, dueMs: clock.nowMs() + leaseMs / 3 };
  }
}
