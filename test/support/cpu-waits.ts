import { readWaitsByThread } from './process-usage';
import { type Stoppable } from './started';

const EVERY_MS = 100;

/** Measures how long processes wait for a CPU because of other processes. */
export class CpuWaits implements Stoppable {
  /** Total wait at increasing times. */
  private readonly seen: { readonly atMs: number; readonly totalMs: number }[] = [{ atMs: 0, totalMs: 0 }];
  private readonly byPid = new Map<number, Map<number, number>>();
  private readonly timer = setInterval(() => this.measure(), EVERY_MS).unref();

  /** @param pids the current processes */
  constructor(private readonly pids: () => readonly number[]) {
    this.measure();
  }

  /** Total wait of all processes between two times, ms. */
  between(fromMs: number, toMs: number): number {
    const before = this.seen.findLast(({ atMs }) => atMs <= fromMs) ?? this.seen[0];
    const after = this.seen.find(({ atMs }) => atMs >= toMs) ?? this.seen.at(-1);
    return Math.max(0, (after?.totalMs ?? 0) - (before?.totalMs ?? 0));
  }

  async stop(): Promise<void> {
    clearInterval(this.timer);
  }

  private measure(): void {
    let totalMs = this.seen.at(-1)?.totalMs ?? 0;
    for (const pid of this.pids()) {
      // The thread that has waited longest counts. It may be the one that writes to the disk.
      const [before, waits] = [this.byPid.get(pid), readWaitsByThread(pid)];
      totalMs += Math.max(0, ...Array.from(waits, ([thread, ms]) => ms - (before?.get(thread) ?? 0)));
      this.byPid.set(pid, waits);
    }
    this.seen.push({ atMs: Date.now(), totalMs });
  }
}
