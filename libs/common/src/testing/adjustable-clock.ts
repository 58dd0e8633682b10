import { type Clock, MachineClock, type Timer } from '../time/clock';
import type { SimulatedClock } from '../time/simulated-clock';

/** A `MachineClock` for tests. Its monotonic time is simulated, and the test can step its wall clock with `setBy`. */
export class AdjustableClock implements Clock {
  private readonly machine: MachineClock;

  constructor(
    private readonly clock: SimulatedClock,
    private aheadMs = 0,
  ) {
    const startMs = clock.nowMs();
    this.machine = new MachineClock(
      () => clock.nowMs() + this.aheadMs,
      () => clock.nowMs() - startMs,
    );
  }

  setBy(ms: number): void {
    this.aheadMs += ms;
  }

  nowMs(): number {
    return this.machine.nowMs();
  }

  setTimer(delayMs: number, run: () => void): Timer {
    return this.clock.setTimer(delayMs, run);
  }
}
