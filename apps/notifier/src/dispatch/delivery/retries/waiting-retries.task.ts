import type { Clock, Timer } from '@tocsin/common/time/clock';
import type { Claim, DueQueue } from '@tocsin/state/due-queue/due-queue';

/** A retry that hasn't started this long after its due time is waiting for its integration's limits. */
const GRACE_MS = 250;

/**
 * Restores a retry's priority once its backoff has ended, so that it doesn't wait behind a whole flood. A retry can't
 * be queued with its priority, because a priority is a due time in the past, which would skip the backoff.
 */
export class WaitingRetries {
  private readonly timers = new Set<Timer>();
  private isStopped = false;

  constructor(
    private readonly clock: Clock,
    private readonly queue: Pick<DueQueue, 'arm' | 'dueTimes'>,
  ) {}

  /** Changes the entry's due time from `retryAtMs` to `priorityDueMs` if it is still waiting after `retryAtMs`. */
  watch({ partition, id }: Pick<Claim, 'partition' | 'id'>, retryAtMs: number, priorityDueMs: number): void {
    if (this.isStopped) return;
    const moveUp = async (): Promise<void> => {
      const [dueMs] = await this.queue.dueTimes(partition, [id]);
      if (dueMs === retryAtMs) await this.queue.arm([{ partition, id, dueMs: priorityDueMs, mode: 'earlier' }]);
    };
    const timer = this.clock.setTimer(retryAtMs + GRACE_MS - this.clock.nowMs(), () => {
      this.timers.delete(timer);
      // If storage is unavailable, the retry keeps its place until the group's next flush.
      moveUp().catch(() => undefined);
    });
    this.timers.add(timer);
  }

  stop(): void {
    this.isStopped = true;
    for (const timer of this.timers) timer.cancel();
    this.timers.clear();
  }
}
