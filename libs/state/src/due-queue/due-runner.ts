import { isStorageFailure } from '@tocsin/common/errors/storage-failure';
import { type Log, type LogFields, createLoggedAttempt, createFailureLog } from '@tocsin/common/log/log';
import { formatStack } from '@tocsin/common/log/stack';
import { type Backoff, getBackoffMs } from '@tocsin/common/time/backoff';
import { type Clock, type Timer, getMsUntilNextSecond } from '@tocsin/common/time/clock';
import { hasPassed, MAX_AHEAD_MS } from '@tocsin/common/time/set-back';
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
   * Returns how many queue entries the runner may take from each partition, given the number of entries in progress.
   */
  readonly partitions: (running: number) => readonly PartitionCapacity[];
  /**
   * Registers a listener that is told when more work can be taken, epoch ms. By default, capacity frees up only when
   * work in progress finishes.
   */
  readonly onCapacity?: (listener: (atMs: number) => void) => void;
  /**
   * Processes leased queue entries and marks them as finished. If it throws, the entries are retried when their leases
   * end.
   */
  readonly handle: (claims: readonly LeasedClaim[]) => Promise<void>;
  /**
   * Selects the entries that overtake a backlog from the IDs of all that are due, most urgent first. By default,
   * entries are taken only in the order of their due times.
   */
  readonly selectOvertaking?: (dueIds: readonly string[]) => readonly string[];
  /** Returns whether the runner may take work from the queue right now. */
  readonly mayClaim: () => boolean;
  /**
   * Called for a queue entry that has failed to finish `POISON_CLAIMS` times in a row and is now tried once a minute.
   */
  readonly onPoison: (claim: Claim) => void;
  /**
   * Returns the longest legitimate wait or lease, ms. A later due time means that the clock was set back, and is
   * corrected. By default, due times aren't checked.
   */
  readonly maxDelayMs?: () => number;
  /** Called with the number of queue members whose due time was corrected. */
  readonly onBroughtForward?: (count: number) => void;
  /** Returns the log fields that say what a queue entry is about. By default, they are its partition and ID. */
  readonly toLogFields?: (claim: Claim) => LogFields;
  readonly log: Log;
}

const WORK_FAILED = 'Due work failed and will be retried';

/** The delay after a failed attempt to fetch work from the queue. */
const RETRY_BACKOFF: Backoff = { firstMs: 100, maxMs: 2_000 };
/**
 * The interval between checks for due times that are too far in the future. Setting the clock back also triggers one.
 */
const CHECK_MS = 10_000;
/** The maximum number of entries to take from one partition at a time, so that no command blocks the queue for long. */
const MAX_CLAIMS = 256;
/** The queue has a backlog if its next entry is this late. It is also the shortest time between two searches of it. */
const BACKLOG_MS = 200;
/**
 * The pause after searching a backlog, for each of its entries. It limits searches to a few percent of the CPU time.
 */
const SEARCH_PAUSE_PER_ENTRY_MS = 0.015;

/**
 * A worker loop that leases due entries from a `DueQueue`, passes them to a handler, and renews their leases while the
 * handler runs. It sleeps until the next entry is due.
 *
 * The loop doesn't wait for a handler before taking more entries. The `partitions` option limits the concurrency.
 */
export class DueRunner {
  private readonly active: ActiveLeases;
  private readonly handlers = new Set<Promise<void>>();
  private readonly claimFailure;
  private readonly workFailure;
  /** The number of consecutive failures to fetch work from the queue. */
  private failures = 0;
  /** Whether the last poll of the queue stopped because there was no capacity for more work. */
  private isFull = false;
  private isStopped = false;
  /** When due times were last checked. */
  private checkedAtMs = Infinity;
  /** When a backlog was last searched for entries that overtake it, and how many entries it had. */
  private lastSearch = { atMs: -Infinity, entries: 0 };

  /** When to poll the queue next, epoch ms. During a poll, this holds the earliest wake-up time requested meanwhile. */
  private nextMs = Infinity;
  private timer: Timer | null = null;
  /** The poll of the queue that is in progress, or null if there is none. */
  private claiming: Promise<void> | null = null;

