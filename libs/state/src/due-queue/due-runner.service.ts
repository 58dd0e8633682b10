import { type Log, createLoggedAttempt, createFailureLog } from '@tocsin/common/log/log';
import { type Clock, type Timer, getMsUntilNextSecond } from '@tocsin/common/time/clock';
import { MAX_AHEAD_MS } from '@tocsin/common/time/set-back';
import {
  type Claim,
  type DueQueue,
  type PartitionCapacity,
  POISON_CLAIMS,
  POISON_INTERVAL_MS,
  SUSPECT_CLAIMS,
} from './due-queue';

export interface DueRunnerOptions {
  readonly queue: DueQueue;
  readonly clock: Clock;
  readonly leaseMs: number;
  /**
   * Returns how many queue members (pieces of work) may be claimed from each partition, given the number of claims in
   * progress.
   */
  readonly partitions: (running: number) => readonly PartitionCapacity[];
  /**
   * Registers a listener for the time, epoch ms, at which capacity frees up. By default, only completed claims free
   * capacity.
   */
  readonly onCapacity?: (listener: (atMs: number) => void) => void;
  /** Works on claims and completes them. If it throws, they are due again when their leases end. */
  readonly handle: (claims: readonly LeasedClaim[]) => Promise<void>;
  /** Whether anything can be claimed now. */
  readonly mayClaim: () => boolean;
  /** Called for a queue member that did not complete in `POISON_CLAIMS` claims and is now tried once a minute. */
  readonly onPoison: (claim: Claim) => void;
  /**
   * Returns the longest legitimate wait or lease, ms. A later due time means that the clock was set back, and is
   * corrected. By default, due times aren't checked.
   */
  readonly maxDelayMs?: () => number;
  /** Called with the number of queue members whose due time was corrected. */
  readonly onBroughtForward?: (count: number) => void;
  readonly log: Log;
}

/** Delay after a failed claim, ms. Doubles up to the maximum. */
const FIRST_RETRY_MS = 100;
const MAX_RETRY_MS = 2_000;
/**
 * The interval between checks for due times that are too far in the future. Setting the clock back also triggers one.
 */
const CHECK_MS = 10_000;
/** Limit for one partition in one claim, so that no command blocks the queue for long. */
const MAX_CLAIMS = 256;

/**
 * Claims due members and passes them to a handler, whose leases it renews. Sleeps until the next member is due.
 *
 * Does not wait for a handler before it claims more. `partitions` limits how much runs concurrently.
 */
export class DueRunner {
  private readonly active: ActiveLeases;
  private readonly handlers = new Set<Promise<void>>();
  private readonly claimFailure;
  private readonly attempt;
  /** Number of failed claims in a row. */
  private failures = 0;
  /** Whether the last claim was limited by `partitions`. */
  private isFull = false;
  private isStopped = false;
  /** When due times were last checked. */
  private checkedAtMs = Infinity;

  /** When to claim next, epoch ms. During a claim, it collects wake-up requests that arrive in the meantime. */
  private nextMs = Infinity;
  private timer: Timer | null = null;
  /** The claim that is running. */
  private claiming: Promise<void> | null = null;

  constructor(private readonly options: DueRunnerOptions) {
    const { log } = options;
    this.active = new ActiveLeases(options);
    this.claimFailure = createFailureLog(log);
    this.attempt = createLoggedAttempt(log, 'Due work failed and will be retried', 'Due work succeeds again');
  }

  start(): void {
    this.options.queue.onArmed((_partition, dueMs) => this.wakeAt(dueMs));
    this.options.onCapacity?.((atMs) => this.wakeAt(atMs));
    this.wake();
  }

  /** Claims the queue members that are due now. */
  wake(): void {
    this.wakeAt(-Infinity);
  }

  /** Schedules a claim for this time at the latest, epoch ms. Use it when capacity will free up. */
  wakeAt(atMs: number): void {
    if (this.isStopped || atMs >= this.nextMs) return;
    this.nextMs = atMs;
    if (this.claiming === null) this.sleep();
  }

