import type { PartitionCapacity } from './due-queue';

/** Up to this number of partitions, a claim always asks for all. */
export const MAX_IN_TURN = 256;

/**
 * Remembers when the first member of each partition can be claimed. So a claim asks only for partitions in which something is due: each
 * integration has one, and most have nothing to do.
 *
 * Messages about new work may be lost. Therefore each claim also asks for some of the others, in turn. One claim runs at a time.
 */
export class FirstDueTimes {
  /** Of the partitions of the last claim. Unless a message was lost, no member can be claimed earlier. */
  private dueMs = new Map<string, number>();
  private turn = 0;

  /** Selects the partitions to ask for. Afterwards, call `add` for each one that is not empty, or `forget` if there is no answer.
   *  `othersDueMs`: when the first member of the others can be claimed; Infinity if they are empty. */
  select(partitions: readonly PartitionCapacity[], nowMs: number): { asked: PartitionCapacity[]; othersDueMs: number } {
    const { length } = partitions;
    const first = this.turn % Math.max(length, 1);
    this.turn = first + MAX_IN_TURN;
    const before = this.dueMs;
    this.dueMs = new Map();
    let othersDueMs = Infinity;
    const asked = partitions.filter(({ partition }, index) => {
      const knownMs = before.get(partition) ?? -Infinity;
      const isAsked = knownMs <= nowMs || (index - first + length) % length < MAX_IN_TURN;
      this.dueMs.set(partition, isAsked ? Infinity : knownMs);
      if (!isAsked) othersDueMs = Math.min(othersDueMs, knownMs);
      return isAsked;
    });
    return { asked, othersDueMs };
  }

  /** A member of the partition can be claimed at `dueMs`. */
  add(partition: string, dueMs: number): void {
    const knownMs = this.dueMs.get(partition);
    if (knownMs !== undefined && dueMs < knownMs) this.dueMs.set(partition, dueMs);
  }

  /** The next claim asks for all partitions. */
  forget(): void {
    this.dueMs = new Map();
  }
}
