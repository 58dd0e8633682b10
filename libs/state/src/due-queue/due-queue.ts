/**
 * Work that is due at a certain time, done by one instance at a time: group flushes, deliveries, rule evaluations.
 *
 * A partition is a set of members ordered by time. A member is either waiting, until its due time, or leased, until the end of the
 * lease: then it is due again, so that a crash of the claimer only delays the work.
 */
export abstract class DueQueue {
  /** Adds work to members: increments their revision, and creates them or changes their due time as `mode` says. */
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

  /** Corrects members with later times than `latest`: these were set before the clock was set back. They are due now; if they are leased, a
   *  lease from now. `ids`: default all. Returns the number of corrected members. */
  abstract readonly bringForward: (
    partitions: readonly string[],
    latest: LatestTimes,
    ids?: readonly string[],
  ) => Promise<number>;

  /** Removes members that are waiting and still have this revision. */
  abstract readonly removeUnchanged: (members: readonly MemberRevision[]) => Promise<void>;

  /** Removes a partition that is no longer used, with all its members. */
  abstract readonly removePartition: (partition: string) => Promise<void>;

  /** When the members can be claimed: their due time or the end of their lease; null for an unknown member. */
  abstract readonly dueTimes: (partition: string, ids: readonly string[]) => Promise<readonly (number | null)[]>;

  /** Ids of all waiting and leased members, unordered. */
  abstract readonly members: (partition: string) => Promise<readonly string[]>;

  /** Number of waiting and leased members of all these partitions. */
  abstract readonly size: (partitions: readonly string[]) => Promise<number>;

  /** Calls `listener` when a member is due earlier than all others of its partition. */
  abstract readonly onArmed: (listener: (partition: string, dueMs: number) => void) => void;
}

export interface Arm {
  partition: string;
  id: string;
  dueMs: number;
  /** What happens to the due time of an existing member. `keep`: nothing. `earlier`: it changes to an earlier one; for a leased
   *  member, `complete` does that. `set`: it changes, unless the member is leased. `later`: the same,
   *  but only to a later one; this adds no work. */
  mode: 'keep' | 'earlier' | 'set' | 'later';
}

/** Later times are wrong, epoch ms. */
export interface LatestTimes {
  dueMs: number;
  leaseMs: number;
}

export interface PartitionCapacity {
  partition: string;
  max: number;
}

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

export interface ClaimResult {
  claims: readonly Claim[];
  /** When the next member of these partitions can be claimed; null if they are empty. */
  nextDueMs: number | null;
}

/** `dueMs`: when the member can be claimed; null if it is unknown. */
export type MemberClaim = { kind: 'claimed'; claim: Claim } | { kind: 'not-due'; id: string; dueMs: number | null };

/** When a member is due after its claim. */
export interface NextDue {
  /** If no work was added since the claim. Null removes the member. */
  unchanged: number | null;
  /** If work was added since the claim. An earlier due time requested by `arm` wins. */
  changed: number;
}

export interface Completion extends NextDue {
  claim: Claim;
}

/** `changed`: work was added since the claim. `lost`: another claimer has the member, so nothing was done. */
export type CompletionResult = 'done' | 'changed' | 'lost';

export interface MemberRevision {
  partition: string;
  id: string;
  revision: number;
}

/** Duration of a lease, ms. Short, because the work of a crashed claimer is delayed until its end. */
export const LEASE_MS = 4_000;

/** After this many unfinished claims, a member is handled alone: it may have crashed its claimers. */
export const SUSPECT_CLAIMS = 3;

/** After this many, it is retried only at this interval. */
export const POISON_CLAIMS = 5;
export const POISON_INTERVAL_MS = 60_000;

/** Copies members with their due times from a partition that is no longer used. If the target has the member, too, the later due
 *  time wins; if it is leased there, it does not change. */
export async function copyMembers(
  queue: DueQueue,
  from: string,
  partition: string,
  ids: readonly string[],
): Promise<void> {
  const dueTimes = await queue.dueTimes(from, ids);
  await queue.arm(
    dueTimes.flatMap((dueMs, at) => (dueMs === null ? [] : { partition, id: ids[at]!, dueMs, mode: 'later' })),
  );
}