  /** Number of claims that are being worked on. */
  get load(): number {
    return this.active.size;
  }

  /** Stops claiming, and waits for running handlers. */
  async stop(): Promise<void> {
    this.isStopped = true;
    this.timer?.cancel();
    await this.claiming;
    while (this.handlers.size > 0) await Promise.all(this.handlers);
    this.active.stop();
  }

  private sleep(): void {
    this.timer?.cancel();
    const { clock } = this.options;
    this.timer = clock.setTimer(Math.max(0, this.nextMs - clock.nowMs()), () => {
      this.nextMs = Infinity;
      this.claiming = this.claimDue().then((nextMs) => {
        this.claiming = null;
        this.nextMs = Math.min(this.nextMs, nextMs);
        if (!this.isStopped) this.sleep();
      });
    });
  }

  /** Returns when to claim again. */
  private async claimDue(): Promise<number> {
    const { clock, mayClaim } = this.options;
    try {
      const isAllowed = mayClaim();
      const nextDueMs = isAllowed ? await this.claimAll() : Infinity;
      this.failures = 0;
      if (isAllowed) this.claimFailure.recovered('Due work is claimed again');
      // Claim at least once a second, in case a notification about new work was lost.
      const nowMs = clock.nowMs();
      return Math.min(nextDueMs, nowMs + getMsUntilNextSecond(nowMs));
    } catch (error) {
      this.claimFailure.failed('Could not claim due work', error);
      return clock.nowMs() + Math.min(FIRST_RETRY_MS * 2 ** this.failures++, MAX_RETRY_MS);
    }
  }

  /** Claims until nothing more is due or `partitions` is exhausted. Returns when the next member is due. */
  private async claimAll(): Promise<number> {
    const { queue, clock, leaseMs } = this.options;
    await this.bringForward();
    while (!this.isStopped) {
      // After the process was suspended, its leases may have expired. Renew them, or it would claim its own members
      // again.
      await this.active.renewIfOverdue();
      const partitions = this.options
        .partitions(this.load)
        .flatMap(({ partition, max }) => (max > 0 ? [{ partition, max: Math.min(max, MAX_CLAIMS) }] : []));
      this.isFull = partitions.length === 0;
      if (this.isFull) return Infinity;
      const requestedAtMs = clock.nowMs();
      const { claims, nextDueMs } = await queue.claim(partitions, leaseMs);
      if (this.isStopped) await this.release(claims);
      else this.handOut(await this.lease(claims, requestedAtMs));
      // After a slow response the leases may end before the next renewal.
      if (claims.length > 0 && clock.nowMs() - requestedAtMs > leaseMs / 3) void this.active.renew();
      if (nextDueMs === null) return Infinity;
      if (claims.length === 0 || nextDueMs > clock.nowMs()) return nextDueMs;
    }
    return Infinity;
  }

  /** Corrects due times that were set while the clock was ahead. */
  private async bringForward(): Promise<void> {
    const { queue, clock, log, maxDelayMs, onBroughtForward } = this.options;
    const nowMs = clock.nowMs();
    if (maxDelayMs === undefined || (nowMs >= this.checkedAtMs && nowMs < this.checkedAtMs + CHECK_MS)) return;
    // Check leases strictly only at startup or after the clock went back, because that reads many correctly scheduled
    // members.
    const checksLeases = nowMs < this.checkedAtMs;
    this.checkedAtMs = nowMs;
    const dueMs = nowMs + maxDelayMs() + MAX_AHEAD_MS;
    const leaseMs = checksLeases ? nowMs + POISON_INTERVAL_MS + MAX_AHEAD_MS : dueMs;
    const partitions = this.options.partitions(this.load).map(({ partition }) => partition);
    const count = await queue.bringForward(partitions, { dueMs, leaseMs });
    if (count === 0) return;
    log.warn('Due times were too far in the future and are corrected: the clock has been set back', { count });
    onBroughtForward?.(count);
  }

