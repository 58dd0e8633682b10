import { type Random } from '../support/random';

/** A period in which the shared state rejects some commands, like a Redis whose permissions change or a proxy in front of it. */
export interface RefusalBurst {
  readonly untilMs: number;
  /** Percentage of all kinds of commands that are refused. */
  readonly kinds: number;
  /** Percentage of these commands that are refused. */
  readonly share: number;
}

const NONE: RefusalBurst = { untilMs: -Infinity, kinds: 0, share: 0 };

/** Decides which commands of the shared state are refused. */
export class Refusals {
  private burst = NONE;
  /** Whether a kind of command is refused in this burst. */
  private readonly refused = new Map<string, boolean>();

  constructor(private readonly random: Random) {}

  get untilMs(): number {
    return this.burst.untilMs;
  }

  begin(burst: RefusalBurst): void {
    this.burst = burst;
    this.refused.clear();
  }

  end(): void {
    this.begin(NONE);
  }

  isRejected(command: string, nowMs: number): boolean {
    const { untilMs, kinds, share } = this.burst;
    if (nowMs >= untilMs) return false;
    if (!this.refused.has(command)) this.refused.set(command, this.happens(kinds));
    return this.refused.get(command) === true && this.happens(share);
  }

  /** Whether the check of all commands finds one that is refused. */
  isAnyRefused(nowMs: number): boolean {
    return nowMs < this.burst.untilMs && [...this.refused.values()].includes(true) && this.happens(this.burst.share);
  }

  private happens(percent: number): boolean {
    return this.random.integer(1, 100) <= percent;
  }
}
