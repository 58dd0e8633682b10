import { appendTo } from '@tocsin/common/collections';
import type { Clock, Timer } from '@tocsin/common/time/clock';
import type { TargetSeries } from './target-series';

/**
 * The scrape targets that were recently removed. Their stale markers are delayed, so that their series continue without
 * a gap if a target with the same labels comes back, for example after a reload.
 */
export class EndedTargets {
  private readonly waiting = new Map<string, { readonly series: TargetSeries; readonly timer: Timer }[]>();

  constructor(private readonly clock: Clock) {}

  /** Schedules a target's stale markers. They get the time `nextMs`, when the target would have been scraped next. */
  add(key: string, series: TargetSeries, nextMs: number, intervalMs: number): void {
    const delayMs = Math.max(0, nextMs - this.clock.nowMs()) + 1.1 * intervalMs;
    const timer = this.clock.setTimer(delayMs, () => {
      this.remove(key, series);
      series.end(nextMs);
    });
    appendTo(this.waiting, key, { series, timer });
  }

  /** Returns the series of a target that has come back, and cancels their stale markers. Null if there are none. */
  resume(key: string): TargetSeries | null {
    const [entry] = this.waiting.get(key) ?? [];
    if (entry === undefined) return null;
    entry.timer.cancel();
    this.remove(key, entry.series);
    return entry.series;
  }

  /** Cancels the pending stale markers, because the targets may be scraped again after a restart. */
  stop(): void {
    for (const { timer } of [...this.waiting.values()].flat()) timer.cancel();
    this.waiting.clear();
  }

  private remove(key: string, series: TargetSeries): void {
    const others = (this.waiting.get(key) ?? []).filter((entry) => entry.series !== series);
    if (others.length === 0) this.waiting.delete(key);
    else this.waiting.set(key, others);
  }
}
