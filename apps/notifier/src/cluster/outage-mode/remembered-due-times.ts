/**
 * The minimum time for which a group's flush time stays in the cache. Entries of existing groups are refreshed before
 * then.
 */
const KEPT_MS = 90_000;

/**
 * A cache of each group's next flush time, so that outage mode can continue the schedule. It has two generations, so
 * that the entries of removed groups expire.
 */
export class RememberedDueTimes {
  private recent = new Map<string, number>();
  private older = new Map<string, number>();
  private recentSinceMs = 0;

  /** Records a group's next flush time, epoch ms. Null means that the group is no longer scheduled. */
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
