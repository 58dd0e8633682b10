import { type Clock, resultWithin } from './clock';
import { hasPassed } from './set-back';

/** How long a caller waits for a run. */
const WAIT_MS = 1_000;

/** A check that needs I/O, and so may be slow or hang. Only one run is active, and no caller waits long for it. */
export class SlowCheck<Input, Result> {
  private last: { readonly input: Input; readonly result: Result; readonly atMs: number } | null = null;
  private waiting: Promise<unknown> | null = null;

  /** `run` must not reject. */
  constructor(
    private readonly clock: Clock,
    private readonly run: (input: Input) => Promise<Result>,
  ) {}

  /**
   * Returns the latest result for this input, which is compared with `===`. Runs the check if there is none, or if it is
   * `maxAgeMs` old. Null if the first run for this input takes more than a second.
   */
  async read(input: Input, maxAgeMs: number): Promise<Result | null> {
    const { last, clock } = this;
    if (last?.input !== input || hasPassed(maxAgeMs, last.atMs, clock.nowMs())) {
      this.waiting ??= resultWithin(clock, WAIT_MS, this.update(input));
      await this.waiting;
    }
    return this.last?.input === input ? this.last.result : null;
  }

  private async update(input: Input): Promise<void> {
    try {
      const result = await this.run(input);
      this.last = { input, result, atMs: this.clock.nowMs() };
    } finally {
      this.waiting = null;
    }
  }
}
