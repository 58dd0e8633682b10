/** Limits how many tasks run at the same time; further ones wait and start in order. */
export class ConcurrencyLimit {
  private readonly waiting: (() => void)[] = [];

  constructor(private free: number) {}

  get waitingCount(): number {
    return this.waiting.length;
  }

  run<T>(task: () => Promise<T>): Promise<T> {
    if (this.free > 0) return this.start(task);
    return new Promise((resolve) => this.waiting.push(() => resolve(this.start(task))));
  }

  private start<T>(task: () => Promise<T>): Promise<T> {
    this.free--;
    return task().finally(() => {
      this.free++;
      this.waiting.shift()?.();
    });
  }
}