  /** Creates the leases. Poison members get a longer one, which delays the retry if they crash the process again. */
  private async lease(claims: readonly Claim[], requestedAtMs: number): Promise<Lease[]> {
    const { queue, clock, leaseMs } = this.options;
    const poison = claims.filter(isPoison);
    const lost = poison.length > 0 ? await queue.extend(poison, POISON_INTERVAL_MS) : [];
    return claims
      .filter((claim) => !lost.includes(claim))
      .map((claim) => new Lease(claim, clock, requestedAtMs, isPoison(claim) ? POISON_INTERVAL_MS : leaseMs));
  }

  /** Makes claims that arrived after `stop` available to others. */
  private async release(claims: readonly Claim[]): Promise<void> {
    await this.options.queue.complete(claims.map((claim) => ({ claim, unchanged: claim.dueMs, changed: claim.dueMs })));
  }

  /** Starts one handler for the regular claims, and a separate one for each member that may be crashing processes. */
  private handOut(leases: readonly Lease[]): void {
    const suspects = leases.filter(({ unfinished }) => unfinished >= SUSPECT_CLAIMS);
    const others = leases.filter(({ unfinished }) => unfinished < SUSPECT_CLAIMS);
    for (const lease of suspects) if (isPoison(lease)) this.reportPoison(lease);
    this.active.add(leases);
    for (const batch of [others, ...suspects.map((suspect) => [suspect])]) {
      if (batch.length === 0) continue;
      const handler = this.handle(batch).finally(() => this.handlers.delete(handler));
      this.handlers.add(handler);
    }
  }

  private reportPoison(claim: Claim): void {
    const { partition, id, unfinished } = claim;
    this.options.log.error('Due work did not complete in several attempts, it is now retried once a minute', {
      partition,
      id,
      attempts: unfinished,
    });
    this.options.onPoison(claim);
  }

  private async handle(leases: readonly Lease[]): Promise<void> {
    await this.attempt(() => this.options.handle(leases));
    this.active.remove(leases);
    if (this.isFull) this.wake();
  }
}

function isPoison({ unfinished }: Claim): boolean {
  return unfinished >= POISON_CLAIMS;
}

/** A claim whose holder can check that its lease is still valid. */
export interface LeasedClaim extends Claim {
  /**
   * Returns false if another instance may be doing this work, because it took over or the lease wasn't renewed in time.
   */
  isHeld(): boolean;
  /**
   * Stops renewing the lease, so that the work becomes due again without waiting for the rest of its batch. Absent if
   * nothing renews the lease.
   */
  abandon?(): void;
}

/** The fraction at the end of a lease that is treated as expired, because clocks and timers differ slightly. */
const SAFETY_MARGIN = 0.1;

/** A claim with its lease. */
export class Lease implements LeasedClaim {
  readonly partition: string;
  readonly id: string;
  readonly token: number;
  readonly revision: number;
  readonly unfinished: number;
  readonly dueMs: number;
  /** Whether another claimer has taken over the work, or the claim was abandoned. */
  isLost = false;
  private safeUntilMs = 0;

  /** `requestedAtMs` is when the claim was requested, epoch ms. The lease is counted from then. */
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

  abandon(): void {
    this.isLost = true;
  }

  renew(requestedAtMs: number): void {
    this.safeUntilMs = requestedAtMs + this.durationMs * (1 - SAFETY_MARGIN);
  }
}

/** Renews leases, and marks a lease as lost if another instance has claimed the same work. */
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

/** The leases of claims that are being worked on, renewed after each third of `leaseMs` until they are removed. */
class ActiveLeases {
  private readonly leases = new Set<Lease>();
  private renewal: { readonly timer: Timer; readonly dueMs: number } | null = null;
  private readonly attempt;

  constructor(private readonly options: DueRunnerOptions) {
    this.attempt = createLoggedAttempt(options.log, 'Could not renew leases', 'Leases are renewed again');
  }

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
    const { queue, clock } = this.options;
    const held = [...this.leases].filter((lease) => !lease.isLost);
    await this.attempt(() => renewLeases(queue, clock, held));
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
