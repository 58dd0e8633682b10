/**
 * Turns an endless loop into an exception. A loop that advances through time calls `step` at the start of each round.
 * On the main thread, such a loop would otherwise stop all notifications (ADR 16).
 */
export class ProgressCheck {
  private latestMs = -Infinity;
  private stalledRounds = 0;

  constructor(
    /** The subject of the error message, such as `the simulation`. */
    private readonly loop: string,
    /** How many further rounds the loop may need without advancing in time. */
    private readonly maxStalledRounds = 0,
  ) {}

  /** Records the time of a round. Throws if the time hasn't advanced for more than `maxStalledRounds` rounds. */
  step(atMs: number): void {
    if (atMs > this.latestMs) {
      this.latestMs = atMs;
      this.stalledRounds = 0;
    } else if (++this.stalledRounds > this.maxStalledRounds) {
      throw new RangeError(`${this.loop} makes no progress at time ${atMs}`);
    }
  }
}

/** Yields `fromMs`, and each time that is `stepMs` later and before `toMs`. Throws if a step doesn't advance. */
export function* stepThroughTime(fromMs: number, toMs: number, stepMs: number): Generator<number, void, void> {
  const progress = new ProgressCheck('a walk through time');
  for (let atMs = fromMs; atMs < toMs; atMs += stepMs) {
    progress.step(atMs);
    yield atMs;
  }
}
