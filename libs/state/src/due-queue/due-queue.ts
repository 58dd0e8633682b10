/**
 * A scheduler for work that one instance at a time must do: group flushes, deliveries, and rule evaluations.
 *
 * A member is one piece of work, identified by its partition and ID. It either waits for its due time or is leased to
 * the instance that claimed it. When a lease expires, the member is due again, so a crash only delays the work.
 */
export abstract class DueQueue {
  /**
   * Schedules ("arms") members: creates them or changes their due time according to `mode`, and increments their
   * revision.
   */
  abstract readonly arm: (arms: readonly Arm[]) => Promise<void>;

  /** Leases due members, those with the earliest due time first, at most `max` of each partition. */
  abstract readonly claim: (partitions: readonly PartitionCapacity[], leaseMs: number) => Promise<ClaimResult>;

  /** Leases these members if they are due. */
  abstract readonly claimMembers: (
    partition: string,
    ids: readonly string[],
    leaseMs: number,
  ) => Promise<readonly MemberClaim[]>;

  /** Renews leases. Returns the lost claims: those whose member was removed or leased by another claimer. */
  abstract readonly extend: (claims: readonly Claim[], leaseMs: number) => Promise<readonly Claim[]>;

  /** Ends claims: sets the next due time of each member or removes it. Does nothing for lost claims. */
  abstract readonly complete: (completions: readonly Completion[]) => Promise<readonly CompletionResult[]>;

  /**
   * Corrects members whose times are later than `latest`, which happens when the clock is set back. A waiting member
   * becomes due now, and a lease restarts now. Checks all members unless `ids` is given. Returns the number corrected.
   */
  abstract readonly bringForward: (
    partitions: readonly string[],
    latest: LatestTimes,
    ids?: readonly string[],
  ) => Promise<number>;

  /** Removes members that are waiting and still have this revision. */
  abstract readonly removeUnchanged: (members: readonly MemberRevision[]) => Promise<void>;

  /** Removes a partition that is no longer used, with all its members. */
  abstract readonly removePartition: (partition: string) => Promise<void>;

  /** Returns when each member can be claimed (its due time or the end of its lease), or null for an unknown member. */
  abstract readonly dueTimes: (partition: string, ids: readonly string[]) => Promise<readonly (number | null)[]>;

  /** Returns the IDs of all waiting and leased members, in no particular order. */
  abstract readonly members: (partition: string) => Promise<readonly string[]>;

  /** Returns the total number of waiting and leased members in these partitions. */
  abstract readonly size: (partitions: readonly string[]) => Promise<number>;

  /** Calls `listener` when a member is due earlier than all others of its partition. */
  abstract readonly onArmed: (listener: (partition: string, dueMs: number) => void) => void;
}

/** A request to schedule a member of a `DueQueue` at `dueMs`, epoch ms. */
export interface Arm {
  partition: string;
  id: string;
  dueMs: number;
  /**
   * What happens to the due time if the member already exists:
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

/** The maximum number of members to claim from a partition. */
export interface PartitionCapacity {
  partition: string;
  max: number;
}

/** One instance's exclusive, temporary right to work on a member of a `DueQueue`. */
export interface Claim {
  partition: string;
  id: string;
  /** Fencing token: increases with every claim of the member. */
  token: number;
  /** Revision of the member when it was claimed. */
  revision: number;
  /** Number of previous claims in a row that did not complete. */
  unfinished: number;
  dueMs: number;
}

/** The members that one call of `DueQueue.claim` has leased. */
export interface ClaimResult {
  claims: readonly Claim[];
  /** When the next member of these partitions can be claimed; null if they are empty. */
  nextDueMs: number | null;
}

/** The result of claiming a specific member. `dueMs` is when it can be claimed, or null if the member is unknown. */
export type MemberClaim = { kind: 'claimed'; claim: Claim } | { kind: 'not-due'; id: string; dueMs: number | null };

/** When a member is due again after its claim completes, epoch ms. */
export interface NextDue {
  /** Applies if the member wasn't armed again during the claim. Null removes the member. */
  unchanged: number | null;
  /** Applies if the member was armed again during the claim. An earlier time requested by `arm` wins. */
  changed: number;
}

/** A finished claim, with the member's next due time. */
export interface Completion extends NextDue {
  claim: Claim;
}

/** `changed` means that the member was armed again during the claim. `lost` means that the claim was no longer held. */
export type CompletionResult = 'done' | 'changed' | 'lost';

export interface MemberRevision {
  partition: string;
  id: string;
  revision: number;
}

/** Duration of a lease, ms. Short, because the work of a crashed claimer is delayed until its end. */
export const LEASE_MS = 4_000;

/**
 * After this many unfinished claims, a member is handled in a batch of its own, because it may be crashing processes.
 */
export const SUSPECT_CLAIMS = 3;

/** After this many unfinished claims, a member is retried only every `POISON_INTERVAL_MS`. */
export const POISON_CLAIMS = 5;
export const POISON_INTERVAL_MS = 60_000;

/**
 * Copies members and their due times from a partition that is no longer used. If a member exists in both, the later due
 * time wins, unless it is leased in the target.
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