  constructor(private readonly options: DueRunnerOptions) {
    const { log } = options;
    this.active = new ActiveLeases(options);
    this.claimFailure = createFailureLog(log);
    this.workFailure = createFailureLog(log);
  }

  start(): void {
    this.options.queue.onArmed((_partition, dueMs) => this.wakeAt(dueMs));
    this.options.onCapacity?.((atMs) => this.wakeAt(atMs));
    this.wake();
  }

  /** Polls the queue for due entries right away. */
  wake(): void {
    this.wakeAt(-Infinity);
  }

  /** Makes the runner poll the queue no later than `atMs`, epoch ms. Use it when capacity will free up at that time. */
  wakeAt(atMs: number): void {
    if (this.isStopped || atMs >= this.nextMs) return;
    this.nextMs = atMs;
    if (this.claiming === null) this.sleep();
  }

  /** The number of queue entries that are being processed. */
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

  /** Takes and starts all due work. Returns when to poll the queue again, epoch ms. */
  private async claimDue(): Promise<number> {
    const { clock, mayClaim } = this.options;
    try {
      const startMs = clock.nowMs();
      const isAllowed = mayClaim();
      const nextDueMs = isAllowed ? await this.claimAll() : Infinity;
      this.failures = 0;
      if (isAllowed) this.claimFailure.recovered('Due work is claimed again');
      // Start a claim in every second, in case a wake-up was lost. The clock may have been set back in the meantime.
      const sinceMs = Math.min(startMs, clock.nowMs());
      return Math.min(nextDueMs, sinceMs + getMsUntilNextSecond(sinceMs));
    } catch (error) {
      this.claimFailure.failed('Could not claim due work', error);
      this.failures++;
      return clock.nowMs() + getBackoffMs(this.failures, RETRY_BACKOFF);
    }
  }

  /**
   * Takes queue entries until none is due or there is no capacity left. Returns when the next entry is due, epoch ms.
   */
  private async claimAll(): Promise<number> {
    const { queue, clock, leaseMs } = this.options;
    await this.bringForward();
    while (!this.isStopped) {
      // If the process was suspended, its leases may have expired. Renew them first, or this runner would take entries
      // that it is still working on a second time.
      await this.active.renewIfOverdue();
      const partitions = this.options
        .partitions(this.load)
        .filter(({ max }) => max > 0)
        .map(({ partition, max }) => ({ partition, max: Math.min(max, MAX_CLAIMS) }));
      this.isFull = partitions.length === 0;
      if (this.isFull) return Infinity;
      const requestedAtMs = clock.nowMs();
      const { claims, nextDueMs } = await queue.claim(partitions, leaseMs);
      await this.begin(claims, requestedAtMs);
      if (nextDueMs === null) return Infinity;
      // Entries overtake only after a batch from the front of the queue, so the backlog can't starve.
      if (nextDueMs < requestedAtMs - BACKLOG_MS) await this.claimOvertaking(partitions);
      if (claims.length === 0 || nextDueMs > clock.nowMs()) return nextDueMs;
    }
    return Infinity;
  }

  /** Takes one batch of the entries that overtake a backlog, even if that exceeds the partition's capacity. */
  private async claimOvertaking(partitions: readonly PartitionCapacity[]): Promise<void> {
    const { queue, clock, leaseMs, selectOvertaking } = this.options;
    const pauseMs = Math.max(BACKLOG_MS, this.lastSearch.entries * SEARCH_PAUSE_PER_ENTRY_MS);
    if (selectOvertaking === undefined || !hasPassed(pauseMs, this.lastSearch.atMs, clock.nowMs())) return;
    this.lastSearch = { atMs: clock.nowMs(), entries: 0 };
    for (const { partition } of partitions) {
      const dueIds = await queue.dueMembers(partition);
      this.lastSearch.entries += dueIds.length;
      const ids = selectOvertaking(dueIds).slice(0, MAX_CLAIMS);
      if (ids.length === 0) continue;
      const requestedAtMs = clock.nowMs();
      const results = await queue.claimMembers(partition, ids, leaseMs);
      const claims = results.flatMap((result) => (result.kind === 'claimed' ? result.claim : []));
      await this.begin(claims, requestedAtMs);
    }
  }

