/** Writes that are made just before a transaction, so that a value that changes several times is written once. */
export class DeferredWrites {
  private readonly writes = new Set<() => void>();
  private timer: { readonly handle: NodeJS.Timeout; readonly endMs: number } | null = null;
  private turn: Promise<void> | null = null;

  get isWaiting(): boolean {
    return this.writes.size > 0;
  }

  /** `withinMs`: maximum delay if no other write starts a transaction earlier. */
  add(write: () => void, withinMs: number): void {
    this.writes.add(write);
    const endMs = performance.now() + withinMs;
    if (this.timer && this.timer.endMs <= endMs) return;
    clearTimeout(this.timer?.handle);
    this.timer = { handle: setTimeout(() => this.run(), withinMs), endMs };
  }

  run(): void {
    clearTimeout(this.timer?.handle);
    this.timer = null;
    const writes = [...this.writes];
    this.writes.clear();
    for (const write of writes) write();
  }

  /** Runs the writes at the end of the turn. */
  async done(): Promise<void> {
    if (!this.isWaiting) return;
    this.turn ??= endOfTurn().then(() => {
      this.turn = null;
      this.run();
    });
    await this.turn;
  }
}

export function endOfTurn(): Promise<void> {
  return new Promise((resolve) => setImmediate(resolve));
}
