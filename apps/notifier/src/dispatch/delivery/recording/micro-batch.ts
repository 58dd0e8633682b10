import { chunk } from '@tocsin/common/collections';

/** Combines calls made in the same turn of the event loop into one. */
export class MicroBatch<Item, Result> {
  private waiting: { item: Item; resolve: (result: Result) => void; reject: (error: unknown) => void }[] = [];

  /** `run` gets at most `max` items and returns a result for each, in the same order, or nothing. */
  constructor(
    private readonly run: (items: readonly Item[]) => Promise<readonly Result[] | void>,
    private readonly max: number,
  ) {}

  /** Resolves with the item's result. Throws what `run` has thrown for the item's batch. */
  add(item: Item): Promise<Result> {
    return new Promise((resolve, reject) => {
      this.waiting.push({ item, resolve, reject });
      if (this.waiting.length === 1) setImmediate(() => this.flush());
    });
  }

  private flush(): void {
    const all = this.waiting;
    this.waiting = [];
    for (const batch of chunk(all, this.max)) {
      const run = async () => this.run(batch.map(({ item }) => item));
      run().then(
        (results) => batch.forEach(({ resolve }, index) => resolve(results?.[index] as Result)),
        (error: unknown) => batch.forEach(({ reject }) => reject(error)),
      );
    }
  }
}
