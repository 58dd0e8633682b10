/** Due times are forgotten after this time at the earliest, ms. Those of existing groups are read more often. */
const KEPT_MS = 90_000;

/** When groups are due, as this notifier last read or wrote it. Two generations, so that removed groups are forgotten. */
export class RememberedDueTimes {
  private recent = new Map<string, number>();
  private older = new Map<string, number>();
  private recentSinceMs = 0;

  /** `dueMs` null: the group is no longer in the queue. */
  remember(id: string, dueMs: number | null, nowMs: number): void {
    if (dueMs === null) {
      this.recent.delete(id);
      this.older.delete(id);
      return;
    }
    if (Math.abs(nowMs - this.recentSinceMs) > KEPT_MS) {
      this.older = this.recent;
      this.recent = new Map();
      this.recentSinceMs = nowMs;
    }
    this.recent.set(id, dueMs);
  }

  get(id: string): number | undefined {
    return this.recent.get(id) ?? this.older.get(id);
  }
}
