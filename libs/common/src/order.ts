/** The name of a numeric field, or a function that returns a number or a boolean. False comes before true. */
type SortKey<Item> =
  | { [Field in keyof Item & string]: Item[Field] extends number ? Field : never }[keyof Item & string]
  | ((item: Item) => number | boolean);

type Comparator<Item> = (a: Item, b: Item) => number;

/** Returns a comparator for `sort` that puts the smallest key first, as in `events.sort(ascending('atMs'))`. */
export function ascending<Item>(key: NoInfer<SortKey<Item>>): Comparator<Item> {
  if (typeof key === 'function') return (a, b) => Number(key(a)) - Number(key(b));
  return (a, b) => Number(a[key]) - Number(b[key]);
}

/** Returns a comparator for `sort` that puts the largest key first. Items with equal keys keep their order. */
export function descending<Item>(key: NoInfer<SortKey<Item>>): Comparator<Item> {
  const compare = ascending<Item>(key);
  return (a, b) => compare(b, a);
}

/** Limits a value to a range. `max` wins if it is below `min`. */
export function clamp(value: number, min: number, max: number): number {
  return Math.min(Math.max(value, min), max);
}