  /** Starts the work on entries whose leases were requested at `requestedAtMs`, unless the runner has been stopped. */
  private async begin(claims: readonly Claim[], requestedAtMs: number): Promise<void> {
    const { clock, leaseMs } = this.options;
    if (this.isStopped) await this.release(claims);
    else this.handOut(await this.lease(claims, requestedAtMs));
    // After a slow response the leases may end before the next renewal.
    if (claims.length > 0 && clock.nowMs() - requestedAtMs > leaseMs / 3) void this.active.renew();
  }

  /** Corrects due times that were set while the clock was ahead. */
  private async bringForward(): Promise<void> {
    const { queue, clock, log, maxDelayMs, onBroughtForward } = this.options;
    const nowMs = clock.nowMs();
    if (maxDelayMs === undefined || (nowMs >= this.checkedAtMs && nowMs < this.checkedAtMs + CHECK_MS)) return;
    // Apply the tighter limit for leases only at startup or after the clock went back. That check is expensive, because
    // it also reads many entries that are scheduled correctly.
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

  /**
   * Wraps claims in leases. An entry that has repeatedly failed to finish gets a longer lease, which delays the retry
   * if the entry crashes the process again.
   */
  private async lease(claims: readonly Claim[], requestedAtMs: number): Promise<Lease[]> {
    const { queue, clock, leaseMs } = this.options;
    const poison = claims.filter(isPoison);
    const lost = poison.length > 0 ? await queue.extend(poison, POISON_INTERVAL_MS) : [];
    return claims
      .filter((claim) => !lost.includes(claim))
      .map((claim) => new Lease(claim, clock, requestedAtMs, isPoison(claim) ? POISON_INTERVAL_MS : leaseMs));
  }

  /** Hands back queue entries that were leased after `stop` was called, so that other instances can take them. */
  private async release(claims: readonly Claim[]): Promise<void> {
    await this.options.queue.complete(claims.map((claim) => ({ claim, unchanged: claim.dueMs, changed: claim.dueMs })));
  }

  /**
   * Starts one handler for all regular queue entries, and a separate handler for each entry that may be causing
   * crashes.
   */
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
    try {
      await this.options.handle(leases);
      this.workFailure.recovered('Due work succeeds again');
    } catch (error) {
      if (isStorageFailure(error)) this.workFailure.failed(WORK_FAILED, error);
      else this.reportBug(error, leases);
    }
    this.active.remove(leases);
    if (this.isFull) this.wake();
  }

  /** Logs a bug with its queue entry. If that isn't known yet, a later line names it, when it is retried alone. */
  private reportBug(error: unknown, leases: readonly Lease[]): void {
    const { log, toLogFields = ({ partition, id }) => ({ partition, id }) } = this.options;
    const failed = leases.length === 1 ? leases[0] : leases.find((lease) => lease.isAbandoned);
    log.error(WORK_FAILED, { ...(failed && toLogFields(failed)), err: error, stack: formatStack(error) });
  }
}

function isPoison({ unfinished }: Claim): boolean {
  return unfinished >= POISON_CLAIMS;
}

/** A queue entry that this instance is working on, with a way to check that its lease is still valid. */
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

/** This instance's lease on a queue entry, which tracks how long the instance can safely keep working on the entry. */
export class Lease implements LeasedClaim {
  readonly partition: string;
  readonly id: string;
  readonly token: number;
  readonly revision: number;
  readonly unfinished: number;
  readonly dueMs: number;
  /** Whether another claimer has taken over the work, or the claim was abandoned. */
  isLost = false;
  isAbandoned = false;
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
    this.isAbandoned = true;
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

/** The leases of the queue entries in progress. They are renewed every `leaseMs / 3` until they are removed. */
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
