/**
 * A scheduler for work that one instance at a time must do: group flushes, deliveries, and rule evaluations.
 *
 * A member is one piece of work, identified by its partition and ID. It either waits for its due time or is leased to
 * the instance that claimed it. When a lease expires, the member is due again, so a crash only delays the work.
 */
export abstract class DueQueue {
  /**
   * Schedules ("arms") queue entries: creates each entry, or changes its due time according to `mode`. Also increments
   * the entry's revision, which tells a worker that holds the entry that there is new work.
   */
  abstract readonly arm: (arms: readonly Arm[]) => Promise<void>;

  /** Leases the queue entries that are due to the caller, earliest first, and at most `max` from each partition. */
  abstract readonly claim: (partitions: readonly PartitionCapacity[], leaseMs: number) => Promise<ClaimResult>;

  /** Leases the queue entries with these IDs to the caller, if they are due. */
  abstract readonly claimMembers: (
    partition: string,
    ids: readonly string[],
    leaseMs: number,
  ) => Promise<readonly MemberClaim[]>;

  /** Renews leases. Returns the claims that were lost because the queue entry was removed or another worker took it. */
  abstract readonly extend: (claims: readonly Claim[], leaseMs: number) => Promise<readonly Claim[]>;

  /** Marks leased entries as finished, and reschedules or removes each entry. Ignores entries whose lease was lost. */
  abstract readonly complete: (completions: readonly Completion[]) => Promise<readonly CompletionResult[]>;

  /**
   * Corrects queue entries whose times are later than `latest`, which happens when the clock is set back. A waiting
   * entry becomes due now, and a lease restarts now. Checks all entries unless `ids` is given. Returns the number of
   * corrected entries.
   */
  abstract readonly bringForward: (
    partitions: readonly string[],
    latest: LatestTimes,
    ids?: readonly string[],
  ) => Promise<number>;

  /** Removes queue entries, unless a worker holds them or they were rescheduled since the given revision. */
  abstract readonly removeUnchanged: (members: readonly MemberRevision[]) => Promise<void>;

  /** Removes a partition that is no longer used, with all its members. */
  abstract readonly removePartition: (partition: string) => Promise<void>;

  /** Returns when each entry becomes available (its due time or the end of its lease), or null for an unknown ID. */
  abstract readonly dueTimes: (partition: string, ids: readonly string[]) => Promise<readonly (number | null)[]>;

  /** Returns the IDs of all waiting and leased members, in no particular order. */
  abstract readonly members: (partition: string) => Promise<readonly string[]>;

  /** Returns the IDs of the members that can be claimed now, in no particular order. */
  abstract readonly dueMembers: (partition: string) => Promise<readonly string[]>;

  /** Returns the total number of waiting and leased members in these partitions. */
  abstract readonly size: (partitions: readonly string[]) => Promise<number>;

  /** Calls `listener` when an entry is scheduled earlier than all other entries of its partition. */
  abstract readonly onArmed: (listener: (partition: string, dueMs: number) => void) => void;
}

/** A request to schedule ("arm") an entry of a `DueQueue`, such as a group's flush, for `dueMs` (epoch ms). */
export interface Arm {
  partition: string;
  id: string;
  dueMs: number;
  /**
   * What happens to the due time if the queue entry already exists:
   *
   * - `keep` leaves it unchanged.
   * - `earlier` only moves it earlier. For a leased member, this takes effect when the claim completes.
   * - `set` replaces it, unless the member is leased.
   * - `later` only moves it later, unless the member is leased. It doesn't increment the revision.
   */
  mode: 'keep' | 'earlier' | 'set' | 'later';
}

/** The latest plausible due time and end of a lease, epoch ms. */
export interface LatestTimes {
  dueMs: number;
  leaseMs: number;
}

/** The maximum number of queue entries that a worker can take from one partition. */
export interface PartitionCapacity {
  partition: string;
  max: number;
}

/** One instance's exclusive, temporary right to work on an entry of a `DueQueue`. */
export interface Claim {
  partition: string;
  id: string;
  /** A fencing token, which increases each time a worker takes this queue entry. */
  token: number;
  /** The queue entry's revision when the worker took it. A higher revision means that new work has arrived since. */
  revision: number;
  /** How many earlier attempts at this entry in a row were never finished, for example because of a crash. */
  unfinished: number;
  dueMs: number;
}

/** The queue entries that one call of `DueQueue.claim` has leased to the caller. */
export interface ClaimResult {
  claims: readonly Claim[];
  /** When the next entry in these partitions becomes available, epoch ms. Null if the partitions are empty. */
  nextDueMs: number | null;
}

/**
 * The result of trying to lease a specific queue entry. `dueMs` is when the entry becomes available, or null if it
 * doesn't exist.
 */
export type MemberClaim = { kind: 'claimed'; claim: Claim } | { kind: 'not-due'; id: string; dueMs: number | null };

/** When a queue entry is due again after a worker has finished it, epoch ms. */
export interface NextDue {
  /** The due time if nothing rescheduled the entry while the worker held it. Null removes the entry. */
  unchanged: number | null;
  /** The due time if the entry was rescheduled while the worker held it. An earlier requested time takes precedence. */
  changed: number;
}

/** A queue entry that a worker has finished, with the entry's next due time. */
export interface Completion extends NextDue {
  claim: Claim;
}

/**
 * The result of finishing a queue entry. `changed` means that the entry was rescheduled while the worker held it, and
 * `lost` means that the worker no longer held it.
 */
export type CompletionResult = 'done' | 'changed' | 'lost';

/** Identifies a queue entry at a specific revision, so that it can be removed only if it hasn't been rescheduled. */
export interface MemberRevision {
  partition: string;
  id: string;
  revision: number;
}

/**
 * The duration of a lease, ms. It is short because the work of a crashed instance can't resume until its lease ends.
 */
export const LEASE_MS = 4_000;

/**
 * After this many unfinished attempts in a row, a queue entry is processed separately from other entries, because it
 * may be what crashes the process.
 */
export const SUSPECT_CLAIMS = 3;

/** After this many unfinished attempts in a row, a queue entry is retried only every `POISON_INTERVAL_MS`. */
export const POISON_CLAIMS = 5;
export const POISON_INTERVAL_MS = 60_000;

/**
 * Copies queue entries and their due times from the obsolete partition `from` to `partition`. If an entry exists in
 * both, the later due time wins, unless a worker currently holds the entry in `partition`.
 */
export async function copyMembers(
  queue: DueQueue,
  from: string,
  partition: string,
  ids: readonly string[],
): Promise<void> {
  const dueTimes = await queue.dueTimes(from, ids);
  const arms = ids.flatMap((id, at): Arm[] => {
    const dueMs = dueTimes[at] ?? null;
    return dueMs === null ? [] : [{ partition, id, dueMs, mode: 'later' }];
  });
  await queue.arm(arms);
}
