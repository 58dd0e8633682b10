import { type Random } from '../support/random';

/**
 * A period in which the shared state rejects some commands, like a Redis whose permissions change or a proxy in front
 * of it.
 */
export interface RejectionBurst {
  readonly untilMs: number;
  /** Percentage of all kinds of commands that are rejected. */
  readonly kinds: number;
  /** Percentage of these commands that are rejected. */
  readonly share: number;
}

const NONE: RejectionBurst = { untilMs: -Infinity, kinds: 0, share: 0 };

/** Decides which commands of the shared state are rejected. */
export class CommandRejections {
  private burst = NONE;
  /** Whether a kind of command is rejected in this burst. */
  private readonly rejected = new Map<string, boolean>();

  constructor(private readonly random: Random) {}

  get untilMs(): number {
    return this.burst.untilMs;
  }

  begin(burst: RejectionBurst): void {
    this.burst = burst;
    this.rejected.clear();
  }

  end(): void {
    this.begin(NONE);
  }

  isRejected(command: string, nowMs: number): boolean {
    const { untilMs, kinds, share } = this.burst;
    if (nowMs >= untilMs) return false;
    if (!this.rejected.has(command)) this.rejected.set(command, this.happens(kinds));
    return this.rejected.get(command) === true && this.happens(share);
  }

  /** Whether the check of all commands finds one that is rejected. */
  isAnyRejected(nowMs: number): boolean {
    return nowMs < this.burst.untilMs && [...this.rejected.values()].includes(true) && this.happens(this.burst.share);
  }

  private happens(percent: number): boolean {
    return this.random.integer(1, 100) <= percent;
  }
}
