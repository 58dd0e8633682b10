import type { Timer } from '../time/clock';
import { SimulatedClock } from '../time/simulated-clock';

interface SimulatedTimer {
  dueMs: number;
  order: number;
  run: () => void;
}

/** A clock for tests, which only moves when it is advanced. */
export class FakeClock extends SimulatedClock {
  private readonly timers: SimulatedTimer[] = [];
  private created = 0;

  constructor(startMs: number = Date.UTC(2026, 0, 1)) {
    super(startMs);
  }

  override setTimer(delayMs: number, run: () => void): Timer {
    // `Clock.nowMs` promises whole milliseconds, but a delay may have a fraction.
    const timer = { dueMs: this.currentMs + Math.max(0, Math.ceil(delayMs)), order: this.created++, run };
    this.timers.push(timer);
    return { cancel: () => this.remove(timer) };
  }

  /** Number of active timers. */
  get pendingTimers(): number {
    return this.timers.length;
  }

  /** Advances to the next timer that is due by `untilMs` and fires it. Returns false if there is none. */
  fireNext(untilMs: number): boolean {
    const timer = this.nextDue(untilMs);
    if (timer === undefined) return false;
    this.remove(timer);
    this.currentMs = Math.max(this.currentMs, timer.dueMs);
    timer.run();
    return true;
  }

  private nextDue(untilMs: number): SimulatedTimer | undefined {
    let next: SimulatedTimer | undefined;
    for (const timer of this.timers) {
      if (timer.dueMs > untilMs) continue;
      if (!next || timer.dueMs < next.dueMs || (timer.dueMs === next.dueMs && timer.order < next.order)) next = timer;
    }
    return next;
  }

  private remove(timer: SimulatedTimer): void {
    const at = this.timers.indexOf(timer);
    if (at !== -1) this.timers.splice(at, 1);
  }

  /** Fires all timers that become due, each at its own time, and lets promises settle in between. */
  async advance(ms: number): Promise<void> {
    const targetMs = this.nowMs() + Math.ceil(ms);
    await settle();
    while (this.fireNext(targetMs)) await settle();
    this.set(targetMs);
  }
}

/** Number of event loop turns that `settle` waits. */
const ROUNDS = 4;

/** Lets pending promises and `setImmediate` callbacks run, without advancing simulated time. */
export async function settle(): Promise<void> {
  for (let round = 0; round < ROUNDS; round++) await new Promise((resolve) => setImmediate(resolve));
}
