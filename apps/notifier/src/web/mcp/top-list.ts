/** Keeps the items that sort first, out of more than fit in memory. Equal items stay in the order of their arrival. */
export class TopList<Item> {
  readonly items: Item[] = [];
  /** How many items were added, including those that weren't kept. */
  total = 0;

  constructor(
    private readonly limit: number,
    private readonly compare: (a: Item, b: Item) => number,
  ) {}

  add(item: Item): void {
    this.total++;
    const index = this.items.findLastIndex((other) => this.compare(other, item) <= 0) + 1;
    this.items.splice(index, 0, item);
    if (this.items.length > this.limit) this.items.pop();
  }
}
