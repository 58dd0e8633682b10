/** Alerts or silences by id. */
interface View<Item> {
  get(id: string): Item | undefined;
  values(): IterableIterator<Item>;
  readonly size: number;
}

/** The items of the state in use. */
export class SwitchedView<Item> implements View<Item> {
  constructor(private readonly current: () => View<Item>) {}

  get(id: string): Item | undefined {
    return this.current().get(id);
  }

  values(): IterableIterator<Item> {
    return this.current().values();
  }

  get size(): number {
    return this.current().size;
  }
}

/** Null: one of the states does not contain the item. */
export interface Difference<Item> {
  readonly id: string;
  readonly before: Item | null;
  readonly after: Item | null;
}

export function differencesOf<Item>(
  before: View<Item>,
  after: View<Item>,
  idOf: (item: Item) => string,
): Difference<Item>[] {
  const differences: Difference<Item>[] = [];
  for (const item of after.values()) {
    const id = idOf(item);
    const known = before.get(id) ?? null;
    if (known !== item) differences.push({ id, before: known, after: item });
  }
  for (const item of before.values()) {
    const id = idOf(item);
    if (after.get(id) === undefined) differences.push({ id, before: item, after: null });
  }
  return differences;
}
