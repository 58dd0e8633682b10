/**
 * Returns the value for `key`, adding the result of `make` first if there is none. Stands in for
 * `Map.getOrInsertComputed`, which Node.js 24 lacks.
 */
export function getOrAdd<Key, Value>(
  map: { get(key: Key): Value | undefined; set(key: Key, value: Value): unknown },
  key: Key,
  make: () => NoInfer<Value>,
): Value {
  let value = map.get(key);
  if (value === undefined) map.set(key, (value = make()));
  return value;
}

/**
 * Appends `item` to the list for `key`. A new list has room for only this item, which matters for a map of many short
 * lists: V8 gives an empty array room for 17 items at the first `push`.
 */
export function appendTo<Key, Item>(listsByKey: Map<Key, Item[]>, key: Key, item: Item): void {
  const list = listsByKey.get(key);
  if (list === undefined) listsByKey.set(key, [item]);
  else list.push(item);
}

/** Returns a memoized version of `make`. The whole cache is cleared when it reaches `max` entries. */
export function memoize<Input, Result>(max: number, make: (input: Input) => Result): (input: Input) => Result {
  const results = new Map<Input, Result>();
  return (input) => {
    let result = results.get(input);
    if (result !== undefined) return result;
    if (results.size >= max) results.clear();
    results.set(input, (result = make(input)));
    return result;
  };
}

/** Sets an entry, and evicts the least recently set one if the map then has more than `max` entries. */
export function setNewest<Value>(entries: Map<string, Value>, max: number, key: string, value: Value): void {
  entries.delete(key);
  entries.set(key, value);
  if (entries.size <= max) return;
  const [oldestKey = key] = entries.keys();
  entries.delete(oldestKey);
}

/** Returns how many items are at or before `atMs`, by binary search. The list must be ordered oldest first. */
export function countUpTo<Item>(sorted: readonly Item[], atMs: number, getTimeMs: (item: Item) => number): number {
  let low = 0;
  let high = sorted.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (getTimeMs(sorted[middle] as Item) <= atMs) low = middle + 1;
    else high = middle;
  }
  return low;
}

/** Adds `amount` to the count for `key`, which starts at 0, and returns the new count. */
export function addCount<Key>(countsByKey: Map<Key, number>, key: Key, amount = 1): number {
  const count = (countsByKey.get(key) ?? 0) + amount;
  countsByKey.set(key, count);
  return count;
}

/** Adds `amount` to the count for `key`, and deletes the entry if the result is 0. */
export function addOrDelete<Key>(countsByKey: Map<Key, number>, key: Key, amount: number): void {
  if (amount !== 0 && addCount(countsByKey, key, amount) === 0) countsByKey.delete(key);
}

/** Returns the sum of the values of all items. */
export function sumBy<Item>(items: Iterable<Item>, getValue: (item: Item) => number): number {
  let sum = 0;
  for (const item of items) sum += getValue(item);
  return sum;
}

/** Splits a list into parts of `length` items, which must be at least 1. The last part may be shorter, but not empty. */
export function chunk<Item>(items: readonly Item[], length: number): Item[][] {
  const parts: Item[][] = [];
  for (let start = 0; start < items.length; start += length) parts.push(items.slice(start, start + length));
  return parts;
}

/**
 * Splits a list into parts of at most `maxLength` items, whose sizes add up to at most `maxSize`. An item that is larger
 * than that gets a part of its own.
 */
export function splitBySize<Item>(
  items: readonly Item[],
  maxLength: number,
  maxSize: number,
  getSize: (item: Item) => number,
): Item[][] {
  const parts: Item[][] = [];
  let partSize = 0;
  for (const item of items) {
    const size = getSize(item);
    const last = parts.at(-1);
    if (last !== undefined && last.length < maxLength && partSize + size <= maxSize) {
      last.push(item);
      partSize += size;
    } else {
      parts.push([item]);
      partSize = size;
    }
  }
  return parts;
}

/** Counts how often each item occurs. The keys are in the order of their first occurrence. */
export function countEach<Item>(items: Iterable<Item>): Map<Item, number> {
  const counts = new Map<Item, number>();
  for (const item of items) addCount(counts, item);
  return counts;
}

/** Returns the items without duplicates, in the order of their first occurrence. */
export function unique<Item>(items: Iterable<Item>): Item[] {
  return [...new Set(items)];
}

/** Returns the items by the value of one of their fields. Of several items with the same value, the last one wins. */
export function indexBy<Item, Field extends keyof Item>(items: readonly Item[], field: Field): Map<Item[Field], Item> {
  return new Map(items.map((item) => [item[field], item]));
}

/** Counts the items that pass the test. */
export function countIf<Item>(items: Iterable<Item>, test: (item: Item) => boolean): number {
  return sumBy(items, (item) => Number(test(item)));
}

/** Returns the largest value of all items, but at least `floor`. Unlike a spread into `Math.max`, it can't overflow. */
export function findMax<Item>(items: readonly Item[], getValue: (item: Item) => number, floor = 0): number {
  return items.reduce((max, item) => Math.max(max, getValue(item)), floor);
}
