import type { Clock } from '@tocsin/common/time/clock';
import type {
  Arm,
  Claim,
  ClaimResult,
  Completion,
  CompletionResult,
  DueQueue,
  LatestTimes,
  MemberClaim,
  MemberRevision,
  PartitionCapacity,
} from '@tocsin/state/due-queue/due-queue';
import type { RememberedDueTimes } from './remembered-due-times';
import type { StateSwitch } from './state-switch.service';
import { SwitchedEvents } from './switched-events';

/** A due queue of the state in use. It returns no claims while the state is being switched. */
export class SwitchedDueQueue implements DueQueue {
  private readonly armed: SwitchedEvents<{ partition: string; dueMs: number }>;

  constructor(
    private readonly state: StateSwitch,
    private readonly queue: 'flushQueue' | 'deliveryQueue',
    private readonly clock: Clock,
    /** Gets all due times that are read or written. Null: they are not needed. */
    private readonly dueTimesOfGroups: RememberedDueTimes | null,
  ) {
    this.armed = new SwitchedEvents(state, (ports, listener) =>
      ports[queue].onArmed((partition, dueMs) => listener({ partition, dueMs })),
    );
  }

  arm(arms: readonly Arm[]): Promise<void> {
    return this.run((queue) => queue.arm(arms));
  }

  async claim(partitions: readonly PartitionCapacity[], leaseMs: number): Promise<ClaimResult> {
    if (!this.state.mayClaim()) return { claims: [], nextDueMs: null };
    return this.run((queue) => queue.claim(partitions, leaseMs));
  }

  claimMembers(partition: string, ids: readonly string[], leaseMs: number): Promise<readonly MemberClaim[]> {
    return this.run((queue) => queue.claimMembers(partition, ids, leaseMs));
  }

  extend(claims: readonly Claim[], leaseMs: number): Promise<readonly Claim[]> {
    return this.run((queue) => queue.extend(claims, leaseMs));
  }

  async complete(completions: readonly Completion[]): Promise<readonly CompletionResult[]> {
    const results = await this.run((queue) => queue.complete(completions));
    completions.forEach(({ claim, unchanged, changed }, index) => {
      if (results[index] !== 'lost') this.remember(claim.id, results[index] === 'changed' ? changed : unchanged);
    });
    return results;
  }

  async bringForward(partitions: readonly string[], latest: LatestTimes, ids?: readonly string[]): Promise<number> {
    if (!this.state.mayClaim()) return 0;
    return this.run((queue) => queue.bringForward(partitions, latest, ids));
  }

  removeUnchanged(members: readonly MemberRevision[]): Promise<void> {
    return this.run((queue) => queue.removeUnchanged(members));
  }

  removePartition(partition: string): Promise<void> {
    return this.run((queue) => queue.removePartition(partition));
  }

  copyPartition(from: string, to: string, ids: readonly string[]): Promise<void> {
    return this.run((queue) => queue.copyPartition(from, to, ids));
  }

  async dueTimes(partition: string, ids: readonly string[]): Promise<readonly (number | null)[]> {
    const dueTimes = await this.run((queue) => queue.dueTimes(partition, ids));
    ids.forEach((id, index) => this.remember(id, dueTimes[index] ?? null));
    return dueTimes;
  }

  members(partition: string): Promise<readonly string[]> {
    return this.run((queue) => queue.members(partition));
  }

  size(partitions: readonly string[]): Promise<number> {
    return this.run((queue) => queue.size(partitions));
  }

  onArmed(listener: (partition: string, dueMs: number) => void): void {
    this.armed.listen(({ partition, dueMs }) => listener(partition, dueMs));
  }

  private run<T>(work: (queue: DueQueue) => Promise<T>): Promise<T> {
    return this.state.run((ports) => work(ports[this.queue]));
  }

  private remember(id: string, dueMs: number | null): void {
    this.dueTimesOfGroups?.remember(id, dueMs, this.clock.nowMs());
  }
}
