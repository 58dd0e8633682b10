import type { Clock, Timer } from './clock';

/** A clock for simulations, which only moves when it is set. Its timers never fire. */
export class SimulatedClock implements Clock {
  constructor(protected currentMs: number) {}

  nowMs(): number {
    return this.currentMs;
  }

  setTimer(_delayMs: number, _run: () => void): Timer {
    return { cancel: () => undefined };
  }

  /** Sets the time without firing timers. */
  set(ms: number): void {
    this.currentMs = ms;
  }
}
