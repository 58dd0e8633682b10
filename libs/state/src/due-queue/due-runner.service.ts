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
  /** How many members of which partitions can be claimed now. Called before every claim. `running`: number of claims that are
   *  being worked on. */
  readonly partitions: (running: number) => readonly PartitionCapacity[];
  /** Calls its argument when `partitions` will return more at a time, epoch ms. Default: it only changes when claims complete. */
  readonly onCapacity?: (listener: (atMs: number) => void) => void;
  /** Works on claims and completes them. If it throws, they are due again when their leases end. */
  readonly handle: (claims: readonly LeasedClaim[]) => Promise<void>;
  /** Whether anything can be claimed now. */
  readonly mayClaim: () => boolean;
  /** Called for a member that did not complete in `POISON_CLAIMS` claims and is now tried once a minute. */
  readonly onPoison: (claim: Claim) => void;
  /** The longest time for which members wait or are leased, ms. If one waits longer, the clock has been set back, and its due time is
   *  corrected. Default: not checked. */
  readonly maxDelayMs?: () => number;
  /** Called with the number of members whose due time was corrected. */
  readonly onBroughtForward?: (count: number) => void;
  readonly log: Log;
}

/** Delay after a failed claim, ms. Doubles up to the maximum. */
const FIRST_RETRY_MS = 100;
const MAX_RETRY_MS = 2_000;
/** Interval between checks for due times that are too late, ms. They also happen whenever the clock is set back. */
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

  /** When to claim next. During a claim: when to claim again, if earlier than the queue says. */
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

  /** Claims due members now. */
  wake(): void {
    this.wakeAt(-Infinity);
  }

  /** Claims due members at this time or earlier. For when `partitions` will have changed. */
  wakeAt(atMs: number): void {
    if (this.isStopped || atMs >= this.nextMs) return;
    this.nextMs = atMs;
    if (this.claiming === null) this.sleep();
  }

  /** Number of claims that are being worked on. */
  get load(): number {
    return this.active.size;
  }

  /** Claims nothing more and waits for running handlers. */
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
      // After a pause of the process its own members look free. Without renewal they would be claimed twice.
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
    // There may be many waiting members whose time is right and later than that of any lease. Reading them is too much for each check.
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

  /** Poison members get a longer lease: if one crashes the process again, it is not retried before that ends. */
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

  /** Starts a handler for all claims, and one for each suspect. */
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

/** A claim that knows whether its lease still lasts. */
export interface LeasedClaim extends Claim {
  /** False if another claimer may have the member: it took it over, or this process was paused for longer than the lease and has
   *  not renewed it yet. */
  isHeld(): boolean;
  /** Stops renewing the lease, so that the member becomes due again without waiting for the rest of its batch. Absent if nothing
   *  renews the lease. */
  abandon?(): void;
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
  /** Whether another claimer has the member, or the claim was abandoned. */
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

  abandon(): void {
    this.isLost = true;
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
